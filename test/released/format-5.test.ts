/** The kinds of job that release f8b0a56 added: a step of a pipeline, and the calls of a Python script. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { readResults } from 'flockstep';
import { command } from '../support/command.ts';
import { linesIn, temporaryDirectory } from '../support/fs.ts';
import { cleanEnvironment, CLI } from '../support/processes.ts';
import { missingCloudpickle, PACKAGE_PATH, PYTHON } from '../support/python.ts';
import { contentIn, folder, resultsIn } from './support.ts';

const unpack = (context: TestContext, name: string): string => {
  const root = temporaryDirectory(context);
  execFileSync('tar', ['xzf', join(folder, 'state-f8b0a56.tgz'), '-C', root, name]);
  return join(root, name);
};

/** The only file of each result, by the item's name. */
const contentsIn = (output: string): Map<string, string> =>
  new Map(
    resultsIn(output).map(({ name, files }) => [name, contentIn(output, files[0]?.sha256 ?? '')]),
  );

test('a killed second step runs only the items that had not ended', async (context) => {
  const cwd = unpack(context, 'pipeline');
  const earlier = contentsIn(join(cwd, 'first'));
  const open = new Map(earlier);
  for await (const { name } of readResults({ output: join(cwd, 'out') })) open.delete(name ?? '');
  assert.deepEqual([earlier.size, open.size], [30, 19]);
  const line = 'run --from first --output out --workers 4 --member-ttl 10 -- sh -c';
  const script = 'sleep 0.3; cat "$1/n" >>ran; cp "$1/n" "$2/m"';
  const ended = await command([...line.split(' '), script, 'sh', '{}', '{out}'], { cwd });
  assert.equal(ended.status, 0, ended.stderr);
  const ran = readFileSync(join(cwd, 'ran'), 'utf8').split(/(?<=\n)/);
  assert.deepEqual(ran.toSorted(), [...open.values()].toSorted());
  assert.deepEqual(contentsIn(join(cwd, 'out')), earlier);
});

test('a Python script runs only its new calls', { skip: missingCloudpickle }, (context) => {
  const cwd = unpack(context, 'python');
  const { stdout, stderr } = spawnSync(PYTHON, ['-B', 'sweep.py', '20'], {
    cwd,
    env: { ...cleanEnvironment, FLOCKSTEP: CLI, PYTHONPATH: PACKAGE_PATH },
    encoding: 'utf8',
  });
  assert.equal(stdout, '2470 95000\n', stderr);
  assert.equal(linesIn(join(cwd, 'ran')).toSorted().join(' '), '12 13 14 15 16 17 18 19');
  // Another version of Python counts as changed code.
  if (execFileSync(PYTHON, ['--version']).includes(' 3.11.'))
    assert.doesNotMatch(stderr, /ResumeWarning/);
});
