/**
 * The final report of a run as text: what was done, what failed and how to run it again, and where
 * the results are. Details about the masters are shown only with `isVerbose`.
 */
import type { FailureMessage } from '../../jobs/reader/logs/last-lines.ts';
import { isFailureOfCommand } from '../../jobs/reader/failed-logs.ts';
import { FailureCauses } from './causes.ts';
import { ERRORS, remedyOf, type ErrorCode } from '../../base/errors/errors.ts';
import { campaignHints, campaignLines, findingsHint } from './campaign.ts';
import type { Report } from '../../jobs/reader/report-record.ts';
import { outsideSelectionLines } from './selection-text.ts';
import {
  durationText,
  formatRemainingCount,
  plural,
  printable,
  shellWords,
} from '../../base/strings/words.ts';
import { paint, wrap, alignColumns } from './format.ts';
import { withKind } from '../../base/records/lock-kinds.ts';
import type { LimitName } from '../../base/records/items/accepted-ends.ts';
import { total } from '../../base/records/collections.ts';
import { splitRemakeAdvice } from '../../base/records/items/failure-reasons.ts';

export interface TextContext {
  readonly colour: boolean;
  /** The output directory as the user typed it, for the commands that the text suggests. */
  readonly output: string;
  /** The arguments that identify this job to `logs`, e.g. ["--dir", "/shared/job"]. */
  readonly logsOptions: readonly string[];
  /** The flockstep command whose help a usage error refers to, such as "run". */
  readonly commandName?: string;
  /** The command that runs the failed items again. */
  readonly retryCommand?: string | undefined;
  /** Whether the run used `--only`. */
  readonly hasOnly?: boolean;
  /** Also show the epoch, the proof of the lock and the work of each master. */
  readonly isVerbose?: boolean;
  /**
   * Whether to suggest `--export`, because the job has stored files that this run did not export.
   */
  readonly suggestsExport?: boolean;
  /** The error message of each failed command, by item key. */
  readonly messages?: ReadonlyMap<string, FailureMessage>;
  /**
   * How many items were terminated at the time limit, and how many at the memory limit, but still
   * count as done because the user chose to accept that outcome.
   */
  readonly limitEnds?: Readonly<Record<LimitName, number>> | null | undefined;
  /** Width of the terminal, for wrapping long messages. Without it they are not wrapped. */
  readonly columns?: number;
}

/** The report lists at most this many causes of failures, and as many refused inputs. */
const FAILURES_SHOWN = 5;
/** The width to which a row is shortened. Rows of failures may use more on a wider terminal. */
const ROW_COLUMNS = 79;
const NAME_COLUMNS = 40;

/** Keeps the end, which is the more informative part of a name. */
const keepEnd = (text: string, columns: number): string =>
  text.length <= columns ? text : `…${text.slice(1 - columns)}`;
const keepStart = (text: string, columns: number): string =>
  text.length <= columns ? text : `${text.slice(0, columns - 1)}…`;

/** Formats the numbers of done and failed items. */
const finishedCounts = ({ published, failed }: Report): string =>
  `${published} done${failed === 0 ? '' : `, ${failed} failed`}`;

const countsText = (report: Report): string =>
  `${finishedCounts(report)}, ${formatRemainingCount(report.remaining, report.incomplete)}`;

/** Like `countsText`, but omits "0 left". */
const briefCountsText = (report: Report): string =>
  report.remaining === 0 && report.incomplete !== true
    ? finishedCounts(report)
    : countsText(report);

/** The colour, the outcome to print in that colour, and any plain text that follows it. */
type Headline = readonly ['red' | 'green' | 'yellow', string, string?];

/** Whether a run with `--only` succeeded while other items of the job are unfinished or failed. */
const succeededForSubsetOnly = (report: Report, { hasOnly }: TextContext): boolean =>
  hasOnly === true &&
  report.exitCode === 0 &&
  report.error === null &&
  report.remaining + report.failed > 0;

const hadNothingToRun = ({ resumed, attempts }: Report): boolean => resumed && attempts === 0;

