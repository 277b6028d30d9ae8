/** The kinds of lock with real processes, between two mounts that imitate a faulty file system. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { isDoctor } from '../../src/records/generated/doctor.ts';
import { isReport, type Report } from '../../src/records/generated/report.ts';
import { LOCK_KINDS } from '../../src/records/lock-kinds.ts';
import { flockstep } from '../process/cli-helpers.ts';
import { GRANTED_TWICE, NAME_WON_TWICE } from '../support/lock-failures.ts';
import {
  lyingMissing,
  pairsForSuite,
  type LyingSettings,
  type Pair,
} from '../support/lying-mounts.ts';
import { waitUntil } from '../support/wait.ts';
import { command } from '../support/command.ts';
import { inLongForm, isLong } from '../support/long.ts';

const ITEMS = ['1', '2', '3', '4', '5', '6'];
const ECHO = ['--', 'echo', '{}', ':::', ...ITEMS];
const PATIENCE = ['--member-ttl', '180', '--cluster-timeout', '60'];

interface Ending {
  readonly statuses: readonly (number | null)[];
  /** Only the root prints one. */
  readonly report: Report;
}

const runJob = async (test: TestContext, pair: Pair, words: readonly string[]): Promise<Ending> => {
  const ends = await Promise.all(
    [pair.a, pair.b].map(({ point }, rank) => {
      const place = ['--create', '--output', `${point}/out`, '--joblog', `${point}/joblog`];
      const master = ['master', '--size', '2', '--rank', `${rank}`, '--workers', '1', '--json'];
      return flockstep(test, [...master, ...place, ...PATIENCE, ...words]).ended;
    }),
  );
  const report: unknown = JSON.parse(ends[0]?.stdout || 'null');
  assert.ok(isReport(report), ends[0]?.stderr);
  return { statuses: ends.map(({ status }) => status), report };
};

const expectEnded = ({ statuses, report }: Ending, status: number, text: RegExp): void => {
  assert.deepEqual(statuses, [status, status], report.error?.message);
  assert.match(report.error?.message ?? '', text);
};

describe('kinds of lock between two mounts', { skip: lyingMissing, concurrency: 2 }, () => {
  const mountPair = pairsForSuite();

  const FINISHING: readonly (readonly [LyingSettings, string, string])[] = [
    [{ flock: 'local' }, 'auto', 'fcntl'],
    [{ locks: 'hang' }, 'names', 'names'],
    ...inLongForm([{ flock: 'ENOSYS' }, 'auto', 'fcntl'], [{ flock: 'hang' }, 'fcntl', 'fcntl']),
  ];
  for (const [settings, option, kind] of FINISHING)
    it(`${JSON.stringify(settings)}: --lock ${option} finishes with ${kind}`, async (test) => {
      const pair = await mountPair(test, settings);
      const { statuses, report } = await runJob(test, pair, ['--lock', option, ...ECHO]);
      assert.deepEqual(
        [statuses, report.error, report.verified, report.lock],
        [[0, 0], null, true, kind],
      );
      const lines = readFileSync(`${pair.backing}/joblog`, 'utf8').trimEnd().split('\n');
      assert.equal(lines.length, 1 + ITEMS.length);
      const output = `${pair.a.point}/out`;
      const status = await command(['status', output]);
      assert.match(status.stdout, new RegExp(`lock .* with ${kind}`));
      const verified = await command(['verify', `${output}/.flockstep`]);
      assert.equal(verified.status, 0, verified.stdout + verified.stderr);
    });

  for (const locks of isLong ? (['local', 'ENOSYS'] as const) : (['ENOSYS'] as const))
    it(`both kernel locks ${locks}: refused by default, with the remedy`, async (test) =>
      expectEnded(await runJob(test, await mountPair(test, { locks }), ECHO), 65, /--lock names/));

  for (const kind of LOCK_KINDS) {
    const cause = kind === 'names' ? NAME_WON_TWICE : GRANTED_TWICE;

    // The first proof is the same as a later one. test/model/lock-kinds.test.ts has both, with the bound.
    if (isLong || kind === 'names')
      it(`${kind} broken from the start: 65`, async (test) => {
        const pair = await mountPair(test, { [kind]: 'local' });
        expectEnded(await runJob(test, pair, ['--lock', kind, ...ECHO]), 65, cause);
      });

    it(`${kind} broken later: 70`, async (test) => {
      const pair = await mountPair(test);
      const begun = `${pair.backing}/begun`;
      const endless = [
        '--',
        'sh',
        '-c',
        'touch "$0"; exec sleep 3600',
        begun,
        '{}',
        ':::',
        ...ITEMS,
      ];
      const times = ['--renew-interval', '1', '--renew-jitter', '0'];
      const ending = runJob(test, pair, ['--lock', kind, ...times, ...endless]);
      await waitUntil(() => existsSync(begun), 'the first command');
      pair.set({ [kind]: 'local' });
      expectEnded(await ending, 70, cause);
    });
  }

  const ADVICE: readonly (readonly [LyingSettings, string, number])[] = [
    [{ flock: 'local' }, 'fcntl', 1],
    [{ locks: 'local' }, 'names', 65],
    [{ fcntl: 'local' }, 'flock', 0],
  ];
  for (const [settings, kind, status] of ADVICE)
    it(`${JSON.stringify(settings)}: doctor names ${kind}`, async (test) => {
      const { a, b } = await mountPair(test, settings);
      const words = ['doctor', '--json', a.point, '--peer-dir', b.point];
      const record: unknown = JSON.parse((await flockstep(test, words).ended).stdout);
      assert.ok(isDoctor(record));
      assert.deepEqual(
        [record.lock, record.exitCode],
        [kind, status],
        JSON.stringify(record.findings),
      );
    });
});
