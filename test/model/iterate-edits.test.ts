/**
 * Tests which stored state `iterate` reuses, and what it reports, when a program changes between
 * two runs.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GroupClient } from '../../src/library/client/group-client.ts';
import { UsedValueCheck } from '../../src/coordinator/group/iterate/used-values.ts';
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

const warningsOf = ({ notices }: Trial): string[] =>
  notices.splice(0).filter((text) => text.startsWith('warning'));

test('iterate with compareCode: false resumes the stored rounds, even after an edit has caused a restart', () =>
  withTrial({ masters: 1 }, async (trial) => {
    assert.equal(await rerun(trial, addA, 3), 'aaa');
    assert.equal(await rerun(trial, addB, 1), 'b');
    assert.match(trial.notices.join(), /a different step function.*round 3.*compareCode: false/);
    assert.equal(await rerun(trial, addB, 4, { compareCode: false }), 'aaab');
    assert.match(
      trial.notices.join(),
      /round 3 of the one started with an earlier step function.*check that it has not overwritten.*was edited/,
    );
    assert.equal(await rerun(trial, addB, 5), 'aaabb');
    assert.deepEqual(warningsOf(trial), []);
    assert.equal(await rerun(trial, addA, 5), 'aaabb');
    assert.match(warningsOf(trial).join(), /the step function has changed/);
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

test('iterate warns about changed arguments and an edited main file until it stores a new state', () =>
  withTrial({ masters: 1 }, async (trial) => {
    await rerun(trial, addA, 1);
    const changed = { words: ['--rate=2'], helper: 'edited' };
    for (const rounds of [1, 2]) {
      await rerun(trial, addA, rounds, changed);
      assert.match(
        warningsOf(trial).join('\n'),
        /^warning: the list of arguments has changed .*; the main file has changed .*$/,
      );
    }
    await rerun(trial, addA, 3, changed);
    assert.deepEqual(warningsOf(trial), []);
  }));

test('members started with different arguments iterate together but print a warning', () =>
  withTrial({ masters: 1 }, async (trial) => {
    const late = startedWith(await trial.cluster.add(), ['--rate=2']);
    const early = trial.run(startedWith(trial.cluster.members[0] ?? assert.fail(), []));
    trial.assertWhole(await Promise.all([early, trial.run(late)]));
    assert.match(
      warningsOf(trial).toSorted().join('\n'),
      /^.*arguments differs on member 0.*\n.*arguments differs on member 1.*$/,
    );
  }));

test('a newer member cannot join an iterate run of 0.2.0 members, which continue unaffected', () =>
  withTrial({ masters: 1 }, async ({ cluster }) => {
    const older = cluster.members[0] ?? assert.fail();
    const send = older['group'].iterate.bind(older['group']);
    older['group'].iterate = (report: Parameters<GroupClient['iterate']>[0]) =>
      send(report.program ? { program: report.program } : report);
    let isOver = false;
    const options = { until: () => isOver };
    const running = older.iterate('', addA, options);
    const newer = await cluster.add();
    const joining = newer.iterate('', addA, { until: () => assert.fail('it has taken part') });
    await assert.rejects(joining, { code: 'E_IN_USE', message: /newer release/ });
    isOver = true;
    assert.match(await running, /^a+$/);
  }));

test('iterate stores no string variables in plain text, and detects one changed variable among hundreds', () => {
  const said: string[] = [];
  const many = Array.from({ length: 900 }, (_, at) => ({ name: `v${at}`, digest: '0' }));
  const secrets = [
    { name: '`API_KEY`', digest: '0', text: 'hunter2' },
    { name: '`words`', digest: '0', text: "['-phunter2']" },
    { name: '`hook`', digest: '0', text: "'https://example.org/hunter2'" },
  ];
  const shown = ['-1.5e-07', '100', 'True'].map((text) => ({ name: text, digest: '0', text }));
  const checkOf = (digest: string) =>
    new UsedValueCheck(
      undefined,
      [...shown, ...secrets, ...many, { name: 'last', digest }],
      (text) => said.push(text),
    );
  const { values } = checkOf('1');
  assert.doesNotMatch(JSON.stringify(values), /hunter2/);
  assert.deepEqual(values.slice(0, shown.length), shown);
  checkOf('2').compareWithMember('member 1', values);
  assert.match(said.join(), /a further value .* differs on member 1/);
});