/**
 * Chooses the headline. Its counts exclude `earlier`, the done items outside this run's selection.
 * `published` is the number of done items.
 */
const headlineOf = ({ earlier = 0, ...whole }: Report, context: TextContext): Headline => {
  const report = { ...whole, items: whole.items - earlier, published: whole.published - earlier };
  const { error, exitCode, failed, items, published } = report;
  if (error !== null) {
    // A master that exited before reading the ledger has no item counts.
    const hasCounts = report.view !== null && whole.items > 0;
    if (error.code === 'E_OUTDATED')
      return ['yellow', 'not up to date', hasCounts ? `: ${briefCountsText(report)}` : ''];
    if (['E_EARLIER_FAILED', 'E_EARLIER_UNFINISHED', 'E_EXPORT'].includes(error.code))
      return ['yellow', 'incomplete', hasCounts ? `: ${briefCountsText(report)}` : ''];
    const state = hasCounts ? `: ${countsText(report)}` : '';
    const isStopped = ['E_INTERRUPTED', 'E_FINDING'].includes(error.code) || exitCode === 75;
    return isStopped ? ['yellow', 'stopped', state] : ['red', 'failed', state];
  }
  if (succeededForSubsetOnly(report, context))
    return ['green', 'the requested items are done', `; whole job: ${briefCountsText(report)}`];
  if (failed > 0)
    return ['yellow', `${failed} of ${plural(items, 'item')} failed`, `, ${published} done`];
  const refused = total(report.perMaster, 'refusedInputs');
  if (refused > 0 && exitCode !== 0)
    return ['yellow', `${plural(refused, 'input')} refused`, `, ${plural(published, 'item')} done`];
  if (items === 0) return ['yellow', 'no inputs', ': nothing was run'];
  const all = `${items === 1 ? '' : 'all '}${plural(items, 'item')}`;
  return ['green', hadNothingToRun(report) ? `${all} done already` : `${all} done`];
};

const timeAndExitText = ({ elapsedSeconds, exitCode }: Report): string =>
  `(${durationText(1000 * elapsedSeconds)}, exit ${exitCode})`;

const limitEndsText = ({ limitEnds }: TextContext): string => {
  const { timeout = 0, memory = 0 } = limitEnds ?? {};
  const parts = [
    ...(timeout === 0 ? [] : [`${timeout} hit the time limit`]),
    ...(memory === 0 ? [] : [`${memory} hit the memory limit`]),
  ];
  return parts.length === 0 ? '' : `; of the done items, ${parts.join(' and ')}`;
};

/**
 * Returns the suffix "; N ran this time", which distinguishes a resumed run's work from that of
 * earlier runs. Returns '' if the job is new or an exploration, if nothing ran, if the run ended
 * early, or if any master's counts are missing.
 */
const ranText = ({ resumed, attempts, error, campaign, perMaster, masters }: Report): string => {
  const hasEndedEarly = error !== null && error.code !== 'E_OUTDATED';
  if (!resumed || attempts === 0 || hasEndedEarly || campaign !== undefined) return '';
  const ran = perMaster.reduce((sum, { published, failed }) => sum + published + failed, 0);
  return perMaster.length < masters ? '' : `; ${ran} ran this time`;
};

const headline = (report: Report, context: TextContext): string => {
  const { colour } = context;
  const [style, outcome, more = ''] = headlineOf(report, context);
  const counts = more + limitEndsText(context) + ranText(report);
  return `${paint('flockstep', 'bold', colour)}: ${paint(outcome, style, colour)}${counts} ${timeAndExitText(report)}`;
};

/**
 * Failed items that share a cause. `words` holds the reason and error message of the first item.
 */
interface FailureGroup {
  readonly names: string[];
  readonly words: string;
  /** Whether the items' messages differ in details, such as a name or number. */
  isVaried: boolean;
}

