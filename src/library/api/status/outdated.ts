/** What `why`, `status` and the report say of results that are outdated or lost. */
import type { JobReader } from '../../../jobs/reader/open.ts';
import { readItemStates } from '../../../jobs/reader/states/item-states.ts';
import type { Why } from '../../../base/records/generated/why.ts';
import { changeText } from '../../../display/text/progress.ts';
import { outdatedBefore } from '../../../jobs/pipelines/outdated.ts';
import { printable } from '../../../base/strings/words.ts';

const causeOf = (
  cause: 'outdated-results' | 'lost-results',
  text: string,
): Why['causes'][number] => ({
  cause,
  text: `${text.replace(/^t(he|his) /, 'T$1 ')}.`,
  remedy: '--rerun changed runs them again.',
  master: null,
  item: null,
});

/** One cause for the losses, and one for each kind of change. */
export const readOutdated = async (
  job: JobReader,
  output: string | null,
): Promise<Why['causes']> => {
  if (!job.hasLedger()) return [];
  const states = await readItemStates(job, output);
  const lost = states.lostText();
  const earlier = (await outdatedBefore(job.directory)).filter(({ isDoubt }) => isDoubt !== true);
  return [
    ...(lost === null ? [] : [causeOf('lost-results', lost)]),
    ...states.changes().map((change) => causeOf('outdated-results', changeText(change))),
    ...earlier.map(({ text }) => ({
      ...causeOf('outdated-results', printable(text)),
      remedy: 'Run the steps again in their order, with --rerun changed.',
    })),
  ];
};

/** The same as whole sentences, each with its remedy. */
export const readOutdatedTexts = async (job: JobReader, output: string | null): Promise<string[]> =>
  (await readOutdated(job, output)).map(
    ({ cause, text, remedy }) =>
      `${cause === 'lost-results' ? 'lost' : 'outdated'}: ${text} ${remedy}`,
  );
