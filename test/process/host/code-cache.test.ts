/**
 * Tests the cache of compiled JavaScript in real processes. Most tests use a small bundle, and one
 * uses flockstep's own programs.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import {
  openCacheDirectory,
  readCode,
  removeOldFiles,
  writeCode,
} from '../../../src/host/loader/cache-directory.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import {
  capture,
  cleanEnvironment,
  CLI,
  type Ended,
  INHERIT_PRELOADS,
} from '../../support/processes.ts';

const needsRoot = process.getuid?.() === 0 ? false : 'needs root';
const NOBODY = 65_534;
const KEY = 'a'.repeat(64);
const CODE = Buffer.from('some code');

const PROGRAM = `
  import { readFileSync } from 'node:fs';
  import { compileCached } from '${import.meta.resolve('../../../src/host/loader/code-cache.js')}';
  const script = compileCached('bundle.js', readFileSync('bundle.js', 'latin1'));
  const origin = { undefined: 'compiled', false: 'cached', true: 'rejected' }[script.cachedDataRejected];
  process.stdout.write(origin + ' ' + script.runInThisContext()[process.env.CALL ?? 'small']());`;

const makeSite = (t: TestContext) => {
  const cwd = temporaryDirectory(t);
  const folder = join(cwd, `.flockstep-code-${process.getuid?.()}`);
  /**
   * Writes the bundle. All versions have the same size and modification time, as in a reproducible
   * build.
   */
  const writeBundle = (version: number): void => {
    const functions = `small: () => ${version}, large: () => '${'x'.repeat(100_000)}'.length`;
    fs.writeFileSync(join(cwd, 'bundle.js'), `({ ${functions} })\n// digest ${version}\n`);
    fs.utimesSync(join(cwd, 'bundle.js'), 0, 0);
  };
  writeBundle(1);
  fs.writeFileSync(join(cwd, 'program.mjs'), PROGRAM);
  const start = ([program = '', ...words]: string[], variables = {}): Promise<Ended> => {
    const env = {
      ...cleanEnvironment,
      NODE_V8_COVERAGE: '',
      FLOCKSTEP_CODE_CACHE: cwd,
      ...variables,
    };
    return capture(spawn(program, words, { cwd, env, signal: t.signal })).ended;
  };
  const run = async (variables = {}, node = [process.execPath]): Promise<string> => {
    const { status, stdout, stderr } = await start([...node, 'program.mjs'], variables);
    assert.deepEqual({ status, stderr }, { status: 0, stderr: '' });
    return stdout;
  };
  const files = (ending: string): string[] =>
    fs
      .readdirSync(folder)
      .filter((name) => name.endsWith(ending))
      .map((name) => join(folder, name));
  return { cwd, folder, writeBundle, start, run, files };
};

test('the code cache is reused unless the Node flags or the bundle change @gate', async (t) => {
  const { run, writeBundle } = makeSite(t);
  assert.equal(
    await run({}, ['sh', '-c', 'umask 0; exec "$@"', 'sh', process.execPath]),
    'compiled 1',
  );
  assert.equal(await run(), 'cached 1');
  assert.equal(await run({ NODE_OPTIONS: '--no-warnings' }), 'compiled 1');
  writeBundle(2);
  assert.equal(await run(), 'compiled 2');
});

test('no code cache is written if it is disabled, its directory is missing or V8 coverage is enabled', async (t) => {
  const { cwd, run } = makeSite(t);
  fs.mkdirSync(join(cwd, 'off'), 0o700);
  await run({ FLOCKSTEP_CODE_CACHE: 'off' });
  await run({ FLOCKSTEP_CODE_CACHE: join(cwd, 'missing') });
  await run({ NODE_V8_COVERAGE: temporaryDirectory(t) });
  assert.deepEqual(fs.readdirSync(cwd, { recursive: true }).map(String).toSorted(), [
    'bundle.js',
    'off',
    'program.mjs',
  ]);
});

test("the code cache is stored in TMPDIR and is never picked up as a job's input @gate", async (t) => {
  const { cwd, start, files } = makeSite(t);
  const words = [CLI, ...'run --quiet --print --input . -- basename {}'.split(' ')];
  const variables = { FLOCKSTEP_CODE_CACHE: '', TMPDIR: cwd };
  await start([process.execPath, 'program.mjs'], variables);
  assert.equal(files('.code').length, 1);
  const { stdout, stderr } = await start(words, variables);
  assert.deepEqual(stdout.trim().split('\n').toSorted(), ['bundle.js', 'program.mjs'], stderr);
});

