/** Runs the commands in the how-to and reference pages exactly as written. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { skip as sanitizersMissing } from '../findings-helpers.ts';
import { missingPrograms, repository } from '../targets/support.ts';
import { runConsolePage, stepsOf } from '../../support/console-page.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { CLI } from '../../support/processes.ts';
import { missingCloudpickle, PACKAGE_PATH, PYTHON } from '../../support/python.ts';

/** Creates a directory with the files that the pages ask the reader to install or copy. */
const fixtures = (context: TestContext): string => {
  const place = temporaryDirectory(context);
  mkdirSync(join(place, 'bin'));
  copyFileSync(join(repository, 'docs/examples/python/flockstep.py'), join(place, 'flockstep.py'));
  return place;
};

/**
 * Adds the `flockstep` package, which Python imports in preference to the adjacent flockstep.py.
 */
const withPackage = (place: string): string => {
  symlinkSync(join(PACKAGE_PATH, 'flockstep'), join(place, 'flockstep'));
  writeFileSync(join(place, 'bin/python3'), `#!/bin/sh\nexec '${PYTHON}' "$@"\n`, { mode: 0o755 });
  return place;
};

const SLOW_ANSWER = /^flockstep: waiting for the masters to answer$/;
const IN_TUTORIAL_TEST = new Set(['docs/tutorial.md', 'docs/how-to/install.md']);

const pages = ['docs', 'docs/how-to', 'docs/reference']
  .flatMap((folder) => readdirSync(join(repository, folder)).map((name) => `${folder}/${name}`))
  .filter((page) => page.endsWith('.md') && !IN_TUTORIAL_TEST.has(page))
  .filter((page) => stepsOf(readFileSync(join(repository, page), 'utf8')).length > 0);

test('at least 12 pages of the manual contain example commands whose output can be checked', () => {
  assert.ok(pages.length >= 12, pages.join());
});

for (const page of pages) {
  const needsPackage = /(python|coming-from|mpi4py)\.md$/.test(page);
  const skip =
    (needsPackage && missingCloudpickle) ||
    (page.endsWith('python-master.md') && missingPrograms({ python3: 'python3' })) ||
    (page.endsWith('solvers.md') &&
      missingPrograms({ minisat: 'minisat', cadical: 'cadical', gnuplot: 'gnuplot-nox' })) ||
    (page.endsWith('findings.md') && sanitizersMissing);
  test(`the commands in ${page} print the documented output`, { skip }, async (context) => {
    await runConsolePage(context, page, {
      directory: needsPackage ? withPackage(fixtures(context)) : fixtures(context),
      optional: SLOW_ANSWER,
    });
  });
}

/**
 * An sbatch stub that runs the --wrap command as a batch job with a 22-second time limit, and runs
 * it again whenever it requeues itself.
 */
const SBATCH = `#!/bin/bash
for word; do case $word in --wrap=*) text=\${word#--wrap=};; esac; done
export SLURM_JOB_ID=7
touch requeued
while [ "$(wc -l <requeued)" = "$(wc -l <ends)" ] && [ "$(wc -l <ends)" -lt 9 ]; do
  SLURM_JOB_END_TIME=$(($(date +%s) + 22)) FLOCKSTEP_WORKERS=1 sh -c "$text" 2>>said
  echo $? >>ends
done
`;

test('the example in slurm-scripts.md stops before the time limit and resumes after being requeued', (context) => {
  const place = fixtures(context);
  const launcher = `#!/bin/sh\nexec '${process.execPath}' '${CLI}' "$@"\n`;
  writeFileSync(join(place, 'bin/flockstep'), launcher, { mode: 0o755 });
  mkdirSync(join(place, 'cases'));
  const line = /```sh\n(sbatch .*--wrap=.*)\n```/.exec(
    readFileSync(join(repository, 'docs/how-to/slurm-scripts.md'), 'utf8'),
  )?.[1];
  assert.ok(line !== undefined);
  writeFileSync(join(place, 'ends'), '');
  writeFileSync(join(place, 'bin/sbatch'), SBATCH, { mode: 0o755 });
  writeFileSync(join(place, 'bin/scontrol'), '#!/bin/sh\necho "$@" >>requeued\n', { mode: 0o755 });
  writeFileSync(join(place, 'solve'), '#!/bin/sh\nsleep 4; basename "$1"\n', { mode: 0o755 });
  for (const name of ['1', '2', '3', '4', '5']) writeFileSync(join(place, 'cases', name), name);
  const env = { ...process.env, PATH: `${place}/bin${delimiter}${process.env['PATH'] ?? ''}` };
  const ran = spawnSync('bash', ['-c', line], { cwd: place, encoding: 'utf8', env });
  const said = readFileSync(join(place, 'said'), 'utf8');
  assert.equal(ran.status, 0, said);
  assert.match(readFileSync(join(place, 'requeued'), 'utf8'), /^(requeue 7\n)+$/, said);
  assert.match(said, /Slurm job is about to reach its time limit/);
  const results = spawnSync(join(place, 'bin/flockstep'), ['results'], {
    cwd: place,
    encoding: 'utf8',
    env,
  });
  assert.equal(results.stdout.match(/\tdone\t/g)?.length, 5, results.stdout);
});
