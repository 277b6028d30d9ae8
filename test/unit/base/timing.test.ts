/** Tests the relations between the durations of timing.ts, and Python's literal copies of them. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { transformSync } from 'esbuild';
import { projectRoot } from '../../tidy/files.ts';

const read = (path: string): string => readFileSync(join(projectRoot, 'src', path), 'utf8');

const { code: CODE } = transformSync(read('base/records/timing.ts'), {
  loader: 'ts',
  format: 'cjs',
});

/** Evaluates the module with a `check` that does not throw, and returns which relations hold. */
const relationsIn = (code: string): Map<string, boolean> => {
  const relations = new Map<string, boolean>();
  const check = (holds: boolean, name: string): unknown => relations.set(name, holds);
  runInNewContext(code, { module: {}, require: () => ({ check }) });
  return relations;
};

for (const [relation, holds] of relationsIn(CODE))
  test(relation, () => assert.ok(holds, 'this relation of base/records/timing.ts does not hold'));

test('each constant is in a relation, and each relation can be broken by a constant', () => {
  const unbroken = new Set(relationsIn(CODE).keys());
  const declarations = [...CODE.matchAll(/^const [A-Z_]+ = [\d{].*;$/gm)].map(([line]) => line);
  assert.ok(declarations.length > 30, 'the constants are found');
  for (const line of declarations) {
    const broken = [0, 1e6].flatMap((factor) => {
      const changed = line.replaceAll(/(?<=[=:] )(?=\d)/g, `${factor} * `);
      return [...relationsIn(CODE.replace(line, changed))].filter(([, holds]) => !holds);
    });
    assert.ok(broken.length > 0, `no relation depends on ${line}`);
    for (const [relation] of broken) unbroken.delete(relation);
  }
  assert.deepEqual([...unbroken], []);
});

// Python imports the other durations from _constants.py, which tidy/generated checks.
test('the durations that Python spells out equal those of TypeScript', async () => {
  const timing = await import('../../../src/base/records/timing.ts');
  const copies: [string, RegExp, number][] = [
    ['_lock/lock.py', /\bttl: float = (\d+)/, timing.LOCK_TTL_MS.fallback],
    ['filelock.py', /\bttl: float = (\d+)/, timing.LOCK_TTL_MS.fallback],
    ['_outages.py', /^_WARNING_SECONDS = (\d+)/m, timing.OUTAGE_MS_MIN],
  ];
  for (const [file, pattern, expectedMs] of copies) {
    const [, seconds] = pattern.exec(read(`python/flockstep/${file}`)) ?? [];
    assert.equal(Number(seconds) * 1000, expectedMs, `${file}: ${pattern.source}`);
  }
});
