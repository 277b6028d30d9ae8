/** `verify DIR`: runs the offline audit of jobs/reader/audit.ts and prints its findings. */
import { statSync } from 'node:fs';
import { openCoordinationForReading, openForReading } from '../../../host/fs/open.ts';
import { plural, printable, shellWords } from '../../../base/strings/words.ts';
import { assertValid } from '../../../base/records/envelope.ts';
import { VERIFICATION, type Verification } from '../../../base/records/generated/verification.ts';
import { auditWithPrefetch, type Audit } from '../../../jobs/reader/audit.ts';
import {
  auditKeptFiles,
  auditRetiredCopies,
} from '../../../jobs/reader/exploration/corpus-files.ts';
import { findJob, type JobReader } from '../../../jobs/reader/open.ts';
import { FlockstepError, refuseUsage } from '../../../base/errors/errors.ts';
import { NO_MASTER_STARTED, openActiveSubmission } from '../../../library/api/steering/queued.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { jobDirsOf } from '../job-dirs.ts';
import { printNotice, printRecord } from '../../terminal/output.ts';
import { auditContents, auditRetired } from '../../../jobs/reader/states/content-audit.ts';
import { auditInputs } from '../../../jobs/reader/states/input-audit.ts';
import { auditIterations } from '../../../jobs/reader/states/iteration-audit.ts';
import { ContentIndex } from '../../../jobs/store/content-index.ts';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import type { InspectionFinding } from '../../../base/records/inspection.ts';
import { outputLayout } from '../../../base/records/output-layout.ts';
import { replacedItems } from '../../../jobs/gc/replaced.ts';
import { remakeAdvice } from '../../../jobs/reader/states/suggested-commands.ts';

/**
 * The maximum number of findings in the JSON output. Here, a finding is a problem that the audit
 * found, not a crash in an exploration.
 */
const FINDINGS_MAX = 10_000;
/** The maximum number of findings in the text output. */
const FINDINGS_SHOWN = 100;

/** An audit, with the number of stored files that --contents checked. */
type CountedAudit = Audit & Pick<Verification, 'contents'>;

const recordOf = (audit: CountedAudit): Verification => {
  const { findings, kept: _, isSelected: __, ...counts } = audit;
  const record: Verification = {
    schema: 'flockstep-verification-v1',
    exitCode: findings.length === 0 ? 0 : 1,
    ...counts,
    findingsCount: findings.length,
    findings: findings
      .slice(0, FINDINGS_MAX)
      .map(({ root, path, text }) => ({ root, path: printable(path), text: printable(text) })),
  };
  assertValid(record, VERIFICATION);
  return record;
};

const generalAdviceFor = ({ contents, findings }: Verification): string => {
  const advice =
    'If the job was running, verify again after it stops. Otherwise, restore the listed ' +
    'files from a backup, unless another remedy is shown.';
  // A run remakes a damaged result only after --contents has marked it as lost.
  return contents === undefined && findings.every(({ root }) => root === 'output')
    ? `${advice} To remake damaged results instead, verify again with --contents.`
    : advice;
};

const formatVerification = (
  record: Verification,
  roots: Readonly<Record<string, string>>,
): string => {
  const { views, evidence, verified, transactions, items, coverage, results, findings } = record;
  const { failedProofs, lastProofError } = record;
  const failed = failedProofs === undefined ? '' : `, ${failedProofs} failed`;
  const shown = findings.slice(0, FINDINGS_SHOWN);
  const more = record.findingsCount - shown.length;
  const checked = [
    plural(views, 'view'),
    `${plural(evidence, 'lock proof')} (${verified} verified${failed})`,
    plural(transactions, 'ledger transaction'),
    plural(items, 'item'),
    ...(coverage === undefined ? [] : [plural(coverage, 'coverage record')]),
    ...(results === null ? [] : [plural(results, 'result')]),
    ...(record.contents === undefined ? [] : [plural(record.contents, 'stored file')]),
  ].join(', ');
  const intact =
    lastProofError === undefined
      ? 'all checks passed'
      : 'the records are intact, but a lock proof failed';
  const conclusion =
    record.findingsCount === 0 ? intact : `${plural(record.findingsCount, 'problem')} found`;
  const advice = lastProofError === undefined ? '' : '; run `flockstep doctor` before resuming';
  return [
    `flockstep: ${conclusion} in job ${record.epoch.slice(0, 12)}${advice}`,
    ...(lastProofError === undefined
      ? []
      : [
          '  the last lock proof failed, which does not affect stored results. Details: ' +
            printable(lastProofError),
        ]),
    ...shown.map(({ root, path, text }) => `  ${roots[root] ?? root}/${path}: ${text}`),
    ...(more > 0 ? [`  and ${more} more`] : []),
    `Checked ${checked}` +
      (results === null
        ? '; to check the results too, specify the job by its output directory'
        : ''),
    ...(record.findingsCount === 0 ? [] : [generalAdviceFor(record)]),
    '',
  ].join('\n');
};

/**
 * Labels each finding with the directory that its path is relative to: the coordination directory
 * ('dir') or the output directory.
 */
const withRoot = (
  root: 'dir' | 'output',
  findings: readonly InspectionFinding[],
): Audit['findings'] => findings.map((finding) => ({ root, ...finding }));

/**
 * Hashes every stored file and adds any problems to the audit. The inputs that an exploration kept
 * are checked separately. A damaged file is renamed, so that later commands treat its result as
 * lost.
 */
