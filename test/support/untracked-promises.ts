/**
 * test/run.mjs preloads this. Node's runner tracks every promise to attribute an
 * uncaught error to a test, which takes a sixth of a simulation's time. The files of test/model run
 * without that: an uncaught error fails the whole file, and they cannot use `describe`.
 */
import asyncHooks from 'node:async_hooks';

if (/\/model\/[^/]+\.test\.js$/.test(process.argv[1] ?? '')) {
  const untracked: asyncHooks.AsyncHook = { enable: () => untracked, disable: () => untracked };
  const { createHook } = asyncHooks;
  asyncHooks.createHook = () => untracked;
  await import('node:test');
  asyncHooks.createHook = createHook;
  // The runner prints such an error without its trace.
  process.on('uncaughtExceptionMonitor', (error) => console.error(error));
  process.on('unhandledRejection', (error) => console.error(error));
}
