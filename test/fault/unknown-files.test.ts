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
    const { stderr } = await shell.expect(1, `${MAKES} --max-attempts 2 --joblog log`, ...WRITE);
    assert.deepEqual(
      shell.lines('log').map((line) => line.split('\t')[6]),
      ['1', 'Exitval'],
    );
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

  it('a quota that only the declared paths exceed uses up no attempt', async (context) => {
    const shell = new Shell(context);
    const line = [
      `${MAKES} --max-attempts 1`,
      'echo {} 2>/dev/null >res/{}',
      ':::',
      'ann',
    ] as const;
    failCalls(shell, 'write fail EDQUOT * /res/');
    assert.match((await shell.expect(75, ...line)).stderr, /res has no space \(EDQUOT\)/);
    shell.before = undefined;
    await shell.expect(0, ...line);
    assert.deepEqual(shell.lines('res/ann'), ['ann']);
  });

  it('a script that reports a full disk is not done, although it exits with 0', async (context) => {
    const shell = new Shell(context);
    const line = [MAKES, 'echo {} | LC_ALL=C dd of=res/{}; true', ':::', 'ann'] as const;
    failCalls(shell, 'write fail ENOSPC * /res/');
    await shell.expect(75, ...line);
    shell.before = undefined;
    await shell.expect(0, ...line);
    assert.deepEqual(shell.lines('res/ann'), ['ann']);
  });

  it('a script that reports an exceeded quota under {out} is not done either', async (context) => {
    const shell = new Shell(context);
    const script = 'echo {} | LC_ALL=C dd of={out}/data; true';
    const line = ['run --output job --export final', script, ':::', 'ann'] as const;
    failCalls(shell, 'write fail EDQUOT * /out/data$');
    await shell.expect(75, ...line);
    shell.before = undefined;
    await shell.expect(0, ...line);
    assert.deepEqual(shell.lines('final/ann/data'), ['ann']);
  });

  it('a script may report that another disk is full', async (context) => {
    const script = 'LC_ALL=C /bin/echo >/dev/full; echo {} >res/{}';
    await new Shell(context).expect(0, MAKES, script, ':::', 'ann');
  });

  it('declared paths that are read-only from the start stop the run, and fail no item', async (context) => {
    const shell = new Shell(context);
    const options = `${MAKES} --max-attempts 1 --member-ttl 6`;
    const line = [options, 'echo {} >res/{}', ':::', 'ann', 'bob'] as const;
    shell.write('res/other', '');
    failCalls(shell, `change fail EROFS * =${shell.path}/res/*`);
    assert.match((await shell.expect(69, ...line)).stderr, /res: EROFS/);
    shell.before = undefined;
    await shell.expect(0, ...line);
    assert.deepEqual(shell.lines('res/bob'), ['bob']);
  });

  it('a read-only place of one input fails only its item', async (context) => {
    const shell = new Shell(context);
    for (const name of ['frozen/ann', 'open/bob']) shell.write(name, '');
    failCalls(shell, `change fail EROFS * =${shell.path}/frozen/*`);
    await shell.expect(
      1,
      'run --makes {}.out',
      'echo made >{}.out',
      ':::',
      'frozen/ann',
      'open/bob',
    );
    assert.deepEqual(shell.lines('open/bob.out'), ['made']);
  });

  it('a command that fails is not resumed on a damaged file that must stay', async (context) => {
    const shell = new Shell(context);
    failCalls(shell, 'write drop EDQUOT 1! /target$');
    const script = 'ln -sf ../target res/{}; [ -e target ] || { echo data >target; exit 1; }';
    assert.match((await shell.expect(1, MAKES, script, ':::', 'ann')).stderr, /data may be lost/);
  });

  it('a FIFO, a link and a read-only file work as declared paths', async (context) => {
    const shell = new Shell(context);
    const script =
      'case {} in fifo) mkfifo res/{};; link) echo >target; ln -s ../target res/{};; ' +
      '*) echo >res/{}; chmod 444 res/{};; esac; echo >>starts';
    for (let run = 0; run < 2; run += 1)
      await shell.expect(0, MAKES, script, ':::', 'fifo', 'link', 'protected');
    assert.equal(shell.lines('starts').length, 3);
  });

  it('a run finds another place for its pipes if TMPDIR cannot hold FIFOs', async (context) => {
    const shell = new Shell(context);
    const refuse = `case $3 in ${shell.path}/*) touch refused; exit 1;; esac`;
    shell.write(
      'bin/mkfifo',
      `#!/bin/sh\ncd ${shell.path}\n${refuse}\nexec /usr/bin/mkfifo "$@"\n`,
    );
    shell.before = 'chmod +x bin/mkfifo; export PATH=$PWD/bin:$PATH TMPDIR=$PWD';
    assert.equal((await shell.expect(0, 'run --print', 'echo {}', ':::', 'ann')).stdout, 'ann\n');
    assert.ok(readdirSync(shell.path).includes('refused'));
  });
});
