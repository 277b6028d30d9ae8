/**
 * Implements `verify --contents` for an exploration's inputs and reports. Each exists twice: in
 * files/, under its digest, and in a directory such as corpus/ or crashes/. Either copy can
 * therefore be restored from the other.
 */
import type { RealDirectory } from '../../../host/fs/directory.ts';
import type { InspectionFinding } from '../../../base/records/inspection.ts';
import type { KeptFiles } from '../../../runner/explore/audit.ts';
import { outputLayout } from '../../../base/records/output-layout.ts';
import { shellWords } from '../../../base/strings/words.ts';
import { verifyContent, type ContentFault } from '../../store/damage.ts';

const NO_COPY =
  'this file is an input or report that the exploration saved, and rerunning will not recreate ' +
  'it, so restore it from a backup';

/** Returns the problems found, each with advice on how to repair it. */
export const auditKeptFiles = async (
  output: RealDirectory,
  kept: KeptFiles,
): Promise<InspectionFinding[]> => {
  const findings: InspectionFinding[] = [];
  for (const [sha256, copies] of kept) {
    const problems = new Map<string, ContentFault | null>();
    for (const path of [outputLayout.file(sha256), ...copies])
      problems.set(path, await verifyContent(output.hostPath(path), sha256));
    const intact = [...problems.keys()].find((path) => problems.get(path) === null);
    for (const [path, problem] of problems) {
      if (problem === null) continue;
      const to = output.hostPath(path);
      // `install` also creates the directory, and replaces the file instead of writing through a
      // hard link.
      const remedy =
        intact === undefined
          ? NO_COPY
          : `restore it: ${shellWords(['install', '-D', '-m', '644', output.hostPath(intact), to])}`;
      findings.push({ path, text: `${problem.text}; ${remedy}` });
    }
  }
  return findings;
};

/**
 * A retired job has no coverage log, so each file in corpus/, crashes/ and hangs/ is checked
 * against the digest in its name.
 */
export const auditRetiredCopies = async (output: RealDirectory): Promise<InspectionFinding[]> => {
  const findings: InspectionFinding[] = [];
  for (const directory of ['corpus', 'crashes', 'hangs'])
    for (const name of output.listFresh(directory) ?? []) {
      const path = `${directory}/${name}`;
      if (!/^[0-9a-f]{64}$/.test(name)) continue;
      const problem = await verifyContent(output.hostPath(path), name);
      if (problem !== null) findings.push({ path, text: `${problem.text}; ${NO_COPY}` });
    }
  return findings;
};
