/** Checks which modules the shipped bundles contain, according to their source maps. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { test } from 'node:test';
import * as whole from 'flockstep';
import * as group from 'flockstep/group';
import { projectRoot } from './files.ts';

const STATIC_IMPORT = /\b(?:import|from|require\()\s*"(\.[^"]+)"/g;

/** The modules below src that are in a bundle, or in the files that it imports. */
const modulesOf = (bundle: string, skipped = ''): string[] => {
  const files = new Set([join(projectRoot, 'dist', bundle)]);
  for (const file of files)
    for (const [, name = ''] of readFileSync(file, 'utf8').matchAll(STATIC_IMPORT))
      if (name !== `./${skipped}`) files.add(join(dirname(file), name));
  return [...files].flatMap((file) => {
    const { sources } = JSON.parse(readFileSync(`${file}.map`, 'utf8')) as { sources: string[] };
    return sources.map((source) => relative(join(projectRoot, 'src'), join(dirname(file), source)));
  });
};

const assertLacks = (
  bundle: string,
  own: string,
  unwanted: readonly RegExp[],
  skipped?: string,
): void => {
  const modules = modulesOf(bundle, skipped);
  assert.ok(modules.includes(own), `${bundle} has ${own}`);
  assert.deepEqual(
    modules.filter((path) => unwanted.some((pattern) => pattern.test(path))),
    [],
  );
};

const EXPLORATION = /^(runner\/(explore\/|scheduler\/exploration)|host\/fuzzing\/)/;
/**
 * Matches the batch system modules, except systems/enclosing.ts, which is needed to interpret a
 * batch system's signals.
 */
const BATCH_SYSTEMS =
  /^jobs\/batch\/(submission|queue|systems\/(known|slurm|pbs|lsf|grid-engine))\.ts/;
/**
 * Matches the modules that read a job, except those that read results, which a master needs in
 * order to find lost ones.
 */
const READERS = /^(jobs\/reader\/(open|locate|logs|exploration)|library\/api\/(status|job)\/)/;
const COMMANDS = /^host\/(workers\/(pool|host-process)|inputs\/paths\/dependencies)\.ts/;
const CHANGES = /^runner\/changes\/(judgement|declared-owners)\.ts/;
const MASTER = /^coordinator\/(lifecycle\/main-loop|rpc\/service|proof\/prover)\.ts/;

test('the agent bundle excludes exploration, batch system and job reporting code', () => {
  const steps = /^jobs\/pipelines\/step/;
  const unwanted = [EXPLORATION, BATCH_SYSTEMS, READERS, COMMANDS, CHANGES, steps];
  assertLacks('src/commands/agent.js', 'library/agent/agent.ts', unwanted);
});

test('flockstep/group loads only the client', () => {
  const unwanted = [
    /^(coordinator\/(?!wire\/)|(runner|display|frontends)\/)/,
    /^jobs\/(?!site\/)/,
    /\/agent\/agent\.ts/,
  ];
  assertLacks('library/group.js', 'library/api/join.ts', unwanted);
});

test('the lock on a path loads neither the coordinator nor the wrapped file calls', () => {
  const unwanted = [/^(coordinator|runner|jobs|display|host\/fs)\//];
  assertLacks('library/lock.js', 'library/api/with-lock.ts', unwanted);
  assertLacks('src/fs/lock-keeper.js', 'host/lock/keeper-main.ts', unwanted);
  // It imports the bundle of all commands only to print its help.
  assertLacks('src/commands/lock.js', 'frontends/cli/lock/lock.ts', unwanted, 'all.js');
});

test('the status, results, lock process and worker host bundles exclude master code', () => {
  for (const name of ['status', 'results'])
    assertLacks(`src/commands/${name}.js`, `frontends/cli/commands/${name}.ts`, [MASTER]);
  const above = [/^(coordinator\/|runner\/(?!template\/)|(jobs|library|frontends)\/)/];
  assertLacks('src/commands/lockProcess.js', 'host/fs/locks/locks.ts', above);
  assertLacks('src/commands/workerHost.js', 'host/workers/host-main.ts', above);
});

test('every bundle exclusion pattern matches an existing module', () => {
  const modules = modulesOf('src/commands/all.js');
  for (const pattern of [EXPLORATION, BATCH_SYSTEMS, READERS, COMMANDS, CHANGES, MASTER])
    assert.ok(
      modules.some((path) => pattern.test(path)),
      String(pattern),
    );
});

test('flockstep re-exports the same objects as flockstep/group, including FlockstepError', async () => {
  const exported = new Map<string, unknown>(Object.entries(whole));
  for (const [name, value] of Object.entries(group)) assert.equal(exported.get(name), value, name);
  await assert.rejects(group.join({ dir: '', output: '' }), whole.FlockstepError);
});
