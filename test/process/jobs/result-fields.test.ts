/**
 * Tests that the JSON fields in a command's last line are found, however the job has stored the
 * output.
 */
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readResults } from 'flockstep';
import { command } from '../../support/command.ts';
import { makeFixture } from '../cli-helpers.ts';

const padded = (bytes: number): string => `printf '{"pad":"%0${bytes}d","v":1.50}\\n'`;
const SCRIPTS: Readonly<Record<string, readonly [string, string | undefined]>> = {
  long: [`echo before; ${padded(300)}`, '1.50'],
  'in-file': [`echo before; ${padded(150_000)}`, '1.50'],
  'after-cut': [`seq 100000; ${padded(300)}`, '1.50'],
  'itself-cut': [padded(500_000), undefined],
  failed: [`${padded(1)}; echo '{"v":2}' >&2; exit 3`, '1.50'],
  'not-last': [`${padded(1)}; echo end`, undefined],
  silent: [':', undefined],
};

for (const form of ['files', 'table'])
  test(`--results ${form}: JSON fields and whole last lines are read from long lines, truncated output and failed items`, async (t) => {
    const { input, output } = makeFixture(t, 0);
    for (const [name, [script]] of Object.entries(SCRIPTS))
      writeFileSync(join(input, name), script);
    const run = await command([
      ...['run', '--input', input, '--output', output, '--results', form],
      ...['--max-attempts', '1', '--max-output', '200000', '--', 'sh', '{}'],
    ]);
    assert.equal(run.status, 1, run.stderr);
    const csv = await command(['results', output, '--csv', '--columns', 'input,v']);
    assert.deepEqual(
      csv.stdout.trimEnd().split('\r\n').slice(1).toSorted(),
      Object.entries(SCRIPTS)
        .map(([name, [, value]]) => `${name},${value ?? ''}`)
        .toSorted(),
    );
    const jsonl = await command(['results', output, '--jsonl', '--columns', 'input,last']);
    const rows = jsonl.stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, string>);
    const lastOf = (name: string): string =>
      rows.find(({ input }) => input === name)?.['last'] ?? '';
    for (const name of ['long', 'in-file', 'after-cut'])
      assert.match(lastOf(name), /^\{"pad":"0{300,}","v":1\.50\}$/, name);
    assert.match(lastOf('itself-cut'), /0…$/);
    rmSync(join(output, '.flockstep'), { recursive: true });
    const values = new Map<string | null, string | undefined>();
    for await (const { name, fields } of readResults({ output, fields: true }))
      values.set(name, fields?.find((field) => field.name === 'v')?.text);
    for (const [name, [, value]] of Object.entries(SCRIPTS))
      assert.equal(values.get(name), value, name);
  });
