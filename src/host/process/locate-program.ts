import { accessSync, constants, statSync } from 'node:fs';
import { delimiter } from 'node:path';
import { errnoOf } from '../../base/errors/errors.ts';
import { bytesOfText } from '../../base/strings/bytes.ts';
import { exactEnvironment } from './raw-bytes.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

/** The first bytes of every binary program and library. */
export const ELF_MAGIC = '\x7fELF';

interface ExecutableProblem {
  readonly text: string;
  readonly isAbsent?: true;
}

/** Returns null if `path` is an executable regular file, otherwise the reason. */
const findExecutableProblem = (path: string): ExecutableProblem | null => {
  try {
    if (!statSync(bytesOfText(path)).isFile()) return { text: 'is not a regular file' };
    accessSync(bytesOfText(path), constants.X_OK);
    return null;
  } catch (error) {
    ignoreFailure(error);
    const errno = errnoOf(error);
    if (errno === 'ENOENT' || errno === 'ENOTDIR')
      return { text: 'does not exist', isAbsent: true };
    return { text: errno === 'EACCES' ? 'is not executable' : `cannot be accessed (${errno})` };
  }
};

/** The search path of execvp if PATH is unset. */
export const PATH_DEFAULT = '/bin:/usr/bin';

/** Either the program's file, or a message that explains why it cannot be run. */
type Located =
  | { readonly file: string; readonly refusal: null }
  | { readonly file: null; readonly refusal: string };

/** Finds `program` as execvp does: as a path if it contains a slash, otherwise in PATH. */
export const locateProgram = (program: string, path = PATH_DEFAULT): Located => {
  if (program.includes('/')) {
    const problem = findExecutableProblem(program);
    return problem === null
      ? { file: program, refusal: null }
      : { file: null, refusal: `${program} ${problem.text}` };
  }
  let refusal = `${program} is not found in PATH`;
  for (const directory of path.split(delimiter)) {
    const file = directory === '' ? program : `${directory}/${program}`;
    const problem = findExecutableProblem(file);
    if (problem === null) return { file, refusal: null };
    if (problem.isAbsent !== true) refusal = `${program} in ${directory} ${problem.text}`;
  }
  return { file: null, refusal };
};

/** Finds `program` in the PATH of this process. */
export const locateInOwnPath = (program: string): Located =>
  locateProgram(program, exactEnvironment()['PATH']);
