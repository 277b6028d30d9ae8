/** The line that remakes a result, from the command line that the job has stored. */
import { shellLine } from '../../../base/template/expansion.ts';
import type { Loss } from '../../../base/ports/store.ts';
import { workingDirectory } from '../../../host/process/raw-bytes.ts';
import { printable } from '../../../base/strings/words.ts';
import { locateJob } from '../locate.ts';
import type { JobReader } from '../open.ts';
import { readStoredLine } from '../stored-line.ts';
import { hasCalls } from './python-files.ts';

/** With more, the advice would not fit into the reason of a failure. */
const LINE_CHARACTERS_MAX = 300;

const lineOf = ({ directory, view }: JobReader, rerun: string): string | null => {
  const { line, repeatable } = readStoredLine(directory, view.epoch) ?? {};
  // The line of a copied job would run the original.
  if (repeatable === undefined || line?.job !== directory.root) return null;
  const command = repeatable.replace(/^flockstep \w+/, `$& --rerun ${rerun}`);
  const isHere = line.directory === workingDirectory();
  const text = isHere ? command : `(${shellLine(['cd', line.directory])} && ${command})`;
  return text.length <= LINE_CHARACTERS_MAX && printable(text) === text ? text : null;
};

/** Continues "to remake it, ". `name` is what the user calls the job. */
export const remakeAdvice = (job: JobReader | null, name: string, state: Loss['state']): string => {
  if (job === null) return `rerun ${name} from scratch`;
  const rerun = state === 'freed' ? 'all' : 'changed';
  const { output } = locateJob(job.directory.root);
  if (output !== null && hasCalls(output))
    return `run the Python script of ${name} with rerun="${rerun}"`;
  const line = lineOf(job, rerun);
  return line === null ? `repeat the line that ran ${name} with --rerun ${rerun}` : `run: ${line}`;
};
