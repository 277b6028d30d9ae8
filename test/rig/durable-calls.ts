/**
 * One of two masters that compare the throughput of durable calls with that of plain file appends.
 * The callee's journal is on the shared file system, as it is by default. The callee also performs
 * the plain ("raw") appends, through the same mount.
 *
 *   node durable-calls.js RANK DIRECTORY LOCAL
 *
 * Rank 0 makes the calls, and prints a `CallRates` at the end. The measurements alternate in time
 * blocks of equal length, so that machine load affects them equally. While rank 1 appends, rank 0
 * has no calls outstanding.
 */
import { mkdirSync, unlinkSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { procedures } from '../support/call-procedures.ts';
import { GroupAppender, inLanes, journalLines } from './group-appends.ts';
import { defineProcedure, openHost, runMaster } from 'flockstep';
import { silentLog } from '../../src/base/ports/log.ts';
import { layout } from '../../src/base/records/layout.ts';
import type { Calls } from '../../src/coordinator/rpc/service.ts';
import { MASTER_DEFAULTS } from '../../src/runner/master/options.ts';
import type { CallRates } from './scenarios.ts';

const BLOCKS = 7;
const BLOCK_MS = 1_000;
/**
 * Time for the code to be JIT-compiled, for the masters to choose how they publish their state
 * (`--carrier auto`), and for the sync latency to be measured.
 */
const WARM_UP_MS = 6_000;
/** Extra time allowed for a block of appends before rank 0 asks for the result. */
const SLACK_MS = 300;
/**
 * Space to preallocate. The journal preallocates too, so that a sync does not have to persist a new
 * file size.
 */
const ROOM_BYTES = 8 * 1024 * 1024;
const LIMIT_MS = 300_000;

const [, , rankText = '0', directoryPath = '', local = ''] = process.argv;
const rank = Number(rankText);
const dir = join(directoryPath, 'calls-dir');
const input = join(local, 'calls-input');
mkdirSync(input, { recursive: true });
if (rank === 0) writeFileSync(join(input, 'only'), 'only\n');

const end = new AbortController();
/** Set once rank 0 has finished measuring. Rank 0 then stops, and so does this master. */
let isOver = false;
let epoch = '';

/**
 * Runs `one` repeatedly and concurrently for `durationMs`, and returns the completions per second.
 */
const rateOf = async (one: () => Promise<void>, durationMs = BLOCK_MS): Promise<number> => {
  const fromMs = performance.now();
  let count = 0;
  await inLanes(async () => {
    if (performance.now() - fromMs >= durationMs) return false;
    await one();
    count += 1;
    return true;
  });
  return (count / (performance.now() - fromMs)) * 1_000;
};

const appended = async (roomBytes: number): Promise<number> => {
  const journal = join(dir, layout.callJournal(epoch, `rank-${rank}`));
  const lines = journalLines(journal);
  const path = join(journal, 'raw');
  const appender = new GroupAppender(path, roomBytes);
  try {
    // Sync the preallocated space before timing starts.
    await appender.append(lines[0] as Buffer);
    let next = 0;
    return await rateOf(() => appender.append(lines[next++ % lines.length] as Buffer));
  } finally {
    appender.close();
    unlinkSync(path);
  }
};

const NUMBER = {
  type: 'object',
  additionalProperties: false,
  required: ['value'],
  properties: { value: { type: 'number' } },
};
const numbers = { arguments: NUMBER, result: NUMBER } as const;
let appending = Promise.resolve(0);
const answered = [
  ...procedures,
  /** Starts a block of raw appends to a file with `value` bytes preallocated. */
  await defineProcedure({
    name: 'raw.begin',
    effect: 'none',
    ...numbers,
    run: async (args) => {
      appending = sleep(SLACK_MS / 3).then(() => appended((args as { value: number }).value));
      appending.catch(() => undefined);
      return { ok: true, result: { value: 0 } };
    },
  }),
  await defineProcedure({
    name: 'raw.rate',
    effect: 'none',
    ...numbers,
    run: async () => ({ ok: true, result: { value: await appending } }),
  }),
  await defineProcedure({
    name: 'raw.end',
    effect: 'none',
    ...numbers,
    run: async (args) => {
      isOver = true;
      return { ok: true, result: args };
    },
  }),
];

const options = {
  ...MASTER_DEFAULTS,
  run: 'calls',
  size: 2,
  rank,
  epoch: null,
  workers: 1,
  feedback: false,
  command: ['sh', '-c', 'sleep 900'],
  timeoutMs: 3_600_000,
  maxAttempts: 3,
  acceptExit: [],
  shards: null,
  joinTimeoutMs: 120_000,
  failFast: true,
  memberTtlMs: 30_000,
  clusterTimeoutMs: 60_000,
  shutdownGraceMs: 10_000,
  renewIntervalMs: 0,
  renewJitter: 0,
};
const ports = await openHost(
  {
    dir,
    output: join(directoryPath, 'calls-out'),
    input,
    create: true,
    maxItemBytes: 1 << 20,
    probeTimeoutMs: 60_000,
    log: silentLog,
  },
  options,
);
let opened: ((calls: Calls) => void) | null = null;
const service = new Promise<Calls>((settle) => (opened = settle));
const master = runMaster(options, ports, {
  drain: new AbortController().signal,
  now: end.signal,
  onEvent: (event) => {
    if (event.kind === 'joined') ({ epoch } = event);
  },
  calls: { procedures: answered, persistent: true, onOpen: (calls) => opened?.(calls) },
});
void master.then(({ exitCode, error }) => {
  if (isOver) return;
  console.error(`${exitCode}: ${error?.code}: ${error?.message}`);
  process.exit(1);
});
setTimeout(() => process.exit(1), LIMIT_MS).unref();

const ask = async (procedure: string, value: number): Promise<number> => {
  const said = await (await service).call(1, procedure, { value });
  if (said.kind === 'replied' && said.ok) return (said.result as { value: number }).value;
  console.error(`${procedure}: ${JSON.stringify(said)}`);
  process.exit(1);
};
const durable = async (): Promise<void> => {
  await ask('bench.add', 1);
};
const raw = async (roomBytes: number): Promise<number> => {
  await ask('raw.begin', roomBytes);
  await sleep(BLOCK_MS + SLACK_MS);
  return ask('raw.rate', 0);
};

if (rank === 0) {
  await rateOf(durable, WARM_UP_MS);
  const blocks: CallRates['blocks'][number][] = [];
  for (let block = 0; block < BLOCKS; block += 1)
    blocks.push({
      growing: await raw(0),
      calls: await rateOf(durable),
      roomy: await raw(ROOM_BYTES),
    });
  writeSync(1, `${JSON.stringify({ blocks } satisfies CallRates)}\n`);
  await ask('raw.end', 0);
  isOver = true;
  end.abort('measured');
}
await Promise.race([master, sleep(LIMIT_MS)]);
process.exit(0);
