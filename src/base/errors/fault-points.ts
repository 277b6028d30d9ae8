/**
 * Deliberate bugs that a test can switch on, to show that the test would catch them.
 *
 * No option or environment variable enables them. They can only be enabled by code that is
 * preloaded before the program (test/support/inject-faults.ts). The list is stored on `globalThis`,
 * because a bundled program shares no modules with that code.
 */
export type FaultPoint =
  | 'create-once-replaces'
  | 'damaged-transaction-skipped'
  | 'failed-sync-retried'
  | 'no-data-sync'
  | 'no-failure-sync'
  | 'no-name-sync'
  | 'no-probation'
  | 'no-replay'
  | 'no-second-scan'
  | 'no-stage-sync'
  | 'no-table-sync'
  | 'older-result-kept'
  | 'older-table-line-kept'
  | 'publish-before-commit'
  | 'publish-without-proof'
  | 'report-before-commit'
  | 'table-synced-last'
  | 'token-reused';

const injected = Reflect.get(globalThis, Symbol.for('flockstep.faultPoints')) as
  readonly FaultPoint[] | undefined;

export const isFaultInjected = (point: FaultPoint): boolean => injected?.includes(point) === true;
