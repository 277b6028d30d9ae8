/** What `why`, `status` and the report say of results that are outdated, lost or edited. */
import type { JobReader } from '../../../jobs/reader/open.ts';
import { editedListText, readItemStates } from '../../../jobs/reader/states/item-states.ts';
import type { Why } from '../../../base/records/generated/why.ts';
import { changeText } from '../../../display/text/progress.ts';
import { outdatedBefore } from '../../../jobs/pipelines/outdated.ts';
import { printable } from '../../../base/strings/words.ts';
import type { LossKind } from '../../../runner/changes/lost-items.ts';

interface Notice {
  readonly kind: LossKind | 'outdated' | 'not compared';
  readonly text: string;
  readonly remedy: string;
}

const noticeOf = (
  kind: Notice['kind'],
  text: string,
  remedy = '--rerun changed runs them again.',
): Notice => ({ kind, text: `${text.replace(/^t(he|his) /, 'T$1 ')}.`, remedy });

const UNREAD_INPUTS = noticeOf(
  'not compared',
  'Large input files were touched',
  '`flockstep why` says whether results are outdated.',
);

/** One notice for each kind of loss, and one for each kind of change. */
const readNotices = async (
  job: JobReader,
  output: string | null,
  inputBytesMax?: number,
): Promise<Notice[]> => {
  if (!job.hasLedger()) return [];
  const states = await readItemStates(job, output, { inputBytesMax });
  const earlier = (await outdatedBefore(job.directory, inputBytesMax)).filter(
    ({ isDoubt }) => isDoubt !== true,
  );
  const inOrder = 'Run the steps again in their order, with --rerun changed.';
  return [
    ...states.lossNotices().map(({ kind, text }) => noticeOf(kind, text)),
    ...states.changes().map((change) => noticeOf('outdated', changeText(change))),
    ...states.otherLists.map((name) =>
      noticeOf('outdated', editedListText(name), 'Repeat the run.'),
    ),
    ...earlier.map(({ text }) => noticeOf('outdated', printable(text), inOrder)),
    ...(states.isComplete ? [] : [UNREAD_INPUTS]),
  ];
};

export const readOutdated = async (job: JobReader, output: string | null): Promise<Why['causes']> =>
  (await readNotices(job, output)).map(({ kind, text, remedy }) => ({
    cause: kind === 'outdated' ? 'outdated-results' : 'lost-results',
    text,
    remedy,
    master: null,
    item: null,
  }));

/** The same as whole sentences, each with its remedy. */
export const readOutdatedTexts = async (
  job: JobReader,
  output: string | null,
  inputBytesMax?: number,
): Promise<string[]> =>
  (await readNotices(job, output, inputBytesMax)).map(
    ({ kind, text, remedy }) => `${kind}: ${text} ${remedy}`,
  );
