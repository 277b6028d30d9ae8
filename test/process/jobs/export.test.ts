/**
 * Tests that `results --export` reproduces files exactly as the command left them, and keeps the
 * export directory up to date.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { exportDigestOf, ExportGuard } from '../../../src/jobs/export/guard.ts';
import { ExportTree } from '../../../src/jobs/export/tree.ts';
import { buildShim, shimMissing } from '../../../src/testing/faults/index.ts';
import { command } from '../../support/command.ts';
import { bindfsMissing, MountFixture } from '../../support/mounts.ts';
import { flockstep, makeFixture } from '../cli-helpers.ts';
import { adviceIn, Shell } from '../pipeline-helpers.ts';

const jobOn = (t: TestContext) => {
  const { path: cwd } = makeFixture(t, 0);
  const call = async (...words: string[]): Promise<string> => {
    const { status, stderr } = await command(words, { cwd });
    assert.equal(status, 0, stderr);
    return stderr;
  };
  return { call, at: (path: string): string => join(cwd, 'ex', path) };
};

test('an export keeps times, modes, empty directories and links within {out}', async (t) => {
  const { call, at } = jobOn(t);
  const script = `cd "$2"; mkdir -p empty/inner; [ $1 = bare ] && exit
    mkdir sub; echo x >sub/run; echo x >same; echo own >stdout; head -c 2000000 /dev/zero >large
    ln -s "$2/same" sub/absolute; ln -s ../stdout sub/renamed; ln -s ./sub/ spelled; ln -s /none away
    chmod 750 sub/run sub; chmod 400 same; touch -d @$1.000007 sub/run sub large; touch -d @-5 same`;
  await call(
    'run',
    '--',
    'sh',
    '-c',
    script,
    'sh',
    '{}',
    '{out}',
    ':::',
    '1000',
    '1700000000',
    'bare',
  );
  await call('results', '--export', 'ex');
  const facts = (path: string): string => {
    const { mode, mtimeNs } = fs.statSync(at(path), { bigint: true });
    return `${(mode & 0o777n).toString(8)} ${mtimeNs / 1000n}`;
  };
  for (const item of ['1000', '1700000000']) {
    for (const name of ['sub', 'sub/run'])
      assert.equal(facts(`${item}/${name}`), `750 ${item}000007`);
    assert.match(facts(`${item}/large`), new RegExp(` ${item}000007$`));
    assert.equal(facts(`${item}/same`), '400 -5000000');
  }
  const links = ['sub/absolute', 'sub/renamed', 'spelled', 'away'];
  assert.deepEqual(
    links.map((name) => fs.readlinkSync(at(`1000/${name}`))),
    ['../same', '../stdout~', './sub/', '/none'],
  );
  for (const item of ['1000', 'bare'])
    assert.deepEqual(fs.readdirSync(at(`${item}/empty`)), ['inner']);

  fs.truncateSync(at('1000/sub/run'), 1);
  fs.appendFileSync(at('1000/stdout~'), 'edited');
  fs.rmdirSync(at('bare/empty/inner'));
  assert.match(
    await call('results', '--export', 'ex'),
    /2 results written.*1 already exported.*1 truncated file rewritten/,
  );
  assert.equal(fs.readFileSync(at('1000/sub/run'), 'utf8'), 'x\n');
  assert.equal(fs.readFileSync(at('1000/stdout~'), 'utf8'), 'own\nedited');
  assert.ok(fs.existsSync(at('bare/empty/inner')));
});

const namesIn = (shell: Shell, directory: string): string[] =>
  fs
    .readdirSync(join(shell.path, directory))
    .filter((name) => name !== '.flockstep-export')
    .toSorted();

test('an export fails while it holds an item that is no longer selected, until --current or --all settles it @gate', async (t) => {
  const shell = new Shell(t);
  await shell.expect(0, 'run --export e -- echo ::: a b');
  const { stderr } = await shell.expect(1, 'run --export e -- echo ::: a c');
  assert.deepEqual(namesIn(shell, 'e'), ['a', 'b', 'c']);
  await shell.expect(0, adviceIn(stderr, 'to keep them'));
  await shell.expect(1, 'results --export e');
  assert.deepEqual(namesIn(shell, 'e'), ['a', 'b', 'c']);
  await shell.expect(0, adviceIn(stderr, 'to remove them'));
  assert.deepEqual(namesIn(shell, 'e'), ['a', 'c']);
  await shell.expect(0, 'run --export e -- echo ::: a c');
  await shell.expect(0, 'run --export e --all -- echo ::: a c');
  assert.deepEqual(namesIn(shell, 'e'), ['a', 'b', 'c']);
});

test('results --export fails if it leaves stored results out, unless --current asks for that', async (t) => {
  const shell = new Shell(t);
  for (const batch of ['a', 'b']) await shell.expect(0, `run -- echo ::: ${batch}`);
  const { stderr } = await shell.expect(1, 'results --export e');
  await shell.expect(0, adviceIn(stderr, 'to leave it out'));
  assert.deepEqual(namesIn(shell, 'e'), ['b']);
  await shell.expect(0, adviceIn(stderr, 'to export it too'));
  assert.deepEqual(namesIn(shell, 'e'), ['a', 'b']);
});

test('a run with outdated results still prints and exports them, and fails', async (t) => {
  const shell = new Shell(t);
  shell.write('tool', 'echo old');
  await shell.expect(0, 'run -- sh tool ::: a');
  shell.write('tool', 'echo newer');
  const { stdout, stderr } = await shell.expect(1, 'run -k --export e -- sh tool ::: a b');
  assert.equal(stdout, 'old\nnewer\n');
  assert.match(stderr, /E_OUTDATED/);
  assert.deepEqual([shell.lines('e/a/stdout'), shell.lines('e/b/stdout')], [['old'], ['newer']]);
});

for (const loss of ['freed', 'lost'])
  test(`even with --current, an export keeps the only copy of a ${loss} result @gate`, async (t) => {
    const shell = new Shell(t);
    const run = (status: number, options: string) =>
      shell.expect(status, `run --output o --input now/in --export e ${options}`, 'cp {} {out}/f');
    const select = (batch: string): void => {
      shell.remove('now');
      fs.symlinkSync(batch, join(shell.path, 'now'));
    };
    for (const name of ['v1/in/a', 'v1/in/gone', 'v2/in/a']) shell.write(name, `${name}\n`);
    select('v1');
    await run(0, '--quiet');
    if (loss === 'freed') await shell.expect(0, 'gc o --files --yes');
    else shell.remove('o/files');
    select('v2');
    assert.match((await run(1, '--current')).stderr, /only copy/);
    await run(0, '--all');
    const texts = fs
      .readdirSync(join(shell.path, 'e'), { recursive: true, encoding: 'utf8' })
      .flatMap((path) => (path.endsWith('/f') ? shell.lines(`e/${path}`) : []));
    assert.deepEqual(texts.toSorted(), ['v1/in/a', 'v1/in/gone', 'v2/in/a']);
  });

test("an export never overwrites another job's results, but adopts equal ones @gate", async (t) => {
  const shell = new Shell(t);
  const runAfresh = (status: number, options: string, text: string) => {
    shell.remove('o');
    return shell.expect(status, `run --output o --export e ${options} -- echo ${text} ::: a`);
  };
  await runAfresh(0, '--quiet', 'first');
  await runAfresh(0, '--quiet', 'first');
  for (const options of ['--quiet', '--current', '--all']) {
    assert.match((await runAfresh(1, options, 'second')).stderr, /: mv -- e e\.old\n/);
    assert.deepEqual(shell.lines('e/a/stdout'), ['first a']);
  }
});

test("an export with --current removes only this job's files", async (t) => {
  const shell = new Shell(t);
  const run = (output: string, ...values: string[]) =>
    shell.expect(0, `run --output ${output}`, 'mkdir {out}/d; : {}', ':::', ...values);
  await run('other', 'theirs');
  await shell.expect(0, 'results other --export ex');
  await run('own', 'gone', 'noted', '.flockstep-export');
  await shell.expect(0, 'results own --all --export ex');
  shell.write('ex/noted/mine');
  await run('own', '.flockstep-export');
  const { stderr } = await shell.expect(1, 'results own --current --export ex');
  assert.match(stderr, /2 results removed.*\n.*of another job.*: ex\/theirs\. \[E_EXPORT\]/);
  assert.deepEqual(namesIn(shell, 'ex'), ['.flockstep-export~', 'noted', 'theirs']);
  assert.deepEqual(namesIn(shell, 'ex/noted'), ['mine']);
});

test('an export with --current removes nothing if the last run rejected an input @mutants', async (t) => {
  const shell = new Shell(t);
  const run = ['run --input in --output o --export e --current', 'cat {}'] as const;
  for (const name of ['a', 'b']) shell.write(`in/${name}`, `${name}\n`);
  await shell.expect(0, ...run);
  shell.remove('in/b');
  fs.symlinkSync('b', join(shell.path, 'in/b'));
  await shell.expect(1, ...run);
  const { stderr } = await shell.expect(1, 'results o --current --export e');
  assert.deepEqual(shell.lines('e/b/stdout'), ['b']);
  assert.match(stderr, /kept because the last run skipped some inputs that it could not use/);
  shell.remove('in/b');
  await shell.expect(0, ...run);
  assert.deepEqual(shell.lines('e/b/stdout'), []);
});

test('an export preserves and reports files that the user has edited or added @mutants', async (t) => {
  const { call, at } = jobOn(t);
  const run = (script: string, ...values: string[]): Promise<string> =>
    call(
      'run',
      '--rerun',
      'changed',
      '--',
      'sh',
      '-c',
      `cd {out}; ${script} # {}`,
      ':::',
      ...values,
    );
  const read = (path: string): string => fs.readFileSync(at(path), 'utf8');
  await run('for f in short both old plain; do echo first >$f; done', 'a', 'b');
  await call('results', '--export', 'ex');
  fs.writeFileSync(at('a/short'), 'my');
  const edited = ['a/both', 'a/old', 'a/file', 'a/folder', 'a/file.yours', 'b/old'];
  for (const path of edited) fs.writeFileSync(at(path), 'FIRST\n');
  assert.match(
    await call('results', '--export', 'ex'),
    /0 results written.*\n.*: ex\/a\/both, ex\/a\/old, ex\/a\/short, ex\/b\/old\n$/,
  );
  await run('for f in both file plain; do echo second >$f; done; mkdir folder', 'a');
  const said = await call('results', '--current', '--export', 'ex');
  assert.match(
    said,
    /moved aside: ex\/a\/both.yours, ex\/a\/file.yours2, ex\/a\/folder.yours(,| and 1)/,
  );
  assert.match(said, /were kept: ex\/a\/old, ex\/a\/short\n/);
  for (const name of ['both.yours', 'old', 'file.yours', 'file.yours2', 'folder.yours'])
    assert.equal(read(`a/${name}`), 'FIRST\n');
  assert.deepEqual(['a/short', 'a/both', 'a/plain'].map(read), ['my', 'second\n', 'second\n']);
  assert.deepEqual(fs.readdirSync(at('b')), ['old.yours']);
  assert.equal(read('b/old.yours'), 'FIRST\n');
  fs.rmSync(at('a/short'));
  assert.match(await call('results', '--current', '--export', 'ex'), /were kept: ex\/a\/old\n/);
});

test('outdated files from an interrupted export are reported, and the next full export removes them', async (t) => {
  const { call, at } = jobOn(t);
  const run = (name: string): Promise<string> =>
    call('run', '--rerun', 'changed', '--', 'sh', '-c', `echo {} >{out}/${name}`, ':::', 'a', 'b');
  const status = async (...words: string[]): Promise<number | null> =>
    (await command(words, { cwd: at('..') })).status;
  await run('old');
  fs.mkdirSync(at('b/stdout'), { recursive: true });
  fs.writeFileSync(at('.flockstep-export'), '');
  assert.notEqual(await status('results', '--export', 'ex'), 0);
  fs.rmdirSync(at('b/stdout'));
  fs.writeFileSync(at('a/.0123456789abcdef.part'), '');
  await run('new');
  assert.match(await call('results', '--failed', '--export', 'ex'), /older .*: ex\/a, ex\/b\n$/);
  assert.match(await call('results', '--export', 'ex'), /2 results written[^\n]*\n$/);
  assert.deepEqual(fs.readdirSync(at('a')).toSorted(), ['new', 'stderr', 'stdout']);
});

test(
  'an export fails if it cannot remove an old file, and the next one removes it @mutants',
  { skip: shimMissing() },
  async (t) => {
    const { call, at } = jobOn(t);
    const run = (name: string, ...items: string[]): Promise<string> =>
      call(
        'run',
        '--rerun',
        'changed',
        '--',
        'sh',
        '-c',
        `echo {} >{out}/${name}`,
        ':::',
        ...items,
      );
    const words = ['results', '--current', '--export', 'ex'];
    await run('old', 'a', 'b');
    await call(...words);
    await run('new', 'a');
    const shim = buildShim(makeFixture(t, 0).path);
    for (const [path, errno] of [
      ['a/old', 'EROFS'],
      ['b/old', 'ESTALE'],
      ['b/old', 'EROFS'],
    ]) {
      shim.set([`unlink fail ${errno} * ex/${path}`]);
      const options = { cwd: at('..'), environment: shim.environment };
      const { status, stderr } = await flockstep(t, words, options).ended;
      assert.equal(status, 69, stderr);
      assert.match(stderr, new RegExp(`remove \\S*ex/${path}: ${errno}`));
    }
    await call(...words);
    assert.deepEqual(fs.readdirSync(at('a')).toSorted(), ['new', 'stderr', 'stdout']);
    assert.ok(!fs.existsSync(at('b')));
  },
);

test('a relative symlink out of {out} still resolves after export', async (t) => {
  const { call, at } = jobOn(t);
  const script = `echo data >{}; ln -s ../../../../../{} {out}/source; cat {out}/source`;
  await call('run', '--', 'sh', '-c', script, ':::', 'a');
  await call('results', '--export', 'ex');
  assert.equal(fs.readFileSync(at('a/source'), 'utf8'), 'data\n');
});

test('when two results have the same name, an export adds a suffix to the one that is no longer current @mutants', async (t) => {
  const shell = new Shell(t);
  const exportFrom = async (status: number, batch: string): Promise<string> => {
    shell.remove('now');
    fs.symlinkSync(batch, join(shell.path, 'now'));
    return (await shell.expect(status, 'run --quiet --input now --output o --export e -- cat'))
      .stderr;
  };
  for (const name of ['v1/a', 'v1/gone', 'v2/a', 'v2/b']) shell.write(name, `${name}\n`);
  await exportFrom(0, 'v1');
  const stderr = await exportFrom(1, 'v2');
  const [, aside = ''] = /: (e\/a~\w+), e\/gone\./.exec(stderr) ?? [];
  assert.deepEqual(
    [shell.lines('e/a/stdout'), shell.lines(`${aside}/stdout`)],
    [['v2/a'], ['v1/a']],
  );
  await shell.expect(0, adviceIn(stderr, 'to remove them'));
  assert.deepEqual(namesIn(shell, 'e'), ['a', 'b']);

  await shell.expect(0, 'gc o --yes --retire');
  shell.remove('v2/b');
  assert.match(await exportFrom(1, 'v2'), /a retired or deleted one: e\/b\./);
  shell.remove('e/b');
  assert.equal(await exportFrom(0, 'v2'), '');
});

const isRoot = process.geteuid?.() === 0;

const AS_NOBODY = 'setpriv --reuid=65534 --regid=65534 --clear-groups';

test(
  'an export links only large files, and only if it can make them read-only @mutants',
  { skip: !isRoot && 'needs root' },
  async (t) => {
    const shell = new Shell(t);
    const facts = (path: string) => {
      const { nlink, mode } = fs.statSync(join(shell.path, path));
      return { isLink: nlink > 1, isWritable: (mode & 0o222) !== 0 };
    };
    fs.chmodSync(shell.path, 0o777);
    shell.before = `exec ${AS_NOBODY} "$@"`;
    const script = 'seq 400000 >{out}/large; echo {} >{out}/small';
    await shell.expect(0, 'run --output o --export e', script, ':::', 'a');
    assert.deepEqual(facts('e/a/large'), { isLink: true, isWritable: false });
    assert.deepEqual(facts('e/a/small'), { isLink: false, isWritable: true });
    fs.chmodSync(join(shell.path, 'e/a/large'), 0o644);
    await shell.expect(0, 'results o --export e');
    assert.deepEqual(facts('e/a/large'), { isLink: true, isWritable: false });
    shell.before = undefined;
    await shell.expect(0, 'results o --export of-root');
    assert.deepEqual(facts('of-root/a/large'), { isLink: false, isWritable: true });
    fs.truncateSync(join(shell.path, 'e/a/large'), 5);
    assert.match((await shell.expect(1, 'verify o')).stdout, /"large" .* has 5 bytes instead of/);
  },
);

test(
  'all exported files inherit the group of a setgid directory @gate',
  { skip: !isRoot && 'needs root' },
  async (t) => {
    const { call, at } = jobOn(t);
    fs.mkdirSync(at(''));
    fs.chownSync(at(''), 0, 4242);
    fs.chmodSync(at(''), 0o2770);
    const script = 'seq 400000 | tee {out}/large; echo {} >{out}/small';
    await call('run', '--export', 'ex', '--', 'sh', '-c', script, ':::', 'a');
    for (const name of ['stdout', 'large', 'small'])
      assert.equal(fs.statSync(at(`a/${name}`)).gid, 4242, name);
    assert.match(fs.readFileSync(at('a/large'), 'utf8'), /^1\n[\d\n]+\n400000\n$/);
  },
);

test(
  'an export verifies a large file that it cannot hard-link on the same device',
  { skip: !isRoot && 'needs root' },
  async (t) => {
    const shell = new Shell(t);
    fs.chmodSync(shell.path, 0o777);
    shell.before = `exec ${AS_NOBODY} "$@"`;
    await shell.expect(0, 'run --output o', 'seq 400000 >{out}/large; : {}', ':::', 'a');
    shell.before = `f=$(find o/files -type f); touch -r $f time; printf X 1<>$f; touch -r time $f; mkdir -m 777 e
    exec unshare --mount sh -c 'mount --bind e e && exec ${AS_NOBODY} "$@"' sh "$@"`;
    assert.match((await shell.expect(1, 'results o --export e')).stderr, /a is lost.*is damaged/);
  },
);

test("when an export moves a user's file out of the way, a result that is being written to the backup name does not overwrite it", async (t) => {
  const { path: root } = makeFixture(t, 0);
  const guard = new ExportGuard(new ExportTree(root), []);
  fs.writeFileSync(join(root, 'd'), 'notes');
  const bytes = Buffer.from('result');
  await Promise.all([guard.tree.put('d.yours', { bytes }), guard.put('d/f', { bytes }, false)]);
  assert.deepEqual(
    guard.moved.map((path) => fs.readFileSync(join(root, path), 'utf8')),
    ['notes'],
  );
});

test('an export keeps both files whose names differ only in case on a case-insensitive file system', async (t) => {
  const { path: root } = makeFixture(t, 0);
  const tree = new ExportTree(root);
  t.mock.method(tree, 'hostPath', (path: string) => Buffer.from(join(root, path.toLowerCase())));
  const guard = new ExportGuard(tree, []);
  await Promise.all(['F', 'f'].map((path) => guard.put(path, { bytes: Buffer.from(path) }, false)));
  assert.deepEqual(
    [...guard.moved, 'f'].map((path) => fs.readFileSync(join(root, path), 'utf8')),
    ['F', 'f'],
  );
});

test('an exported file that grows during comparison is preserved as a user edit', async (t) => {
  const { path: root } = makeFixture(t, 0);
  const tree = new ExportTree(root);
  const bytes = Buffer.from('result\n');
  await tree.put('f', { bytes });
  const guard = new ExportGuard(tree, [
    { item: '', of: '', paths: ['f'], digests: [exportDigestOf({ bytes })] },
  ]);
  // A client with cached attributes shows the old size until the file has been read.
  const cached = tree.statusOf('f');
  fs.appendFileSync(join(root, 'f'), 'note\n');
  const read = t.mock.method(fs, 'readSync');
  syncBuiltinESMExports();
  t.after(syncBuiltinESMExports);
  const statusOf = tree.statusOf.bind(tree);
  t.mock.method(tree, 'statusOf', (path: string) =>
    path === 'f' && read.mock.callCount() === 0 ? cached : statusOf(path),
  );
  await guard.put('f', { bytes: Buffer.from('newer\n') }, false);
  read.mock.restore();
  assert.equal(fs.readFileSync(join(root, 'f.yours'), 'utf8'), 'result\nnote\n');
});

test(
  'an export restores files that another client has removed @mutants',
  { skip: bindfsMissing },
  async (t) => {
    const fixture = new MountFixture(t);
    const server = join(fixture.root, 'server');
    fs.mkdirSync(server);
    const client = fixture.bindfs('server', 'client', [
      '-o',
      'attr_timeout=3600,entry_timeout=3600',
    ]);
    const script = 'echo {} >{out}/f; ln -s f {out}/link';
    const line = ['run', '--output', 'out', '--export', 'final', '--', 'sh', '-c', script];
    assert.equal((await command([...line, ':::', 'w', 'x', 'y', 'z'], { cwd: server })).status, 0);
    const paths = ['final/x/f', 'final/y/link', 'final/z/f'];
    for (const path of paths) fs.lstatSync(join(client, path));
    for (const path of ['x/f', 'y/link', 'z'])
      fs.rmSync(join(server, 'final', path), { recursive: true });
    const { stderr } = await command([
      'results',
      join(server, 'out'),
      '--export',
      join(client, 'final'),
    ]);
    assert.equal(stderr, `flockstep: 3 results written to ${client}/final, 1 already exported\n`);
    const texts = paths.map((path) => fs.readFileSync(join(server, path), 'utf8'));
    assert.deepEqual(texts, ['x\n', 'y\n', 'z\n']);
  },
);