const withContents = async (
  audit: Audit,
  directory: RealDirectory,
  output: RealDirectory,
): Promise<CountedAudit> => {
  if (audit.findings.some(({ root }) => root === 'output'))
    await new ContentIndex(directory, audit.epoch).discard();
  const { files, findings } = await auditContents(output);
  const kept = new Set(Array.from(audit.kept?.keys() ?? [], outputLayout.file));
  const others = audit.findings.filter(({ path }) => !kept.has(path));
  return {
    ...audit,
    contents: files + kept.size,
    findings: [...withRoot('output', findings), ...others],
  };
};

interface LossEvaluation {
  readonly findings: Audit['findings'];
  readonly advice: readonly string[];
}

/**
 * Returns the audit findings to report, and advice on how to restore lost results.
 *
 * Repeating the job's last command line restores only current items, so items of earlier selections
 * get different advice. If a result has been replaced by a newer one, it is no longer needed. Its
 * missing record is therefore dropped from the findings, whether `gc` or the cluster's automatic
 * cleanup removed it.
 */
const evaluateLosses = async (
  audit: Audit,
  job: JobReader | null,
  output: RealDirectory | null,
): Promise<LossEvaluation> => {
  if (output === null) return { findings: audit.findings, advice: [] };
  const isEarlier = (item: string): boolean => audit.isSelected?.(item) === false;
  const isLedgerIntact = audit.findings.every(({ root }) => root === 'output');
  const hasEarlier = audit.findings.some(({ items = [] }) => items.some(isEarlier));
  const replaced = isLedgerIntact && hasEarlier ? await replacedItems(job, output) : new Set();
  const findings = audit.findings.filter(
    ({ isRecordMissing, items = [] }) => !isRecordMissing || !replaced.has(items[0]),
  );
  const losses = findings.filter(
    ({ root, isUnfinished, isUnreadable }) =>
      root === 'output' && !isUnfinished && isUnreadable !== true,
  );
  const earlier = losses.flatMap(({ items = [] }) => items.filter(isEarlier));
  const advice: string[] = [];
  if (findings.some(({ isUnreadable }) => isUnreadable))
    advice.push('files that cannot be read may be intact: check their permissions');
  if (losses.some(({ items }) => items?.every(isEarlier) !== true))
    advice.push(`to remake the lost results, ${remakeAdvice(job, 'the job', 'lost')}`);
  if (earlier.some((item) => !replaced.has(item)))
    advice.push(
      'some lost results are for inputs that the last run did not include. To remake them, ' +
        'repeat the command that made them, adding --rerun changed',
    );
  if (earlier.some((item) => replaced.has(item)))
    advice.push(
      'some lost results are no longer needed, because newer results have replaced them. ' +
        'To delete the leftover files, run: ' +
        shellWords(['flockstep', 'gc', output.root, '--replaced', '--yes']),
    );
  return { findings, advice };
};

export const verify = async (parsed: Parsed): Promise<number> => {
  const dirs = jobDirsOf(parsed);
  const directory = openCoordinationForReading(dirs.dir);
  const job = await findJob(directory);
  if (job === null && (await openActiveSubmission(directory)) !== null)
    throw new FlockstepError('E_UNANSWERED', `${NO_MASTER_STARTED}, so there is nothing to verify`);
  // Check the output directory only if the user specified the job by that directory. If the user
  // gave a coordination directory instead, it may be an old copy, whose records no longer describe
  // the output directory.
  const output = dirs.output === null || dirs.isDirNamed ? null : openForReading(dirs.output);
  const outputWithSizes = output && {
    readFresh: output.readFresh.bind(output),
    listFresh: output.listFresh.bind(output),
    prefetcher: output.prefetcher.bind(output),
    hostPath: output.hostPath.bind(output),
    sizeOf: (path: string) => statSync(output.hostPath(path), { throwIfNoEntry: false })?.size,
  };
  const { contents = false } = parsed.values;
  if (contents && output === null)
    refuseUsage(
      '--contents checks result files, so specify the job by its output directory ' +
        'instead of its coordination directory',
    );
  const checksContents = contents && output !== null;
  const retired = checksContents && job === null ? await auditRetired(output) : null;
  const audit = retired ?? (await auditWithPrefetch({ directory, output: outputWithSizes }));
  const checked: CountedAudit = checksContents
    ? await withContents(audit, directory, output)
    : audit;
  const corpusFindings = checksContents
    ? await (retired ? auditRetiredCopies(output) : auditKeptFiles(output, audit.kept ?? new Map()))
    : [];
  const { findings, advice } = await evaluateLosses(checked, job, output);
  const iterationAudit = await auditIterations(directory, audit.epoch, contents);
  const inputFindings = job?.hasLedger() === true ? await auditInputs(job) : [];
  const coordinationFindings = withRoot('dir', [...inputFindings, ...iterationAudit.findings]);
  const record = recordOf({
    ...checked,
    ...(checked.contents !== undefined && { contents: checked.contents + iterationAudit.files }),
    findings: [...findings, ...withRoot('output', corpusFindings), ...coordinationFindings],
  });
  const roots = { dir: directory.root, output: output?.root ?? '' };
  const status = await printRecord(record, parsed.values, () => formatVerification(record, roots));
  for (const line of contents ? advice : []) await printNotice(line);
  return status;
};
