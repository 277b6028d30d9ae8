/**
 * `run --print` and `--joblog`: passes on what commands have printed, whole and one after the other, and
 * notes each in the job log.
 *
 * Guarantee: a slow reader holds up nothing but this, and costs no memory: what waits beyond WAITING_BYTES_MAX
 * stands in files. Long outputs are read piece by piece.
 */
import { createReadStream, write, writeFileSync } from 'node:fs';
import { unlink } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { FlockstepError, errnoOf } from '../errors.ts';
import { plural, printable } from '../observe/text.ts';
import type { Told } from '../protocol/generated/told.ts';
import type { FlagValues } from './flags.ts';
import { Joblog } from './joblog.ts';
import { InOrder } from './order.ts';
import { errorLine, printData, printWords } from './output.ts';
import { waitingPath, type EndedCommand, type OutputWishes } from './telling.ts';
import type { SharedTerminal } from './terminal.ts';

const WAITING_BYTES_MAX = 16 * 1024 * 1024;
const NEWLINE = 0x0a;
const FULL_MS = 10;

/** Null: nobody wants to be told of single commands. Throws E_USAGE. */
export const outputWishes = (values: FlagValues, isOnePlace: boolean): OutputWishes | null => {
  const { print = false, tag = false, joblog = null } = values;
  const keepOrder = values['keep-order'] ?? false;
  const usage = (text: string): FlockstepError => new FlockstepError('E_USAGE', text);
  if (print && values.json === true)
    throw usage('--print and --json exclude each other: both write to standard output');
  for (const [flag, isGiven] of Object.entries({ 'keep-order': keepOrder, tag }))
    if (isGiven && !print) throw usage(`--${flag} says how --print prints; give --print too`);
  if (keepOrder && !isOnePlace)
    throw usage('--keep-order needs `run` on one host: elsewhere each master prints its own');
  return print || joblog !== null ? { print, keepOrder, tag, joblog } : null;
};

type Stream = 'stdout' | 'stderr';
const writeDescriptor = promisify(write);

/** A terminal that was stopped by Ctrl-S must stop nothing else: Node would write to it synchronously. */
const writeTerminal = async (stream: Stream, bytes: Uint8Array): Promise<void> => {
  for (let start = 0; start < bytes.length;)
    try {
      const { bytesWritten } = await writeDescriptor(stream === 'stdout' ? 1 : 2, bytes, start);
      start += bytesWritten;
    } catch (error) {
      if (errnoOf(error) !== 'EAGAIN') return;
      await sleep(FULL_MS);
    }
};

const put = (stream: Stream, bytes: Uint8Array): Promise<void> => {
  if (process[stream].isTTY) return writeTerminal(stream, bytes);
  return stream === 'stdout' ? printData(bytes) : printWords(bytes);
};

/** With `tag` before each line. */
const tagged = (bytes: Buffer, tag: Buffer, isLineStart: boolean): Buffer => {
  const parts: Buffer[] = isLineStart ? [tag] : [];
  for (let start = 0; start < bytes.length;) {
    const end = bytes.indexOf(NEWLINE, start) + 1 || bytes.length;
    parts.push(bytes.subarray(start, end));
    if (end < bytes.length) parts.push(tag);
    start = end;
  }
  return Buffer.concat(parts);
};

export class Outputs {
  private readonly wishes: OutputWishes;
  private readonly output: string;
  private readonly terminal: SharedTerminal;
  private readonly joblog: Joblog | null;
  private readonly order: InOrder<EndedCommand> | null;
  private printed: Promise<void> = Promise.resolve();
  private waitingBytes = 0;

  constructor(
    wishes: OutputWishes,
    about: {
      readonly output: string;
      readonly localMasters: number;
      readonly terminal: SharedTerminal;
    },
  ) {
    this.wishes = wishes;
    this.output = about.output;
    this.terminal = about.terminal;
    this.joblog = wishes.joblog === null ? null : new Joblog(wishes.joblog);
    this.order = wishes.keepOrder
      ? new InOrder(about.localMasters, (ended) => this.queue(ended))
      : null;
  }