/** Groups the failed items by cause, with the largest group first. */
const failureGroups = ({ failedItems }: Report, { messages }: TextContext): FailureGroup[] => {
  const causes = new FailureCauses();
  const groups: FailureGroup[] = [];
  for (const failed of failedItems) {
    const name = failed.name ?? failed.item.slice(0, 12);
    const reason = splitRemakeAdvice(failed.reason).cause;
    const { message = '', values = [] } = messages?.get(failed.item) ?? {};
    const description = message === '' ? reason : `${reason}: ${message}`;
    const { number } = causes.add({ name, values, reason, finding: null, message });
    const group = (groups[number] ??= { names: [], words: description, isVaried: false });
    group.names.push(printable(name));
    group.isVaried ||= description !== group.words;
  }
  return groups.toSorted((a, b) => b.names.length - a.names.length);
};

const namesText = ({ names, isVaried }: FailureGroup): string => {
  const [first = '', ...others] = names;
  const all = names.join(', ');
  if (others.length === 0) return keepEnd(first, NAME_COLUMNS);
  if (!isVaried && names.length <= FAILURES_SHOWN && all.length <= NAME_COLUMNS) return all;
  const more = ` and ${others.length} ${isVaried ? 'like it' : 'more'}`;
  return keepEnd(first, NAME_COLUMNS - more.length) + more;
};

const failureRow = (group: FailureGroup, { columns: width = 0 }: TextContext): string =>
  keepStart(`  ${namesText(group)}: ${printable(group.words)}`, Math.max(ROW_COLUMNS, width - 1));

const moreRow = (count: number): string[] => (count > 0 ? [`  and ${count} more`] : []);

const failedRows = (report: Report, context: TextContext): string[] => {
  const shown = failureGroups(report, context).slice(0, FAILURES_SHOWN);
  if (shown.length === 0 || succeededForSubsetOnly(report, context)) return [];
  const reasons = report.failedItems.map(({ reason }) => reason);
  const hasLogs = reasons.length < report.failed || report.failedItems.some(isFailureOfCommand);
  const logs = shellWords(['flockstep', 'logs', '--failed', ...context.logsOptions]);
  const remedies = new Set(reasons.flatMap((reason) => splitRemakeAdvice(reason).advice));
  return [
    ...shown.map((group) => failureRow(group, context)),
    ...moreRow(report.failed - shown.flatMap(({ names }) => names).length),
    ...(hasLogs ? [`logs:             ${logs}`] : []),
    ...[...remedies].map(
      (advice) =>
        'the failed items need results that an earlier step has lost. Before retrying, ' +
        printable(advice),
    ),
    `run them again:   ${context.retryCommand ?? 'the same command with --retry-failed'}`,
  ];
};

const refusedRows = (report: Report): string[] => {
  const refused = report.refusedInputs ?? [];
  const shown = refused.slice(0, FAILURES_SHOWN);
  return [
    ...shown.map(({ name, reason }) =>
      keepStart(
        `  refused: ${keepEnd(printable(name), NAME_COLUMNS)}: ${printable(reason)}`,
        ROW_COLUMNS,
      ),
    ),
    ...(shown.length === 0 ? [] : moreRow(total(report.perMaster, 'refusedInputs') - shown.length)),
  ];
};

const errorRows = (report: Report, context: TextContext): string[] => {
  if (report.error === null) return [];
  const { code, message, remedies = [] } = report.error;
  const remedy =
    remedies.length === 0 && Object.hasOwn(ERRORS, code)
      ? remedyOf(code as ErrorCode, context.commandName)
      : null;
  const rows = [`${printable(message)} [${code}]`, ...(remedy === null ? [] : [remedy])];
  return rows
    .flatMap((row) => wrap(row, (context.columns ?? Infinity) - 3))
    .concat(remedies.map(printable))
    .map((row) => `  ${row}`);
};

const proofText = (report: Report): string => {
  const masters = plural(report.masters, 'master');
  if (report.clients === 0)
    return `${masters}; lock unverified (this master exited before completing a lock proof)`;
  if (!report.verified && report.clients === 1)
    return `${masters} on one client; lock unverified (not tested between hosts)`;
  const state = report.verified ? 'verified' : 'NOT verified';
  const synthetic = report.syntheticTopology
    ? ' (simulated hosts: locking between real hosts was not tested)'
    : '';
  return `${masters}, lock ${state} across ${plural(report.clients, 'client')}${withKind(report.lock)}${synthetic}`;
};

