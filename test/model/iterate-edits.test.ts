/**
 * Tests which stored state `iterate` reuses, and what it reports, when a program changes between
 * two runs.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { describeIteration } from '../../src/library/client/program.ts';
import { UsedValueCheck } from '../../src/coordinator/group/iterate/used-values.ts';
import { hash } from 'node:crypto';
import type { Cluster, Step } from '../../src/group.ts';
import { withTrial, type Trial } from './iterate/program.ts';

const addA: Step<string> = (state) => `${state}a`;
const addB: Step<string> = (state) => `${state}b`;
const addC: Step<string> = (state) => `${state}c`;

/** Gives a simulated member the arguments and the main file that a real one has. */
const startedWith = (member: Cluster, words: string[], source = ''): Cluster => {
  member['channel'].mainProgram = () => ({ words, source });
  return member;
};

const rerun = async (
  { cluster }: Trial,
  step: Step<string>,
  rounds: number,
  { compareCode = true, words = [] as string[], helper = '' } = {},
) => {
  for (const member of cluster.members) member.kill();
  const member = startedWith(await cluster.add(), words, helper + String(step));
  return member.iterate('', step, { until: ({ length }) => length >= rounds, compareCode });
};

const outdated = (change: RegExp) => ({ code: 'E_OUTDATED', message: change });

test('iterate with compareCode: false resumes the stored rounds, even after an edit has caused a restart', () =>
  withTrial({ masters: 1 }, async (trial) => {
    assert.equal(await rerun(trial, addA, 3), 'aaa');
    assert.equal(await rerun(trial, addB, 1), 'b');
    assert.match(trial.notices.join(), /a different step function.*round 3.*compareCode: false/);
    assert.equal(await rerun(trial, addB, 4, { compareCode: false }), 'aaab');
    assert.match(trial.notices.join(), /round 3 of the one started with an earlier step function/);
    assert.equal(await rerun(trial, addB, 5), 'aaabb');
    await assert.rejects(rerun(trial, addA, 5), outdated(/the step function has changed/));
  }));

test('iterate with compareCode: false resumes the latest computation, not a longer earlier one', () =>
  withTrial({ masters: 1 }, async (trial) => {
    await rerun(trial, addA, 3);
    await rerun(trial, addB, 1);
    assert.equal(await rerun(trial, addC, 2, { compareCode: false }), 'bc');
    assert.equal(await rerun(trial, addC, 3, { compareCode: false }), 'bcc');
  }));

test('iterate with compareCode: false resumes the rounds of an edited step function if they outnumber those of the original, and prints a notice', () =>
  withTrial({ masters: 1 }, async (trial) => {
    await rerun(trial, addA, 1);
    await rerun(trial, addB, 2);
    for (const rounds of [2, 3]) {
      assert.equal(await rerun(trial, addB, rounds, { compareCode: false }), 'b'.repeat(rounds));
      assert.match(
        trial.notices.splice(0).join(),
        /round 2 of the one started with the current step function; to .* at round 1 instead,/,
      );
    }
    await rerun(trial, addB, 4, { compareCode: false });
    assert.deepEqual(trial.notices, ['the computation resumes from the stored state of round 3']);
  }));

test('iterate reports which fields of the initial state have changed', () =>
  withTrial({ masters: 1 }, async ({ cluster, notices }) => {
    for (const first of [
      { n: 0, a: 0, b: 0 },
      { n: 0, a: 1, c: 0 },
    ]) {
      for (const member of cluster.members) member.kill();
      const member = await cluster.add();
      await member.iterate<{ n: number }>(first, () => ({ n: 1 }), { until: ({ n }) => n > 0 });
    }
    assert.match(
      notices.join(),
      /\(`a` differs, `c` is new, `b` was removed\).*round 1.*original first/,
    );
  }));

test('iterate refuses changed arguments and an edited main file, and keeps the stored state', () =>
  withTrial({ masters: 1 }, async (trial) => {
    await rerun(trial, addA, 1);
    const changed = { words: ['--rate=2'], helper: 'edited' };
    for (const rounds of [1, 2])
      await assert.rejects(
        rerun(trial, addA, rounds, changed),
        outdated(/arguments and the main file have changed since round 1.*`version`.*compareCode/),
      );
    assert.equal(await rerun(trial, addA, 1), 'a');
    assert.equal(await rerun(trial, addA, 2, { ...changed, compareCode: false }), 'aa');
    assert.equal(await rerun(trial, addA, 3, changed), 'aaa');
  }));

test('one run with compareCode: false makes a finished computation that of the edited program', () =>
  withTrial({ masters: 1 }, async (trial) => {
    await rerun(trial, addA, 2);
    const helper = 'edited';
    assert.equal(await rerun(trial, addB, 2, { helper, compareCode: false }), 'aa');
    assert.equal(await rerun(trial, addB, 2, { helper }), 'aa');
    await assert.rejects(rerun(trial, addB, 2), outdated(/main file has changed/));
  }));

test('a finished computation adopts the values that its record lacks, as after an upgrade', () =>
  withTrial({ masters: 1 }, async ({ cluster }) => {
    const runWith = async (...sources: string[]): Promise<string> => {
      for (const member of cluster.members) member.kill();
      const member = await cluster.add();
      const modules = sources.map((source) => ({ name: 'model.js', source }));
      member['channel'].mainProgram = () => ({ words: [], source: '', modules });
      return member.iterate('', addA, { until: untilTwo });
    };
    assert.deepEqual([await runWith(), await runWith('first')], ['aa', 'aa']);
    await assert.rejects(runWith('second'), outdated(/`model.js` has changed/));
  }));

