/** Runs the Python executor tests in test/process/python, each in its own process and directory. */
import { spawn } from 'node:child_process';
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { after, describe, test, type TestContext } from 'node:test';
import { environment, FLOCKSTEP } from '../../../bench/product.ts';
import { helperEnvironment } from '../../../src/base/records/helper-environment.ts';
import { shellWords } from '../../../src/base/strings/words.ts';
import { killMarked, markedEnvironment } from '../../../src/host/process/process-group.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { isLong } from '../../support/long.ts';
import { missingCloudpickle, missingNumerics, PACKAGE_PATH, PYTHON } from '../../support/python.ts';
import { repository } from '../targets/support.ts';
import type { Tag } from '../../support/tags.ts';

const FOLDER = join(repository, 'test/process/python');
const NUMERIC = ['plain_loop.PlainLoop', 'scientific.Scientific'];
const SUITES = [
  ...NUMERIC,
  'calls.Calls',
  'conformance.Standard',
  'conformance.Flockstep',
  'identity.Identity',
  'stored.Stored',
  'outdated.Outdated',
  'log_lines.LogLines',
  'checkpoints.Checkpoints',
  'interrupted.Interrupted',
];
/** The name of a Python test cannot contain a tag, so the tags are listed here. */
const TAGS: Readonly<Record<string, Tag>> = {
  a_file_corrected_between_two_calls_is_kept: '@gate',
  scripts_give_the_results_of_a_plain_loop: '@gate',
  copied_modules_and_classes_of_one_name_differ_by_content: '@gate',
  a_library_and_a_directory_that_cannot_be_watched_are_named_once: '@gate',
  a_corrected_file_is_kept_when_any_call_replaces_it: '@mutants',
  what_a_module_or_the_initializer_sets_up_stays_and_no_line_is_doubled: '@gate',
  a_directory_is_unchanged_in_an_archive_and_by_what_others_add_to_output: '@gate',
  a_mended_step_keeps_its_rounds_and_damage_to_them_is_found: '@gate',
  the_rounds_survive_the_upgrade_of_a_library_but_not_another_seed: '@gate',
  items_are_refused_to_an_edited_module: '@gate',
  inspect_shows_the_ranks_of_an_mpi_program: '@gate',
  a_large_array_is_stored_once_and_each_call_has_its_own: '@gate',
};
const TABLE = 'plain_loop.PlainLoop.test_scripts_give_the_results_of_a_plain_loop';
/** This test uses every start method of `multiprocessing`, whose internals the package patches. */
const SPAWNING = 'calls.Calls.test_definitions_of_the_script_work_in_this_run_and_the_next';
/** `.ci/run --all` installs the oldest and the newest Python that the package supports, in this order. */
const OTHER_PYTHONS = process.env['FLOCKSTEP_TEST_PYTHONS']?.split(':') ?? [''];
/**
 * This Python runs the table of scripts in plain_loop.py even without FLOCKSTEP_TEST_LONG=1. The
 * others then run only a sample.
 */
const NEWEST_PYTHON = OTHER_PYTHONS.at(-1) || PYTHON;
/** Ends a test that hangs. The full table of scripts can take seven minutes on a busy machine. */
const TIMEOUT_MS = isLong ? 3_600_000 : 900_000;

const copyOf = (folder: string): string => {
  const copy = mkdtempSync(join(tmpdir(), 'flockstep-tmp-'));
  after(() => rmSync(copy, { recursive: true, force: true }));
  cpSync(folder, copy, { recursive: true });
  return copy;
};

/**
 * The tests start Python about a hundred times, so they share the bytecode that it caches in these
 * copies of the source.
 */
const PYTHONPATH = [PACKAGE_PATH, FOLDER].map(copyOf).join(':');

const runTest = async (context: TestContext, name: string, python = PYTHON): Promise<void> => {
  const [cwd, bin] = [temporaryDirectory(context), temporaryDirectory(context)];
  const launcher = `#!/bin/sh\nexec ${shellWords(FLOCKSTEP)} "$@"\n`;
  writeFileSync(join(bin, 'flockstep'), launcher, { mode: 0o755 });
  const mark = randomUUID();
  const env = {
    ...markedEnvironment(helperEnvironment(environment()).given, mark),
    LONG: String(isLong),
    NEWEST: String(python === NEWEST_PYTHON),
    FLOCKSTEP: join(bin, 'flockstep'),
    PATH: `${bin}:${process.env['PATH']}`,
    PYTHONDONTWRITEBYTECODE: '',
    PYTHONPATH,
  };
  const child = spawn(python, ['-Xfaulthandler', '-m', 'unittest', name], {
    cwd,
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: TIMEOUT_MS,
    killSignal: 'SIGABRT',
  });
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  child.once('exit', () => killMarked(mark));
  await once(child, 'close');
  assert.equal(child.exitCode, 0, stderr);
};

describe('the Python package', { concurrency: 3 }, () => {
  for (const python of OTHER_PYTHONS)
    for (const name of python === OTHER_PYTHONS.at(-1) ? [TABLE, SPAWNING] : [TABLE]) {
      const skip = python === '' && 'FLOCKSTEP_TEST_PYTHONS names no other Python';
      const title = `${basename(python) || 'another Python'}: ${name.split('.test_')[1]?.replaceAll('_', ' ')}`;
      test(title, { skip }, (context) => runTest(context, name, python));
    }
  for (const suite of SUITES) {
    const source = readFileSync(join(FOLDER, `${suite.split('.')[0]}.py`), 'utf8');
    const skip = NUMERIC.includes(suite) ? missingNumerics() : missingCloudpickle;
    for (const [, name = ''] of source.matchAll(/def test_(\w+)/g))
      test(
        `${suite}: ${name.replaceAll('_', ' ')} ${TAGS[name] ?? ''}`.trim(),
        { skip },
        (context) => runTest(context, `${suite}.test_${name}`),
      );
  }
});
