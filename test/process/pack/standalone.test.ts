/** Tests the standalone archive on a simulated host without Node, Python or a compiler. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { newestVersion } from '../../tools/pack/binaries.ts';
import { publishedResults, repository } from '../targets/support.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { deadLinksOfPackage } from '../../support/links.ts';
import { bareHost, whyNoBareHost } from '../bare-host.ts';

const onBareHost = bareHost({ hasPython: false });

test('glibc symbol versions are compared numerically', () => {
  const text = 'Name: GLIBC_2.9 Name: GLIBC_2.28 Name: GLIBC_2.3.4 Name: GLIBCXX_3.4.21';
  assert.equal(newestVersion(text, 'GLIBC'), '2.28');
  assert.equal(newestVersion(text, 'GLIBCXX'), '3.4.21');
  assert.equal(newestVersion(text, 'CXXABI'), null);
});

test(
  'the standalone archive works on a host without Node, Python or a compiler',
  { skip: whyNoBareHost() },
  async (context) => {
    const root = temporaryDirectory(context);
    chmodSync(root, 0o777);
    const packer = join(repository, 'dist/test/tools/pack/standalone.js');
    // Use the fastest compression, because the Node binary is large.
    const env = { ...process.env, GZIP: '-1' };
    const said = execFileSync(process.execPath, [packer, root], { encoding: 'utf8', env });
    const [archive = '', requirements = ''] = said.split('\n');
    const name = basename(archive, '.tar.gz');
    const place = "tools=1 it's $here";
    const folder = join(root, place, name);
    const flockstep = join(root, 'flockstep');
    const succeeds = (...command: string[]): string => {
      const ended = onBareHost(root, ...command);
      assert.equal(ended.status, 0, `${command.join(' ')}\n${ended.stdout}${ended.stderr}`);
      return ended.stdout;
    };
    succeeds('sh', '-c', 'mkdir "$1" && tar -xzf "$2" -C "$1"', 'sh', place, archive);
    symlinkSync(join(folder, 'bin/flockstep'), flockstep);

    await context.test(
      'the standalone archive unpacks into one directory, and its build reports the minimum glibc version',
      () => {
        assert.match(name, /^flockstep-[0-9.]+-linux-\w+$/);
        assert.deepEqual(readdirSync(join(root, place)), [name]);
        assert.match(requirements, /glibc 2\.\d+ or newer/);
        const licences = ['flockstep', 'node', 'fs-ext', 'ajv', 'exodus-bytes'].map(
          (each) => `licenses/${each}.txt`,
        );
        for (const path of ['share/man/man1/flockstep.1', 'share/python/flockstep.py', ...licences])
          assert.ok(statSync(join(folder, path)).size > 0, path);
      },
    );

    await context.test('the standalone archive includes the manual, with no broken links', () => {
      assert.deepEqual(deadLinksOfPackage(join(folder, 'lib/flockstep')), []);
    });

    await context.test('the minimal test host has no Node, Python or compiler', () => {
      for (const tool of ['node', 'python3', 'cc', 'g++', 'make'])
        assert.notEqual(onBareHost(root, tool, '--version').status, 0, tool);
      assert.equal(succeeds('id', '-u'), '65534\n');
    });

    await context.test(
      'the standalone build runs a job with two masters and reads its results',
      () => {
        mkdirSync(join(root, 'in'));
        for (const input of ['a', 'b', 'c']) writeFileSync(join(root, 'in', input), `${input}\n`);
        const job = ['--input', 'in', '--include', '[ab]', '--output', 'out'];
        succeeds(flockstep, 'run', '--masters', '2', ...job, '--', 'cat', '{}');
        const texts = publishedResults(join(root, 'out')).map(({ record }) => record.stdout.text);
        assert.deepEqual(texts.toSorted(), ['a\n', 'b\n']);
        assert.equal(succeeds(flockstep, 'results', 'out', '--csv').trim().split('\n').length, 3);
        succeeds(flockstep, 'verify', 'out');
        succeeds(flockstep, 'report', 'out');
        succeeds(flockstep, 'gc', 'out');
      },
    );

    await context.test(
      "the standalone build passes the user's environment to commands without adding its own paths",
      () => {
        const command = [flockstep, 'run', '--output', 'env', '--', 'env', '-u', '{}', ':::', 'X'];
        succeeds('PATH=/usr/bin:/bin', 'not.an-identifier=1', ...command);
        const [result] = publishedResults(join(root, 'env'));
        const text = result?.record.stdout.text ?? '';
        assert.match(text, /^not\.an-identifier=1$/m);
        assert.match(text, /^PATH=\/usr\/bin:\/bin$/m);
        assert.ok(!text.includes(name), text);
      },
    );

    await context.test('the standalone launcher contains no paths from the build machine', () => {
      assert.ok(!readFileSync(join(folder, 'bin/flockstep'), 'utf8').includes(repository));
      assert.deepEqual(readdirSync(join(folder, 'lib/flockstep/node_modules/fs-ext/build')), [
        'Release',
      ]);
    });
  },
);
