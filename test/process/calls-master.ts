/**
 * A child process that runs one master, and makes the remote calls that its parent requests over
 * IPC. The only argument is a `CallsPlan` in JSON. Each response carries the ID of its request.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { defineProcedure, openHost, runMaster } from 'flockstep';
import { silentLog } from '../../src/base/ports/log.ts';
import type { Calls } from '../../src/coordinator/rpc/service.ts';
import { MASTER_DEFAULTS } from '../../src/runner/master/options.ts';

export interface CallsPlan {
  readonly rank: number;
  readonly size: number;
  readonly dir: string;
  readonly input: string;
  readonly output: string;
  readonly command: readonly string[];
  readonly clusterKey: string | null;
  readonly callJournal: string;
  readonly persistent: boolean;
  readonly outbox: boolean;
  /** The file to which each execution of a procedure appends a line. */
  readonly marks: string;
}

export interface Question {
  readonly id: number;
  readonly peer: number;
  readonly procedure: string;
  readonly args: object;
  readonly deadlineMs?: number;
}

const plan = JSON.parse(process.argv[2] ?? '{}') as CallsPlan;
const say = (message: object): void => void process.send?.(message);

const ANY = { type: 'object', additionalProperties: true };
const mark = (text: string): void => appendFileSync(plan.marks, `${text}\n`);

const procedures = [
  await defineProcedure({
    name: 'echo',
    effect: 'none',
    arguments: ANY,
    result: ANY,
    run: async (args) => {
      mark('echo');
      return { ok: true, result: { ...args, by: plan.rank } };
    },
  }),
  await defineProcedure({
    name: 'count',
    effect: 'journal',
    arguments: ANY,
    result: ANY,
    initialState: 0,
    decide: (state) => ({
      outcome: { ok: true, result: { count: (state as number) + 1 } },
      effect: {},
    }),
    reduce: (state) => (state as number) + 1,
  }),
  /**
   * This procedure logs its effect immediately, then blocks until the test creates
   * `<marks>.release`.
   */
  await defineProcedure({
    name: 'stamp',
    effect: 'marked',
    arguments: ANY,
    result: ANY,
    prepare: async (args) => ({ outcome: { ok: true, result: args }, effect: args }),
    isApplied: async (_effect, of) => readFileSync(plan.marks, 'utf8').includes(of),
    apply: async (_effect, of) => {
      mark(`stamp ${of}`);
      while (!existsSync(`${plan.marks}.release`)) await delay(20);
    },
  }),
  await defineProcedure({
    name: 'hang',
    effect: 'outside',
    arguments: ANY,
    result: ANY,
    run: (_args, { signal }) => {
      mark('hang');
      return new Promise((resolve) => {
        signal.addEventListener('abort', () => resolve({ ok: true, result: {} }));
      });
    },
  }),
];

const options = {
  ...MASTER_DEFAULTS,
  run: 'calls',
  size: plan.size,
  rank: plan.rank,
  epoch: null,
  workers: 1,
  command: plan.command,
  feedback: false,
  timeoutMs: 3_600_000,
  maxAttempts: 3,
  acceptExit: [],
  shards: null,
  joinTimeoutMs: 120_000,
  // Make the loss of one master stop them all, because the tests examine the outcome of calls in
  // that case.
  failFast: true,
  memberTtlMs: 10_000,
  clusterTimeoutMs: 60_000,
  shutdownGraceMs: 10_000,
  renewIntervalMs: 0,
  renewJitter: 0,
};
const { dir, output, input, clusterKey, callJournal } = plan;
const ports = await openHost(
  {
    dir,
    output,
    input,
    create: true,
    maxItemBytes: 1 << 20,
    probeTimeoutMs: 60_000,
    log: silentLog,
    clusterKey,
    callJournal,
  },
  options,
);
let calls: Calls | null = null;
process.on('message', ({ id, peer, procedure, args, deadlineMs }: Question) => {
  const limits = deadlineMs === undefined ? {} : { deadlineMs };
  void calls?.call(peer, procedure, args, limits).then((result) => say({ id, result }));
});
const never = new AbortController().signal;
const outcome = await runMaster(options, ports, {
  drain: never,
  now: never,
  onEvent: (event) => {
    if (event.kind === 'joined') say({ epoch: event.epoch });
  },
  calls: {
    procedures,
    persistent: plan.persistent,
    ...(plan.outbox
      ? { outbox: { onResumed: (call, result) => say({ resumed: { ...call, result } }) } }
      : {}),
    onOpen: (opened) => {
      calls = opened;
      say({ open: true });
    },
  },
});
say({ outcome: { exitCode: outcome.exitCode, error: outcome.error } });
process.exit(outcome.exitCode);
