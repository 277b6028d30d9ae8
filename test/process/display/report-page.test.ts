/** Uses the HTML report in a browser: at two widths, with the keyboard, and on large and troubled jobs. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, describe, test, type TestContext } from 'node:test';
import type { Browser, Page } from 'playwright-core';
import type { MasterPorts } from '../../../src/base/ports/master.ts';
import { packReport } from '../../../src/display/html/columns.ts';
import { renderReportPage } from '../../../src/display/html/page.ts';
import type { ItemResult } from '../../../src/jobs/reader/results/item-result.ts';
import { buildResultRow } from '../../../src/jobs/reader/results/rows.ts';
import { NO_SKEW, simulate, type SimulatedWorld } from '../../../src/testing/sim/index.ts';
import { startMaster } from '../../model/cluster.ts';
import { openBrowser, openReport } from '../../support/browser.ts';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { overriding } from '../../support/overriding.ts';
import { outcomesOf, putInputs } from '../../support/simulated.ts';
import { missingPrograms, programPath, repository } from '../targets/support.ts';

const BEGAN = 1_700_000_000_000;
const LANES = 16;

let browser: Promise<Browser> | undefined;

const open = async (t: TestContext, file: string, width = 1280): Promise<Page> => {
  browser ??= openBrowser(programPath('chromium'));
  const page = await (await browser).newPage({ viewport: { width, height: 900 } });
  const errors: string[] = [];
  page.on('pageerror', ({ message }) => errors.push(message));
  t.after(async () => {
    await page.close();
    assert.deepEqual(errors, []);
  });
  await openReport(page, file);
  return page;
};

/** Writes the report of done items that ran back to back on the 16 workers of 4 hosts. */
const writeReport = async (t: TestContext, items: Partial<ItemResult>[]): Promise<string> => {
  const results = items.map((item, index) => ({
    ...buildResultRow(index.toString(16).padStart(64, '0'), { status: 'done', path: null }),
    exitStatus: 0,
    attempts: 1,
    startedAt: BEGAN + 1000 * Math.floor(index / LANES),
    durationMs: 990 + (index % 10),
    host: `node${index % 4}`,
    worker: Math.floor((index % LANES) / 4),
    ...item,
  }));
  const job = { madeAt: BEGAN + 86_400_000, place: '/out', state: 'finished', proof: '' } as const;
  const records = { attempts: [], events: () => [], commands: [], machines: [] };
  const template = readFileSync(join(repository, 'dist/src/report/page.html'), 'utf8');
  const file = join(temporaryDirectory(t), 'report.html');
  writeFileSync(
    file,
    await renderReportPage(template, packReport({ ...job, ...records, results })),
  );
  return file;
};

const named = (count: number, nameOf: (number: number) => string): Partial<ItemResult>[] =>
  Array.from({ length: count }, (_, index) => ({ name: nameOf(index + 1) }));

const fieldsOf = (values: Record<string, string>): NonNullable<ItemResult['fields']> =>
  Object.entries(values).map(([name, text]) => ({ name, text, json: text }));

const cells = (page: Page, column: string): Promise<string[]> =>
  page.locator(`.items td.${column}`).allTextContents();

/** The texts of the first row's cells that begin inside the window and are not cut off by CSS. */
const readableCells = (page: Page): Promise<string[]> =>
  page.evaluate(`[...document.querySelector('#row-0').cells].filter((cell) => {
    const { left, width } = cell.getBoundingClientRect();
    return width > 0 && left >= 0 && left < innerWidth - 60 && cell.scrollWidth <= cell.clientWidth;
  }).map((cell) => cell.textContent)`);

const focused = (page: Page): Promise<string> =>
  page.evaluate('document.activeElement.className || document.activeElement.tagName');

/** Simulated workers do not report when a command began, which the timeline needs. */
const withStartTimes = (ports: MasterPorts): MasterPorts => ({
  ...ports,
  workers: (...job) => {
    const pool = ports.workers(...job);
    return overriding(pool, {
      start: (events) =>
        pool.start({
          ...events,
          result: (result) =>
            events.result({ ...result, startedAt: ports.clock.wall() - result.durationMs }),
        }),
    });
  },
});

/** Copies a simulated job to a real output directory, with its virtual file times. */
const saveJob = ({ files }: SimulatedWorld, output: string): void => {
  files.put('shared/flockstep.json', Buffer.from('{"schema":"flockstep-directory-v1"}\n'));
  for (const path of files.paths().filter((each) => !each.startsWith('input/'))) {
    const node = files.truth(path);
    if (node?.kind !== 'file') continue;
    const target = join(output, path.replace(/^shared/, '.flockstep').replace(/^output/, ''));
    const { value, atMs } = node.content.latest;
    const time = new Date(NO_SKEW.wallMs + atMs);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, value);
    utimesSync(target, time, time);
  }
};

