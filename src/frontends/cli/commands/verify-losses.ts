/** Decides which findings of `verify` are losses, and what mends each of them. */
import { shellWords } from '../../../base/strings/words.ts';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import { replacedItems } from '../../../jobs/gc/replaced.ts';
import { RECORD_IS_MISSING, type Audit } from '../../../jobs/reader/audit.ts';
import type { JobReader } from '../../../jobs/reader/open.ts';
import { remakeAdvice } from '../../../jobs/reader/states/remake-line.ts';

interface Judged {
  readonly findings: Audit['findings'];
  readonly advice: readonly string[];
}

/**
 * The last line of a job remakes only the items that it names. Nothing remakes a result that a newer one
 * has replaced, so the removal of its record is no fault, whether by `gc` or by a site's purge.
 */
export const judgeLosses = async (
  audit: Audit,
  job: JobReader | null,
  output: RealDirectory | null,
): Promise<Judged> => {
  if (output === null) return { findings: audit.findings, advice: [] };
  const isEarlier = (item: string): boolean => audit.isSelected?.(item) === false;
  const isLedgerIntact = audit.findings.every(({ root }) => root === 'output');
  const hasEarlier = audit.findings.some(({ items = [] }) => items.some(isEarlier));
  const replaced = isLedgerIntact && hasEarlier ? await replacedItems(job, output) : new Set();
  const findings = audit.findings.filter(
    ({ text, items = [] }) => text !== RECORD_IS_MISSING || !replaced.has(items[0]),
  );
  const losses = findings.filter(({ root, isUnfinished }) => root === 'output' && !isUnfinished);
  const earlier = losses.flatMap(({ items = [] }) => items.filter(isEarlier));
  const advice: string[] = [];
  if (losses.some(({ items }) => items?.every(isEarlier) !== true))
    advice.push(`to remake what is lost, ${remakeAdvice(job, 'the job', 'lost')}`);
  if (earlier.some((item) => !replaced.has(item)))
    advice.push(
      'to remake the results that the last run did not select, ' +
        'repeat the command that selected them with --rerun changed',
    );
  if (earlier.some((item) => replaced.has(item)))
    advice.push(
      'to remove the results that newer ones have replaced, ' +
        `run: ${shellWords(['flockstep', 'gc', output.root, '--replaced', '--yes'])}`,
    );
  return { findings, advice };
};
