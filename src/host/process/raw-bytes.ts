/**
 * The true bytes of this process's arguments, environment and working directory, and a way to pass
 * such bytes to a child. Node replaces every byte that is not UTF-8 with U+FFFD, in both
 * directions. The strings here carry raw bytes as base/strings/bytes.ts describes.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, resolve } from 'node:path';
import { refuseUsage } from '../../base/errors/errors.ts';
import {
  bytesOfText,
  escapeRawBytes,
  hasRawBytes,
  replaceRawBytes,
  textOfBytes,
} from '../../base/strings/bytes.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

const REPLACEMENT = '\ufffd';

const asNodeDecodes = (text: string): string => bytesOfText(text).toString();

/** Empty without /proc, where only the commands that read a job can run. */
const stringsIn = (file: 'cmdline' | 'environ'): string[] =>
  unlessFailing(() =>
    textOfBytes(readFileSync(`/proc/self/${file}`))
      .split('\0')
      .slice(0, -1),
  ) ?? [];

/** `words` are the last arguments of this process, as process.argv has them. */
export const exactArguments = (words: readonly string[]): readonly string[] => {
  if (!words.some((word) => word.includes(REPLACEMENT))) return words;
  const exact = stringsIn('cmdline').slice(-words.length);
  // A process title overwrites the command line.
  return exact.map(asNodeDecodes).join('\0') === words.join('\0') ? exact : words;
};

/**
 * The variables with raw bytes, except those that this process has changed. process.env omits a
 * variable whose name has raw bytes.
 */
export const rawVariables = (): Record<string, string> =>
  Object.fromEntries(
    stringsIn('environ')
      .filter(hasRawBytes)
      .flatMap((variable) => {
        const [, name = '', value = ''] = /^([^=]+)=(.*)$/s.exec(variable) ?? [];
        return hasRawBytes(name) || process.env[name] === asNodeDecodes(value)
          ? [[name, value]]
          : [];
      }),
  );

export const exactEnvironment = (): NodeJS.ProcessEnv => ({ ...process.env, ...rawVariables() });

export const workingDirectory = (): string => {
  const path = process.cwd();
  return path.includes(REPLACEMENT) ? textOfBytes(realpathSync.native('.', 'buffer')) : path;
};

/** Throws E_USAGE if `text`, the value of `what`, has raw bytes. */
export const requireUtf8 = (what: string, text: string): void => {
  if (!hasRawBytes(text)) return;
  const why = 'is not UTF-8; only a command, its values and its environment may have other bytes';
  refuseUsage(`${what} ${escapeRawBytes(text)} ${why}`);
};

/** Like `requireUtf8`, for a path together with the working directory from which it starts. */
export const requireUtf8Path = (what: string, path: string): void =>
  requireUtf8(what, isAbsolute(path) ? path : resolve(workingDirectory(), path));

/** Like `requireUtf8Path`, also for the directories to which links in the path lead. */
export const requireUtf8RealPath = (what: string, path: string): void => {
  requireUtf8Path(what, path);
  let existing = resolve(path);
  while (!existsSync(existing)) existing = dirname(existing);
  requireUtf8(`${what} is below a link, and`, textOfBytes(realpathSync.native(existing, 'buffer')));
};

interface Invocation {
  readonly argv: readonly string[];
  readonly environment: Readonly<NodeJS.ProcessEnv>;
}

const SHELL_NAME = /^[A-Za-z_]\w*$/;

/**
 * Returns an invocation that Node can spawn, and that becomes the given one in the same process.
 * If there are raw bytes, a shell restores them with printf and then executes the program.
 */
export const spawnable = (invocation: Invocation): Invocation => {
  const { argv, environment } = invocation;
  const variables = Object.entries(environment).map(([name, value = '']) => ({
    name,
    value,
    text: `${name}=${value}`,
  }));
  if (!argv.some(hasRawBytes) && !variables.some(({ text }) => hasRawBytes(text)))
    return invocation;
  // A shell drops the variables whose names it cannot use, so env sets those too.
  const restored = variables.filter(
    ({ name, value }) => !SHELL_NAME.test(name) || hasRawBytes(value),
  );
  const words = [...restored.map(({ text }) => text), ...argv];
  const expressions = words.map((word, index) => {
    if (!hasRawBytes(word)) return `"\${${index + 1}}"`;
    const quoted = `'${word.replaceAll("'", String.raw`'\''`)}'`;
    return replaceRawBytes(quoted, (byte) => `'"$(printf '\\${byte.toString(8)}')"'`);
  });
  // env would take a program whose name contains = for a variable.
  if (argv[0]?.includes('=') === true)
    expressions.splice(restored.length, 0, '"$(command -pv nice || echo nice)" -n 0');
  const kept = variables.filter((variable) => !restored.includes(variable));
  return {
    argv: ['/bin/sh', '-c', `exec /usr/bin/env -- ${expressions.join(' ')}`, 'sh', ...words],
    environment: Object.fromEntries(kept.map(({ name, value }) => [name, value])),
  };
};
