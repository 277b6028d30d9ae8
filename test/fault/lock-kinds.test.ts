/** Tests each lock type with real processes, on two mounts that emulate a faulty file system. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { join } from '../../src/library/api/join.ts';
import { isDoctor } from '../../src/base/records/generated/doctor.ts';
import { isReport, type Report } from '../../src/base/records/generated/report.ts';
import { main } from '../process/agent-helpers.ts';
import { flockstep } from '../process/cli-helpers.ts';
import { missingPrograms, repository } from '../process/targets/support.ts';
import { capture } from '../support/processes.ts';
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
const LONG_TIMEOUTS = ['--member-ttl', '180', '--cluster-timeout', '60'];

const pythonMissing = missingPrograms({ python3: 'python3' });
/** A group member that is waiting in its second barrier when the lock fails. */
const PYTHON_MEMBER = `
import json, sys
from flockstep import FlockstepError, Master
job, *command = sys.argv[1:]
times = {"renew_interval": 1, "member_ttl": 180}
with Master(job, job + "-out", command, create=True, size=2, rank=1, **times) as master:
    try:
        master.barrier()
        master.barrier()
    except FlockstepError as error:
        code = error.code
print(json.dumps([code, master.exit_code, master.failed_renewal]))
`;

interface Ending {
  readonly statuses: readonly (number | null)[];
  /** The root master's report. The other masters do not print one. */
  readonly report: Report;
}

const runJob = async (test: TestContext, pair: Pair, words: readonly string[]): Promise<Ending> => {
  const ends = await Promise.all(
    [pair.a, pair.b].map(({ point }, rank) => {
      const place = ['--create', '--output', `${point}/out`, '--joblog', `${point}/joblog`];
      const master = ['master', '--size', '2', '--rank', `${rank}`, '--workers', '1', '--json'];
      return flockstep(test, [...master, ...place, ...LONG_TIMEOUTS, ...words]).ended;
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

describe('lock types across two mounts', { skip: lyingMissing, concurrency: 2 }, () => {
  const mountPair = pairsForSuite();

  const FINISHING: readonly (readonly [LyingSettings, string, string])[] = [
    [{ flock: 'local' }, 'auto', 'fcntl'],
    [{ locks: 'hang' }, 'names', 'names'],
    ...inLongForm([{ flock: 'ENOSYS' }, 'auto', 'fcntl'], [{ flock: 'hang' }, 'fcntl', 'fcntl']),
  ];
  for (const [settings, option, kind] of FINISHING)
    it(`on mounts with the fault ${JSON.stringify(settings)}, a job with --lock ${option} completes using ${kind} locks @gate`, async (test) => {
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
    it(`when flock and fcntl are both faulty (${locks}), the run exits with 65 and suggests --lock names`, async (test) =>
      expectEnded(await runJob(test, await mountPair(test, { locks }), ECHO), 65, /--lock names/));

  // flock is omitted here, because the test of a group without items covers its failure mid-run.
  // test/model/lock-kinds.test.ts also tests each lock type when it is broken from the start.
  for (const [kind, cause] of [
    ['fcntl', GRANTED_TWICE],
    ['names', NAME_WON_TWICE],
  ] as const)
    it(`a run exits with 70 if ${kind} locks stop working mid-run`, async (test) => {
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

  it(
    'a parallel program that has no items still gets an error when locking breaks @gate',
    { skip: pythonMissing },
    async (test) => {
      const pair = await mountPair(test);
      const [here, there] = [`${pair.a.point}/job`, `${pair.b.point}/job`];
      const python = spawn('python3', ['-c', PYTHON_MEMBER, there, process.execPath, main], {
        env: {
          ...process.env,
          PYTHONPATH: `${repository}/docs/examples/python`,
          PYTHONDONTWRITEBYTECODE: '1',
        },
      });
      test.after(() => python.kill('SIGKILL'));
      const printed = capture(python).ended;
      const warn = test.mock.method(process, 'emitWarning', () => undefined);
      const place = { dir: here, output: `${here}-out`, create: true, size: 2, rank: 0 };
      await using member = await join({ ...place, renewIntervalMs: 1_000, memberTtlMs: 180_000 });
      await member.barrier();
      pair.set({ locks: 'local' });
      const { exitCode, failedRenewal } = await member.ended;
      assert.deepEqual([exitCode, failedRenewal?.failures], [70, 1]);
      const { stdout, stderr } = await printed;
      assert.deepEqual(JSON.parse(stdout || 'null'), ['E_CONTROL', 70, failedRenewal], stderr);
      assert.equal((await member.leave()).exitCode, 70);
      const warnings = warn.mock.calls.map((call) => String(call.arguments[0]));
      assert.match(
        warnings.join('\n'),
        /^this member has failed: .*, failures 1\)\. Run `flockstep explain E_CONTROL` for advice$/,
      );

      const why = await command(['why', here]);
      assert.doesNotMatch(why.stdout, /resumes\s(where|at)/);
      const [inspect = [], qualify = []] = [...why.stdout.matchAll(/^ {2}flockstep (.*)$/gm)].map(
        ([, line = '']) => line.split(' '),
      );
      assert.match((await command(inspect)).stdout, /lock type +flock\n[^]*NOT proved/);
      const proofs = [here, there].map((dir) => {
        const words = qualify.map((word) => word.replace(here, dir).replace(/^flock$/, 'names'));
        return flockstep(test, words).ended;
      });
      for (const proof of await Promise.all(proofs)) assert.equal(proof.status, 0, proof.stderr);

      const status = await command(['status', here]);
      assert.match(
        `${status.status} ${status.stdout}`,
        /^1 .*: ended with an error; `flockstep why` shows the cause\n/,
      );
      assert.equal((await command(['wait', here])).status, 70);
      const verified = await command(['verify', here]);
      assert.match(
        `${verified.status} ${verified.stdout}`,
        /^0 .* but a lock proof failed.*\n.*\nChecked .*1 failed/,
      );
    },
  );

  const ADVICE: readonly (readonly [LyingSettings, string, number])[] = [
    [{ flock: 'local' }, 'fcntl', 1],
    [{ locks: 'local' }, 'names', 65],
    ...inLongForm([{ fcntl: 'local' }, 'flock', 0]),
  ];
  for (const [settings, kind, status] of ADVICE)
    it(`on mounts with the fault ${JSON.stringify(settings)}, doctor reports ${kind} as the lock type to use`, async (test) => {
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
