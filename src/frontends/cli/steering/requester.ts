/**
 * Sends a request such as `stop` or `add` from the CLI. It acts as the job's owner, waits for
 * confirmation until a timeout or signal, and prints the outcome.
 */
import { resolve } from 'node:path';
import {
  openSteerable,
  type SteeringAnswer,
  type Steerable,
} from '../../../library/api/steering/request.ts';
import { readClusterKey } from '../../../host/fs/cluster-key.ts';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import { openCoordinationDirectory, openCoordinationForReading } from '../../../host/fs/open.ts';
import { becomeOwnerOf } from '../../../host/process/owner.ts';
import type { JobDirs } from '../../../jobs/reader/locate.ts';
import { layout } from '../../../base/records/layout.ts';
import { durationText, printable } from '../../../base/strings/words.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { noteStoredRequest, printNotice, printRecord } from '../../terminal/output.ts';

/** Print a notice after waiting this long, so that the command does not appear to hang. */
const NOTICE_MS = 10_000;
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * If this process runs as the `root` user, switches to the job's owner, so that the owner can use
 * the files that it creates. Throws E_DIRECTORY unless `dir` is a coordination directory.
 */
const becomeOwnerOfJob = ({ dir }: JobDirs): void =>
  becomeOwnerOf(openCoordinationForReading(dir).hostPath(layout.marker));

export const openForWriting = (dirs: JobDirs): Promise<RealDirectory> => {
  becomeOwnerOfJob(dirs);
  return openCoordinationDirectory(dirs.dir);
};

/** Runs `wait` with a signal that --answer-timeout or an interruption aborts. */
const withinAnswerTimeout = async <T>(
  { values }: Parsed,
  wait: (signal: AbortSignal) => Promise<T>,
): Promise<T> => {
  const timeoutMs = values['answer-timeout'] ?? 0;
  const controller = new AbortController();
  const interrupt = (): void => controller.abort('before this command was interrupted');
  const timers = [
    setTimeout(
      () => controller.abort(`within ${durationText(timeoutMs)} (--answer-timeout)`),
      timeoutMs,
    ),
    setTimeout(() => void printNotice('waiting for the masters to answer'), NOTICE_MS),
  ];
  for (const signal of SIGNALS) process.once(signal, interrupt);
  try {
    return await wait(controller.signal);
  } finally {
    for (const timer of timers) clearTimeout(timer);
    for (const signal of SIGNALS) process.off(signal, interrupt);
  }
};

/** Opens the job, sends the request and prints its outcome. Resolves to the exit status. */
export const steer = async (
  parsed: Parsed,
  dirs: JobDirs,
  request: (steerable: Steerable) => Promise<SteeringAnswer>,
): Promise<number> => {
  const keyFile = parsed.values['cluster-key'];
  const key = keyFile === undefined ? null : readClusterKey(resolve(keyFile));
  becomeOwnerOfJob(dirs);
  const steerable = await openSteerable(dirs, {
    key,
    withinAnswerTimeout: (wait) => withinAnswerTimeout(parsed, wait),
    notify: (text) => void printNotice(printable(text)),
  });
  const { record, lines } = await request(steerable);
  noteStoredRequest();
  return printRecord(record, parsed.values, () =>
    lines.map((line) => `flockstep: ${line}\n`).join(''),
  );
};
