/** `report`: writes a job as one self-contained HTML file. */
import { constants, readFileSync, realpathSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { FlockstepError, refuseUsage, storeError } from '../../../base/errors/errors.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { lockText } from '../../../display/text/status-text.ts';
import { plural, printable } from '../../../base/strings/words.ts';
import { renderBugsSection, isOpenBug, type BugFacts } from '../../../display/html/bugs.ts';
import { packReport, type ReportFacts } from '../../../display/html/columns.ts';
import { collectJobEvents, groupMachines } from '../../../display/html/events.ts';
import { statusCounts } from '../../../display/html/figures.ts';
import { AttemptHistory } from '../../../display/html/history.ts';
import { renderOutdatedSection } from '../../../display/html/markup.ts';
import { isReportPage, renderReportPage } from '../../../display/html/page.ts';
import { replaceRestricted } from '../../../host/fs/user-files.ts';
import { itemPlanIn, PlanReader, type JobPlan } from '../../../jobs/pipelines/job-plan.ts';
import { itemStateIn } from '../../../runner/plan/plan.ts';
import { verdictOfJob } from '../../../jobs/pipelines/verdict.ts';
import { bugsOf } from '../../../jobs/reader/exploration/bugs.ts';
import { coverageHistory } from '../../../jobs/reader/exploration/campaign.ts';
import { relocateBuild } from '../../../jobs/reader/exploration/moved-build.ts';
import { locateResults } from '../../../jobs/reader/locate.ts';
import { openResults } from '../../../jobs/batch/queued-job.ts';
import type { ListOptions } from '../../../jobs/reader/results/job-listing.ts';
import type { ItemResult } from '../../../jobs/reader/results/item-result.ts';
import { withProgress } from '../../../base/async/reading-progress.ts';
import { recordsOf } from '../../../jobs/reader/records.ts';
import { SuggestedCommands } from '../../../jobs/reader/states/suggested-commands.ts';
import { readState, type JobState } from '../../../jobs/reader/state.ts';
import { listingWithPlan } from '../../../library/api/planned-listing.ts';
import { outdatedTexts } from '../../../library/api/status/outdated.ts';
import { printData, printNotice } from '../../terminal/output.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { namedDirs } from '../job-dirs.ts';
import { toListedBug } from './listed-bug.ts';
import { readHead } from '../../../host/fs/tail.ts';
import { packageFile } from '../../../host/process/package-files.ts';
import { isClosingLine } from '../../../base/strings/failure-message.ts';
import { LastLines } from '../../../jobs/reader/logs/last-lines.ts';
import { ResultRecords } from '../../../jobs/store/records.ts';
import { unlessUnreachableSync } from '../../../host/fs/presence.ts';

const STANDARD_OUTPUT = '-';
const BEGINNING_BYTES = 4096;

const REPORT_STATE_BY_PHASE: Readonly<Record<JobState['phase'], ReportFacts['state']>> = {
  running: 'running',
  done: 'finished',
  resumable: 'stopped',
  failed: 'stopped',
};

type Facts = Omit<ReportFacts, 'madeAt' | 'place'> & {
  /** Messages about outdated and lost results. */
  readonly outdated?: readonly string[];
  /** The bugs and statistics of an exploration. Absent for other jobs. */
  readonly found?: Pick<BugFacts, 'bugs' | 'campaign' | 'reproducerOf'>;
};

/**
 * Returns a function that finds a failed item's error message. This is normally the last line of
 * its output. If that line is boilerplate from a language runtime, such as the end of a backtrace,
 * the function searches the item's stored output for the real message.
 */
const messageReader = (output: string): ((result: ItemResult) => string) => {
  const lines = new LastLines(output);
  let records: ResultRecords | undefined;
  return (result) => {
    if (!isClosingLine(result.lastLine)) return result.lastLine;
    const record = (records ??= new ResultRecords(output)).of(result);
    return record === null ? result.lastLine : lines.messageOf(record);
  };
};

/** The ledger keeps the reason for good, but the message only until a snapshot covers it. */
const failureReader =
  ({ facts }: JobPlan, { messages }: AttemptHistory): NonNullable<ReportFacts['failureOf']> =>
  ({ item, status }) => {
    if (status !== 'waiting' && status !== 'running') return null;
    const { reason = '', attempts = 0 } = itemStateIn(facts.states, item) ?? {};
    return reason === '' || attempts === 0 ? null : { reason, message: messages.get(item) ?? '' };
  };

const readBugs = async (
  job: Parameters<typeof bugsOf>[0],
  output: string,
): Promise<Pick<BugFacts, 'bugs' | 'reproducerOf'>> => {
  const { bugs, build: stored } = await bugsOf(job);
  const build = stored && relocateBuild(stored, output);
  return { bugs, reproducerOf: (bug) => toListedBug(bug, output, build) };
};

const reportStateOf = async (
  { phase }: JobState,
  plan: JobPlan | null,
): Promise<ReportFacts['state']> => {
  const isOutdated = phase === 'done' && plan !== null && (await verdictOfJob(plan)).error !== null;
  return isOutdated ? 'outdated' : REPORT_STATE_BY_PHASE[phase];
};

/**
 * Collects the data for the report. Without a coordination directory, only the results are
 * available.
 */
const readFacts = async (options: ListOptions): Promise<Facts> => {
  const history = new AttemptHistory();
  const { job, queued, list } = await openResults(options);
  const state = job === null ? null : await readState(job);
  const stored = await list({
    ...options,
    fields: true,
    onTransaction: (each) => history.apply(each),
  });
  const plan = job?.hasLedger() === true ? await new PlanReader().read(job, options.output) : null;
  const listing = plan === null ? stored : listingWithPlan(stored, plan);
  const results = {
    *[Symbol.iterator](): Generator<ItemResult> {
      // List the current items, then the done items of earlier selections. Items that are set aside
      // are omitted, to match the counts shown by `run` and `status`.
      for (const row of withProgress('building the report', listing.latest()))
        if (row.current) yield row;
      if (listing.samples().every(({ current }) => current)) return;
      for (const row of withProgress('building the report', listing.latest(['done'])))
        if (!row.current) yield row;
    },
  };
  const { attempts, losses } = history;
  const common = { results, attempts, messageOf: messageReader(options.output) };
  const queuedState = queued?.submission.isClosed === false ? 'queued' : null;
  if (job === null || state === null)
    return {
      ...common,
      state: queuedState ?? (queued === null ? 'unknown' : 'stopped'),
      events: () => [],
      commands: [],
      machines: [],
      proof: '',
    };
  const { commands, ...records } = recordsOf(job.directory, job.view.epoch);
  const { campaign } = state;
  const found = campaign && { campaign, ...(await readBugs(job, options.output)) };
  const reportState = queuedState ?? (await reportStateOf(state, plan));
  return {
    ...common,
    state: reportState,
    ...(reportState === 'stopped' && {
      resume: new SuggestedCommands(job, null).resumeCommand(),
    }),
    events: (endedAt) => collectJobEvents({ ...records, losses }, endedAt),
    commands,
    machines: groupMachines(records.views, records.evidence),
    proof: lockText(state.proof),
    ...(plan && {
      outdated: await outdatedTexts(plan),
      planOf: ({ item }) => itemPlanIn(plan, item),
      failureOf: failureReader(plan, history),
    }),
    ...(found && {
      found,
      bugs: found.bugs.filter(isOpenBug).length,
      coverage: await coverageHistory(job),
    }),
  };
};

/**
 * Reads the start of a bug's crash report. Returns null if it has been removed or replaced, which
 * does not prevent the page from being generated.
 */
const headOrNull = (path: string, bytesMax: number): Buffer | null =>
  unlessUnreachableSync(path, () =>
    readHead(path, bytesMax, constants.O_RDONLY | constants.O_NONBLOCK),
  );

/** The path to write. An existing file must be a flockstep report, unless the user gave --yes. */
const resolveReportPath = (typed: string, mayReplace: boolean): string => {
  const path = resolve(typed);
  try {
    const status = statSync(path, { throwIfNoEntry: false });
    if (status === undefined) return path;
    if (!status.isFile()) refuseUsage(`${path} is not a file; use - for standard output`);
    if (mayReplace || isReportPage(readHead(path, BEGINNING_BYTES).toString('latin1')))
      return realpathSync(path);
  } catch (error) {
    throw storeError('read', path, error);
  }
  refuseUsage(
    `${path} exists and is not a flockstep report: choose another file with -o, or replace it with --yes`,
  );
};

/**
 * Builds the error for a failed write. It names the path that the user typed, rather than the
 * temporary file that was being written.
 */
const writeFailure = (typed: string, cause: unknown): FlockstepError => {
  const { code, message } = storeError('cannot write the report to', typed, cause);
  return new FlockstepError(code === 'E_NO_SPACE' ? code : 'E_DIRECTORY', message, { cause });
};

export const report = async (parsed: Parsed): Promise<number> => {
  const { values } = parsed;
  const typed = values['report-file'] ?? STANDARD_OUTPUT;
  const isPrinted = typed === STANDARD_OUTPUT;
  // Check the destination first, because reading a large job is slow.
  const target = isPrinted ? null : resolveReportPath(typed, values.yes ?? false);
  const { output, dir } = locateResults(parsed.operands[0], namedDirs(parsed));
  const { found, outdated = [], ...facts } = await readFacts({ output, dir, unfinished: true });
  const data = packReport({ ...facts, madeAt: Date.now(), place: output });
  const read: BugFacts['readHead'] = (path, bytesMax) => headOrNull(join(output, path), bytesMax);
  const bugs = found && renderBugsSection({ ...found, place: output, readHead: read });
  const sections = renderOutdatedSection(outdated) + (bugs ?? '');
  const text = await renderReportPage(
    readFileSync(packageFile('reportPage')).toString(),
    data,
    sections,
  );
  if (target === null) {
    await printData(text);
    return 0;
  }
  await replaceRestricted(target, Buffer.from(text)).catch((error: unknown) => {
    ignoreFailure(error);
    throw writeFailure(typed, error);
  });
  const size = `${Math.ceil(Buffer.byteLength(text) / 1000)} kB`;
  const { earlier } = statusCounts(data.items.status);
  const earlierText = earlier === 0 ? '' : ` and ${plural(earlier, 'earlier result')}`;
  const what = `${plural(data.items.names.length - earlier, 'item')}${earlierText}, ${size}`;
  await printNotice(`report written to ${printable(typed)} (${what})`);
  return 0;
};