const masterRows = (report: Report): string[] => {
  if (report.perMaster.length < 2) return [];
  const head = ['rank', 'host', 'workers', 'attempts', 'published', 'failed', 'adopted', 'busy'];
  const rows = report.perMaster.map((master) => [
    String(master.rank),
    printable(master.host).slice(0, 40),
    String(master.workers),
    String(master.attempts),
    String(master.published),
    String(master.failed),
    String(master.adopted),
    durationText(master.busyMs),
  ]);
  return alignColumns([head, ...rows], (at) => head[at] !== 'host').map((row) => `  ${row}`);
};

const detailRows = (report: Report): string[] => {
  const { staleRefused, duplicatesRefused, epoch } = report;
  const refused =
    `${plural(duplicatesRefused, 'duplicate result')} and ` +
    `${plural(staleRefused, 'result')} whose lease had ended`;
  const facts: [string, string][] = [
    ['attempts', `${report.attempts} in this run; safely discarded ${refused}`],
    ['masters', proofText(report)],
    [
      'end',
      report.quiescence === null
        ? 'work may have remained when this master exited; check with `flockstep status`'
        : 'all masters agreed that no work remains',
    ],
    ['epoch', epoch === null ? '' : `${epoch}${report.resumed ? ' (resumed)' : ''}`],
  ];
  return [...facts.map(([key, value]) => `  ${key.padEnd(10)}${value}`), ...masterRows(report)];
};

const campaignRows = ({ campaign, published }: Report, { output }: TextContext): string[] => {
  if (campaign === undefined) return [];
  return [
    ...[...campaignLines(campaign), ...campaignHints(campaign, published)].map((row) => `  ${row}`),
    ...findingsHint(campaign, [output]),
  ];
};

/**
 * Describes the items outside the current selection. There are two kinds:
 * - Unfinished and failed items, which are set aside. These are always mentioned.
 * - Done items, whose results are kept. These are normally omitted, because the run that deselected
 *   them has already reported them (runner/master/changes.ts). They are mentioned in verbose mode,
 *   or if this run did not finish listing its inputs.
 */
const outsideRows = (report: Report, { isVerbose }: TextContext): string[] => {
  const { incomplete, setAside = 0 } = report;
  const counts = incomplete === true || isVerbose === true ? report : { setAside };
  return outsideSelectionLines(counts, incomplete).map((line) => `  ${line}`);
};

/** A one-line summary, used when another master prints the full report. */
export const formatReportLine = (report: Report, context: TextContext): string => {
  const { colour } = context;
  const { error } = report;
  if (error === null) return `${headline(report, context)}\n`;
  return `${paint('flockstep', 'bold', colour)}: ${printable(error.message)} ${timeAndExitText(report)}\n`;
};

/**
 * The report for quiet runs, which shows only why the run failed. It omits refused inputs, because
 * they were already printed during the run.
 */
export const formatFailureReport = (report: Report, context: TextContext): string =>
  [headline(report, context), ...failedRows(report, context), ''].join('\n');

/** The text that `flockstep run` prints when it finishes. It ends with a newline. */
export const textReport = (report: Report, context: TextContext): string => {
  const isJoined = report.view !== null;
  const results = shellWords(['flockstep', 'results', context.output]);
  // An exploration needs no export, because its files are already in corpus/ and crashes/.
  const hasResults = report.published + report.failed > 0;
  const suggestsResults =
    isJoined && hasResults && !(hadNothingToRun(report) && report.exitCode === 0);
  const hasFiles =
    suggestsResults &&
    context.suggestsExport === true &&
    report.published > 0 &&
    report.campaign === undefined;
  return [
    headline(report, context),
    ...errorRows(report, context),
    ...outsideRows(report, context),
    ...refusedRows(report),
    ...campaignRows(report, context),
    ...failedRows(report, context),
    ...(suggestsResults ? [`results:          ${results}`] : []),
    ...(hasFiles ? [`export files:     ${results} --export DIR`] : []),
    ...(isJoined && context.isVerbose === true ? detailRows(report) : []),
    '',
  ].join('\n');
};
