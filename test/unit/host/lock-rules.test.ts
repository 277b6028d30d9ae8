/** Checks the rules of the lock on a path against the vectors, in TypeScript and in Python. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { findMount, isLocalType, unsafeKind } from '../../../src/host/lock/rules/mounts.ts';
import { LOCK_TTL_MS } from '../../../src/base/records/timing.ts';
import * as names from '../../../src/host/lock/rules/names.ts';
import * as rules from '../../../src/host/lock/rules/protocol.ts';
import { PACKAGE_PATH } from '../../support/python.ts';
import { projectRoot } from '../../tidy/files.ts';

interface Wait {
  readonly waiter: string;
  /** The arguments of `observe`, and how often it is called with them. */
  readonly listings: [names: string[], elapsedMs: number, hasFailed?: boolean, count?: number][];
  /** The age that the server reports after the last listing. */
  readonly ageMs?: number;
  readonly status: rules.ProcessStatus;
  readonly isLocal: boolean;
}

const VECTORS = join(projectRoot, 'test/vectors/lock.json');
const { wait, ...tables } = JSON.parse(readFileSync(VECTORS, 'utf8')) as {
  wait: Wait[];
} & Record<string, unknown[][]>;

const { formatName } = names;
const parse = (name: string) => (names.parseName(name) ?? assert.fail(name)) as names.Held;

/** Each row of a table has the arguments of one of these functions, and then its result. */
const FUNCTIONS: Record<string, (...given: never[]) => unknown> = {
  fields: (name: string) => {
    const state = names.parseName(name);
    if (state === null) return null;
    assert.equal(formatName(state), name);
    if (state.kind === 'free') return [state.token, state.releaser];
    const { token, releaser, beat, silentMs, holder } = state;
    return [token, releaser, beat, silentMs, ...(Object.values(holder) as unknown[])];
  },
  label: names.labelOf,
  holder: (name: string) => names.describeHolder(parse(name).holder),
  listing: (listed: string[]) => {
    const found = names.readListing(listed);
    return typeof found === 'string' ? found : found.map(formatName);
  },
  heartbeatMs: rules.heartbeatMs,
  initialState: (wallMs: number) => formatName(rules.initialState(wallMs)),
  claim: (name: string, by: string) => formatName(rules.claim(parse(name), parse(by).holder)),
  heartbeat: (name: string) => formatName(rules.heartbeat(parse(name))),
  release: (name: string) => formatName(rules.release(parse(name))),
  abandon: (name: string) => formatName(rules.abandon(parse(name))),
  miss: (name: string, listed: string | null) =>
    rules.explainMiss(parse(name), listed === null ? null : parse(listed)),
  mount: (mountinfo: string, device: string) => {
    const mount = findMount(mountinfo, device);
    return mount && unsafeKind(...mount);
  },
  successor: (name: string, listed: string[]) => {
    const found = rules.successorOf(parse(name), listed.map(parse));
    return found && formatName(found);
  },
  isLocal: isLocalType,
};

test('names, transitions and mounts match the vectors', () => {
  assert.deepEqual(Object.keys(tables), Object.keys(FUNCTIONS));
  for (const [name, rows] of Object.entries(tables))
    for (const row of rows)
      assert.deepEqual(
        FUNCTIONS[name]!(...(row.slice(0, -1) as never[])),
        row.at(-1),
        JSON.stringify([name, row]),
      );
});

test("a waiter's decisions match the vectors", () => {
  for (const vector of wait) {
    let watch: rules.Watch | null = null;
    for (const [listed, elapsedMs, hasFailed, count = 1] of vector.listings)
      for (let index = 0; index < count; index += 1)
        watch = rules.observe(watch, listed.map(parse), elapsedMs, hasFailed);
    assert.ok(watch);
    watch = rules.date(watch, vector.ageMs ?? Infinity);
    const { state } = watch;
    const { status, isLocal } = vector;
    const recorded = rules.recordSilence(watch);
    const found = {
      silentMs: watch.silentMs,
      limitMs:
        state.kind === 'held' ? rules.silenceLimitMs(watch, state.holder.ttlMs, isLocal) : null,
      decision: rules.decide(watch, parse(vector.waiter).holder, status, isLocal),
      isOverdue: rules.isOverdue(watch),
      recorded: recorded && formatName(recorded),
    };
    assert.deepEqual({ ...vector, ...found }, vector);
  }
});

test('the longest name fits in a directory entry', () => {
  const { user, host, job } = names.LABEL_LENGTHS;
  const ttlMs = LOCK_TTL_MS.most;
  const nonce = 'f'.repeat(12);
  const name = formatName({
    ...{ kind: 'held', token: 1e15 - 1, releaser: nonce, beat: 2 ** 32, silentMs: ttlMs },
    holder: {
      ...{ ttlMs, user: 'u'.repeat(user), host: 'h'.repeat(host), job: 'j'.repeat(job) },
      ...{ pid: 2 ** 22, startTicks: 1e12 - 1, pidSpace: `${'b'.repeat(16)}-${2 ** 32}` },
      ...{ scope: 'process', nonce },
    },
  });
  assert.ok(name.length <= 255 && names.parseName(name) !== null, `${name.length}`);
});

test('Python gives the same results for all vectors', () => {
  const script = join(projectRoot, 'test/unit/python/lock_vectors.py');
  const env = { ...process.env, PYTHONPATH: PACKAGE_PATH };
  const checked = execFileSync('python3', ['-B', script, VECTORS], { env, encoding: 'utf8' });
  assert.equal(Number(checked), wait.length + Object.values(tables).flat().length);
});
