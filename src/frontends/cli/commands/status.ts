/** Implements `status`: prints a snapshot of a job's current state. */
import { setTimeout as sleep } from 'node:timers/promises';
import { formatStatus } from '../../../display/text/status-text.ts';
import { assertValid } from '../../../base/records/envelope.ts';
import { STATUS, type Status } from '../../../base/records/generated/status.ts';
import { openCoordinationForReading } from '../../../host/fs/open.ts';
import { openUnlessQueued, readStatus } from '../../../library/api/status/status.ts';
import { StatusFollower } from '../../../library/api/status/follower.ts';
import { FuzzerReader } from '../../../jobs/reader/exploration/fuzzers.ts';
import type { JobDirs } from '../../../jobs/reader/locate.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { jobDirsOf } from '../job-dirs.ts';
import { printRecord, terminalColumns } from '../../terminal/output.ts';

/** Used when standard output is not a terminal of known width. */
const COLUMNS_DEFAULT = 100;
const FOLLOW_INTERVAL_MS = 1_000;
/**
 * Checking a finished job for outdated results examines all its files. The pause until the next
 * check is therefore at least this long, and this many times as long as the check.
 */
const CHECK_PAUSE_MS = 10_000;
const CHECK_PAUSE_FACTOR = 20;

/** Resolves to the exit status. */
const print = (record: Status, json: boolean): Promise<number> => {
  assertValid(record, STATUS);
  const columns = terminalColumns('stdout') ?? COLUMNS_DEFAULT;
  return printRecord(record, { json }, () => formatStatus(record, columns));
};

export const printStatus = async (dirs: JobDirs, isJson: boolean): Promise<number> =>
  print(await readStatus(dirs), isJson);

/**
 * Implements the hidden `--follow` option, which `top` uses: prints the status as JSON once a
 * second, until standard input is closed.
 */
const follow = async (dirs: JobDirs): Promise<number> => {
  const { dir, output } = dirs;
  await openUnlessQueued(openCoordinationForReading(dir));
  const follower = new StatusFollower(dir);
  const fuzzers = new FuzzerReader(output);
  process.stdin.resume().once('end', () => process.exit(0));
  let checked: { readonly status: Status; readonly untilMs: number } | null = null;
  for (;;) {
    await follower.poll();
    const { status: latest } = follower;
    if (latest.state !== 'done') checked = null;
    else if (checked?.status.view !== latest.view || performance.now() > checked.untilMs) {
      const startedMs = performance.now();
      const found = await readStatus(dirs);
      const pauseMs = CHECK_PAUSE_FACTOR * (performance.now() - startedMs);
      checked = { status: found, untilMs: performance.now() + Math.max(CHECK_PAUSE_MS, pauseMs) };
    }
    await print(checked?.status ?? (await fuzzers.addTo(latest)), true);
    await sleep(FOLLOW_INTERVAL_MS);
  }
};

export const status = async (parsed: Parsed): Promise<number> => {
  const dirs = jobDirsOf(parsed);
  const { values } = parsed;
  return values.follow === true ? follow(dirs) : printStatus(dirs, values.json === true);
};
