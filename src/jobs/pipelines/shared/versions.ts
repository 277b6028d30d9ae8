/**
 * Pins the version of each `--with` input for the duration of a selection. A digest of all these
 * versions, called the tag, forms the end of each item's key, so changing a `--with` input yields
 * new items.
 *
 * The first master to determine the versions stores them, and the others use that record. A
 * selection therefore never contains the same input under two tags, even if a file changes before
 * another master joins.
 */
import { hash } from 'node:crypto';
import { openCoordinationForReading } from '../../../host/fs/open.ts';
import { resolveFinalLink, isCoordination } from '../../reader/locate.ts';
import {
  mayBeStep,
  readStepIn,
  storeFirstStep,
  type SharedLink,
  type StepRecord,
} from '../../reader/step-record.ts';
import type { EnteredJob, FoundInput } from '../../../base/ports/inputs.ts';
import { layout } from '../../../base/records/layout.ts';
import { HASHED_BYTES_MAX } from '../../../base/records/limits.ts';
import { RealClock } from '../../../host/process/clock.ts';
import { latestView } from '../../../coordinator/members/stored-view.ts';
import { isJobActive } from '../activity.ts';
import type { Conclusion, UpstreamResults } from '../earlier-results.ts';
import { followUpstreamJobs, openUpstream, type ScanContext } from '../following.ts';
import { itemOfGroup, referencesOf, type MatchedResults } from '../items.ts';
import { readStepList, storeList, type StepStorage } from '../lists.ts';
import { distinctProblems, isUnfinished, problem } from '../problems.ts';
import { recordOf, type Shared } from '../step.ts';
import { digestOfShared, readShared, type SharedFile } from './files.ts';
import { WITH_TAG_DIGITS } from '../../../base/records/items/item.ts';

type Version = NonNullable<SharedLink['version']>;

/**
 * The versions of all `--with` inputs. For those that are jobs, `end` records how far each was read
 * and any problems found. A job with failed or unfinished items has no version, in which case no
 * item of this step runs.
 */
export interface SharedVersions extends Pick<StepRecord, 'end'> {
  readonly with?: readonly Pick<SharedLink, 'name' | 'version'>[];
}

/**
 * A dummy version that matches no item. A dry run uses it for a job that is running, new or outdated,
 * whose results are going to change.
 */
const PENDING_VERSION: Version = { digest: '0'.repeat(64) };

/**
 * The tag for these versions, which is the suffix of each item's key. Null if any `--with` input
 * has no version.
 */
export const tagOf = ({ with: shared = [] }: SharedVersions): string | null => {
  if (shared.some(({ version }) => version === undefined)) return null;
  const lines = shared.map(({ name, version }) => `${name} ${version?.digest}`).toSorted();
  return hash('sha256', lines.join()).slice(0, WITH_TAG_DIGITS);
};

/**
 * Gives the input a key that ends with the tag. Also ensures that it has an `origin`, the name that
 * links the versions of one input, so that its result supersedes those for other tags.
 */
export const withTag = (input: FoundInput, tag: string, job: EnteredJob | null): FoundInput => {
  if (input.isFinished === true) return input;
  const origin = input.origin ?? input.name ?? input.id;
  const identity = job?.isNamed === false || input.oncePerContent === true ? null : origin;
  const digest = hash(
    'sha256',
    `flockstep-with-v1\0${JSON.stringify([input.key ?? input.id, identity, tag])}`,
  );
  return { ...input, origin, key: digest.slice(WITH_TAG_DIGITS) + tag };
};

/**
 * Adapts `job` for an input scan with `--with`. To avoid rereading an unchanged file, the scan
 * calls `versionsOf` to find the items that the job already has for it. The adapter hides finished
 * items with another tag, because they ran with other `--with` inputs.
 *
 * Very large files need special care:
 *
 * - Such a file may have been identified by its content, or just by its size and time. A tagged key
 *   does not show which, so the adapter returns no items, and the scan identifies the file again.
 * - The scan may then look the file up once more, to see whether it is a copy of a known file with
 *   a truncated timestamp. That lookup has no inode number, and is answered as for a small file.
 */
export const jobWithTag = (job: EnteredJob, currentTag: () => string | null): EnteredJob => ({
  ...job,
  files: {
    ...job.files,
    versionsOf: (identity, now) => {
      const tag = currentTag();
      const isCopyLookup = now.inode === undefined;
      if (tag === null || (now.bytes > HASHED_BYTES_MAX && !isCopyLookup)) return [];
      const versions = job.files?.versionsOf(identity, now) ?? [];
      return versions.filter(({ id, isFinished }) => !isFinished || id.endsWith(tag));
    },
  },
});

/**
 * Finds the most recently stored version of the `--with` path with this name, and its list of
 * files. Null if there is none.
 */
