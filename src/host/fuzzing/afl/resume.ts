/**
 * Prepares the directory of an `afl-fuzz` instance so that starting the fuzzer there erases
 * nothing.
 *
 * AFL_AUTORESUME is not enough: it deletes the queue unless `fuzzer_stats` exists, and that file is
 * first written after all seeds have run. flockstep therefore passes `-i -`, with which the fuzzer
 * always resumes, in three steps:
 *
 * 1. It renames `queue` to `_resume`.
 * 2. It links each entry into a new `queue`.
 * 3. It deletes `_resume`.
 *
 * A fuzzer that is killed during step 3 leaves a complete `queue` and an incomplete `_resume`. On
 * finding both, the next fuzzer would delete `queue`, and so lose entries. To prevent that, this
 * file finishes step 3 first.
 */
import { hash, randomBytes } from 'node:crypto';
import { readFile, rm, stat } from 'node:fs/promises';
import { renameIfPresent, unlinkIfPresent } from '../../fs/durable.ts';
import { isEntry, namesIn } from './names.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';

/**
 * `afl-fuzz` refuses to start if `fuzzer_stats` lacks these lines, which happens if it was killed
 * while rewriting the file.
 */
const STATS = /^start_time\s*:\s*\d+\s+last_update\s*:\s*\d+/;

const entriesIn = async (directory: string): Promise<string[]> =>
  (await namesIn(directory)).filter(isEntry).map((name) => `${directory}/${name}`);

/**
 * Returns the digests of the entries in a directory, except for empty files, which `afl-fuzz`
 * skips.
 */
const digestsIn = async (directory: string): Promise<Set<string>> => {
  const digests = new Set<string>();
  for (const path of await entriesIn(directory)) {
    const bytes = await readFile(path);
    if (bytes.length > 0) digests.add(hash('sha256', bytes));
  }
  return digests;
};

const hasNonEmptyEntry = async (directory: string): Promise<boolean> => {
  for (const path of await entriesIn(directory)) if ((await stat(path)).size > 0) return true;
  return false;
};

/**
 * Returns true if the instance must be resumed. Returns false if it must start afresh, in which
 * case any existing directory has been moved aside.
 */
export const prepareInstance = async (instance: string): Promise<boolean> => {
  const [queue, resume, stats] = [
    `${instance}/queue`,
    `${instance}/_resume`,
    `${instance}/fuzzer_stats`,
  ];
  if ((await namesIn(instance)).includes('_resume')) {
    const linked = await digestsIn(queue);
    if ([...(await digestsIn(resume))].every((content) => linked.has(content)))
      await rm(resume, { recursive: true, force: true });
  }
  // A secondary instance promotes itself if it finds no main instance, and leaves this marker
  // behind if it is then killed.
  await unlinkIfPresent(`${instance}/is_main_node`);
  if (!(await hasNonEmptyEntry(resume)) && !(await hasNonEmptyEntry(queue))) {
    // Move the directory aside, because a fresh start would delete the crashes in it.
    await renameIfPresent(instance, `${instance}.${randomBytes(4).toString('hex')}`);
    return false;
  }
  if (!STATS.test(await readFile(stats, 'latin1').catch(onFailure(''))))
    await unlinkIfPresent(stats);
  return true;
};
