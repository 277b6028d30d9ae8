/**
 * Finds the files and commands that have changed since the steps before a job ran. Only a new run of
 * such a step can mend that, so these are notices, and change no exit status.
 */
import { realpathSync } from 'node:fs';
import { join, normalize, resolve } from 'node:path';
import { withText } from '../../base/records/shared-names.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { existsNow } from '../../host/fs/file-stamp.ts';
import { locateJob } from '../reader/locate.ts';
import type { JobReader } from '../reader/open.ts';
import { mayBeStep, readStep, type Problem } from '../reader/step-record.ts';
import { readItemStates } from '../reader/states/item-states.ts';
import { editText } from '../../runner/changes/rules/finished.ts';
import { isExpectedFailure } from '../../base/errors/expected-failures.ts';
import { doubtsTexts } from '../../runner/changes/rules/doubts.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
import { plural, printable } from '../../base/strings/words.ts';
import { goesOn, readActivity } from './activity.ts';
import { editedInput } from './edited-inputs.ts';
import { readList } from './lists.ts';
import { outdatedSteps, problemsBefore } from './problems.ts';
import { firstAdded, firstChanged, type SharedFile } from './shared/files.ts';
import { ancestorsOf, itemSourcesOf, type EarlierJob } from './step.ts';
import { sha256OfFile } from '../../host/fs/content.ts';

type NamedJob = Pick<EarlierJob, 'name' | 'directory'>;

/**
 * `isDoubt` marks a notice about a path that is in doubt or gone. Such a path makes no result
 * outdated, and the text names the remedies itself.
 */
interface Notice {
  readonly text: string;
  readonly isDoubt?: true;
}

export const withRemedy = ({ text, isDoubt }: Notice): string =>
  printable(isDoubt ? text : `${text}; run the steps again in their order, with --rerun changed`);

/** Null while the job goes on, because that run may bring it up to date. */
const endedJobIn = async (directory: RealDirectory): Promise<JobReader | null> => {
  const activity = await readActivity(directory);
  return !goesOn(activity) && activity.job?.hasLedger() === true ? activity.job : null;
};

/** A path that is gone does not count, because the items could only fail without it. */
const changedShared = async ({ directory, view }: JobReader): Promise<string[]> => {
  const reasons: string[] = [];
  for (const { name, given, isJob, version, ...link } of (await readStep(directory))?.with ?? []) {
    const path = [resolve(realpathSync(directory.root), link.relative), link.path].find(existsNow);
    if (isJob || path === undefined || version?.list === undefined) continue;
    const files = [
      ...((await readList<SharedFile>({ directory, epoch: view.epoch }, version.list)) ?? []),
    ];
    const changed = await firstChanged(path, files);
    const file = changed ?? (await firstAdded(path, files));
    const what = changed === null ? 'was added' : 'has changed';
    if (file !== null)
      reasons.push(`${escapeRawBytes(join(given, file))} (${withText(name)}) ${what}`);
  }
  return reasons;
};

const changedTables = async ({ directory }: JobReader): Promise<string[]> => {
  const reasons: string[] = [];
  for (const { given, relative, sha256 } of (await readStep(directory))?.tables ?? []) {
    const path = resolve(realpathSync(directory.root), relative);
    const now = await sha256OfFile(path);
    if (now !== null && now !== sha256) reasons.push(`${given} has changed`);
  }
  return reasons;
};

/** The directory from which the user has named the job, and so most likely has run it too. */
const workingDirectoryOf = ({ name, directory }: NamedJob): string => {
  const ending = `/${normalize(name).replace(/\/$/, '')}`;
  const { output } = locateJob(directory.root);
  return output?.endsWith(ending) === true ? output.slice(0, 1 - ending.length) : '.';
};

