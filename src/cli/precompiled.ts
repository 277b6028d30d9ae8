/**
 * Loads the script that holds all commands (src/bundle.mjs), with the code that the build has compiled from it:
 * to parse the script takes longer than a short job works.
 *
 * Guarantee: the compiled code is a help and no condition. The script is parsed as ever when that code is missing,
 * damaged, made from another text, or made by another version of Node.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';

const SUM_BYTES = 4;

/** What a module has and a script lacks. */
type Body = (
  module: { exports: unknown },
  require: (name: string) => unknown,
  importPackage: (name: string) => Promise<unknown>,
  programUrl: string,
) => void;

export const codeFileOf = (script: URL): URL => new URL(script.href.replace(/\.js$/, '.code'));

/** V8 compares only the length of the text, and believes the code. */
const sumOf = (text: Buffer, code: Buffer): number => crc32(code, crc32(text));

/** What `codeFileOf(script)` is to hold. Traces show the name that the code was compiled under, wherever it runs. */
export const compiledCodeOf = (script: URL): Buffer => {
  const text = readFileSync(script);
  const filename = basename(script.pathname);
  const code = new Script(text.toString(), { filename }).createCachedData();
  const sum = Buffer.alloc(SUM_BYTES);
  sum.writeUInt32LE(sumOf(text, code));
  return Buffer.concat([sum, code]);
};

const codeFor = (script: URL, text: Buffer): Buffer | undefined => {
  // Compiled code counts nothing for a report of coverage.
  if ((process.env['NODE_V8_COVERAGE'] ?? '') !== '') return undefined;
  try {
    const file = readFileSync(codeFileOf(script));
    const code = file.subarray(SUM_BYTES);
    return file.readUInt32LE() === sumOf(text, code) ? code : undefined;
  } catch {
    return undefined;
  }
};

export const compileScript = (script: URL): Script => {
  const text = readFileSync(script);
  return new Script(text.toString(), { filename: script.href, cachedData: codeFor(script, text) });
};

/** The exports of the script. `shared`: modules that are loaded already, by the names that the script has for them. */
export const runScript = (script: URL, shared: Readonly<Record<string, unknown>>): unknown => {
  const require = createRequire(script);
  const module = { exports: {} };
  const body = compileScript(script).runInThisContext() as Body;
  body(
    module,
    (name): unknown => shared[name] ?? require(name),
    (name): Promise<unknown> => import(name),
    script.href,
  );
  return module.exports;
};
