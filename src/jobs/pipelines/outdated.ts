/**
 * Finds the files and commands that have changed since the steps before a job ran. Only a new run of
 * such a step can mend that, so these are notices, and change no exit status.
 */
import type { RealDirectory } from '../../host/fs/directory.ts';
import type { JobReader } from '../reader/open.ts';
import { mayBeStep, type Problem } from '../reader/step-record.ts';
import { editText } from '../../runner/changes/rules/finished.ts';
import { isExpectedFailure, onFailure } from '../../base/errors/expected-failures.ts';
import { doubtsTexts } from '../../runner/changes/rules/doubts.ts';
import { countsOf } from '../../runner/ledger/rules/counts.ts';
import { HASHED_BYTES_MAX } from '../../base/records/limits.ts';
import { plural, printable } from '../../base/strings/words.ts';
import type { WhyAffected } from './affected-items.ts';
import {
  changedShared,
  earlierStates,
  endedJobIn,
  isOutdatedText,
  type NamedJob,
} from './earlier-states.ts';
import { outdatedSteps, problemsBefore, THIS_STEP } from './problems.ts';
import { ancestorsOf } from './step.ts';

/** A run compares the input files of an earlier step up to this many items. Each costs a request. */
const COMPARED_BY_RUN_MAX = 1000;

/** For each earlier job, how much of its input files may be read. */
type InputLimit = (job: JobReader) => Promise<number | undefined> | number | undefined;

/**
 * `isDoubt` marks a notice about a path that is in doubt or gone. Such a path makes no result
 * outdated, and the text names the remedies itself.
 */
interface Notice {
  readonly text: string;
  readonly isDoubt?: true;
  /** The step whose output was edited by hand. */
  readonly editedStep?: string | undefined;
}

export const remedyOfSteps = ({ editedStep }: Notice): string =>
  'run the steps again in order, with --rerun changed' +
  (editedStep === undefined ? '' : `; to keep the edit, first run ${editedStep} with --touch`);

export const withRemedy = (notice: Notice): string =>
  printable(notice.isDoubt ? notice.text : `${notice.text}; ${remedyOfSteps(notice)}`);

const outdatedIn = async (earlier: NamedJob, limit: InputLimit): Promise<Notice[]> => {
  const job = await endedJobIn(earlier.directory);
  if (job === null) return [];
  const states = await earlierStates(earlier, job, await limit(job));
  const reasons = states.changes().map(({ edited, finished, misfits }) => {
    if (misfits !== undefined)
      return `${plural(finished, 'item')} ran under other limits (${misfits.join('; ')})`;
    const reason = edited.length === 0 ? 'the command has changed' : editText(edited);
    return `${reason} since ${plural(finished, 'item')} ran`;
  });
  reasons.push(...states.otherLists.map((name) => `${name} has changed`));
  const outdated = [...(await changedShared(earlier.directory)), ...reasons];
  const { doubted, gone } = states.doubts();
  const [step, line] = [`the earlier step ${earlier.name}`, `the line that ran ${earlier.name}`];
  const doubts = [
    ...doubtsTexts({ doubted, unlisted: [], gone: [] }, line).map((text) => `${step} is ${text}`),
    ...doubtsTexts({ doubted: [], unlisted: [], gone }).map(
      (text) => `${step} has read what is now ${text}`,
    ),
  ];
  return [
    ...outdated.map((reason) => ({ text: isOutdatedText(earlier.name, reason) })),
    ...states.lossNotices().map(({ kind, text }) => ({
      text: isOutdatedText(earlier.name, text),
      editedStep: kind === 'edited' ? earlier.name : undefined,
    })),
    ...doubts.map((text) => ({ text, isDoubt: true as const })),
  ];
};

/** The results of a step can be read whatever has become of the jobs before it. */
const orUnreadable = (notices: Promise<readonly Notice[]>): Promise<readonly Notice[]> =>
  notices.catch((error: unknown) => {
    if (!isExpectedFailure(error)) throw error;
    return [{ text: `an earlier step may be outdated, but cannot be read: ${error.message}` }];
  });

const jobsBefore = async (later: RealDirectory): Promise<NamedJob[]> =>
  (await ancestorsOf(later)).flatMap(({ names, path, directory }) =>
    directory === null ? [] : [{ name: names.at(-1) ?? path, directory }],
  );

const outdatedOfEach = async (jobs: readonly NamedJob[], limit: InputLimit): Promise<Notice[]> => {
  const texts: Notice[] = [];
  for (const job of new Map(jobs.map((each) => [each.directory.root, each])).values())
    texts.unshift(...(await orUnreadable(outdatedIn(job, limit))));
  return texts;
};

/** The notices for a step that is about to read these jobs. */
export const outdatedAmong = async (jobs: readonly NamedJob[]): Promise<Notice[]> => {
  const before = await Promise.all(jobs.map(({ directory }) => jobsBefore(directory)));
  return outdatedOfEach([...jobs, ...before.flat()], async (job) =>
    countsOf((await job.ledger()).states).items > COMPARED_BY_RUN_MAX ? 0 : HASHED_BYTES_MAX,
  );
};

/**
 * The notices for a command that shows the job, such as `results`. They cover the input files of the
 * earlier steps, and the job's own `--with`.
 */
export const outdatedBefore = async (
  directory: RealDirectory,
  inputBytesMax?: number,
): Promise<Notice[]> => {
  if (!mayBeStep(directory)) return [];
  const own = await changedShared(directory);
  const earlier = await orUnreadable(
    jobsBefore(directory).then((jobs) => outdatedOfEach(jobs, () => inputBytesMax)),
  );
  return [...earlier, ...own.map((reason) => ({ text: isOutdatedText(THIS_STEP, reason) }))];
};

const textsOf = async (problems: Promise<readonly Problem[]>): Promise<string[]> => [
  ...new Set((await orUnreadable(problems)).map(({ text }) => text)),
];

/** Whether this step, or one before it, has yet to read new results of an earlier step. */
export const hasUnreadResults = async (directory: RealDirectory): Promise<boolean> =>
  mayBeStep(directory) && (await orUnreadable(outdatedSteps(directory))).length > 0;

/** If the earlier steps cannot be read, `reason` applies to every result. */
const affectedItems = async (directory: RealDirectory, reason: string): Promise<WhyAffected> => {
  const { whyAffected } = await import('./affected-items.ts');
  const why = await whyAffected(directory).catch(onFailure(null));
  return why ?? (() => printable(reason));
};

interface EarlierNotices {
  readonly notices: readonly string[];
  /** Undefined if no result is affected. */
  readonly whyAffected: WhyAffected | undefined;
}

/**
 * All that is wrong with the earlier steps, for a command such as `results` that can only warn of it.
 */
export const noticesBefore = async (job: JobReader | null): Promise<EarlierNotices> => {
  if (job === null || !mayBeStep(job.directory)) return { notices: [], whyAffected: undefined };
  const unread = await textsOf(outdatedSteps(job.directory));
  const problems = unread.length > 0 ? unread : await textsOf(problemsBefore(job.directory));
  const outdated = await outdatedBefore(job.directory);
  const reason = outdated.find(({ isDoubt }) => isDoubt !== true)?.text ?? unread[0];
  const incomplete = problems.map((text) => `these results are outdated or incomplete: ${text}`);
  return {
    notices: [...incomplete, ...outdated.map(withRemedy)],
    whyAffected: reason === undefined ? undefined : await affectedItems(job.directory, reason),
  };
};
