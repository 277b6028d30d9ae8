/** Tests the lock on a path between two clients of a rig. */
import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { packageFile } from '../../../src/host/process/package-files.ts';
import { inDirectory } from '../../process/mpi-helpers.ts';
import { repository } from '../../process/targets/support.ts';
import { output, sleep, type Client, type Rig } from '../rig.ts';
import { Contender } from './contenders.ts';

const RACER = ['/usr/bin/python3', join(repository, 'test/rig/named-locks/racer.py')];
const FIRST_GUEST = '10.231.0.21';
const CREATIONS_PER_RACE = 0.1;
/** A round on CephFS takes seconds, which it spends waiting for the metadata server's tick. */
const CEPH_LANES = 50;
const INCREMENTS_PER_STEP = 10;
/** Longer than the default TTL, and than the grace period of an NFS server. */
const RESTART_MS = 110_000;

const say = (text: string): void => console.error(`  ${text}`);

/** Returns whether every round had exactly one winner. */
const race = async (rig: Rig, races: number, lanes: number): Promise<boolean> => {
  const [a, b] = rig.clients;
  const directories = Array.from({ length: lanes }, (_, lane) => join(a.directory, `race/${lane}`));
  await output(a, ['mkdir', '-p', ...directories]);
  const address = rig.isSlow ? FIRST_GUEST : '127.0.0.1';
  const run = (client: Client, role: string): Promise<string> =>
    output(client, [
      ...inDirectory(mkdtempSync(join(client.local, 'racer-'))),
      ...[...RACER, role, address, join(client.directory, 'race')],
      ...[lanes, races / lanes, (races * CREATIONS_PER_RACE) / lanes].map(
        (count) => `${Math.ceil(count)}`,
      ),
    ]);
  const [text] = await Promise.all([run(a, 'listen'), run(b, 'connect')]);
  say(`race: ${text.trim()}`);
  const counts = JSON.parse(text) as Record<string, number>;
  assert.ok(Object.keys(counts).some((name) => name.startsWith('races with')));
  return !Object.keys(counts).some((name) => / with [02] /.test(name));
};

/** Python and JavaScript on each client, which all increment one counter under one lock. */
class Counters {
  readonly contest = { name: 'path-counter', lock: 'auto' } as const;
  private readonly clients: Rig['clients'];
  private readonly running: Contender[] = [];

  constructor({ clients }: Rig) {
    this.clients = clients;
  }

  async create(): Promise<void> {
    const [a] = this.clients;
    const script = 'mkdir -p "$0/tally" && touch "$0/tally/0-0"';
    await output(a, ['sh', '-c', script, join(a.directory, this.contest.name)]);
  }

  async start(client: Client): Promise<void> {
    for (const tool of ['Lock', 'withLock'] as const)
      this.running.push(await Contender.start(this.contest, client, tool, 'tally'));
  }

  private get counts(): number[] {
    return this.running.map((each) => each.read('counted') ?? 0);
  }

  /** Resolves when each program has made more increments. */
  async advance(increments = INCREMENTS_PER_STEP): Promise<void> {
    const { counts } = this;
    await Promise.all(
      this.running.map((each, index) => each.reach('counted', counts[index]! + increments)),
    );
  }

  async check(): Promise<void> {
    await Promise.all(this.running.map((each) => each.stop()));
    const [a] = this.clients;
    const names = await output(a, ['ls', join(a.directory, this.contest.name, 'tally')]);
    const expected = this.counts.reduce((sum, count) => sum + count);
    assert.match(names, new RegExp(`^${expected}-\\d+\\n$`));
    say(`counter: ${expected}, the sum of ${this.counts.join(', ')}`);
  }
}

const countExactly = async (rig: Rig): Promise<void> => {
  const counters = new Counters(rig);
  await counters.create();
  for (const client of rig.clients) await counters.start(client);
  await counters.advance(5 * INCREMENTS_PER_STEP);
  await counters.check();
};

const assertRefused = async (client: Client): Promise<void> => {
  const path = join(client.directory, 'refused.lock');
  const local = mkdtempSync(join(client.local, 'refused-'));
  const python = `import flockstep\nwith flockstep.Lock(${JSON.stringify(path)}): pass`;
  for (const words of [
    [process.execPath, packageFile('main'), 'lock', path, '--', 'true'],
    [...inDirectory(local), '/usr/bin/python3', '-c', python],
  ]) {
    const { stderr } = await (await client.start(words)).ended;
    assert.match(stderr, /\[E_NOT_QUALIFIED\]/);
    say(`refused: ${stderr.trim().split('\n').at(-1)}`);
  }
};

/** SMB is refused whatever its races show, because other servers need not behave like Samba. */
export const raceAndCount = async (rig: Rig, name: string, races: number): Promise<void> => {
  const isExact = await race(rig, races, name.startsWith('ceph') ? CEPH_LANES : 1);
  if (name.startsWith('smb')) return assertRefused(rig.clients[0]);
  assert.ok(isExact, 'a race did not have exactly one winner');
  await countExactly(rig);
};

/** The counter stays exact through a killed holder, a host that is cut off, and server restarts. */
export const countThroughFaults = async (rig: Rig): Promise<void> => {
  const [a, b] = rig.clients;
  const { partition, 'server-restart': restart } = rig.faults;
  assert.ok(partition?.heal && restart);
  const counters = new Counters(rig);
  const hold = async (): Promise<Contender> => {
    const holder = await Contender.start(counters.contest, a, 'Lock', 'hold');
    await holder.reach('acquired');
    return holder;
  };
  const timeProgress = async (what: string, fault: () => Promise<void>): Promise<void> => {
    const startMs = performance.now();
    await fault();
    // One increment may be from before the fault, because each is reported after its release.
    await counters.advance(2);
    say(`${what}: counting again after ${((performance.now() - startMs) / 1000).toFixed(1)} s`);
  };
  await counters.create();
  const killed = await hold();
  await counters.start(b);
  await timeProgress('killed holder', killed.running.kill);

  const cutOff = await hold();
  await timeProgress('host cut off', partition.begin);
  await partition.heal();
  assert.match((await cutOff.end()).stderr, /was lost: .*\[E_LOCK\]/);

  await counters.start(a);
  const patient = await hold();
  await restart.begin();
  await sleep(RESTART_MS);
  await patient.stop();
  say('server restart: the holder kept its lock');

  await counters.advance();
  await timeProgress('server restart while the lock changes hands', restart.begin);
  await counters.advance();
  await counters.check();
};
