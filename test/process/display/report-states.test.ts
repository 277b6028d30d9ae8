/** Tests what `report`, `status` and `why` say about outdated results and interrupted reruns. */
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { gunzipSync } from 'node:zlib';
import type { ReportData } from '../../../src/display/html/data.ts';
import { openBrowser, openReport } from '../../support/browser.ts';
import { command } from '../../support/command.ts';
import { askUntil, flockstep, makeFixture, waitUntil } from '../cli-helpers.ts';
import { missingPrograms, programPath } from '../targets/support.ts';

const JOB = '--output job --workers 1 -- sh step.sh {} ::: 1 2 3 4';

const print = async (cwd: string, line: string): Promise<string> =>
  (await command(line.split(' '), { cwd })).stdout;

/** Runs a job of four items, and then replaces its script. */
const editedJob = async (t: TestContext, script: string): Promise<string> => {
  const { path: cwd } = makeFixture(t, 0);
  writeFileSync(join(cwd, 'step.sh'), 'echo old');
  await print(cwd, `run ${JOB}`);
  writeFileSync(join(cwd, 'step.sh'), script);
  return cwd;
};

const readReport = async (cwd: string): Promise<ReportData> => {
  const [, packed = ''] = /id="data">\s*(\S+)/.exec(await print(cwd, 'report job -o -')) ?? [];
  return JSON.parse(gunzipSync(Buffer.from(packed, 'base64')).toString()) as ReportData;
};

test('the report of a job with outdated results gives the state and reason of each @gate', async (t) => {
  const cwd = await editedJob(t, 'echo new');
  await print(cwd, `run --rerun changed --only 2 ${JOB}`);
  const { state, items, stateTexts } = await readReport(cwd);
  assert.deepEqual([state, items.status], ['outdated', 'sdss']);
  const textsOf = (item: number): unknown[] =>
    [items.state, items.reason].map((column) => stateTexts[column[item] ?? -1]);
  assert.deepEqual(textsOf(0), ['outdated', 'step.sh has changed']);
  assert.deepEqual(textsOf(1), [undefined, undefined]);
  await print(cwd, `run --rerun changed ${JOB}`);
  assert.equal((await readReport(cwd)).state, 'finished');
});

test(
  'the page filters the items that are not up to date',
  { skip: missingPrograms({ chromium: 'chromium' }) },
  async (t) => {
    const cwd = await editedJob(t, 'echo new');
    await print(cwd, `run --rerun changed --only 2 ${JOB}`);
    await print(cwd, 'report job');
    const browser = await openBrowser(programPath('chromium'));
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
    await openReport(page, join(cwd, 'report.html'));
    assert.equal(await page.title(), 'Not up to date: 1 done, 3 outdated or lost');
    await page.selectOption('.tools select', { label: 'outdated or lost' });
    const cells = (name: string): Promise<string[]> =>
      page.locator(`.items td.${name}`).allTextContents();
    assert.deepEqual(await cells('name'), ['1', '3', '4']);
    assert.deepEqual(new Set(await cells('status')), new Set(['outdated']));
    assert.deepEqual(new Set(await cells('reason')), new Set(['step.sh has changed']));
  },
);

/** Its first execution creates `begun`, and waits until the run is draining. */
const PATIENT_SCRIPT = `
  if mkdir begun 2>/dev/null; then
    until grep -rqs '"lifecycle":"draining"' job/.flockstep/registers; do sleep 0.1; done
  fi
  echo new`;

const RERUNS = [
  ['--rerun changed', 'new\nnew\nnew\nnew\n'],
  ['--only 1 --only 2 --only 3 --rerun all', 'new\nnew\nnew\nold\n'],
] as const;

for (const [options, results] of RERUNS)
  test(`every command to resume an interrupted run with ${options} finishes the rerun`, async (t) => {
    const cwd = await editedJob(t, PATIENT_SCRIPT);
    const run = flockstep(t, `run ${options} ${JOB}`.split(' '), { cwd });
    await waitUntil(() => existsSync(join(cwd, 'begun')), 'the first item has begun');
    run.child.kill('SIGTERM');
    assert.equal((await run.ended).status, 75);
    const { resume = '' } = await readReport(cwd);
    assert.ok((await print(cwd, 'why job')).includes(`to resume the rerun: ${resume}`));
    const wordsOf = (line: string): string[] => line.replaceAll("'", '').split(' ').slice(1);
    const [, line = ''] = /^ {2}line +(.*)$/m.exec(await print(cwd, 'status job')) ?? [];
    assert.deepEqual(wordsOf(line).toSorted(), wordsOf(resume).toSorted());
    await command(wordsOf(resume), { cwd });
    assert.equal(await print(cwd, 'results job --print'), results);
    assert.doesNotMatch(await print(cwd, 'why job'), /to resume/);
  });

test('the report gives the error of an item that awaits a retry', async (t) => {
  const { path: cwd } = makeFixture(t, 0);
  writeFileSync(join(cwd, 'step.sh'), '[ "$1" != 2 ] || { echo "no licence" >&2; exit 3; }');
  const run = flockstep(t, `run --retry-delay 1h ${JOB}`.split(' '), { cwd });
  await askUntil(
    () => print(cwd, 'results job --jsonl'),
    (text) => text.trimEnd().split('\n').length === 3,
  );
  run.child.kill('SIGTERM');
  await run.ended;
  const { items, stateTexts, lines } = await readReport(cwd);
  assert.equal(items.status, 'dwdd');
  assert.equal(stateTexts[items.reason[1] ?? -1], 'an attempt failed: exit status 3');
  assert.equal(lines[items.line[1] ?? -1], 'no licence');
});
