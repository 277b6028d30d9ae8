/**
 * Checks that the exit status of each request command, such as `stop` or `cancel`, matches its
 * effect in a recorded history. Uses none of the code under test.
 */
import assert from 'node:assert/strict';
import type { Command, History, LogEntry, Master, Phase, Step } from './requests-history.ts';

export interface Bounds {
  /** The longest delay before a host sees a new file name. */
  readonly visibilityMs: number;
  /**
   * The time within which masters must obey a stored request, even if the command that stored it
   * never exits with status 0 to confirm it.
   */
  readonly obeyedWithinMs: number;
}

type Stored = LogEntry & { readonly command: Command };

const storedIn = ({ log }: History): Stored[] =>
  log.filter((entry): entry is Stored => entry.command !== null);

const reported = ({ command: { name, intent, end }, position, atMs }: Stored): string =>
  `${name} (${intent.kind}, stored as ${position} at ${atMs.toFixed(0)}, ` +
  `status ${end?.status} at ${end?.atMs.toFixed(0)})`;

const confirmedAtMs = ({ command: { end } }: Stored): number =>
  end?.status === 0 ? end.atMs : Infinity;

const assertStoredOnce = ({ commands, log }: History): void => {
  for (const command of commands) {
    const status = command.end?.status;
    const count = log.filter((entry) => entry.command === command).length;
    const isUnknown = status === 76 || status === 'killed';
    const allowed = status === 0 || status === 1 ? [1] : isUnknown ? [0, 1] : [0];
    assert.ok(
      allowed.includes(count),
      `${command.name} (${command.intent.kind}) has status ${status}, and is stored ${count} times`,
    );
  }
};

/**
 * Asserts that no item starts while stopped or paused. A stop applies to the masters that started
 * before it. A pause lasts until a resume or a stop.
 */
const assertNoStarts = (history: History, { obeyedWithinMs }: Bounds): void => {
  for (const entry of storedIn(history)) {
    const { kind } = entry.command.intent;
    const fromMs = Math.min(confirmedAtMs(entry), entry.atMs + obeyedWithinMs);
    const ending = history.log.find(
      (later) => later.position > entry.position && /^(resume|stop)$/.test(later.kind),
    );
    for (const { master, atMs } of history.starts.filter((start) => start.atMs > fromMs)) {
      const isStopped = kind.startsWith('stop') && master.beganAtMs < entry.atMs;
      const isPaused = kind === 'pause' && atMs < (ending?.atMs ?? Infinity);
      assert.ok(
        !isStopped && !isPaused,
        `${master.name} started a command at ${atMs.toFixed(0)}, after ${reported(entry)}`,
      );
    }
  }
};

/**
 * A master may lift a pause only when the job is finished, so each item must have been finished at
 * some earlier point.
 */
const assertPausesEndWithJob = ({ log, steps }: History): void => {
  for (const { kind, atMs, position } of log.filter(({ command }) => command === null)) {
    if (kind === 'open') continue;
    assert.equal(kind, 'resume', `no command has stored request ${position}`);
    const openedAtMs = log.findLast((each) => each.kind === 'open' && each.atMs < atMs)?.atMs ?? 0;
    for (const [item, all] of steps) {
      const first = all.findLastIndex((step) => step.atMs <= openedAtMs);
      const since = all.slice(Math.max(0, first)).filter((step) => step.atMs <= atMs);
      assert.ok(
        first < 0 || since.some(({ phase }) => phase !== 'open'),
        `a master ended the pause at ${atMs.toFixed(0)}, while ${item} was open`,
      );
    }
  }
};

/**
 * The ledger operations that each kind of request causes. Only a request or a run's options may
 * cause them.
 */
const EFFECTS: Readonly<Record<string, readonly string[]>> = {
  cancel: ['cancel'],
  retry: ['again'],
  add: ['add'],
  'add-retry': ['add', 'again'],
};

/** Whether the request has nothing to do for an item in this state. */
const isIdleOn = ({ command, selection }: Stored, state: Step | undefined): boolean => {
  const phase: Phase = state?.phase ?? 'absent';
  const { kind } = command.intent;
  if (kind === 'add') return phase !== 'absent';
  if (kind === 'add-retry') return phase !== 'absent' && phase !== 'failed';
  // An item that was missing from the last complete input listing is set aside, and is not retried.
  if (kind === 'retry') return phase !== 'failed' || (state?.selection ?? 0) < selection;
  return phase === 'failed' || phase === 'lost' || (phase === 'done' && command.end?.status !== 0);
};

/**
 * Checks that the requests are linearizable for one item. Each request must take effect at a single
 * point in the item's steps, in log order, after it was stored and before `dueAtMs`. Every step
 * that needs a request must be matched by one.
 */
