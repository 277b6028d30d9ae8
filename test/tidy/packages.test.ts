/** Checks the contents of the npm package. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { projectRoot } from './files.ts';
import { overview } from '../../src/frontends/cli/help/help.ts';
import { PACKAGE_FILES } from '../../src/host/process/package-files.ts';

const manifest = JSON.parse(readFileSync(join(projectRoot, 'package.json'), 'utf8')) as {
  readonly version: string;
  readonly description: string;
  readonly man: unknown;
  readonly bin: Readonly<Record<string, string>>;
  readonly scripts: Readonly<Record<string, string>>;
};

const FOR_DEVELOPMENT =
  /^(dist\/)?(test|bench)\/|^\.ci\/|^src\/.*\.ts$|__pycache__|\.(tgz|whl|log)$/;

test('the npm package contains the CLI, the manual and all imported files, but no development files', () => {
  const words = ['pack', '--dry-run', '--json', '--ignore-scripts'];
  const said = execFileSync('npm', words, { cwd: projectRoot, encoding: 'utf8', stdio: 'pipe' });
  const [packed] = JSON.parse(said) as { files: { path: string }[] }[];
  const paths = packed?.files.map(({ path }) => path) ?? [];
  assert.ok(Array.isArray(manifest.man), 'npm links the pages of a list alone');
  for (const path of [...Object.values(manifest.bin), ...(manifest.man as string[])])
    assert.ok(paths.includes(path.replace(/^\.\//, '')), path);
  assert.ok(paths.includes('src/python/flockstep/py.typed'));
  for (const path of Object.values(PACKAGE_FILES)) assert.ok(paths.includes(path), path);
  for (const path of paths.filter((each) => /^dist\/.*\.js$/.test(each)))
    assert.ok(paths.includes(`${path}.map`), `the source map of ${path}`);
  assert.deepEqual(
    paths.filter((path) => FOR_DEVELOPMENT.test(path)),
    [],
  );
  assert.ok(paths.includes('dist/src/commands/all.js'));
  for (const path of Object.values(PACKAGE_FILES).filter((each) => each.endsWith('.js')))
    assert.ok(paths.includes(join(dirname(path), 'package.json')), `${path} is CommonJS`);
  const loaded = /(?:\bfrom\s*|\bimport\(?\s*|\brequire\()["'](\.\.?\/[^"']+)["']/g;
  const missing = paths
    .filter((path) => /\.(js|d\.ts)$/.test(path))
    .flatMap((path) =>
      [...readFileSync(join(projectRoot, path), 'utf8').matchAll(loaded)]
        .map(([, name = '']) => join(dirname(path), name))
        .map((target) => (path.endsWith('.d.ts') ? target.replace(/\.[jt]s$/, '.d.ts') : target))
        .filter((target) => !paths.includes(target)),
    );
  assert.deepEqual(missing, []);
});

test('package-lock.json and upgrading.md match the version in package.json', () => {
  const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8');
  const locked = JSON.parse(read('package-lock.json')) as { readonly version: string };
  assert.equal(locked.version, manifest.version);
  assert.ok(read('docs/upgrading.md').includes(`\n## Changes in ${manifest.version}\n`));
});

test('the prepare script builds only if development dependencies are installed', () => {
  const { prepare = 'exit 1' } = manifest.scripts;
  const folder = mkdtempSync(join(tmpdir(), 'flockstep-prepare-'));
  try {
    const built = join(folder, 'built');
    writeFileSync(join(folder, 'npm'), `#!/bin/sh\necho "$*" >"${built}"\n`, { mode: 0o755 });
    const env = { ...process.env, PATH: `${folder}:${process.env['PATH'] ?? ''}` };
    execFileSync('sh', ['-c', prepare], { cwd: folder, env });
    assert.ok(!existsSync(built));
    mkdirSync(join(folder, 'node_modules/typescript'), { recursive: true });
    execFileSync('sh', ['-c', prepare], { cwd: folder, env });
    assert.equal(readFileSync(built, 'utf8'), 'run build:unchecked\n');
  } finally {
    rmSync(folder, { recursive: true });
  }
});

/** The programs that a job starts, each with the sibling files that it loads at startup. */
const PROGRAMS: Readonly<Record<string, readonly string[]>> = {
  'commands/all.js': ['./signals.js', './threads.js'],
  'commands/masters.js': ['./signals.js', './threads.js'],
  'commands/agent.js': ['./signals.js', './threads.js'],
  'commands/status.js': ['./threads.js'],
  'commands/results.js': ['./threads.js'],
  'commands/lockProcess.js': [],
  'commands/doctorChild.js': [],
  'commands/workerHost.js': [],
  'commands/watchdog.js': [],
};

test('each program that a job starts is bundled into a single file for fast startup', () => {
  for (const [program, expected] of Object.entries(PROGRAMS)) {
    const text = readFileSync(join(projectRoot, 'dist/src', program), 'utf8');
    const loaded = [...text.matchAll(/\brequire\(\s*"(\.[^"]+)"/g)].map(([, name = '']) => name);
    assert.deepEqual([...new Set(loaded)].sort(), expected, program);
    // The loader reads the bundle as Latin-1, so it must be ASCII. esbuild escapes other characters
    // in strings, but not in regular expressions.
    assert.equal(/\P{ASCII}.*/u.exec(text)?.[0], undefined, `${program} is ASCII`);
  }
});

test('stack traces from a bundled helper program show function names and source lines', () => {
  const program = join(projectRoot, 'dist/src/fs/lock-process-child.js');
  const { stderr } = spawnSync(process.execPath, [program], { encoding: 'utf8' });
  const [, source = '', line] = /at invariant \((.*\.ts):(\d+):\d+\)/.exec(stderr) ?? [];
  assert.equal(source, join(projectRoot, 'src/base/errors/assert.ts'), stderr);
  assert.match(readFileSync(source, 'utf8').split('\n')[Number(line) - 1] ?? '', /throw new/);
});

test('stack traces from the CLI bundle show function names and source lines', () => {
  const breaking = 'data:text/javascript,process.exit = () => { throw new Error("broken") }';
  const words = ['--import', breaking, join(projectRoot, 'dist/src/cli/main.js'), '--help'];
  const { stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' });
  assert.match(stderr, /at exitWith \(.*\/guard\.ts:\d+:\d+\)/);
});

test("the help, the manual and the Python package begin with the package's description", () => {
  const files = ['README.md', 'docs/flockstep.1', 'src/python/flockstep/__init__.py'];
  const texts = files.map((path) => readFileSync(join(projectRoot, path), 'utf8'));
  for (const text of [overview(), ...texts]) {
    const beginning = text.slice(0, 200).replaceAll(/\s+/g, ' ').toLowerCase();
    assert.ok(beginning.includes(manifest.description.slice(0, -1).toLowerCase()), beginning);
  }
});
