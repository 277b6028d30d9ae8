/**
 * Speeds up simulations under the test runner. test/run.mjs preloads it into each test file.
 *
 * To attribute an uncaught error to its test, Node's runner records every promise through an async
 * hook, which takes a quarter of a simulation's time. In test files that run simulations, this
 * module therefore makes the hook record only the tests themselves. An uncaught error then fails
 * the whole file instead of a single test.
 */
import asyncHooks, { AsyncResource, type HookCallbacks } from 'node:async_hooks';

const SIMULATIONS = /\/test\/(model|calls)\/[^/]+$/;

// Remove this preload from Node's options, or a command that runs inside the test's process would
// pass it on to its masters.
process.execArgv = process.execArgv.filter((option) => option !== `--import=${import.meta.url}`);

if (SIMULATIONS.test(process.argv[1] ?? '')) {
  const { createHook } = asyncHooks;
  asyncHooks.createHook = ({ init }: HookCallbacks) =>
    createHook({
      init: (id, type, trigger, resource) => {
        if (resource instanceof AsyncResource) init?.(id, type, trigger, resource);
      },
    });
  // The runner captures `createHook` when it loads, so the original can be restored afterwards.
  await import('node:test');
  asyncHooks.createHook = createHook;
}
