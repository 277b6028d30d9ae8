import { setTimeout as sleep } from 'node:timers/promises';

/** The limit is generous, because it only matters when a test fails. */
export const waitUntil = async (
  condition: () => boolean | Promise<boolean>,
  what: string,
  limitMs = 60_000,
): Promise<void> => {
  const deadline = performance.now() + limitMs;
  for (let pauseMs = 2; !(await condition()); pauseMs = Math.min(pauseMs + 1, 20)) {
    if (performance.now() > deadline) throw new Error(`gave up waiting for ${what}`);
    await sleep(pauseMs);
  }
};