describe('the report in a browser', { skip: missingPrograms({ chromium: 'chromium' }) }, () => {
  after(async () => (await browser)?.close());

  test('a copied logs command keeps the spaces of a name', async (t) => {
    const page = await open(t, await writeReport(t, [{ name: 'a  b' }, { name: 'a b' }]));
    assert.deepEqual(await page.locator('.items td.name').allInnerTexts(), ['a  b', 'a b']);
    await page.click('#row-0');
    await page.locator('.details code').selectText();
    assert.equal(await page.evaluate('getSelection().toString()'), "flockstep logs /out 'a  b'");
  });

  test('names stay visible and distinct, and results within reach, at any width', async (t) => {
    const name = (number: number): string =>
      `projects/sequencing-2026/batch-${number % 2}/patient_${number >> 1}/aligned.sorted.bam`;
    const lastLine = 'mapped 98%';
    const fields = fieldsOf({ reads: '1', mapped: '2', duplicates: '3', coverage: '4' });
    const items = named(12, name).map((item) => ({ ...item, lastLine, fields }));
    const file = await writeReport(t, items);
    for (const width of [1280, 400]) {
      const page = await open(t, file, width);
      const [first = '', ...others] = await cells(page, 'name');
      assert.equal(new Set([first, ...others]).size, 12);
      assert.deepEqual((await readableCells(page)).slice(0, 3), [first, 'done', lastLine]);
      await page.click('.items th button:text-is("took")');
      await page.evaluate('document.querySelector(".pane").scrollLeft = 10_000');
      assert.equal((await readableCells(page))[0], (await cells(page, 'name'))[0]);
      assert.ok(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'));
    }
  });

  test('counts keep all their digits, and omitted fields are mentioned', async (t) => {
    const numbers = { reads: '123456789012', p: '1.2345678901234e-12' };
    const others = Array.from({ length: 28 }, (_, index) => [`f${index + 3}`, '1']);
    const fields = fieldsOf({ ...numbers, ...Object.fromEntries(others) });
    const page = await open(t, await writeReport(t, [{ name: 'a', fields }]));
    assert.deepEqual((await readableCells(page)).slice(3, 5), ['123456789012', '1.2345…e-12']);
    assert.match(
      await page.innerText('.omitted'),
      /f25, .* flockstep results \/out --csv --fields$/,
    );
  });

  test('the focus follows a link, and survives the button that had it', async (t) => {
    const items = named(20, String).map((item) => ({ ...item, host: `node${item.name}` }));
    const page = await open(t, await writeReport(t, items));
    for (const button of ['#times button', '#hosts td button', '.chips button']) {
      await page.locator(button).first().press('Enter');
      assert.equal(await focused(page), 'items', button);
    }
    await page.press('#hosts > button', 'Enter');
    assert.equal(await focused(page), 'TR');
  });

  test('a double click resets the chart of workers, and a single click shows the item', async (t) => {
    const page = await open(t, await writeReport(t, named(160, String)));
    await page.clock.install();
    const chart = page.locator('#timeline .u-over');
    const position = { x: 30, y: 5 };
    const pointedItem = async (): Promise<string> => {
      await chart.hover({ position: { x: 40, y: 5 } });
      await chart.hover({ position });
      return page.innerText('.readout');
    };
    const whole = await pointedItem();
    await page.press('#timeline .chart', '+');
    assert.notEqual(await pointedItem(), whole);
    const top = await page.evaluate('scrollY');
    await chart.dblclick({ position });
    await page.clock.runFor(2_000);
    assert.equal(await page.evaluate('scrollY'), top);
    assert.equal(await pointedItem(), whole);
    await chart.click({ position });
    await page.clock.runFor(2_000);
    assert.equal(await page.innerText('[aria-selected=true] .name'), '1');
  });

  test('a job of 20 000 items can be searched, sorted and read to its end', async (t) => {
    const items = named(20_000, (number) => `sample ${number}`).toReversed();
    const failure = { status: 'failed', reason: 'exit status 3', lastLine: 'no licence' } as const;
    const page = await open(t, await writeReport(t, items.with(7, { ...items[7], ...failure })));
    assert.equal(await page.title(), 'Finished: 19,999 done, 1 failed');
    await page.press('.items', 'End');
    assert.equal(await page.innerText('[aria-selected=true] .name'), 'sample 1');
    assert.ok((await cells(page, 'name')).length < 100);
    await page.fill('#search', 'sample 5');
    assert.equal((await cells(page, 'name'))[0], 'sample 5');
    await page.fill('#search', '');
    await page.click('.items th button:text-is("status")');
    assert.equal((await cells(page, 'name'))[0], 'sample 19993');
    await page.click('#hosts td button');
    assert.equal(await page.innerText('.tools output'), '5,000 of 20,000 items');
  });

  test('a job of three hosts shows the master that it lost, and who took over', async (t) => {
    const cwd = temporaryDirectory(t);
    await simulate({ seed: 1, clients: 3 }, async (world) => {
      putInputs(world, 30);
      const [root, lost, survivor] = [0, 1, 2].map((rank) =>
        startMaster(world, {
          client: rank,
          command: () => ({ stdout: 'done', durationMs: 4_000 }),
          options: { size: 3, rank, feedback: false },
          around: withStartTimes,
        }),
      );
      await world.sleep(6_000);
      lost?.master.kill();
      await outcomesOf([root!, survivor!]);
      saveJob(world, join(cwd, 'job'));
    });
    const { status, stderr } = await command(['report', 'job'], { cwd });
    assert.equal(status, 0, stderr);
    for (const width of [1280, 400]) {
      const page = await open(t, join(cwd, 'report.html'), width);
      assert.equal(await page.title(), 'Finished: all 30 items done');
      const timeline = await page.innerText('#timeline');
      assert.match(timeline, /master lost/);
      assert.match(
        timeline,
        /1 master on host-1 stopped responding; \d items claimed on host-1 had/,
      );
      assert.match(await page.innerText('#run'), /proved between 2 hosts/);
      assert.equal(await page.locator('#hosts tbody tr').count(), 3);
      await page.click('#hosts button:text-is("host-1")');
      assert.equal(await page.innerText('.tools output'), '2 of 30 items');
      assert.ok(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'));
    }
  });
});
