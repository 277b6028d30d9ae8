/**
 * Reads an exploration's findings and coverage history from its whole coverage log, the append-only
 * record of the inputs that it has kept.
 */
import { entriesOf } from '../../../runner/explore/log.ts';
import { idOf, signalGroupOf } from '../../../runner/explore/rules/bug-table.ts';
import { keptInputDirectory, NO_TOTALS, reportLocationOf } from '../../../runner/findings/entry.ts';
import type { KeptInput } from '../../../base/ports/exploration.ts';
import type { JobReader } from '../open.ts';

export interface FindingInput extends Pick<KeptInput, 'name' | 'bytes' | 'parent' | 'source'> {
  /** SHA-256 of the content. */
  readonly item: string;
  readonly kind: 'crash' | 'hang';
  readonly signal: string | null;
  readonly signature: string;
  /** Relative to the output directory. */
  readonly path: string;
  /** The path of its report, relative to the output directory. Null if there is none. */
  reportPath: string | null;
  /** Whether its report comes from the --sanitizer-build instead of the coverage build. */
  isOfSanitizerBuild: boolean;
  /** The environment variables (NAME=VALUE) with which it crashed, if the crash was analyzed. */
  variables?: readonly string[] | undefined;
  /** The id of its bug. */
  bug: string;
  /** Unix milliseconds. */
  readonly foundAt: number;
  /**
   * When a later coverage build ran it without failing. Null if that never happened, or if it has
   * failed again since.
   */
  fixedAt: number | null;
}

/**
 * Accumulates findings from coverage log entries. An input that is found again is listed only once.
 */
export class FindingInputs {
  /** The inputs by their paths, oldest first. */
  readonly all = new Map<string, FindingInput>();

  /**
   * Returns the finding that `input` adds or updates, or null. `at` is the time of its log entry,
   * in Unix milliseconds.
   */
  add(input: KeptInput, at: number): FindingInput | null {
    const { content: item, name, bytes, parent, source, finding } = input;
    for (const directory of ['crashes', 'hangs']) {
      const earlier = this.all.get(`${directory}/${item}`);
      if (earlier !== undefined)
        earlier.fixedAt = finding === undefined ? (earlier.fixedAt ?? at) : null;
    }
    if (finding?.signature === undefined) return null;
    const { kind, signal = null, signature } = finding;
    const path = `${keptInputDirectory(input)}/${item}`;
    const report = reportLocationOf(input);
    const latest = {
      reportPath: report && `${report.folder}/${report.name}`,
      isOfSanitizerBuild: finding.isOfSanitizerBuild === true,
      variables: finding.variables,
      bug: finding.bug ?? idOf(signalGroupOf(finding)),
    };
    const first = { item, name, bytes, parent, source, kind, signal, signature, path, foundAt: at };
    const found = Object.assign(this.all.get(path) ?? { ...first, fixedAt: null }, latest);
    this.all.set(path, found);
    return found;
  }
}

/** Oldest first. */
export const findingsOf = async ({ ports, view }: JobReader): Promise<FindingInput[]> => {
  const found = new FindingInputs();
  for await (const { inputs, at } of entriesOf(ports, view.epoch))
    for (const input of inputs) found.add(input, at);
  return [...found.all.values()];
};

type TimeSeries = Record<'at' | 'edges' | 'findings', number[]>;

/**
 * Returns a time series of the edge and finding counts, with a point for each change, and the final
 * numbers of kept, discarded and imported inputs.
 */
export const coverageHistory = async ({
  ports,
  view,
}: JobReader): Promise<TimeSeries & Record<'kept' | 'discarded' | 'imported', number>> => {
  const columns: TimeSeries = { at: [], edges: [], findings: [] };
  let last = NO_TOTALS;
  for await (const { at, totals } of entriesOf(ports, view.epoch)) {
    const findings = totals.crashes + totals.hangs;
    const isSame = totals.edges === last.edges && findings === last.crashes + last.hangs;
    last = totals;
    if (isSame) continue;
    // Keep the times monotonic: host clocks differ, and the log's order is authoritative.
    columns.at.push(Math.max(at, columns.at.at(-1) ?? 0));
    columns.edges.push(totals.edges);
    columns.findings.push(findings);
  }
  return { ...columns, kept: last.kept, discarded: last.discarded, imported: last.imported };
};
