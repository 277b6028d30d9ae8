/**
 * Finds a full disk in the error output of a failed command. The free space alone does not show it:
 * a quota is not part of that figure, and programs such as gzip remove their partial file.
 */
import type { CorpusPort } from '../../base/ports/corpus.ts';
import type { CommandResult } from '../../base/ports/workers.ts';
import { STAGE_DIRECTORY } from '../../base/records/output-layout.ts';
import { lastLine } from '../../base/strings/error-text.ts';

/** ENOSPC and EDQUOT as the C library spells them. Go and Node use lower case. */
const NO_SPACE = /no space left on device|disk quota exceeded/i;
/** An absolute path, except at the start of a line, where a program names itself. */
const ABSOLUTE_PATH = /[\s'"`\u2018(=<]\/[\w.]/;
/** A stack trace or the messages of a wrapper may follow the cause. */
const LINES_SEARCHED = 50;
/** A generous rate of writing, with which to judge whether a command can have filled the free space. */
const BYTES_PER_SECOND = 2 ** 30;

const mayMeanOut = (line: string): boolean =>
  line.includes(STAGE_DIRECTORY) || !ABSOLUTE_PATH.test(line);

/**
 * The line that reports a full disk, or null if there is none or it cannot be about {out}. Programs say
 * the same of /tmp, /dev/shm or semaphores, and one such item must not stop each run of its job.
 */
export const fullDiskLineOf = async (
  result: CommandResult,
  corpus: Pick<CorpusPort, 'lacksRoom'>,
): Promise<string | null> => {
  const { stderrBase64, stderrTailBase64 = stderrBase64, timedOut, durationMs } = result;
  const lines = Buffer.from(stderrTailBase64 ?? '', 'base64')
    .toString('utf8')
    .split('\n');
  const line = lines.slice(-LINES_SEARCHED).find((each) => NO_SPACE.test(each));
  if (line === undefined || timedOut || !mayMeanOut(line)) return null;
  if (/quota/i.test(line)) return lastLine(line);
  const writableBytes = Math.max(1, durationMs / 1000) * BYTES_PER_SECOND;
  return (await corpus.lacksRoom(writableBytes)) === '' ? null : lastLine(line);
};
