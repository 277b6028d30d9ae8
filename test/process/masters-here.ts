/**
 * Runs masters inside the test process. Importing this module loads most of flockstep, which takes
 * a second.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { parse } from '../../src/library/options/parse.ts';
import { errorLine } from '../../src/frontends/terminal/output.ts';
import { outcomeFromError } from '../../src/frontends/run/run.ts';
import { settingsOf } from '../../src/library/options/settings.ts';
import { openHost } from '../../src/library/api/master.ts';
import { runMaster } from '../../src/runner/master/master.ts';
import { reportOf } from '../../src/jobs/reader/report-record.ts';
import { FlockstepError } from '../../src/base/errors/errors.ts';
import { masterWords, type MasterWords } from './bad-input-helpers.ts';
import type { Ended, Fixture } from './cli-helpers.ts';

/**
 * A much cheaper, in-process equivalent of `master` in bad-input-helpers.ts, with the same
 * arguments, files and helper processes. Returns the outcome as the CLI would report it. To test
 * the exit status and output that a shell really receives, use `master`.
 */
export const masterHere = async (
  context: TestContext,
  fixture: Fixture,
  words: MasterWords = {},
): Promise<Ended> => {
  const result = parse(masterWords(fixture, words), {});
  assert.equal(result.kind, 'command');
  const settings = settingsOf(
    result.parsed,
    { kind: 'none', run: null },
    { directory: fixture.path, processors: 1, randomRun: 'f'.repeat(32) },
  );
  const stop = new AbortController();
  const control = { drain: stop.signal, now: stop.signal, onEvent: () => undefined };
  const running = openHost(settings, settings.master)
    .then((ports) => runMaster(settings.master, ports, control))
    .catch(outcomeFromError);
  context.after(async () => {
    stop.abort();
    await running;
  });
  const outcome = await running;
  const { error, exitCode } = outcome;
  return {
    status: exitCode,
    stdout: JSON.stringify(reportOf(outcome, { run: settings.master.run, elapsedMs: 0 })),
    stderr: error === null ? '' : `${errorLine(new FlockstepError(error.code, error.message))}\n`,
  };
};

/** Runs all masters of one run in this process, and returns their outcomes by rank. */
export const mastersHere = (
  context: TestContext,
  fixture: Fixture,
  words: MasterWords & { readonly size: number },
): Promise<Ended[]> =>
  Promise.all(
    Array.from({ length: words.size }, (_, rank) =>
      masterHere(context, fixture, { ...words, rank }),
    ),
  );
