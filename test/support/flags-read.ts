/**
 * Runs each command line in turn, and records in FILE which flags it read. Usage: node
 * flags-read.js FILE LINE…
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { perform } from './bundle.ts';
import { parse } from '../../src/library/options/parse.ts';

const flagsReadBy = async (line: string): Promise<(string | symbol)[]> => {
  const result = parse(line.split(' '), {});
  assert.ok(result.kind === 'command');
  const read = new Set<string | symbol>();
  let copied = 0;
  const values = new Proxy(result.parsed.values, {
    // An object spread lists the keys and then reads every value. Those reads do not count as using
    // the flags.
    ownKeys: (target) => {
      copied = Reflect.ownKeys(target).length;
      return Reflect.ownKeys(target);
    },
    get: (target, name): unknown => {
      if (copied > 0) copied -= 1;
      else read.add(name);
      return Reflect.get(target, name);
    },
  });
  const status = await perform({ ...result.parsed, values }).catch((error: unknown) => {
    // A command may refuse this job after it has read its flags.
    if (error instanceof Error && 'exitCode' in error) return 1;
    throw error;
  });
  assert.ok([0, 1, 65].includes(status), `${line}: status ${status}`);
  return [...read];
};

const [file = '', ...lines] = process.argv.slice(2);
const flags: Record<string, unknown> = {};
for (const line of lines) flags[line] = await flagsReadBy(line);
writeFileSync(file, JSON.stringify(flags));
process.exit(0);
