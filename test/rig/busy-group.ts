/**
 * Four members on two NFS clients run collectives continuously. The root member and its agent are
 * killed, and then the server restarts. Both happen while the members are reading each other's
 * state files (registers) with direct I/O [P-340].
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Progress } from './busy-group-member.ts';
import { output, sleep, waitFor, type Client, type Rig, type Running } from './rig.ts';

const MEMBER = join(import.meta.dirname, 'busy-group-member.js');
const ROUNDS_PER_STEP = 50;
const TIMEOUT_MS = 400_000;
/**
 * How long to wait after restarting the server. This exceeds the NFS grace period, so that a
 * renewal of the lock proof falls within that period.
 */
const RESTART_MS = 110_000;
/**
 * Kills every process whose environment contains the assignment `$0`. Each member has a distinct
 * value of RIG_MEMBER.
 */
const KILL_MEMBER = 'kill -9 $(grep -lzx "$0" /proc/[0-9]*/environ | cut -d/ -f3)';

interface Member {
  readonly running: Running;
  readonly report: string;
}

const startMember = async (client: Client, rank: number): Promise<Member> => {
  const report = join(client.local, `member-${rank}`);
  const argv = [process.execPath, MEMBER, String(rank), client.directory, report];
  return { running: await client.start(['env', `RIG_MEMBER=${rank}`, ...argv]), report };
};

const roundsOf = ({ report }: Member, size: number): number => {
  if (!existsSync(report)) return 0;
  const progress = JSON.parse(readFileSync(report, 'utf8')) as Progress;
  return progress.size === size ? progress.rounds : 0;
};

const advance = (members: readonly Member[]): Promise<unknown> =>
  Promise.all(
    members.map(async (member) => {
      const { running } = member;
      const goal = roundsOf(member, members.length) + ROUNDS_PER_STEP;
      const isOver = (): boolean => running.isOver() || roundsOf(member, members.length) >= goal;
      await waitFor(isOver, `round ${goal} of ${members.length} members`, TIMEOUT_MS);
      if (running.isOver()) assert.fail(`a member exited: ${(await running.ended).stderr}`);
    }),
  );

const directBytesOf = async (client: Client): Promise<number> => {
  const statistics = await output(client, ['cat', '/proc/self/mountstats']);
  return Number(/^\s+bytes:\s+\d+ \d+ (\d+)/m.exec(statistics)?.[1]);
};

const untilReadDirectly = async (client: Client): Promise<void> => {
  const before = await directBytesOf(client);
  await waitFor(async () => (await directBytesOf(client)) > before, 'a direct read', TIMEOUT_MS);
};

export const runBusyGroup = async (rig: Rig): Promise<void> => {
  const [a, b] = rig.clients;
  const members = await Promise.all([a, b, a, b].map(startMember));
  const survivors = members.slice(1);
  const untilBusy = async (group: readonly Member[]): Promise<void> => {
    await advance(group);
    await Promise.all(rig.clients.map(untilReadDirectly));
  };

  await untilBusy(members);
  await a.start(['sh', '-c', KILL_MEMBER, 'RIG_MEMBER=0']);
  await untilBusy(survivors);
  await (rig.faults['server-restart'] ?? assert.fail('the server cannot restart')).begin();
  await sleep(RESTART_MS);
  await untilBusy(survivors);

  for (const { report } of survivors) writeFileSync(`${report}.stop`, '');
  for (const { running } of survivors) {
    await waitFor(running.isOver, 'a member to exit', TIMEOUT_MS);
    const { status, stderr } = await running.ended;
    assert.equal(status, 0, stderr);
  }
  assert.equal(await output(a, ['find', a.directory, '-name', '.nfs*']), '');
};
