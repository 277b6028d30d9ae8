/** Lets a test diagnose one crash of a target with the code that an exploration uses. */
import { CrashExaminer, type DiagnosedCrash } from '../../src/host/fuzzing/crashes/examine.ts';
import { Processes } from '../../src/host/fuzzing/crashes/processes.ts';
import type { CoverageBuild } from '../../src/runner/findings/options.ts';

/**
 * Diagnoses the crash on one input. `directory` must be an empty local directory; the report is
 * left there.
 */
export const examine = async (
  build: CoverageBuild,
  inputPath: string,
  directory: string,
): Promise<DiagnosedCrash['diagnosis'] | 'unreproduced'> => {
  const examiner = new CrashExaminer(build, directory, new Processes());
  try {
    return (await examiner.examine(inputPath)).examined?.diagnosis ?? 'unreproduced';
  } finally {
    await examiner.close();
  }
};
