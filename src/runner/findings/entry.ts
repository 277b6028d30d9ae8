/**
 * Limits and totals of the coverage log (runner/explore/log.ts), which records the inputs that an exploration
 * keeps.
 */
import type { Campaign, CoverageTotals, KeptInput } from '../../base/ports/exploration.ts';

export const COVERAGE_BYTES_MAX = 256 * 1024 * 1024;
export const ENTRY_INPUTS_MAX = 1024;
export const INPUT_NAME_CHARACTERS_MAX = 256;

export const NO_TOTALS: CoverageTotals = {
  edges: 0,
  kept: 0,
  discarded: 0,
  imported: 0,
  crashes: 0,
  hangs: 0,
  bugs: 0,
  fixedBugs: 0,
  unreproduced: 0,
  discardedFindings: 0,
  unexamined: 0,
  features: 0,
  newEdgeAt: 0,
};

/** Converts the log's totals to the statistics shown to users. `now` is in Unix milliseconds. */
export const campaignOf = (totals: CoverageTotals, now: number): Campaign => {
  const { features: _, newEdgeAt, ...counts } = totals;
  if (newEdgeAt === 0) return counts;
  return { ...counts, secondsSinceNewEdge: Math.max(0, Math.round(now - newEdgeAt)) / 1000 };
};

/**
 * The subdirectory of the output directory in which a kept input appears. Returns null for a
 * duplicate finding, which is stored without a signature and appears nowhere. In particular, it
 * stays out of `corpus/`, where it would abort a fuzzer that reads that directory.
 */
export const keptInputDirectory = ({
  finding,
}: KeptInput): 'corpus' | 'crashes' | 'hangs' | null => {
  if (finding === undefined) return 'corpus';
  if (finding.signature === undefined) return null;
  return finding.kind === 'crash' ? 'crashes' : 'hangs';
};

/**
 * The digests of the files stored for a kept input: the input itself and its crash report, if any.
 */
export const keptInputDigests = ({ content, finding }: KeptInput): string[] =>
  finding?.report === undefined ? [content] : [content, finding.report];

/**
 * The location of a finding's crash report in the output directory. The name includes the report's
 * digest, because each build of the target produces a different report.
 */
export const reportLocationOf = ({
  content,
  finding,
}: KeptInput): { folder: string; name: string; sha256: string; bytes: number } | null => {
  if (finding?.bug === undefined || finding.report === undefined) return null;
  const { bug, report: sha256, reportBytes: bytes = 0 } = finding;
  const name = `${content.slice(0, 16)}-${sha256.slice(0, 16)}.txt`;
  return { folder: `bugs/${bug}`, name, sha256, bytes };
};