const outdatedIn = async (earlier: NamedJob, checksInputs: boolean): Promise<Notice[]> => {
  const job = await endedJobIn(earlier.directory);
  if (job === null) return [];
  const states = await readItemStates(job, null, { workingDirectory: workingDirectoryOf(earlier) });
  const reasons = states.changes().map(({ edited, finished, misfits }) => {
    if (misfits !== undefined)
      return `${plural(finished, 'item')} ran under other limits (${misfits.join('; ')})`;
    const reason = edited.length === 0 ? 'the command has changed' : editText(edited);
    return `${reason} since ${plural(finished, 'item')} ran`;
  });
  reasons.push(...states.lossNotices().map(({ text }) => text));
  // The files of a step's items are those of the step before it.
  const hasFiles = checksInputs && itemSourcesOf(await readStep(job.directory)).length === 0;
  const input = hasFiles ? await editedInput(job) : null;
  if (input !== null) reasons.push(`${input} has changed`);
  const outdated = [...(await changedTables(job)), ...(await changedShared(job)), ...reasons];
  const { doubted, gone } = states.doubts();
  const [step, line] = [`the earlier step ${earlier.name}`, `the line that ran ${earlier.name}`];
  const doubts = [
    ...doubtsTexts({ doubted, unlisted: [], gone: [] }, line).map((text) => `${step} is ${text}`),
    ...doubtsTexts({ doubted: [], unlisted: [], gone }).map(
      (text) => `${step} has read what is now ${text}`,
    ),
  ];
  return [
    ...outdated.map((reason) => ({ text: `${step} is outdated: ${reason}` })),
    ...doubts.map((text) => ({ text, isDoubt: true as const })),
  ];
};

/** The results of a step can be read whatever has become of the jobs before it. */
const orUnreadable = (notices: Promise<Notice[]>): Promise<Notice[]> =>
  notices.catch((error: unknown) => {
    if (!isExpectedFailure(error)) throw error;
    return [{ text: `an earlier step may be outdated, but cannot be read: ${error.message}` }];
  });

const jobsBefore = async (later: RealDirectory): Promise<NamedJob[]> =>
  (await ancestorsOf(later)).flatMap(({ names, path, directory }) =>
    directory === null ? [] : [{ name: names.at(-1) ?? path, directory }],
  );

const outdatedOfEach = async (
  jobs: readonly NamedJob[],
  { checksInputs }: { readonly checksInputs: boolean },
): Promise<Notice[]> => {
  const texts: Notice[] = [];
  for (const job of new Map(jobs.map((each) => [each.directory.root, each])).values())
    texts.unshift(...(await orUnreadable(outdatedIn(job, checksInputs))));
  return texts;
};

/**
 * The notices for a step that is about to read these jobs. Their input files are not checked, because
 * that would cost every step one request for each file.
 */
export const outdatedAmong = async (jobs: readonly NamedJob[]): Promise<Notice[]> => {
  const before = await Promise.all(jobs.map(({ directory }) => jobsBefore(directory)));
  return outdatedOfEach([...jobs, ...before.flat()], { checksInputs: false });
};

/**
 * The notices for a command that shows the job, such as `results`. They cover the input files of the
 * earlier steps, and the job's own `--with`.
 */
export const outdatedBefore = async (directory: RealDirectory): Promise<Notice[]> => {
  if (!mayBeStep(directory)) return [];
  const job = await endedJobIn(directory);
  const own = job === null ? [] : await changedShared(job);
  const earlier = await orUnreadable(
    jobsBefore(directory).then((jobs) => outdatedOfEach(jobs, { checksInputs: true })),
  );
  return [...earlier, ...own.map((reason) => ({ text: `this step is outdated: ${reason}` }))];
};

const textsOf = async (problems: Promise<readonly Problem[]>): Promise<string[]> => [
  ...new Set((await orUnreadable(problems.then((all) => [...all]))).map(({ text }) => text)),
];

interface EarlierNotices {
  readonly notices: readonly string[];
  /** Why the current results count as outdated. Which of them rest on the change is not known. */
  readonly reason: string | undefined;
}

/**
 * All that is wrong with the earlier steps, for a command such as `results` that can only warn of it.
 */
export const noticesBefore = async (job: JobReader | null): Promise<EarlierNotices> => {
  if (job === null || !mayBeStep(job.directory)) return { notices: [], reason: undefined };
  const unread = await textsOf(outdatedSteps(job.directory));
  const problems = unread.length > 0 ? unread : await textsOf(problemsBefore(job.directory));
  const outdated = await outdatedBefore(job.directory);
  const first = outdated.find(({ isDoubt }) => isDoubt !== true);
  const incomplete = problems.map((text) => `these results are outdated or incomplete: ${text}`);
  return {
    notices: [...incomplete, ...outdated.map(withRemedy)],
    reason: first === undefined ? unread[0] : printable(first.text),
  };
};
