/**
 * Digests the environment variables that a command's scripts read, so that a new value counts as a
 * change of the command.
 *
 * A value may be a secret, and a short one could be guessed from a plain digest. The digests are
 * therefore keyed with a random salt, in a file that only its owner can read.
 */
import { createHmac, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { errnoOf, storeError, withStoreError } from '../../../base/errors/errors.ts';
import { PROVIDED_VARIABLES, type Environment } from '../../../base/records/environment.ts';
import { SET_BY_SETUP, UNSET_VARIABLE, VARIABLE_PREFIX } from '../../../base/records/items/item.ts';
import type { Program } from '../../../base/records/record-kinds.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { inheritedVariables } from '../../../runner/template/shell/variables.ts';
import { createPrivateFile } from '../../fs/private-file.ts';

export const VARIABLES_MAX = 32;
const SALT_BYTES = 32;

/**
 * Returns a job's salt, or null if it belongs to another user. If the job has none, a new salt is
 * returned, and is stored only if `mayCreate` is set.
 */
export const readSalt = (path: string, mayCreate: boolean): Uint8Array | null => {
  try {
    return readFileSync(path);
  } catch (error) {
    if (errnoOf(error) === 'EACCES') return null;
    if (errnoOf(error) !== 'ENOENT') throw storeError('read', path, error);
  }
  const salt = randomBytes(SALT_BYTES);
  if (!mayCreate) return salt;
  // Another master may have created it meanwhile, and all must use the same one.
  createPrivateFile(path, salt);
  return withStoreError('read', path, () => readFileSync(path));
};

/** Returns the digest of a variable, or null without a salt. An unset variable needs no salt. */
export const variableDigest = (
  name: string,
  environment: Environment,
  salt: () => Uint8Array | null,
): string | null => {
  const value = environment[name];
  if (value === undefined) return UNSET_VARIABLE;
  const key = salt();
  return (
    key &&
    createHmac('sha256', key)
      .update(bytesOfText(`${name}=${value}`))
      .digest('hex')
  );
};

/**
 * Lists the variables that the command reads and that its user controls, with their digests.
 * `fromSetup` names those that `--setup` is known to set.
 */
export const variablesOf = (
  command: readonly string[],
  environment: Environment,
  salt: () => Uint8Array | null,
  fromSetup: readonly string[] = [],
): Program[] =>
  inheritedVariables(command, environment)
    .filter((name) => !PROVIDED_VARIABLES.test(name))
    .slice(0, VARIABLES_MAX)
    .flatMap((name) => {
      const sha256 = fromSetup.includes(name)
        ? SET_BY_SETUP
        : variableDigest(name, environment, salt);
      return sha256 === null ? [] : { name: VARIABLE_PREFIX + name, sha256 };
    });