const findPreviousVersion = async (
  { name }: Shared,
  { directory: root }: ScanContext,
): Promise<{ digest: string; files: () => Promise<SharedFile[]> } | null> => {
  if (!isCoordination(root)) return null;
  const directory = openCoordinationForReading(resolveFinalLink(root));
  const view = mayBeStep(directory)
    ? await latestView({ directory, clock: new RealClock() })
    : null;
  if (view === null) return null;
  const { epoch } = view;
  const selections = (directory.listFresh(layout.steps(epoch)) ?? []).map(Number);
  for (const selection of selections.toSorted((a, b) => b - a)) {
    const step = await readStepIn(directory, layout.step(epoch, selection));
    const link = step?.with?.find((each) => each.name === name && !each.isJob);
    const { digest, list } = link?.version ?? {};
    if (digest === undefined || list === undefined) continue;
    return {
      digest,
      files: async () => [...((await readStepList<SharedFile>({ directory, epoch }, list)) ?? [])],
    };
  }
  return null;
};

/**
 * Reuses the previous digest if the files are unchanged. A digest stored before 0.2.0 may include
 * JupyterLab checkpoint files, so it can differ from a fresh one.
 */
const versionOfPath = async (shared: Shared, context: ScanContext): Promise<Version> => {
  const { files, digest } = await readShared(shared.path);
  const list = await storeList(context.storage, files);
  const earlier = files[0]?.name === '.' ? null : await findPreviousVersion(shared, context);
  if (earlier === null || earlier.digest === digest) return { digest, list };
  const isSame = digestOfShared(shared.path, await earlier.files()) === digest;
  return { digest: isSame ? earlier.digest : digest, list };
};

/**
 * Computes the version of a `--with` job from its results. Null if some are missing. A single
 * result is placed directly in the `{NAME}` directory; otherwise each gets a subdirectory.
 */
const versionOfJob = async (
  results: UpstreamResults,
  { problems, missing }: Conclusion,
  { storage, forecasts }: ScanContext,
): Promise<Version | null> => {
  if (results.activity !== null && isJobActive(results.activity)) return PENDING_VERSION;
  if (missing.length > 0 || isUnfinished(problems)) return null;
  if (forecasts?.has(results.job) === true) return PENDING_VERSION;
  const matches = [...results.keys].flatMap((key) =>
    results.rowsOf(key).map((row): MatchedResults => [row]),
  );
  const [only] = matches;
  if (only !== undefined && matches.length === 1) {
    const list = await storeList(storage, [{ folder: '', from: referencesOf(only) }]);
    return { digest: hash('sha256', `${only[0].output}`), list };
  }
  const { id, from } = await itemOfGroup({ name: 'all', parameters: [], matches }, [], storage);
  return { digest: id, list: from?.[0]?.list ?? (await storeList(storage, [])) };
};

/** Null if the scan was aborted. */
const findVersions = async (context: ScanContext): Promise<Required<SharedVersions> | null> => {
  const { step, storage, persist, share } = context;
  const earlier = step.shared.map(({ job }) => job && openUpstream(job, 'origin', context));
  const polls = followUpstreamJobs(
    earlier.filter((each) => each !== null),
    context,
  );
  while ((await polls.next()).done !== true);
  if (share.signal?.aborted === true) return null;
  const conclusions: Conclusion[] = [];
  const versions: Pick<SharedLink, 'name' | 'version'>[] = [];
  for (const [at, shared] of step.shared.entries()) {
    const results = earlier[at] ?? null;
    const conclusion =
      results && (await persist(() => results.conclude({ mayWrite: storage !== null })));
    const version = await persist(() =>
      results && conclusion
        ? versionOfJob(results, conclusion, context)
        : versionOfPath(shared, context),
    );
    if (conclusion !== null) conclusions.push(conclusion);
    versions.push({ name: shared.name, ...(version && { version }) });
  }
  const problems = conclusions.flatMap((each) => each.problems);
  for (const { name, version } of versions)
    if (version === undefined)
      problems.push(problem('failed', `no item can run without {${name}}`));
  const read = conclusions.map((each) => each.read);
  return { with: versions, end: { read, problems: distinctProblems(problems) } };
};

/** Null until a master has stored the versions and they are visible on this host. */
export const storedVersions = (
  { directory, epoch }: StepStorage,
  selection: number,
): Promise<SharedVersions | null> => {
  // List each ancestor directory to invalidate this client's negative lookup cache.
  for (const parent of [layout.state(epoch), layout.steps(epoch), layout.step(epoch, selection)])
    directory.listFresh(parent);
  return readStepIn(directory, layout.sharedVersions(epoch, selection));
};

/** Waits for the `--with` jobs to finish. Null if the scan was aborted. */
export const agreeOnVersions = async (context: ScanContext): Promise<SharedVersions | null> => {
  const { step, storage, job, persist } = context;
  if (storage === null) return findVersions(context);
  const selection = job?.selection ?? 0;
  const stored = await persist(() => storedVersions(storage, selection));
  if (stored !== null) return stored;
  const found = await findVersions(context);
  if (found === null) return null;
  const record = { ...recordOf(step, storage.directory, found.with), end: found.end };
  return persist(() =>
    storeFirstStep(storage.directory, layout.sharedVersions(storage.epoch, selection), record),
  );
};
