/**
 * Records a job's current selection (runner/ledger/rules/selection.ts), and whether all its inputs
 * were listed. A selection takes the number of the view in which it started, so it needs no counter
 * of its own.
 */
import { boundedText, refuseUsage } from '../../../base/errors/errors.ts';
import type { SharedDirectory } from '../../../base/ports/directory.ts';
import { layout } from '../../../base/records/layout.ts';
import { RECORD_BYTES_MAX } from '../../../base/records/limits.ts';
import { withRetry } from '../../../base/async/retry-policy.ts';
import { highestNumber } from '../../../base/records/segment.ts';
import { listWithRetry } from '../../../base/async/record-reader.ts';
import { createMark } from '../../../base/async/marks.ts';
import { lostSelection } from './lost-marks.ts';

export interface JobSelection {
  /** 0 until a run has recorded a selection. */
  readonly selection: number;
  /**
   * The run that started the selection is still listing its inputs, or stopped before listing them
   * all.
   */
  readonly isIncomplete: boolean;
  /** The selection's marks are gone, so it is unknown whether all its inputs were listed. */
  readonly isLost?: true;
}

export const lastSelection = async (
  directory: SharedDirectory,
  epoch: string,
): Promise<JobSelection> => {
  const names = await listWithRetry(directory, layout.selections(epoch));
  const selection = highestNumber(names, /^[1-9][0-9]{0,9}$/);
  if (selection > 0) return { selection, isIncomplete: !names.includes(`${selection}.listed`) };
  const lost = await lostSelection(directory, epoch);
  return lost === null
    ? { selection, isIncomplete: false }
    : { selection: lost, isIncomplete: false, isLost: true };
};

/** The latest fully listed selection that started before view `before`, or 0 if there is none. */
export const lastListedSelection = async (
  directory: Pick<SharedDirectory, 'listFresh'>,
  epoch: string,
  before = Infinity,
): Promise<number> =>
  highestNumber(
    ((await listInJob(directory, epoch, layout.selections(epoch))) ?? []).filter(
      (name) => parseInt(name, 10) < before,
    ),
    /^[1-9][0-9]{0,9}\.listed$/,
  );

/** Throws E_USAGE if a command line without input options has no complete selection to continue. */
export const checkCanContinue = ({ selection, isIncomplete, isLost }: JobSelection): void => {
  if (selection > 0 && !isIncomplete && isLost !== true) return;
  const why = isIncomplete
    ? 'the last run ended before it had listed all its inputs'
    : 'this job has no saved list of inputs';
  refuseUsage(
    `input options are required because ${why}; ` +
      "specify the job's inputs again, for example with --input",
  );
};

/**
 * Creates the selection's mark. `inputOptions`, the digest of the input options, is stored as the
 * name of a subdirectory.
 */
export const createSelectionMarker = (
  directory: SharedDirectory,
  epoch: string,
  selection: number,
  inputOptions?: string,
): Promise<void> => {
  const path = layout.selection(epoch, selection);
  return createMark(directory, inputOptions === undefined ? path : `${path}/${inputOptions}`);
};

/**
 * Lists a job subdirectory that may not exist. It checks the parent's listing first, because
 * clients may cache a failed lookup [P-2].
 */
export const listInJob = async (
  directory: Pick<SharedDirectory, 'listFresh'>,
  epoch: string,
  path: string,
): Promise<string[] | null> => {
  const state = layout.state(epoch);
  const names = await listWithRetry(directory, state);
  const isThere = names.some((name) => path === `${state}/${name}`);
  return isThere ? withRetry(directory, () => directory.listFresh(path)) : null;
};

/**
 * Resolves to a function that maps a selection number to the digest of its input options.
 * Selections stored in job format 3 have no digest, and use that of the next selection that has
 * one.
 */
export const inputOptionsOf = async (
  directory: Pick<SharedDirectory, 'listFresh'>,
  epoch: string,
): Promise<(selection: number) => string | undefined> => {
  const names = (await listInJob(directory, epoch, layout.selections(epoch))) ?? [];
  const numbers = names.map(Number).filter(Number.isInteger);
  const known: { readonly number: number; readonly digest: string }[] = [];
  for (const number of numbers.toSorted((a, b) => a - b)) {
    const entries = await listWithRetry(directory, layout.selection(epoch, number));
    const digest = entries.find((name) => name !== layout.keepFile);
    if (digest !== undefined) known.push({ number, digest });
  }
  return (selection) => known.find(({ number }) => number >= selection)?.digest;
};

/** Records that all of the selection's inputs have been listed. */
export const markListed = (
  directory: SharedDirectory,
  epoch: string,
  selection: number,
): Promise<void> => createMark(directory, layout.selectionListed(epoch, selection));

const FIRST_REFUSAL = 'first';

/**
 * Records that a master rejected an input. `text` names the input and the reason. Only the first
 * message is stored.
 */
export const markRefused = async (
  directory: SharedDirectory,
  epoch: string,
  selection: number,
  text: string,
): Promise<void> => {
  const mark = layout.selectionRefused(epoch, selection);
  await createMark(directory, mark);
  await directory.createOnce(`${mark}/${FIRST_REFUSAL}`, Buffer.from(boundedText(text)));
};

/**
 * Returns the first message about an input that was rejected from the latest selection. Returns
 * null if none was rejected, or '' if this host cannot read the message. A rejected input has no
 * item in the selection.
 */
export const readRefusal = async (
  directory: SharedDirectory,
  epoch: string,
): Promise<string | null> => {
  const { selection } = await lastSelection(directory, epoch);
  const names = await listInJob(directory, epoch, layout.selections(epoch));
  if (names?.includes(`${selection}.refused`) !== true) return null;
  const path = `${layout.selectionRefused(epoch, selection)}/${FIRST_REFUSAL}`;
  const reading = await withRetry(directory, () => directory.examine(path, RECORD_BYTES_MAX));
  return reading.kind === 'bytes' ? Buffer.from(reading.bytes).toString() : '';
};