const untilTwo = (state: string): boolean => state.length >= 2;
const untilFour = (state: string): boolean => state.length >= 4;

test('a changed `until` may ask for more rounds, but not accept the stored state', () =>
  withTrial({ masters: 1 }, async ({ cluster }) => {
    const runUntil = async (until: typeof untilTwo): Promise<string> => {
      for (const member of cluster.members) member.kill();
      return startedWith(await cluster.add(), [], String(until)).iterate('', addA, { until });
    };
    assert.equal(await runUntil(untilTwo), 'aa');
    assert.equal(await runUntil(untilFour), 'aaaa');
    await assert.rejects(runUntil(untilTwo), outdated(/`until` function has changed/));
    assert.equal(await runUntil(untilFour), 'aaaa');
  }));

test('a joiner with other arguments is refused, and one with the same takes part', () =>
  withTrial({ masters: 1 }, async (trial) => {
    const other = startedWith(await trial.cluster.add(), ['--rate=2']);
    const same = startedWith(await trial.cluster.add(), []);
    const first = startedWith(trial.cluster.members[0] ?? assert.fail(), []);
    const [refused, ...outcomes] = await Promise.all(
      [other, first, same].map((member) => trial.run(member)),
    );
    trial.assertWhole(outcomes);
    assert.ok(refused !== undefined && 'error' in refused);
    assert.match(refused.error.message, /another version of the list of arguments.*compareCode/);
  }));

test('a joiner whose `until` ends the computation elsewhere is refused', async () => {
  for (const [own, other] of [
    [untilTwo, untilFour],
    [untilFour, untilTwo],
  ] as const)
    await withTrial({ masters: 1 }, async ({ cluster }) => {
      const joiner = await cluster.add();
      const [last] = await Promise.all([
        cluster.members[0]?.iterate('', addA, { until: own }),
        assert.rejects(joiner.iterate('', addA, { until: other }), { code: 'E_IN_USE' }),
      ]);
      assert.equal(last?.length, own === untilTwo ? 2 : 4);
    });
});

test('members that start together may differ, and store the values of their first rank 0', () =>
  withTrial({ masters: 2, join: false }, async (trial) => {
    const [first, second] = trial.cluster.members;
    assert.ok(first !== undefined && second !== undefined);
    trial.onStep = (member, round) => member === first && round === 2 && first.kill();
    void trial.run(startedWith(first, ['share-0']));
    trial.assertWhole([await trial.run(startedWith(second, ['share-1']))]);
    const record = trial.world.files.pristine(trial.files('.json').at(-1) ?? '');
    assert.ok(String(Buffer.from(record ?? [])).includes(hash('sha256', '["share-0"]')));
  }));

test('iterate stores no variable in plain text, and detects one changed variable among hundreds', () => {
  const many = Array.from({ length: 900 }, (_, at) => ({ name: `v${at}`, digest: '0' }));
  const secret = { name: '`PIN`', digest: '0', text: '4711' };
  const checkOf = (digest: string) =>
    new UsedValueCheck(
      { first: '', step: '', compareCode: true },
      { used: [secret, ...many, { name: 'last', digest }] },
    );
  const { values } = checkOf('1');
  assert.doesNotMatch(JSON.stringify(values), /4711/);
  assert.deepEqual(checkOf('2').compareWithLeader(values).ofStep, [
    'another value that the step uses',
  ]);
});

test('the main file of release 0.6.0, which includes `until`, matches only if it is unchanged', () => {
  const checkOf = (source: string) =>
    new UsedValueCheck(
      { first: '', step: '', compareCode: true },
      describeIteration({ words: [], source }, 'step', 'until'),
    );
  const used = [{ name: 'the main file', digest: hash('sha256', 'helper  until') }];
  checkOf('helper step until').checkStored({ state: { round: 1 }, used }, true);
  assert.throws(
    () => checkOf('edited step until').checkStored({ state: { round: 1 }, used }, true),
    outdated(/main file/),
  );
});

test('the arguments belong to `until` only if no other code reads them', () => {
  const until = 'n > process.argv[2]';
  const differing = (source: string): string[] => {
    const [one, other] = ['1', '2'].map((word) =>
      describeIteration({ words: [word], source }, 'step', until),
    );
    return (['used', 'until'] as const).filter(
      (key) => !isDeepStrictEqual(one?.[key], other?.[key]),
    );
  };
  assert.deepEqual(differing(until), ['until']);
  assert.deepEqual(differing(`rate = process.argv[3]; ${until}`), ['used']);
});

test('a variable that the source names is compared, and belongs to `until` if only that names it', () => {
  const until = 'n > process.env.ROUNDS';
  const source = `process.env.A; env['B']; process.env?.C; const { D, E: e = F } = process.env; ${until}`;
  const describeWith = (name: string) =>
    describeIteration(
      { words: [], source, variable: (each) => (each === name ? '' : undefined) },
      'step',
      until,
    );
  const namesIn = (key: 'used' | 'until'): string[] =>
    ['A', 'B', 'C', 'D', 'E', 'e', 'F', 'ROUNDS'].filter(
      (name) => !isDeepStrictEqual(describeWith(name)[key], describeWith('')[key]),
    );
  assert.deepEqual(namesIn('used'), ['A', 'B', 'C', 'D', 'E']);
  assert.deepEqual(namesIn('until'), ['ROUNDS']);
});
