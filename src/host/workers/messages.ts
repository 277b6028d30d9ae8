/**
 * The protocol between a master and its worker host (the child process that runs its commands): one
 * JSON object per line, in both directions.
 *
 * Guarantee: a parser accepts only canonical JSON of a known schema (schemas/worker-*.json), and
 * returns a reason for anything else.
 */
import { uptime } from 'node:os';
import type { Writable } from 'node:stream';
import { boundedText } from '../../base/errors/errors.ts';
import { EMPTY_SHA256 } from './command/output.ts';
import type { RecordKind } from '../../base/records/envelope.ts';
import { WORKER_ASSIGN, type WorkerAssign } from '../../base/records/generated/worker-assign.ts';
import { WORKER_ENVIRONMENT } from '../../base/records/generated/worker-environment.ts';
import { WORKER_KILL } from '../../base/records/generated/worker-kill.ts';
import { WORKER_NOTICE } from '../../base/records/generated/worker-notice.ts';
import { WORKER_READY } from '../../base/records/generated/worker-ready.ts';
import { WORKER_RELEASE } from '../../base/records/generated/worker-release.ts';
import { WORKER_RESULT, type WorkerResult } from '../../base/records/generated/worker-result.ts';
import { WORKER_STARTED } from '../../base/records/generated/worker-started.ts';
import { WORKER_STOP } from '../../base/records/generated/worker-stop.ts';
import { WORKER_STOP_ACK } from '../../base/records/generated/worker-stop-ack.ts';
import { parseJson } from '../../base/strings/json.ts';
import { WORKER_PERMIT } from '../../base/records/generated/worker-permit.ts';
import { WORKER_LOG } from '../../base/records/generated/worker-log.ts';
import { WORKER_OUTAGE } from '../../base/records/generated/worker-outage.ts';

const TO_HOST = [
  WORKER_ASSIGN,
  WORKER_STOP,
  WORKER_RELEASE,
  WORKER_KILL,
  WORKER_ENVIRONMENT,
  WORKER_PERMIT,
  WORKER_LOG,
];
const FROM_HOST = [
  WORKER_READY,
  WORKER_STARTED,
  WORKER_RESULT,
  WORKER_STOP_ACK,
  WORKER_NOTICE,
  WORKER_OUTAGE,
];

type MessageOf<Kind> = Kind extends RecordKind<infer Message> ? Message : never;
export type ToHost = MessageOf<(typeof TO_HOST)[number]>;
export type FromHost = MessageOf<(typeof FROM_HOST)[number]>;
export type { WorkerAssign };

export type ParsedWorkerMessage<T> =
  | { readonly ok: true; readonly message: T }
  /** A rejected message. `schema` and `worker` are its fields, or null if they are unreadable. */
  | {
      readonly ok: false;
      readonly reason: string;
      readonly schema: string | null;
      readonly worker: number | null;
    };

const parse = <T>(line: string, kinds: readonly RecordKind<T>[]): ParsedWorkerMessage<T> => {
  const value = parseJson(line);
  if (value === undefined) return { ok: false, reason: 'not JSON', schema: null, worker: null };
  const fields = (value ?? {}) as { schema?: unknown; worker?: unknown };
  const schema = typeof fields.schema === 'string' ? fields.schema : null;
  const worker = Number.isSafeInteger(fields.worker) ? (fields.worker as number) : null;
  const kind = kinds.find((each) => each.schema === schema);
  if (kind === undefined) return { ok: false, reason: 'unknown schema', schema, worker };
  if (!kind.is(value)) return { ok: false, reason: kind.why(), schema, worker };
  if (JSON.stringify(value) !== line) return { ok: false, reason: 'not canonical', schema, worker };
  return { ok: true, message: value };
};

export const parseToHost = (line: string): ParsedWorkerMessage<ToHost> =>
  parse<ToHost>(line, TO_HOST);
export const parseFromHost = (line: string): ParsedWorkerMessage<FromHost> =>
  parse<FromHost>(line, FROM_HOST);

/**
 * The clock for the deadlines in messages, such as `expiresAtMs`. It is the time since boot, in
 * steps of 10 ms, so a master and its worker host see the same time. `process.hrtime` would not do,
 * because a master may run in a test whose fake timers have replaced it.
 */
export const monotonicMs = (): number => Math.round(uptime() * 1000);

/** The result of an assignment whose command was never attempted. */
export const refusedResult = (
  lease: { readonly worker: number; readonly item: string; readonly token: number },
  reason: string,
): WorkerResult => {
  const emptyStream = { bytes: 0, sha256: EMPTY_SHA256, truncated: false };
  return {
    schema: 'flockstep-worker-result-v1',
    ...lease,
    exitStatus: null,
    signal: null,
    timedOut: false,
    startError: boundedText(reason),
    durationMs: 0,
    stdout: emptyStream,
    stderr: emptyStream,
    stdoutBase64: '',
  };
};

/**
 * Builds a failure result for a malformed assignment (a request to run one item's command), so that
 * the master does not wait for it forever. Returns null if the line is not an assignment, or lacks
 * a valid worker, item and token.
 */
export const resultForMalformedAssignment = (line: string, reason: string): WorkerResult | null => {
  const { schema, worker, item, token } = (parseJson(line) ?? {}) as Record<string, unknown>;
  if (schema !== 'flockstep-worker-assign-v1') return null;
  const lease = { worker, item, token } as { worker: number; item: string; token: number };
  const answer = refusedResult(lease, `refused by the worker host: ${reason}`);
  return WORKER_RESULT.is(answer) ? answer : null;
};

/** Sends the messages of one event-loop turn in one write. */
export class MessageBatcher {
  private lines: string[] = [];
  private isFlushScheduled = false;
  private timer: NodeJS.Timeout | undefined;
  private readonly stream: Writable;

  constructor(stream: Writable) {
    this.stream = stream;
  }

  send(message: ToHost | FromHost): void {
    this.lines.push(JSON.stringify(message));
    if (this.isFlushScheduled) return;
    this.isFlushScheduled = true;
    setImmediate(() => this.flush());
  }

  /** Sends the message together with the next one, or after `waitMs`. */
  sendLater(message: FromHost, waitMs: number): void {
    this.lines.push(JSON.stringify(message));
    this.timer ??= setTimeout(() => this.flush(), waitMs);
  }

  flush(): void {
    this.isFlushScheduled = false;
    clearTimeout(this.timer);
    this.timer = undefined;
    if (this.lines.length === 0) return;
    const text = `${this.lines.join('\n')}\n`;
    this.lines = [];
    // The reading side detects a broken pipe, so the lines can be dropped here.
    if (!this.stream.destroyed && this.stream.writable) this.stream.write(text);
  }
}
