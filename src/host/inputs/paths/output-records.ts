/**
 * Stores, for each path of `--makes`, what the last attempt has found and left there. The ledger cannot
 * tell that, because it has no paths of an attempt that has failed or was killed.
 *
 * Not guaranteed: that a record is written, or survives a crash. A missing, damaged or older record never
 * shows a path to be the job's own, so it costs a needless `NAME.yours` and no data.
 */
import { hash, randomBytes } from 'node:crypto';
import { constants, type BigIntStats } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { ignoreFailure, onFailure } from '../../../base/errors/expected-failures.ts';
import { openRecord, sealRecord } from '../../../base/records/envelope.ts';
import {
  DECLARED_OUTPUT,
  type DeclaredOutput,
} from '../../../base/records/generated/declared-output.ts';
import { layout } from '../../../base/records/layout.ts';
import { bytesOfText, escapeRawBytes } from '../../../base/strings/bytes.ts';
import { DIRECTORY_MODE, FILE_MODE, writeAllWith } from '../../fs/durable.ts';
import { callsFor, type FileCalls } from '../../fs/file-calls.ts';
import { cachedStatusAsync, freshStatusAsync } from '../../fs/file-stamp.ts';
import { closeWith, isGone, openWith, readWholeFile } from '../../fs/read.ts';

/** While commands run, their master rewrites one file this often. Its time shows when they were killed. */
export const HEARTBEAT_MS = 2_000;
const RECORD_BYTES_MAX = 128 * 1024;

export interface StoredOutput {
  /** Null if the file is damaged. */
  readonly record: DeclaredOutput | null;
  /** The status of the record's file, whose times are those of the file system's clock. */
  readonly status: BigIntStats;
}

type Ending = Required<Pick<DeclaredOutput, 'found' | 'left'>>;

/** Call this when the command has ended. `describe` gets the status of the record from before it. */
export type EndRecord = (describe: (begun: BigIntStats) => Promise<Ending>) => Promise<void>;

const withFile = async <T>(
  path: string,
  flags: number,
  use: (calls: FileCalls, descriptor: number) => Promise<T>,
): Promise<T> => {
  const calls = callsFor(path);
  const descriptor = await openWith(calls, path, flags | constants.O_NOFOLLOW, FILE_MODE);
  try {
    return await use(calls, descriptor);
  } finally {
    await closeWith(calls, descriptor);
  }
};

const overwrite = (path: string, bytes: Uint8Array): Promise<BigIntStats> =>
  withFile(
    path,
    constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC,
    async (calls, descriptor) => {
      await writeAllWith(calls, descriptor, bytes);
      return calls.fstat(descriptor);
    },
  );

const writeRecord = (path: string, bytes: Uint8Array): Promise<BigIntStats> =>
  overwrite(path, bytes).catch(async (error: unknown) => {
    if (!isGone(error)) throw error;
    for (const folder of [dirname(dirname(path)), dirname(path)])
      await callsFor(folder).mkdir(folder, DIRECTORY_MODE).catch(ignoreFailure);
    return overwrite(path, bytes);
  });

/** Leaves the file alone if another attempt has taken the path over. `longer` covers all of `own`. */
const extendRecord = (path: string, own: Uint8Array, longer: Uint8Array): Promise<void> =>
  withFile(path, constants.O_RDWR, async (calls, descriptor) => {
    const stored = Buffer.alloc(own.length);
    await calls.read(descriptor, stored, 0);
    if (stored.equals(own)) await writeAllWith(calls, descriptor, longer);
  });

export class OutputRecords {
  private readonly directory: string;
  private readonly epoch: string;
  private readonly writer = randomBytes(16).toString('hex');
  private attempts = 0;
  /** The number of records whose commands have not ended. The heartbeat runs while there is one. */
  private open = 0;
  private heartbeat: NodeJS.Timeout | undefined;
  /** The ends that are being recorded, by path. */
  private readonly ending = new Map<string, Promise<void>>();

  /** `directory` is the coordination directory. */
  constructor(directory: string, epoch: string) {
    this.directory = directory;
    this.epoch = epoch;
  }

  /** Identifies the path within this job, also after the project has moved. */
  keyOf(path: string): string {
    const [absolute, here] = [resolve(path), `${process.cwd()}/`];
    const name = absolute.startsWith(here) ? absolute.slice(here.length) : absolute;
    return hash('sha256', bytesOfText(`${this.epoch}\0${name}`)).slice(0, 32);
  }

  /** Null if no attempt has recorded the path. */
  async read(path: string): Promise<StoredOutput | null> {
    await this.ending.get(path);
    const file = this.fileOf(path);
    const status = await freshStatusAsync(file);
    if (status === null) return null;
    const bytes = await readWholeFile(file, RECORD_BYTES_MAX).catch(onFailure(null));
    const opened = bytes && openRecord(bytes, DECLARED_OUTPUT);
    return { record: opened?.ok === true ? opened.value : null, status };
  }

  /** The status of the heartbeat file of the master that has written this record, if there is one. */
  lastHeartbeatOf({ writer }: DeclaredOutput): Promise<BigIntStats | null> {
    return freshStatusAsync(this.heartbeatFileOf(writer));
  }

  /** The status of a file that was written when the job began. */
  startOfJob(): Promise<BigIntStats | null> {
    return cachedStatusAsync(`${this.directory}/${layout.job(this.epoch)}`);
  }

  /** Await this before the command starts. */
  async begin(path: string, found: DeclaredOutput['found']): Promise<EndRecord> {
    await this.ending.get(path);
    const file = this.fileOf(path);
    this.attempts += 1;
    const { writer, attempts: attempt } = this;
    const record = {
      schema: DECLARED_OUTPUT.schema,
      path: escapeRawBytes(path),
      writer,
      attempt,
      found,
    };
    const bytes = sealRecord(record);
    const begun = await writeRecord(file, bytes).catch(onFailure(null));
    if (begun === null) return async () => undefined;
    this.open += 1;
    if (this.open === 1) this.startHeartbeat();
    return async (describe) => {
      const ended = describe(begun)
        .then((ending) => extendRecord(file, bytes, sealRecord({ ...record, ...ending })))
        .catch(ignoreFailure);
      this.ending.set(path, ended);
      await ended;
      this.ending.delete(path);
      this.open -= 1;
      if (this.open === 0) clearInterval(this.heartbeat);
    };
  }

  private startHeartbeat(): void {
    const file = this.heartbeatFileOf(this.writer);
    // A file server that hangs must not occupy one more thread with each beat.
    let writing: Promise<unknown> | null = null;
    this.heartbeat = setInterval(() => {
      writing ??= overwrite(file, Buffer.from('\n'))
        .catch(ignoreFailure)
        .finally(() => (writing = null));
    }, HEARTBEAT_MS).unref();
  }

  private fileOf(path: string): string {
    return `${this.directory}/${layout.declaredOutput(this.epoch, this.keyOf(path))}`;
  }

  private heartbeatFileOf(writer: string): string {
    return `${this.directory}/${layout.outputHeartbeat(this.epoch, writer)}`;
  }
}
