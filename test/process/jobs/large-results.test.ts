/** Tests the listing that `results` caches for large jobs, with real files and a real terminal. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readdirSync, truncateSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { makeLargeJob } from '../../../bench/large-job.ts';
import { openJob } from '../../../src/jobs/reader/open.ts';
import { STORED_ROWS_MIN } from '../../../src/jobs/reader/results/job-listing.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { skipUnlessLong } from '../../support/long.ts';
import { capture, CLI } from '../../support/processes.ts';
import { command as inProcess } from '../../support/command.ts';

test("results caches a large job's listing and reuses it until the job changes", async (t) => {
  const cwd = temporaryDirectory(t);
  const output = await makeLargeJob(cwd, { items: STORED_ROWS_MIN + 1, done: STORED_ROWS_MIN });
  const dir = join(output, '.flockstep');
  const listing = join(dir, layout.listing((await openJob(dir, '')).view.epoch));
  const ask = async (line: string, status = 0): Promise<string> => {
    const ended = await inProcess(line.split(' '), { cwd });
    assert.equal(ended.status, status, ended.stderr);
    assert.ok(!ended.stderr.includes('\r'), 'only a terminal shows progress');
    return ended.stdout;
  };
  const names = Array.from({ length: STORED_ROWS_MIN }, (_, index) => index + 1);
  const rows = names.map((name) => `${name}\tresult of ${name}\n`).join('');
  assert.equal(await ask('results out --columns input,last'), rows);
  assert.equal(await ask('results out --columns input,last'), rows);
  assert.match(await ask(`inspect ${listing}`), /results cache: the rows/);
  const derived = join(dirname(listing), 'summaries/0');
  const files = ['.jsonl', '.checkpoint'].map((end) =>
    join(derived, readdirSync(derived).find((name) => name.endsWith(end)) ?? end),
  );
  assert.match(
    await ask(`inspect ${files.join(' ')}`),
    /changed items in shard 0.*all items in shard 0/s,
  );
  await ask(`cancel out ${STORED_ROWS_MIN + 1}`);
  assert.equal(await ask('results out --failed --columns input'), `${STORED_ROWS_MIN + 1}\n`);
  truncateSync(listing, 100_000);
  await ask(`inspect ${listing}`, 1);
});

// The progress line appears only after a second of reading, so this test needs a large job.
// unit/frontends/reading-line.test.ts tests the line in detail.
test(
  'results shows progress on a terminal and erases it afterwards',
  { skip: skipUnlessLong },
  async (t) => {
    const cwd = temporaryDirectory(t);
    await makeLargeJob(cwd, { items: 100_000 });
    const command = `"${process.execPath}" "${CLI}" results out --csv >rows.csv`;
    const env = { ...process.env, TERM: 'xterm', SHELL: '/bin/sh' };
    const child = spawn('script', ['-qec', command, '/dev/null'], { cwd, env });
    t.after(() => child.kill());
    const { stdout } = await capture(child).ended;
    assert.match(stdout, /reading the job: \d+ items \(\d+%\)/);
    assert.ok(stdout.endsWith('\r\u001b[K') && !stdout.includes('\n'));
  },
);
