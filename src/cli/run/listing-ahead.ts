/**
 * After a long run has finished a large job, lets `results` store its listing, so that the user's first
 * `results` begins at once. It runs last and in a child process, so it cannot change how the run ends.
 */
import type { Report } from '../../records/generated/report.ts';
import { printMessage } from '../output.ts';
import { listen } from '../signals.ts';
import { spawnSelf } from '../spawn-self.ts';

const ITEMS_MIN = 100_000;
/** A row takes about 0.1 ms, so the listing adds at most a twentieth to such a run. */
const RUN_MS_PER_ITEM_MIN = 2;
/** The share of the run's time after which the listing is given up. */
const TIME_SHARE_MAX = 0.1;

interface Place {
  readonly output: string;
  readonly dir: string;
  readonly quiet: boolean;
}

let due: (Place & { readonly timeoutMs: number }) | null = null;

/** Call this in the process that prints the report of the whole job. */
export const noteEndOfRun = (
  place: Place,
  report: Pick<Report, 'items' | 'remaining' | 'elapsedSeconds' | 'exitCode'>,
): void => {
  const { items, remaining, exitCode } = report;
  const elapsedMs = 1000 * report.elapsedSeconds;
  const isWorth = items >= ITEMS_MIN && elapsedMs >= items * RUN_MS_PER_ITEM_MIN;
  const isFinished = remaining === 0 && exitCode <= 1;
  const timeoutMs = Math.min(elapsedMs * TIME_SHARE_MAX, items * RUN_MS_PER_ITEM_MIN);
  due = isWorth && isFinished ? { ...place, timeoutMs } : null;
};

export const storeListingIfDue = async (): Promise<void> => {
  if (due === null) return;
  const { output, dir, quiet, timeoutMs } = due;
  const child = spawnSelf(['results', `--output=${output}`, `--dir=${dir}`], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const stopListening = listen(() => child.abandon());
  child.setDeadline(timeoutMs);
  // The listing is stored before the first row is printed.
  child.readLines(() => child.abandon());
  if (!quiet)
    await printMessage(
      'flockstep: sorting the results for `flockstep results`; Ctrl-C skips this\n',
    );
  await child.ended;
  stopListening();
};
