/**
 * The connection between a Python `Executor` and this process. Standard input is a socket, used in
 * both directions, and each line is a JSON array of messages. The protocol is unversioned, because
 * the Python package ships with its own copy of this program.
 */
import { Socket } from 'node:net';
import { jsonText } from '../../display/text/format.ts';
import { forEachLine } from '../../base/strings/lines.ts';
import type { ExecutorOutcome } from './outcomes.ts';
import type { SourceFile } from '../../jobs/reader/states/call-checks.ts';
import type { ExecutorCall } from './call.ts';

/** With `touch=True`, the outputs of one executor's calls, which the program tells the next one. */
interface Written {
  readonly type: 'written';
  readonly paths: readonly string[];
}

export type ExecutorRequest =
  | Written
  | ({ readonly type: 'call' } & ExecutorCall)
  /** Precedes the first call with this version of the code. */
  | { readonly type: 'sources'; readonly version: string; readonly files: readonly SourceFile[] }
  /**
   * `cancel` cancels the calls at once. `abandon` means that the program has stopped waiting for
   * their results, and cancels them after a short delay. If `leave` arrives during that delay, the
   * program is exiting, for example after Ctrl-C, and the calls are not cancelled.
   */
  | { readonly type: 'cancel' | 'abandon'; readonly ids: readonly number[] }
  /**
   * Both mean that no more calls will be submitted. `close` waits for unfinished calls, and `leave`
   * does not.
   */
  | { readonly type: 'close' }
  | { readonly type: 'leave' };

type Message =
  | Written
  /** The fields tell the program how to compare environment variables. */
  | {
      readonly type: 'ready';
      readonly isResumed: boolean;
      readonly hasBatchJobs: boolean;
      readonly setup: string;
    }
  /** An outdated call runs again, although the program did not ask for that. */
  | ({ readonly type: 'rerun' } & Pick<ExecutorOutcome, 'doubt' | 'file' | 'functions'>)
  | { readonly type: 'running'; readonly id: number }
  /** `isSelected` is set if `only=` names the call, or one on which it depends. */
  | ({ readonly type: 'ended'; readonly isSelected?: true } & Pick<ExecutorCall, 'id' | 'name'> &
      ExecutorOutcome)
  /** `broken` fails the open calls. `refused` comes after the last call, and fails the shutdown. */
  | { readonly type: 'broken' | 'refused'; readonly code: string; readonly text: string };

const MESSAGES_PER_LINE = 1_000;
/**
 * How often to check whether the parent process, the Python program, is still alive. The socket
 * alone does not show this, because a forked child of the program can keep it open.
 */
const PARENT_POLL_MS = 500;

export class Channel {
  private readonly socket = new Socket({ fd: 0, readable: true, writable: true });
  private readonly parent = process.ppid;
  private readonly unsent: Message[] = [];
  private readonly gone = new Promise<void>((resolve) => {
    this.socket.on('error', () => resolve()).on('close', () => resolve());
    setInterval(() => process.ppid === this.parent || resolve(), PARENT_POLL_MS).unref();
  });

  listen(onRequests: (requests: readonly ExecutorRequest[]) => void): void {
    const onLine = (line: string): void => onRequests(JSON.parse(line) as ExecutorRequest[]);
    this.socket.on('data', forEachLine(onLine));
    void this.gone.then(() => onRequests([{ type: 'leave' }]));
  }

  send(message: Message): void {
    if (this.unsent.push(message) === 1) setImmediate(() => this.flush());
    if (this.unsent.length === MESSAGES_PER_LINE) this.flush();
  }

  end(): Promise<void> {
    this.flush();
    return Promise.race([this.gone, new Promise<void>((resolve) => this.socket.end(resolve))]);
  }

  private flush(): void {
    const messages = this.unsent.splice(0);
    if (messages.length > 0 && this.socket.writable) this.socket.write(`${jsonText(messages)}\n`);
  }
}
