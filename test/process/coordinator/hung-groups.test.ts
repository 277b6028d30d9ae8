/** Tests `why` and `status` on real programs that hang, and on groups that have ended. */
import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import { describe, test, type TestContext } from 'node:test';
import type { Status } from '../../../src/base/records/generated/status.ts';
import type { Why } from '../../../src/base/records/generated/why.ts';
import { jobLines } from '../../../src/display/text/job-screen.ts';
import { childrenOf, signalEach, withDescendants } from '../../support/processes.ts';
import { missingCloudpickle } from '../../support/python.ts';
import { waitUntil } from '../../support/wait.ts';
import { startPrograms } from '../python-programs.ts';
import { startCli, type Started } from '../targets/support.ts';

const TIMEOUT_MS = 300_000;

const plain = (text: string): string =>
  text
    .replaceAll(`(${hostname()})`, '(HOST)')
    .replaceAll(/\b(\d+ min )?[\d.]+ (ms|s|min)\b/g, 'TIME')
    .trimEnd();

const hang = (context: TestContext, program: string, size: number) => {
  const { output, members } = startPrograms(context, program, size, { member_ttl: 3600 });
  const run = (...words: string[]) => startCli(context, [...words, output]).ended;
  /**
   * Polls `why` until it gives the expected answer. Each member publishes what it is waiting for
   * separately, so early answers may be incomplete.
   */
  const whyBecomes = async (cause: string, text: string): Promise<Why> => {
    let record: Why | undefined;
    const isExpected = async (): Promise<boolean> => {
      record = JSON.parse((await run('why', '--json')).stdout || '{}');
      const [main] = record?.causes ?? [];
      return main?.cause === cause && plain(main.text).startsWith(text);
    };
    await waitUntil(isExpected, cause, TIMEOUT_MS).catch(() => assert.fail(JSON.stringify(record)));
    return record as Why;
  };
  const signal = (which: readonly Started[], name: NodeJS.Signals): void =>
    signalEach(
      which.flatMap(({ pid }) => withDescendants(pid)),
      name,
    );
  return { members, run, whyBecomes, signal };
};

describe('hung groups', { skip: missingCloudpickle, concurrency: 3 }, () => {
  test('flockstep why, status and top report a deadlock when a member skips a barrier, and an interruption after a kill @gate', async (context) => {
    const { members, run, whyBecomes, signal } = hang(context, 'forgotten_barrier', 3);
    const why = await whyBecomes(
      'deadlock',
      'Probable deadlock: ranks 0 and 1 wait for each other. Ranks 0 and 2 have waited TIME in barrier ' +
        'for rank 1 (HOST), which waits for a message from rank 0.',
    );
    assert.equal(why.exitCode, 1);
    const rows = [
      /group {2}3 members: 3 waiting; probable deadlock: ranks 0 and 1 wait for each other/,
      /0 {2}\S+ +has waited TIME in barrier for rank 1\n/,
      /1 {2}\S+ +has waited TIME for a message from rank 0\n/,
    ];
    const { stdout } = await run('status');
    for (const row of rows) assert.match(plain(stdout), row);
    assert.doesNotMatch(stdout, /idle|items/);
    const status = JSON.parse((await run('status', '--json')).stdout) as Status;
    const screen = { status, sort: 'host', chosen: '', results: '', remark: '' } as const;
    const lines = jobLines(screen, { columns: 100, rows: 24 }).map(({ text }) => text);
    for (const row of rows.slice(1)) assert.match(plain(lines.join('\n')), row);

    const agents = members.flatMap(({ pid }) => childrenOf(pid));
    signalEach(agents, 'SIGSTOP');
    signal(members, 'SIGKILL');
    await whyBecomes(
      'interrupted-group',
      'The group was interrupted: no member is alive, and ranks 0, 1 and 2 (HOST) had not finished. ' +
        'When the group stopped, ' +
        'ranks 0 and 2 were waiting in barrier; rank 1 was waiting for a message from rank 0.',
    );
    const ended = await run('status');
    assert.match(
      ended.stdout,
      /^flockstep: run \S+: interrupted before all group members had finished; see `flockstep why`\n/,
    );
    assert.equal(ended.status, 1);
  });

  test('flockstep why reports a deadlock when two members wait to receive from each other', async (context) => {
    await hang(context, 'mutual_receives', 2).whyBecomes(
      'deadlock',
      'Probable deadlock: ranks 0 and 1 wait for each other. Rank 0 has waited TIME for a message with ' +
        'tag 7 from rank 1 (HOST), which waits for a message with tag 7 from rank 0.',
    );
  });

  test('flockstep why distinguishes a busy member, a suspended program and an unresponsive host', async (context) => {
    const { members, whyBecomes, signal } = hang(context, 'slow_rank', 3);
    const slow = members.slice(1, 2);
    const start = 'Ranks 0 and 2 have waited TIME in allreduce for rank 1 (HOST), which ';
    assert.equal((await whyBecomes('working-group', `${start}is busy computing.`)).exitCode, 0);
    signalEach(
      slow.map(({ pid }) => pid),
      'SIGSTOP',
    );
    await whyBecomes('held-up-group', `${start}is suspended by a signal.`);
    signal(slow, 'SIGSTOP');
    const why = await whyBecomes('held-up-group', `${start}has sent no heartbeat for TIME.`);
    assert.equal(why.exitCode, 1);
  });
});
