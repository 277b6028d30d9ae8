/**
 * Runs the same suite against the installed package under each test runner, configured as the
 * testing guide describes.
 */
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { missingRegistry, npm, projectWith, QUIETLY, run } from '../installed-helpers.ts';
import { repository } from '../targets/support.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const PACKAGES = ['jest@30', 'vitest@4', 'esbuild'];
/** Matches a code block in the guide whose first line is a comment with a file name. */
const SETUP_FILE = /^```js\n\/\/ (\S+)\n(.*?)^```/gms;

/** Overrides the guide's timeout, which a simulation can exceed on an overloaded machine. */
const TIMEOUT = '--testTimeout=600000';

const JEST = ['node_modules/jest/bin/jest.js', '--json', '--cacheDirectory=cache', TIMEOUT];
const ALL_PASSED = /^# pass 7$|"numPassedTests":7,/m;

interface Runner {
  readonly extension: 'cjs' | 'mjs';
  readonly header: string;
  readonly fakeTimers: string;
  readonly nodeArguments: readonly string[];
}

const RUNNERS: Readonly<Record<string, Runner>> = {
  'node:test': {
    extension: 'mjs',
    // node:test's fake timers also replace the exports of node:timers, so the guide advises
    // importing the package first.
    header: "import { mock, test } from 'node:test'; import 'flockstep/testing';",
    fakeTimers: 'mock.timers.enable();',
    nodeArguments: ['--test', '--test-reporter=tap'],
  },
  Vitest: {
    extension: 'mjs',
    header: "import { test, vi } from 'vitest';",
    fakeTimers: 'vi.useFakeTimers();',
    nodeArguments: ['node_modules/vitest/vitest.mjs', 'run', '--reporter=json', TIMEOUT],
  },
  'Jest with CommonJS': {
    extension: 'cjs',
    header: "const { test } = require('@jest/globals');",
    fakeTimers: 'jest.useFakeTimers();',
    nodeArguments: JEST,
  },
  'Jest with ES modules': {
    extension: 'mjs',
    header: "import { jest, test } from '@jest/globals';",
    fakeTimers: 'jest.useFakeTimers();',
    nodeArguments: ['--experimental-vm-modules', ...JEST, '--config={"testTimeout":60000}'],
  },
};

/**
 * Returns the source of a test file. Unless the header imports the package, timers are faked before
 * the package loads, as a setup file would do.
 */
const sourceOf = ({ extension, header, fakeTimers }: Runner, timers: 'real' | 'fake'): string => {
  const load = extension === 'cjs' ? 'require' : 'await import';
  return `${header}
    ${timers === 'fake' ? fakeTimers : ''}
    const { join } = ${load}('flockstep');
    const { startCluster } = ${load}('flockstep/testing');
    const suite = ${load}('./suite.cjs');
    (suite.default ?? suite)({ test, startCluster, join });`;
};

const installProject = (root: string): string => {
  const packed = npm(repository, 'pack', '--ignore-scripts', '--pack-destination', root);
  const project = projectWith(root, join(root, packed.trim().split('\n').at(-1) ?? ''));
  npm(project, 'install', ...QUIETLY, ...PACKAGES);
  const guide = readFileSync(join(repository, 'docs/how-to/testing.md'), 'utf8');
  for (const [, name = '', text = ''] of guide.matchAll(SETUP_FILE))
    writeFileSync(join(project, name), text);
  copyFileSync(join(repository, 'test/process/pack/sample-suite.cjs'), join(project, 'suite.cjs'));
  return project;
};

test('a suite that uses the installed package passes under each test runner', async (context) => {
  const root = temporaryDirectory(context);
  const missing = missingRegistry(join(root, 'cache'));
  if (missing !== false) return context.skip(missing);
  const project = installProject(root);
  for (const [name, runner] of Object.entries(RUNNERS))
    for (const timers of ['real', 'fake'] as const)
      await context.test(
        `a test suite that uses the package passes under ${name} with ${timers} timers`,
        () => {
          const file = `sample.test.${runner.extension}`;
          writeFileSync(join(project, file), sourceOf(runner, timers));
          assert.match(run(project, process.execPath, ...runner.nodeArguments, file), ALL_PASSED);
        },
      );
});
