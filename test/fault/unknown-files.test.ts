/** A file that returns I/O errors is taken neither for written, nor for unchanged or absent. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { Shell } from '../process/pipeline-helpers.ts';
import { shimForSuite, shimMissing } from './shim.ts';

const MAKES = 'run --output job --makes res/{}';
/** Like many programs, it skips output that exists. */
const WRITE = ['echo >>starts; [ -e res/{} ] || echo whole >res/{}', ':::', 'ann'] as const;

describe('a file whose state is unknown', { skip: shimMissing, concurrency: 2 }, () => {
  const shim = shimForSuite();

  const failCalls = (shell: Shell, ...rules: string[]): void => {
    const variables = Object.entries(shim.alone(join(shell.path, '.rules'), rules));
    shell.before = `export ${variables.map(([name, value]) => `${name}='${value}'`).join(' ')}`;
  };

  const withFailingSync = (context: TestContext, fault: string): Shell => {
    const shell = new Shell(context);
    failCalls(shell, `fsync fail ${fault} /res/ann$`);
    return shell;
  };

  for (const errno of ['EIO', 'EDQUOT'])
    it(`a declared file whose sync fails with ${errno} is made again from nothing @mutants`, async (context) => {
      const shell = withFailingSync(context, `${errno} 1`);
      await shell.expect(0, `${MAKES} --max-attempts 1`, ...WRITE);
      assert.equal(shell.lines('starts').length, 2);
      assert.deepEqual(readdirSync(join(shell.path, 'res')), ['ann']);
    });

  it('a lasting error on a declared file uses up the attempts of its item', async (context) => {
    const shell = withFailingSync(context, 'EIO *');
    const { stderr } = await shell.expect(1, `${MAKES} --max-attempts 2`, ...WRITE);
    assert.match(stderr, /ann: sync res\/ann: EIO/);
    assert.equal(shell.lines('starts').length, 3);
  });

  it('a failed sync deletes no file that the command has moved in @mutants', async (context) => {
    const shell = withFailingSync(context, 'EIO 1');
    shell.write('raw/ann', 'only copy\n');
    const { stderr } = await shell.expect(1, MAKES, 'mv raw/{} res/{}', ':::', 'ann');
    assert.match(stderr, /remove res\/ann before/);
    assert.deepEqual(shell.lines('res/ann'), ['only copy']);
  });

  it('a damaged file that cannot be deleted fails its item at once', async (context) => {
    const shell = new Shell(context);
    failCalls(shell, 'fsync fail EIO 1 /ann/part$', 'unlink fail EIO * /ann/part$');
    const script = 'mkdir -p res/{}; [ -e res/{}/part ] || echo >res/{}/part; date +%N >res/{}/end';
    assert.match((await shell.expect(1, MAKES, script, ':::', 'ann')).stderr, /res\/ann\/part/);
  });

  it('a file system that cannot sync still takes declared files', async (context) => {
    const shell = withFailingSync(context, 'EINVAL *');
    await shell.expect(0, MAKES, ...WRITE);
    assert.equal(shell.lines('starts').length, 1);
  });

  it('an edited script that cannot be read stops the run', async (context) => {
    const shell = new Shell(context);
    const line = ['run --rerun changed', 'sh tool.sh {}', ':::', 'ann'] as const;
    shell.write('tool.sh', 'echo old');
    await shell.expect(0, ...line);
    shell.write('tool.sh', 'echo new');
    failCalls(shell, 'read fail EIO * /tool.sh$');
    assert.match((await shell.expect(69, ...line)).stderr, /tool\.sh: EIO/);
  });

  it('gc deletes nothing while a record gives ESTALE @mutants', async (context) => {
    const shell = new Shell(context);
    for (const name of ['ann', 'bob'])
      await shell.expect(0, 'run --output job', 'echo {} >{out}/file', ':::', name);
    failCalls(shell, 'read fail ESTALE * /job/results/');
    assert.match((await shell.expect(69, 'gc --yes --replaced job')).stderr, /ESTALE/);
    shell.before = undefined;
    await shell.expect(0, 'results job --all --export final');
    assert.deepEqual(shell.lines('final/ann/file'), ['ann']);
  });
});
