/** A file that the job has recorded does not count as unchanged once the user may not read it. */
import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Shell } from '../pipeline-helpers.ts';

const SCRIPT = 'sh tool.sh; sh bin/tool.sh; cat ref/genome lanes/*.fq >res/{}';
const RUN = ['run --output job --makes res/{}', SCRIPT, ':::', 'ann'] as const;
/** Without these capabilities, root obeys the mode of a file. */
const OBEY_MODES = 'exec setpriv --bounding-set=-dac_override,-dac_read_search "$@"';

/** What is closed, and the recorded path that can then not be compared. */
const CLOSED_PATHS = {
  'tool.sh': 'tool.sh',
  bin: 'bin/tool.sh',
  ref: 'ref/genome',
  lanes: 'lanes/*.fq',
  res: 'res/ann',
};

test('a run fails if it may not read a recorded file, and status names that file', async (t) => {
  const shell = new Shell(t);
  if (process.getuid?.() === 0) shell.before = OBEY_MODES;
  for (const name of ['tool.sh', 'bin/tool.sh', 'ref/genome', 'lanes/1.fq']) shell.write(name, ':');
  await shell.expect(0, ...RUN);
  for (const [closed, recorded] of Object.entries(CLOSED_PATHS)) {
    chmodSync(join(shell.path, closed), 0);
    try {
      const { stdout } = await shell.expect(0, 'status job');
      assert.ok(stdout.includes(`not checked (no permission): ${recorded}`), stdout);
      const { stderr } = await shell.expect(69, ...RUN);
      assert.ok(stderr.includes(`${recorded}: EACCES`), stderr);
      await shell.expect(69, 'results job --csv');
      const later = await shell.expect(69, 'run --from job --output later -- true');
      assert.ok(later.stderr.includes(`${recorded}: EACCES`), later.stderr);
    } finally {
      chmodSync(join(shell.path, closed), 0o755);
    }
    assert.match((await shell.expect(0, ...RUN)).stderr, /1 item done already/);
  }
});

test('a run fails too if only the other masters reach its end', async (t) => {
  const shell = new Shell(t);
  if (process.getuid?.() === 0) shell.before = OBEY_MODES;
  const run = ['run --masters 2 --output job --makes res/{}', 'cat ref/genome >res/{}'] as const;
  shell.write('ref/genome', 'ACGT');
  await shell.expect(0, ...run, ':::', 'ann');
  for (const closed of ['ref', 'res']) {
    chmodSync(join(shell.path, closed), 0);
    try {
      await shell.expect(69, ...run, ':::', 'ann');
    } finally {
      chmodSync(join(shell.path, closed), 0o755);
    }
  }
});

test('a closed path is no obstacle once the job does not use it any more', async (t) => {
  const shell = new Shell(t);
  if (process.getuid?.() === 0) shell.before = OBEY_MODES;
  for (const name of ['ann/reads', 'bob/reads', 'old/ref', 'new/ref'])
    shell.write(name, `${name}\n`);
  const run = (status: number, options: string, reference: string, ...samples: string[]) =>
    shell.expect(
      status,
      `run --output job --makes {}/result ${options}`,
      `cat ${reference} {}/reads >{}/result`,
      ':::',
      ...samples,
    );
  await run(0, '--quiet', 'old/ref', 'ann', 'bob');
  const setMode = (name: string, mode: number) => chmodSync(join(shell.path, name), mode);
  try {
    setMode('bob', 0);
    await run(69, '--dry-run', 'old/ref', 'ann', 'bob');
    await run(0, '--dry-run', 'old/ref', 'ann');
    await run(0, '--quiet', 'old/ref', 'ann');
    await shell.expect(0, 'results job --csv');
    setMode('old', 0);
    await run(69, '--rerun changed', 'old/ref', 'ann');
    await run(0, '--rerun changed', 'new/ref', 'ann');
    assert.deepEqual(shell.lines('ann/result'), ['ann/reads', 'new/ref']);
  } finally {
    for (const name of ['bob', 'old']) setMode(name, 0o755);
  }
});
