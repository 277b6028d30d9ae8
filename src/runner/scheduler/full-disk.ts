/**
 * Detects a full disk from a command's error output. Checking the free space is not enough:
 * it ignores quotas, and programs such as gzip remove their partial output.
 */
import { join } from 'node:path';
import type { CorpusPort } from '../../base/ports/corpus.ts';
import type { CommandResult } from '../../base/ports/workers.ts';
import { STAGE_DIRECTORY } from '../../base/records/output-layout.ts';
import { lastLine } from '../../base/strings/error-text.ts';

/** ENOSPC and EDQUOT as the C library spells them. Go and Node use lower case. */
const NO_SPACE = /no space left on device|disk quota exceeded/i;
/**
 * Matches an absolute path, except at the start of a line, where it is usually the program's own
 * name.
 */
const ABSOLUTE_PATH = /[\s'"`\u2018(=<]\/[\w.]/;
/** A stack trace or the messages of a wrapper may follow the cause. */
const LINES_SEARCHED = 50;
/** A generous write rate, used to estimate whether a command could have filled the free space. */
const BYTES_PER_SECOND = 2 ** 30;

/**
 * True if an error line may be about the item's output: it names the staging directory, a declared
 * path or no absolute path. A relative declared path may appear below any directory, because
 * programs often resolve it.
 */
const mayReferToOutput = (line: string, declaredPaths: readonly string[]): boolean =>
  line.includes(STAGE_DIRECTORY) ||
  declaredPaths.some((path) => line.includes(join('/', path))) ||
  !ABSOLUTE_PATH.test(line);

/** Returns the lines near the end of the command's stderr that report a full disk. */
export const findNoSpaceLines = (result: CommandResult): string[] => {
  const { stderrBase64, stderrTailBase64 = stderrBase64 } = result;
  const lines = Buffer.from(stderrTailBase64 ?? '', 'base64')
    .toString('utf8')
    .split('\n');
  return lines.slice(-LINES_SEARCHED).filter((each) => NO_SPACE.test(each));
};

/**
 * Returns a stderr line that reports that the disk holding the item's output is full, or null if
 * there is none.
 *
 * Programs print the same error when they run out of /tmp, /dev/shm or semaphores, so a line is
 * ignored if it cannot refer to the output. This matters because a full disk stops the job without
 * failing the item, so one misclassified item would stop every later run too.
 */
export const fullDiskLineOf = async (
  result: CommandResult,
  declaredPaths: readonly string[],
  corpus: Pick<CorpusPort, 'lacksRoom'>,
): Promise<string | null> => {
  const { timedOut, durationMs } = result;
  const lines = findNoSpaceLines(result).filter((each) => mayReferToOutput(each, declaredPaths));
  const [first] = lines;
  if (first === undefined || timedOut) return null;
  const aboutQuota = lines.find((each) => /quota/i.test(each));
  if (aboutQuota !== undefined) return lastLine(aboutQuota);
  const writableBytes = Math.max(1, durationMs / 1000) * BYTES_PER_SECOND;
  return (await corpus.lacksRoom(writableBytes)) === '' ? null : lastLine(first);
};
