/**
 * Tests `report`: how a browser displays the HTML file, and that other files are left unchanged.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import type { Page } from 'playwright-core';
import { packReport } from '../../../src/display/html/columns.ts';
import { renderReportPage } from '../../../src/display/html/page.ts';
import type { ItemResult } from '../../../src/jobs/reader/results/item-result.ts';
import { NOT_MEASURED } from '../../../src/jobs/reader/results/measures.ts';
import { openBrowser, openReport } from '../../support/browser.ts';
import { golden } from '../../support/golden.ts';
import { command } from '../../support/command.ts';
import { makeFixture, type Ended, type Fixture } from '../cli-helpers.ts';
import { missingPrograms, programPath, repository } from '../targets/support.ts';

const skip = missingPrograms({ chromium: 'chromium' });

const HOSTILE = '<img src=x onerror=alert(1)>.txt';
/**
 * Further item names and outputs, each of which has a special meaning in HTML, JavaScript or a
 * terminal.
 */
const ODD = ['</script><script>alert(2)</script>', 'a\u2028b', 'c\u001b[31md', '<!--', '$&$1'];

const runJob = async (t: TestContext): Promise<Fixture> => {
  const fixture = makeFixture(t, 0);
  const write = (name: string, text: string): void =>
    writeFileSync(join(fixture.input, name), text);
  write(HOSTILE, `printf '%s\\n' '${ODD[0]}'`);
  for (const [index, name] of ODD.entries())
    write(name.replaceAll('/', '_'), `printf '%b\\n' 'odd \\377\\001 ${index}'`);
  for (let index = 1; index <= 12; index++)
    write(`case-${index}`, `echo result ${index}; sleep 0.0${index}`);
  write('bad-1', 'echo "line 1: cannot open /tmp/1" >&2; exit 3');
  write('bad-2', 'echo "line 22: cannot open /tmp/2" >&2; exit 3');
  const words = ['run', '--input', fixture.input, '--output', fixture.output, '--workers', '2'];
  const ended = await command([...words, '--max-attempts', '2', '--', 'sh', '{}']);
  assert.equal(ended.status, 1, ended.stderr);
  return fixture;
};

const report = ({ path }: Fixture, ...words: readonly string[]): Promise<Ended> =>
  command(['report', ...words], { cwd: path });

interface Shown {
  readonly page: Page;
  /** The page's requests, console messages, errors and dialogs. */
  readonly noise: readonly string[];
}