const isExplained = (
  steps: readonly Step[],
  requests: readonly Stored[],
  rules: { needsRequest: (step: Step) => boolean; dueAtMs: (request: Stored) => number },
): boolean => {
  const tried = new Set<string>();
  const search = (taken: number, served: number): boolean => {
    if (tried.has(`${taken} ${served}`)) return false;
    tried.add(`${taken} ${served}`);
    const [state, next, request] = [steps[taken - 1], steps[taken], requests[served]];
    if (next !== undefined && !rules.needsRequest(next) && search(taken + 1, served)) return true;
    if (request === undefined) return next === undefined;
    const dueAtMs = rules.dueAtMs(request);
    if ((next?.atMs ?? Infinity) < request.atMs || (state?.atMs ?? 0) > dueAtMs) return false;
    if (isIdleOn(request, state) && search(taken, served + 1)) return true;
    const isEffect = EFFECTS[request.command.intent.kind]?.includes(next?.kind ?? '') === true;
    return isEffect && (next?.atMs ?? 0) <= dueAtMs && search(taken + 1, served + 1);
  };
  return search(0, 0);
};

const assertItemEffects = (history: History, inputs: readonly string[], bounds: Bounds): void => {
  const stored = storedIn(history);
  const openedAtMs = Math.max(...[...history.shards.values()].map((shard) => shard.openedAtMs));
  // Until a master has opened every shard, a command leaves its request to the next run.
  const dueAtMs = (request: Stored): number =>
    request.atMs > openedAtMs + bounds.visibilityMs ? confirmedAtMs(request) : Infinity;
  const retrying = history.masters.filter(({ retriesFailed }) => retriesFailed);
  const named = stored.flatMap(({ command }) => command.intent.items ?? []);
  for (const item of new Set([...history.steps.keys(), ...named])) {
    const steps = history.steps.get(item) ?? [];
    const requests = stored.filter(
      ({ command: { intent } }) => intent.kind === 'retry' || intent.items?.includes(item) === true,
    );
    const needsRequest = (step: Step): boolean => {
      if (step.kind === 'add') return !inputs.includes(item);
      if (step.kind !== 'again') return step.kind === 'cancel';
      // A run with --retry-failed reopens an item when it takes the item into its selection.
      const isNewlyListed = step.selection > (steps[steps.indexOf(step) - 1]?.selection ?? 0);
      return !isNewlyListed || !retrying.some(({ incarnations }) => incarnations.has(step.writer));
    };
    if (isExplained(steps, requests, { needsRequest, dueAtMs })) continue;
    const happened = steps.map(({ kind, atMs, phase }) => `${atMs.toFixed(0)} ${kind}: ${phase}`);
    assert.fail(
      `the requests do not explain item ${item.slice(0, 8)}: ${happened.join(', ')}\n` +
        requests.map(reported).join('\n'),
    );
  }
};

/**
 * Errors that concurrent starts, stalls and deaths of masters can cause, regardless of any request.
 */
const AMONG_MASTERS = ['E_EVICTED', 'E_RENDEZVOUS', 'E_IN_USE'];

const assertHonestEnd = (history: History, master: Master, { visibilityMs }: Bounds): void => {
  const { name, beganAtMs, end } = master;
  assert.ok(end !== null, `${name} has ended`);
  if (end.outcome === 'killed' || end.outcome.error === null) return;
  const { code, message } = end.outcome.error;
  // A stop that reaches one master before the first view also calls off the start of its peers.
  const peers = history.masters.filter((each) => each.start === master.start);
  const firstStartMs = Math.min(...peers.map((each) => each.beganAtMs));
  const isStopped = history.log.some(
    ({ kind, atMs }) => kind === 'stop' && atMs > firstStartMs - visibilityMs && atMs < end.atMs,
  );
  const wasFull = history.fullDisks.some((atMs) => atMs < end.atMs);
  assert.ok(
    AMONG_MASTERS.includes(code) ||
      (code === 'E_INTERRUPTED' && isStopped) ||
      (wasFull && code === 'E_NO_SPACE'),
    `${name} began at ${beganAtMs.toFixed(0)}, and ended at ${end.atMs.toFixed(0)} with ${code}: ${message}`,
  );
};

/**
 * Runs all checks. `inputs` holds the keys of the items that a run finds without `add`. The history
 * must end with a run without faults.
 */
export const judge = (history: History, inputs: readonly string[], bounds: Bounds): void => {
  assertStoredOnce(history);
  assertNoStarts(history, bounds);
  assertPausesEndWithJob(history);
  assertItemEffects(history, inputs, bounds);
  for (const master of history.masters) assertHonestEnd(history, master, bounds);
};
