/** Runs Debian's Chromium in headless mode, for tests and the manual's screenshots. */
import { chromium, type Browser, type Page } from 'playwright-core';

/** These flags stop the browser from making network requests of its own. */
const QUIETLY = [
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--no-first-run',
];

/** Launches the browser executable at `program`. */
export const openBrowser = (program: string): Promise<Browser> =>
  chromium.launch({
    executablePath: program,
    args: [...QUIETLY, ...(process.getuid?.() === 0 ? ['--no-sandbox'] : [])],
  });

/** Opens a report file, and waits until it is rendered. */
export const openReport = async (page: Page, path: string): Promise<void> => {
  await page.goto(`file://${path}`);
  await page.waitForSelector('html[data-shown]', { state: 'attached', timeout: 60_000 });
};