test('the code cache falls back to /tmp if TMPDIR is missing or on a file server @gate', async (t) => {
  const { cwd, run } = makeSite(t);
  // This preload script fakes an NFS mount, and also prevents the process from using the real /tmp.
  const preload = `
    const fs = require('node:fs');
    const { readFileSync, statSync } = fs;
    const mounts = '1 0 0:1 / / rw - ext4 disk rw\\n2 1 0:2 / ' + process.cwd() + '/server rw - nfs4 host:/ rw';
    fs.readFileSync = (path, ...more) => path === '/proc/self/mountinfo' ? mounts : readFileSync(path, ...more);
    fs.statSync = (path, ...more) => {
      if (path !== '/tmp') return statSync(path, ...more);
      process.stdout.write('/tmp ');
      throw new Error('unusable');
    };`;
  fs.writeFileSync(join(cwd, 'preload.cjs'), preload);
  fs.mkdirSync(join(cwd, 'server'), 0o700);
  fs.symlinkSync('server', join(cwd, 'link'));
  const node = [process.execPath, '--require', './preload.cjs'];
  for (const name of ['missing', 'server', 'link']) {
    const variables = { FLOCKSTEP_CODE_CACHE: '', TMPDIR: join(cwd, name) };
    assert.equal(await run(variables, node), '/tmp compiled 1', name);
  }
  assert.deepEqual(fs.readdirSync(join(cwd, 'server')), []);
});

test('later runs extend the code cache with functions that the first run did not call @gate', async (t) => {
  const { run, files } = makeSite(t);
  const hasLarge: boolean[] = [];
  for (const CALL of ['small', 'large', 'large', 'large']) {
    await run({ CALL });
    hasLarge.push(fs.statSync(files('.code')[0]!).size > 100_000);
  }
  assert.deepEqual(hasLarge, [false, false, false, true]);
  assert.equal(await run({ CALL: 'large' }), 'cached 100000');
});

test('a code cache file that is damaged or is a FIFO is ignored and replaced @gate', async (t) => {
  const { run, files } = makeSite(t);
  await run();
  const path = files('.code')[0]!;
  fs.writeFileSync(path, fs.readFileSync(path).fill(0xff, 100, 200));
  assert.deepEqual([await run(), await run()], ['compiled 1', 'cached 1']);
  const paths = files('');
  for (const each of paths) fs.rmSync(each);
  execFileSync('mkfifo', ['-m', '600', ...paths]);
  assert.deepEqual([await run(), await run()], ['compiled 1', 'cached 1']);
});

test('a code cache file is ignored if it is truncated, renamed, writable by others or a symlink @gate', (t) => {
  const folder = temporaryDirectory(t);
  const path = join(folder, `${KEY}.code`);
  const other = join(folder, 'other.code');
  for (const change of [
    ...[0, 3, 4, CODE.length].map((length) => () => fs.truncateSync(path, length)),
    () => fs.chmodSync(path, 0o620),
    () => {
      writeCode(folder, 'other', CODE);
      fs.renameSync(other, path);
    },
    () => {
      fs.renameSync(path, other);
      fs.symlinkSync(other, path);
    },
  ]) {
    writeCode(folder, KEY, CODE);
    assert.deepEqual(readCode(folder, KEY), CODE);
    change();
    assert.equal(readCode(folder, KEY), null, String(change));
  }
});

test('a code cache directory is not used if it is a symlink or other users can read or replace it @gate', async (t) => {
  const { cwd, folder, run, files } = makeSite(t);
  fs.chmodSync(cwd, 0o777);
  assert.equal(openCacheDirectory(cwd), null);
  fs.chmodSync(cwd, 0o1777);
  assert.equal(openCacheDirectory(cwd), folder);
  fs.chmodSync(folder, 0o750);
  assert.equal(openCacheDirectory(cwd), null);
  fs.rmdirSync(folder);
  fs.symlinkSync(fs.mkdtempSync(join(cwd, 'target-')), folder);
  assert.equal(await run(), 'compiled 1');
  assert.deepEqual(files(''), []);
});

test(
  'a code cache file or directory owned by another user is not used @gate',
  { skip: needsRoot },
  async (t) => {
    const { folder, run, files } = makeSite(t);
    await run();
    for (const path of [...files('.code'), folder]) {
      fs.chownSync(path, NOBODY, NOBODY);
      assert.equal(await run(), 'compiled 1', path);
    }
  },
);

test('a failed write to the code cache leaves no partial file', async (t) => {
  const { run, files } = makeSite(t);
  const limited = ['sh', '-c', 'ulimit -f 8; exec "$@"', 'sh', process.execPath];
  assert.equal(await run({ CALL: 'large' }, limited), 'compiled 100000');
  assert.deepEqual(files(''), files('.runs'));
});

test(
  'no code cache is written to a full or nearly full disk @gate',
  { skip: needsRoot },
  async (t) => {
    const { cwd, run } = makeSite(t);
    const lines = `mkdir disk; mount -t tmpfs -o size=1m tmpfs disk
    fallocate -l 1m disk/filler; "$@"; rm disk/filler; "$@"
    find disk -type f ! -name '*.runs'`;
    const node = ['unshare', '--mount', 'sh', '-ec', lines, 'sh', process.execPath];
    assert.equal(
      await run({ FLOCKSTEP_CODE_CACHE: join(cwd, 'disk') }, node),
      'compiled 1'.repeat(2),
    );
  },
);

