/**
 * Tests the delays injected by the fault shim, an LD_PRELOAD library that intercepts system calls.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { describe, test } from 'node:test';
import { shimForSuite, shimMissing } from './shim.ts';

const DELAY_MS = 300;

/** Prints the milliseconds that one `open` takes while a handled signal arrives every 10 ms. */
const PROGRAM = `
import os, signal, time
signal.signal(signal.SIGALRM, lambda *_: None)
signal.setitimer(signal.ITIMER_REAL, 0.01, 0.01)
began = time.monotonic()
os.open("/dev/zero", os.O_RDONLY)
signal.setitimer(signal.ITIMER_REAL, 0)
print((time.monotonic() - began) * 1000)
`;

describe('the fault shim', { skip: shimMissing }, () => {
  const shim = shimForSuite();

  test('a signal does not shorten an injected delay', () => {
    shim.set([`open delay ${DELAY_MS} 1 /dev/zero$`]);
    const env = { ...process.env, ...shim.environment };
    const tookMs = Number(execFileSync('python3', ['-c', PROGRAM], { env, encoding: 'utf8' }));
    assert.deepEqual(shim.struck(), ['open delay /dev/zero']);
    assert.ok(tookMs >= DELAY_MS, `the call returned after ${tookMs} ms`);
  });
});
