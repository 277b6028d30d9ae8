/**
 * When preloaded with `--import`, makes a program fail if a timer is still pending once its event
 * loop has drained. Such a timer does not keep the process alive, but it would leak in a
 * long-running process.
 */
import { createHook } from 'node:async_hooks';

const timers = new Map<number, string>();

createHook({
  init: (id, type) => {
    if (type === 'Timeout') timers.set(id, new Error('a timer is left').stack ?? '');
  },
  destroy: (id) => void timers.delete(id),
}).enable();

// Node calls the destroy hooks one turn after a timer has ended.
process.once('beforeExit', () =>
  setImmediate(() => {
    const left = [...timers.values()].filter((stack) => stack.includes('/dist/library/'));
    if (left.length === 0) return;
    process.stderr.write(`${left.join('\n')}\n`);
    process.exitCode = 1;
  }),
);
