/**
 * Tests I/O errors on real files: the file calls of one of two masters fail, either once or
 * permanently.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { assertComplete, visibleResults } from '../process/bad-input-helpers.ts';
import { makeFixture, waitUntil, type Ended, type Fixture } from '../process/cli-helpers.ts';
import { runToEnd } from '../support/shimmed-run.ts';
import { shimForSuite, shimMissing } from './shim.ts';
import { inLongForm } from '../support/long.ts';

const ITEMS = 16;
/**
 * The number of quick attempts that a read makes within 1.5 s, before the general retry policy
 * takes over.
 */
const BRIEF_TRIES = 6;
/** Writes an output file, and is slow enough for both masters to get items. */
const COMMAND = ['sh', '-c', 'sleep 0.2; cat "$1"; cp "$1" "$2/copy"', 'sh', '{}', '{out}'];

describe('file operations failing on one master', { skip: shimMissing, concurrency: 2 }, () => {
  const shim = shimForSuite();

  const run = async (
    test: TestContext,
    rank: number,
    rules: readonly string[],
    ttlSeconds = 60,
  ): Promise<{ ends: readonly Ended[]; fixture: Fixture }> => {
    const fixture = makeFixture(test, ITEMS);
    const rulesFile = join(fixture.path, 'rules');
    const struck = { ...shim.alone(rulesFile, rules) };
    const environments = rank === 0 ? [struck, {}] : [{}, struck];
    const more = ['--member-ttl', `${ttlSeconds}`];
    const ends = await runToEnd(test, fixture, { environments, command: COMMAND, more });
    const lines = shim.struck(rulesFile);
    for (const rule of rules)
      assert.ok(
        lines.some((line) => rule.startsWith('change ') || line.startsWith(rule.slice(0, 9))),
        `${rule}: ${lines.join('\n')}`,
      );
    return { ends, fixture };
  };

  it('no master exits when a file operation fails only once', async (test) => {
    const { ends, fixture } = await run(test, 1, [
      'write fail EIO 9 /dir/registers/',
      'fsync fail EIO 2 /.flockstep-stage/',
      'create fail ESTALE 2 /out/results/',
      'mkdir fail EROFS 1 /out/results/',
      'create fail EACCES 6 /dir/tmp/',
    ]);
    assert.equal(ends[1]?.status, 0, ends[1]?.stderr);
    assertComplete(ends[0]!, fixture.output, ITEMS);
  });

  it('read errors that outlast the quick retries neither fail an item nor stop the master', async (test) => {
    const fixture = makeFixture(test, 1);
    const rulesFile = join(fixture.path, 'rules');
    // Fail the reads of the input, of the file in {out} and of its stored copy. A startup probe
    // also fails once.
    const rules = [
      `read fail EIO * ${fixture.input}/`,
      'read fail EIO * /out/copy',
      'read fail EIO * /out/files/',
    ];
    const environment = shim.alone(rulesFile, ['fsync fail EIO 1 .flockstep-probe', ...rules]);
    const more = ['--max-attempts', '1'];
    // Write two identical files, because a stored file is read only when the same content is
    // published again.
    const command = ['sh', '-c', 'echo x >"$1/copy"; echo x >"$1/equal"', 'sh', '{out}', '{}'];
    const ending = runToEnd(test, fixture, { masters: 1, environment, command, more });
    for (const [index, rule] of rules.entries()) {
      const path = rule.split(' ').at(-1) ?? '';
      const count = (): number =>
        shim.struck(rulesFile).filter((line) => line.includes(path)).length;
      await waitUntil(() => count() > 2 * BRIEF_TRIES, rule);
      shim.alone(rulesFile, rules.slice(index + 1));
    }
    assertComplete((await ending)[0]!, fixture.output, 1);
    assert.match(shim.struck(rulesFile).join(), /flockstep-probe/);
  });

  for (const [rank, rule] of [
    [0, 'write fail EIO 20+ /dir/registers/'],
    ...inLongForm([1, 'change fail EROFS 2+ /out/results/']),
  ] as const)
    it(`a permanent file error (${rule}) stops only rank ${rank}, and the other master completes the job`, async (test) => {
      const { ends, fixture } = await run(test, rank, [rule], 6);
      const [struck, other] = [ends[rank], ends[1 - rank]];
      assert.equal(other?.status, 0, other?.stderr);
      assert.equal(visibleResults(fixture.output).length, ITEMS);
      assert.equal(struck?.status, 69, struck?.stderr);
      assert.match(
        struck?.stderr ?? '',
        /(EIO|EROFS).*retried for ([4-9]|\d\d)(\.\d)? s.*\[E_STORE\]/,
      );
    });
});
