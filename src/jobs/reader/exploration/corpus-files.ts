/**
 * Implements `verify --contents` for an exploration's inputs and reports. Each exists both in the
 * content store and in a directory such as corpus/ or crashes/, so either copy can be restored from
 * the other.
 */
import type { RealDirectory } from '../../../host/fs/directory.ts';
import type { Finding } from '../../../base/records/inspection.ts';
import type { KeptFiles } from '../../../runner/explore/audit.ts';
import { outputLayout } from '../../../base/records/output-layout.ts';
import { shellWords } from '../../../base/strings/words.ts';
import { faultOfContent } from '../../store/damage.ts';

const NO_COPY = 'no run recreates it, so restore it from a backup';

/** Returns the problems found, each with advice on how to repair it. */
export const auditKeptFiles = async (
  output: RealDirectory,
  kept: KeptFiles,
): Promise<Finding[]> => {
  const findings: Finding[] = [];
  for (const [sha256, copies] of kept) {
    const faults = new Map<string, string | null>();
    for (const path of [outputLayout.file(sha256), ...copies])
      faults.set(path, await faultOfContent(output.hostPath(path), sha256));
    const whole = [...faults.keys()].find((path) => faults.get(path) === null);
    for (const [path, fault] of faults) {
      if (fault === null) continue;
      const to = output.hostPath(path);
      // `install` also creates the directory, and replaces the file instead of writing through a
      // hard link.
      const remedy =
        whole === undefined
          ? NO_COPY
          : `restore it: ${shellWords(['install', '-D', '-m', '644', output.hostPath(whole), to])}`;
      findings.push({ path, text: `${fault}; ${remedy}` });
    }
  }
  return findings;
};

/**
 * A retired job has no coverage log, so each file in corpus/, crashes/ and hangs/ is checked
 * against the digest in its name.
 */
export const auditRetiredCopies = async (output: RealDirectory): Promise<Finding[]> => {
  const findings: Finding[] = [];
  for (const folder of ['corpus', 'crashes', 'hangs'])
    for (const name of output.listFresh(folder) ?? []) {
      const path = `${folder}/${name}`;
      if (!/^[0-9a-f]{64}$/.test(name)) continue;
      const fault = await faultOfContent(output.hostPath(path), name);
      if (fault !== null) findings.push({ path, text: `${fault}; ${NO_COPY}` });
    }
  return findings;
};
