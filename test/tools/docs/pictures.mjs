// Makes the pictures of the manual from a real run: npm run build && node test/tools/docs/pictures.mjs
//
//   docs/pictures/report.png: the beginning of a report
import { execFile } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { programPath } from '../../../dist/test/process/targets/support.js';
import { openBrowser, openReport } from '../../../dist/test/support/browser.js';

const path = (name) => fileURLToPath(new URL(`../../../docs/${name}`, import.meta.url));
const main = path('../dist/src/cli/main.js');

const ITEMS = 240;
/** Some take long, some fail, each for one of two reasons. */
const SOLVER = `#!/bin/sh
n=$(cat "$1")
sleep 0.$(( (n * 37) % 60 + 10 ))
case $n in
*9) echo "line $n: unknown logic QF_UFLRA" >&2; exit 1 ;;
*23) echo "out of memory after $n clauses" >&2; exit 2 ;;
esac
echo "sat, $((n * 7919 % 997)) conflicts"
`;

const ground = mkdtempSync(join(tmpdir(), 'solvers-'));
const flockstep = async (...words) => {
  try {
    await promisify(execFile)(process.execPath, [main, ...words], { cwd: ground });
  } catch (error) {
    // 1: items failed, as they must.
    if (error.code !== 1) throw error;
  }
};

let browser;
try {
  mkdirSync(join(ground, 'cases'));
  for (let index = 1; index <= ITEMS; index++)
    writeFileSync(join(ground, 'cases', `case-${index}.smt2`), `${index}\n`);
  writeFileSync(join(ground, 'solve'), SOLVER);
  chmodSync(join(ground, 'solve'), 0o755);
  const sizes = ['--masters', '2', '--workers', '4', '--max-attempts', '1'];
  await flockstep('run', '--input', 'cases', ...sizes, '--', './solve', '{}');
  await flockstep('report');
  browser = await openBrowser(programPath('chromium'));
  const page = await browser.newPage({ viewport: { width: 1000, height: 880 } });
  await openReport(page, join(ground, 'report.html'));
  mkdirSync(path('pictures'), { recursive: true });
  await page.screenshot({ path: path('pictures/report.png') });
} finally {
  await browser?.close();
  rmSync(ground, { recursive: true, force: true, maxRetries: 5 });
}
