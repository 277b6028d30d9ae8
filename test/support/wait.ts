import { setTimeout as sleep } from 'node:timers/promises';

const COSTLY_PAUSE_MAX_MS = 200;

/**
 * Polls until `condition` holds. The time limit is generous, because it matters only when a test
 * fails. An expensive condition, such as one that reads a job, is polled less often, to leave CPU
 * time for the job.
 */
export const waitUntil = async (
  condition: () => boolean | Promise<boolean>,
  what: string,
  limitMs = 60_000,
): Promise<void> => {
  const deadline = performance.now() + limitMs;
  for (let pauseMs = 2; ; pauseMs = Math.min(pauseMs + 1, 20)) {
    const askedAtMs = performance.now();
    if (await condition()) return;
    const costMs = performance.now() - askedAtMs;
    if (performance.now() > deadline) throw new Error(`gave up waiting for ${what}`);
    await sleep(Math.max(pauseMs, Math.min(3 * costMs, COSTLY_PAUSE_MAX_MS)));
  }
};