test('twenty processes that write the code cache at once leave one valid file', async (t) => {
  const { cwd, run, files } = makeSite(t);
  const waitForAll = `
    import { appendFileSync, statSync } from 'node:fs';
    const code = script.createCachedData();
    script.createCachedData = () => {
      appendFileSync('arrived', '.');
      while (statSync('arrived').size < 20) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
      return code;
    };`;
  fs.appendFileSync(join(cwd, 'program.mjs'), waitForAll);
  const outputs = await Promise.all(Array.from({ length: 20 }, () => run({ CALL: 'large' })));
  assert.deepEqual([...new Set(outputs)], ['compiled 100000']);
  assert.deepEqual([files('.code').length, files('.partial')], [1, []]);
  assert.equal(await run({ CALL: 'large' }), 'cached 100000');
});

test('code cache cleanup removes old or excess cache files and leaves other files alone @mutants', (t) => {
  const folder = temporaryDirectory(t);
  const make = (name: string, days: number, mebibytes = 0): string => {
    const path = join(folder, name);
    const time = Date.now() / 1000 - days * 86_400;
    fs.writeFileSync(path, '');
    fs.truncateSync(path, mebibytes * 2 ** 20);
    fs.utimesSync(path, time, time);
    return name;
  };
  const kept = [make(`${KEY}.code`, 30, 40), make(`${KEY}.runs`, 1), make('notes.code', 30)];
  for (const ending of ['code', 'runs', '77.partial']) make(`${'b'.repeat(64)}.${ending}`, 15);
  removeOldFiles(folder);
  assert.deepEqual(fs.readdirSync(folder).toSorted(), kept);
  make(`${'c'.repeat(64)}.code`, 2, 40);
  removeOldFiles(folder);
  assert.deepEqual(fs.readdirSync(folder).toSorted(), kept);
});

/**
 * The paths of two Node releases with the same major version, separated by a colon. `.ci/run --all`
 * installs them.
 */
const releases = process.env['FLOCKSTEP_TEST_NODE_RELEASES']?.split(':') ?? [];

test(
  'two Node releases with the same major version share a cache directory but not cached code',
  { skip: releases.length === 0 && 'FLOCKSTEP_TEST_NODE_RELEASES names no releases of Node' },
  async (t) => {
    const { run, start } = makeSite(t);
    const versions = releases.map((node) =>
      execFileSync(node, ['--version'], { encoding: 'utf8' }),
    );
    assert.equal(new Set(versions).size, 2);
    assert.equal(new Set(versions.map((version) => version.split('.')[0])).size, 1);
    for (const expected of ['compiled 1', 'cached 1'])
      for (const node of releases) {
        assert.equal(await run({}, [node]), expected);
        assert.equal((await start([node, CLI, 'status', '--help'])).status, 0);
      }
  },
);

test('a master and its worker host run from the code cache with correct source positions in stack traces @gate', async (t) => {
  const { cwd, start, files } = makeSite(t);
  const preload = `
    const { prototype } = require('node:vm').Script;
    const { runInThisContext } = prototype;
    prototype.runInThisContext = function () {
      if (this.cachedDataRejected === false) require('node:fs').appendFileSync('cached', this.sourceMapURL + ' ');
      return runInThisContext.call(this);
    };
    if (process.argv[2] === 'run') process.exit = () => { throw new Error('broken'); };`;
  fs.writeFileSync(join(cwd, 'preload.cjs'), preload);
  fs.mkdirSync(join(cwd, 'in'));
  for (const name of ['a.txt', 'b.dat']) fs.writeFileSync(join(cwd, 'in', name), `${name}\n`);
  const runInto = (output: string): Promise<Ended> =>
    start(
      [
        CLI,
        ...`run --quiet --print --input in --include *.txt --output ${output} -- cat {}`.split(' '),
      ],
      { NODE_OPTIONS: `${INHERIT_PRELOADS} --require "${cwd}/preload.cjs"` },
    );
  const first = await runInto('first');
  assert.equal(first.stdout, 'a.txt\n', first.stderr);
  assert.equal(files('.code').length, 2);
  const second = await runInto('second');
  assert.equal(second.stdout, first.stdout);
  assert.equal(fs.readFileSync(join(cwd, 'cached'), 'utf8'), 'masters.js.map workerHost.js.map ');
  const [, source = '', line] = /at exitWith \((.*\.ts):(\d+):\d+\)/.exec(second.stderr) ?? [];
  assert.match(
    fs.readFileSync(source, 'utf8').split('\n')[Number(line) - 1] ?? '',
    /process\.exit/,
  );
});