  hear(told: Told, master = 0): void {
    if (told.kind === 'open') {
      this.order?.isOpenFrom(master, told.place ?? Infinity);
      return;
    }
    if (told.kind !== 'ended') return;
    const failure = this.joblog?.add(told) ?? null;
    if (failure !== null) this.terminal.write(`${errorLine(failure)}\n`);
    if (!this.wishes.print) return;
    const ended = this.lightened(told);
    if (this.order === null) this.queue(ended);
    else this.order.add(ended.place, ended);
  }

  /** This master tells nothing more. */
  hasEnded(master: number): void {
    this.order?.hasEnded(master);
  }

  /** Resolves when all has been passed on. */
  async end(): Promise<void> {
    this.order?.end();
    await this.printed;
    this.joblog?.close();
  }

  private lightened(ended: EndedCommand): EndedCommand {
    const move = (stream: EndedCommand['stdout']): EndedCommand['stdout'] => {
      const length = stream.base64.length;
      if (length === 0 || this.waitingBytes + length <= WAITING_BYTES_MAX) {
        this.waitingBytes += length;
        return stream;
      }
      const path = waitingPath(this.output);
      const bytes = Buffer.from(stream.base64, 'base64');
      writeFileSync(path, bytes);
      return { ...stream, base64: '', file: { path, bytes: bytes.length, isOwn: true } };
    };
    return { ...ended, stdout: move(ended.stdout), stderr: move(ended.stderr) };
  }

  private queue(ended: EndedCommand): void {
    this.printed = this.printed.then(async () => {
      if (ended.stdout.bytes + ended.stderr.bytes > 0)
        await this.terminal.lend(() => this.print(ended));
      this.waitingBytes -= ended.stdout.base64.length + ended.stderr.base64.length;
    });
  }

  /** Whether what a terminal shows now ends a line. */
  private async print(ended: EndedCommand): Promise<boolean> {
    let isEnded = true;
    for (const stream of ['stdout', 'stderr'] as const) {
      const last = await this.printStream(ended, stream);
      if (last !== null && process[stream].isTTY) isEnded = last === NEWLINE;
    }
    return isEnded;
  }

  /** Its last byte. */
  private async printStream(ended: EndedCommand, stream: Stream): Promise<number | null> {
    const { base64, file, bytes } = ended[stream];
    const name = ended.name ?? ended.item.slice(0, 12);
    const tag = this.wishes.tag
      ? Buffer.from(`${process[stream].isTTY ? printable(name) : name}\t`)
      : null;
    let last: number | null = null;
    let written = 0;
    const pass = async (chunk: Buffer): Promise<void> => {
      const isLineStart = last === null || last === NEWLINE;
      await put(stream, tag === null ? chunk : tagged(chunk, tag, isLineStart));
      last = chunk.at(-1) ?? last;
      written += chunk.length;
    };
    if (base64 !== '') await pass(Buffer.from(base64, 'base64'));
    if (file !== null) {
      try {
        if (process[stream].writable)
          for await (const chunk of createReadStream(file.path)) await pass(chunk as Buffer);
      } catch {
        // What is missing is told below.
      }
      if (file.isOwn) await unlink(file.path).catch(() => undefined);
    }
    if (tag !== null && last !== null && last !== NEWLINE) {
      await put(stream, Buffer.from('\n'));
      last = NEWLINE;
    }
    if (written < bytes && process[stream].writable) {
      const words = `${stream} had ${plural(bytes, 'byte')} and was cut; --max-output keeps more`;
      const isLineOpen = process.stderr.isTTY && last !== NEWLINE;
      await printWords(`${isLineOpen ? '\n' : ''}flockstep: ${printable(name)}: ${words}\n`);
    }
    return last;
  }
}
