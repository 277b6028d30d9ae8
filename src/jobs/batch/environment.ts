/**
 * Stores the environment in which a job was submitted. Batch jobs requested later from another
 * shell, by `resume` or `add`, get this environment so that they find the same programs. It may
 * contain secrets, so the file is readable only by its owner.
 */
import { readFileSync } from 'node:fs';
import { writePrivateFile } from '../../host/fs/private-file.ts';
import { exactEnvironment } from '../../host/process/raw-bytes.ts';
import { errnoOf, storeError } from '../../base/errors/errors.ts';
import { bytesOfText, textOfBytes } from '../../base/strings/bytes.ts';
import { SYSTEMS } from './systems/known.ts';

/**
 * These variables refer to credentials that expire with the login session, so they are taken from
 * the current process instead of being stored.
 */
const LOGIN_VARIABLES = new Set([
  'KRB5CCNAME',
  'SSH_AUTH_SOCK',
  'X509_USER_PROXY',
  ...SYSTEMS.flatMap(({ loginVariables = [] }) => loginVariables),
]);

export const storeEnvironment = (path: string, environment: NodeJS.ProcessEnv): void => {
  const text = Object.entries(environment)
    .filter(([name]) => !LOGIN_VARIABLES.has(name))
    .map(([name, value]) => `${name}=${value}\0`)
    .join('');
  writePrivateFile(path, bytesOfText(text));
};

/** Undefined if the user has removed the file. */
export const readStoredEnvironment = (path: string): NodeJS.ProcessEnv | undefined => {
  let text: string;
  try {
    text = textOfBytes(readFileSync(path));
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return undefined;
    throw storeError('read', path, error);
  }
  const stored = text.split('\0').flatMap((entry): [string, string][] => {
    const at = entry.indexOf('=');
    return at > 0 ? [[entry.slice(0, at), entry.slice(at + 1)]] : [];
  });
  const current = Object.entries(exactEnvironment()).filter(([name]) => LOGIN_VARIABLES.has(name));
  return Object.fromEntries([...stored, ...current]);
};
