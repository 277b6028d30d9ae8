/**
 * The programs of the histories that use the library. Each runs until the faults are over.
 *
 *   node program.js iterate|'group lock'|'path lock' TTL_MS
 */
import { appendFileSync, existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { FlockstepError, join, type Cluster } from 'flockstep';
import { withLock } from 'flockstep/lock';
import { DEFAULT_TTL_MS } from './plan.ts';
import { nextState, shareOf } from './rounds.ts';

const [workload, ttl] = process.argv.slice(2);
const ttlMs = Number(ttl);
const witness = process.env['WITNESS'] ?? '';

const note = (...words: readonly (string | number)[]): void =>
  appendFileSync(witness, `${hostname()} ${words.join(' ')}\n`);
const isCalm = (): boolean => existsSync(`${witness}.calm`);

const asMember = async (work: (cluster: Cluster) => Promise<void>): Promise<void> => {
  const timeouts = ttlMs !== DEFAULT_TTL_MS && { memberTtlMs: ttlMs, outageTimeoutMs: 1_800_000 };
  const cluster = await join({ dir: 'group', output: 'out', create: true, ...timeouts });
  note('start');
  await work(cluster);
  await cluster.leave();
};

const iterate = async (cluster: Cluster): Promise<void> => {
  const { round, value } = await cluster.iterate(
    { round: 0, value: 1 },
    async (state) => {
      const share = shareOf(state, cluster.rank, cluster.size);
      await sleep(500);
      return nextState(state, await cluster.allreduce(share, (left, right) => left + right));
    },
    { until: isCalm },
  );
  note('state', round, value);
};

type Block = (held: { readonly token: number }) => Promise<void>;

const contend = async (lock: (block: Block) => Promise<void>): Promise<void> => {
  do {
    let token = 0;
    await lock(async (held) => {
      token = held.token;
      note('enter', token);
      await sleep(2_000 * Math.random());
      note('leave', token);
    });
    note('succeed', token);
    await sleep(500 * Math.random());
  } while (!isCalm());
};

try {
  if (workload === 'iterate') await asMember(iterate);
  else if (workload === 'group lock')
    await asMember((cluster) => contend((block) => cluster.withLock('name', block)));
  else {
    note('start');
    await contend((block) => withLock('path.lock', block, { ttlMs }));
  }
} catch (error) {
  if (!(error instanceof FlockstepError)) throw error;
  console.error(error.message);
  note('error', error.code);
  process.exit(error.exitCode);
}