const show = async (t: TestContext, path: string): Promise<Shown> => {
  const browser = await openBrowser(programPath('chromium'));
  t.after(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
  const noise: string[] = [];
  page.on('request', (request) => void noise.push(`request ${request.url().slice(0, 200)}`));
  page.on('console', (message) => void noise.push(`console ${message.text()}`));
  page.on('pageerror', (error) => void noise.push(`error ${error.message}`));
  page.on('dialog', (dialog) => {
    noise.push(`dialog ${dialog.message()}`);
    void dialog.dismiss();
  });
  await openReport(page, path);
  return { page, noise };
};

const namesIn = (page: Page): Promise<string[]> => page.locator('.items td.name').allTextContents();

test(
  'the HTML report shows item names as plain text and makes no network requests',
  { skip },
  async (t) => {
    const fixture = await runJob(t);
    const ended = await report(fixture, 'out');
    assert.equal(ended.status, 0, ended.stderr);
    const file = join(fixture.path, 'report.html');
    const { page, noise } = await show(t, file);
    assert.equal(await page.title(), 'Finished: 18 done, 2 failed');
    assert.equal(await page.locator('h1').textContent(), 'Finished: 18 done, 2 failed');
    const names = await namesIn(page);
    assert.ok(names.includes(HOSTILE), names.join('\n'));
    for (const name of ['a?b', 'c?[31md', '<!--', '$&$1']) assert.ok(names.includes(name), name);
    assert.equal(await page.locator('img').count(), 0);
    const causes = await page.locator('#causes tbody tr').allTextContents();
    assert.deepEqual(causes.length, 1, 'both failures have one cause');
    assert.match(causes[0] ?? '', /^2exit status 3: line N: cannot open …/);

    await page.setViewportSize({ width: 1200, height: 900 });
    const cut = await page.evaluate(
      `[...document.querySelectorAll('.items td:is(.name, .line)')]
        .filter((cell) => cell.scrollWidth > cell.clientWidth || cell.getBoundingClientRect().right > 1200)
        .map((cell) => cell.textContent)`,
    );
    assert.deepEqual(cut, [], 'names and last lines are whole');

    await page.fill('#search', 'case result');
    assert.equal(await page.locator('.tools output').textContent(), '12 of 20 items');
    await page.click('.items th button:text-is("item")');
    assert.deepEqual((await namesIn(page)).slice(0, 2), ['case-1', 'case-2']);
    await page.click('.items th button:text-is("item")');
    assert.deepEqual((await namesIn(page)).slice(0, 3), ['case-12', 'case-11', 'case-10']);
    assert.equal(await page.locator('.items th.name').getAttribute('aria-sort'), 'descending');
    await page.focus('.items');
    for (const key of ['ArrowDown', 'ArrowDown']) await page.keyboard.press(key);
    assert.equal(await page.locator('[aria-selected=true] td.name').textContent(), 'case-11');
    assert.match((await page.locator('.details').textContent()) ?? '', /flockstep logs .* case-11/);

    await page.click('#causes button');
    assert.equal(await page.locator('.tools output').textContent(), '2 of 20 items');
    assert.deepEqual(noise, [`request file://${file}`]);
    // The content security policy must block any script that is not part of the report.
    await page.evaluate(
      `document.body.append(Object.assign(document.createElement('script'), { text: 'document.title = "run"' }))`,
    );
    assert.equal(await page.title(), 'Finished: 18 done, 2 failed');
  },
);

const ITEMS = 100_000;

/** Generates results that resemble an overnight job on 50 hosts with 16 workers each. */
const manyResults = (): ItemResult[] => {
  const free = new Float64Array(800);
  return Array.from({ length: ITEMS }, (_, index) => {
    const lane = index % free.length;
    const durationMs = 500 + ((index * 7919) % 60_000);
    const startedAt = 1_700_000_000_000 + (free[lane] ?? 0);
    free[lane] = (free[lane] ?? 0) + durationMs + 5;
    const isFailed = index % 97 === 0;
    return {
      origin: null,
      current: true,
      superseded: false,
      ...NOT_MEASURED,
      item: index.toString(16).padStart(64, '0'),
      content: '',
      parameters: [],
      signal: null,
      name: `family-${index % 37}/case-${index}.smt2`,
      status: isFailed ? 'failed' : 'done',

      reason: isFailed ? 'exit status 1' : '',
      exitStatus: isFailed ? 1 : 0,
      cause: null,
      memoryPerItemBytes: null,
      timeoutMs: null,
      timedOut: false,
      finding: null,
      startedAt,
      durationMs,
      attempts: 1,
      host: `node${lane % 50}`,
      worker: Math.floor(lane / 50),
      stdoutBytes: 9,
      stderrBytes: 0,
      path: null,
      lastLine: isFailed ? `error in line ${index}` : `sat after ${(index * 31) % 99_991} steps`,
    } as const;
  });
};

test(
  `an HTML report with ${ITEMS} items is searchable and renders only the visible rows`,
  { skip },
  async (t) => {
    const fixture = makeFixture(t, 0);
    const file = join(fixture.path, 'many.html');
    const facts = {
      attempts: [],
      madeAt: 1_700_100_000_000,
      place: '/out',
      state: 'finished',
    } as const;
    const reported = { events: () => [], commands: [], machines: [], proof: '' };
    const data = packReport({ ...facts, ...reported, results: manyResults() });
    const page = readFileSync(join(repository, 'dist/src/report/page.html'), 'utf8');
    const text = await renderReportPage(page, data);
    assert.ok(text.length < 5_000_000, `${text.length} bytes`);
    writeFileSync(file, text);
    const { page: tab } = await show(t, file);
    const assertFewRows = async (): Promise<void> => {
      const rows = await tab.locator('.items td.name').count();
      assert.ok(rows > 0 && rows < 200, `${rows} rows`);
    };
    await assertFewRows();
    await tab.fill('#search', 'case-70 sat');
    assert.match(
      (await tab.locator('.tools output').textContent()) ?? '',
      /^1,\d+ of 100,000 items$/,
    );
    await assertFewRows();
  },
);

test('report overwrites an earlier report, needs --yes to overwrite other files, and treats - as stdout @gate', async (t) => {
  const fixture = await runJob(t);
  const path = join(fixture.path, 'report.html');
  writeFileSync(path, 'my thesis');
  const refused = await report(fixture, 'out');
  assert.equal(refused.status, 2);
  golden(t, refused.stderr);
  assert.equal(readFileSync(path, 'utf8'), 'my thesis');
  assert.equal((await report(fixture, 'out', '--yes')).status, 0);
  const first = readFileSync(path, 'utf8');
  assert.match(first, /^<!doctype html>[\s\S]*<\/html>\n$/);
  assert.ok(!first.includes('case-1') && !first.includes('onerror'), 'names are packed');
  assert.equal((await report(fixture, fixture.output)).status, 0, 'it replaces its own');
  assert.notEqual(readFileSync(path, 'utf8'), first);
  const printed = await report(fixture, 'out', '-o', '-');
  assert.match(
    printed.stdout,
    /^<!doctype html>[\s\S]*<title>Finished: 18 done, 2 failed<\/title>/,
  );
  assert.equal(printed.stderr, '');
  const folder = join(fixture.path, 'folder');
  mkdirSync(folder);
  assert.equal((await report(fixture, 'out', '-o', folder)).status, 2);
  assert.equal((await report(fixture, 'out', '-o', 'no/such/place.html')).status, 69);
  assert.equal((await report(fixture, fixture.input)).status, 69, 'no job there');
  const left = readdirSync(fixture.path).filter((name) => name.startsWith('.'));
  assert.deepEqual(left, [], 'no part of a file is left');
});
