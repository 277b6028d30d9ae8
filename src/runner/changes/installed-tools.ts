/**
 * An installed tool is a compiled program that the command finds through PATH. Hosts often have
 * different builds, so a change is reported but outdates no result.
 *
 * Only a run has the job's PATH. When it finds that a tool has changed, it leaves a mark from which
 * the reading commands learn that the program is a tool.
 */
import { createEmptyFile } from '../../base/async/marks.ts';
import { listWithRetry, type ReadPorts } from '../../base/async/record-reader.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { contentDigest } from '../../base/records/content.ts';
import { layout } from '../../base/records/layout.ts';
import { lastRevisionIn } from '../ledger/selection/revisions.ts';
import type { FinishedFacts } from './rules/finished.ts';

type Ports = Pick<ReadPorts, 'directory'>;
type Findings = Pick<FinishedFacts, 'changes' | 'verdicts'>;

/** The programs and files that differ from what some result used. */
export const changedNames = ({ changes, verdicts }: Findings): Set<string> => {
  const names = new Set<string>();
  for (const { edited } of [...changes.values(), ...verdicts.values()])
    for (const name of edited) names.add(name);
  return names;
};

const markOf = (epoch: string, revision: number, name: string): string =>
  layout.toolMark(epoch, revision, contentDigest(Buffer.from(name)).slice(0, 16));

/** Marks the tools of `revision` that are among the changed names. */
export const markChangedTools = async (
  { directory }: Ports,
  epoch: string,
  revision: number,
  found: Findings & Pick<FinishedFacts, 'isTool'>,
): Promise<void> => {
  for (const name of changedNames(found))
    if (found.isTool?.(name) === true)
      await withRetry(directory, () => createEmptyFile(directory, markOf(epoch, revision, name)));
};

/**
 * Returns a test for whether a changed name is that of a tool. `listTools` asks this host, and is
 * undefined in a reading command.
 */
export const toolTestOf = async (
  { directory }: Ports,
  epoch: string,
  found: Findings,
  listTools: (() => Promise<readonly string[]>) | undefined,
): Promise<(name: string) => boolean> => {
  if (changedNames(found).size === 0) return () => false;
  if (listTools !== undefined) {
    const tools = await listTools();
    return (name) => tools.includes(name);
  }
  const parent = layout.revisions(epoch);
  const entries = await listWithRetry(directory, parent);
  const marks = new Set(entries.map((entry) => `${parent}/${entry}`));
  const revision = lastRevisionIn(entries);
  return (name) => !name.includes('/') && marks.has(markOf(epoch, revision, name));
};
