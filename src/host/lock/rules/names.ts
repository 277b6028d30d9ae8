/**
 * The state of a lock, and the file name that stores it. docs/internals/lock.md specifies the
 * format, and test/vectors/lock.json checks it against python/flockstep/_lock/rules.py.
 */

export interface Holder {
  readonly ttlMs: number;
  readonly user: string;
  readonly host: string;
  /** The batch job, or '' outside one. */
  readonly job: string;
  readonly pid: number;
  readonly startTicks: number;
  /** The boot and the PID namespace in which `pid` is valid, or '' if they are unknown. */
  readonly pidSpace: string;
  /** `command` if the process holds the lock for a command, which can outlive it. */
  readonly scope: 'process' | 'command';
  /** Random, and different for each acquisition. */
  readonly nonce: string;
}

export interface Free {
  readonly kind: 'free';
  readonly token: number;
  /** The nonce of the last holder that released the lock itself, or '' if none has. */
  readonly releaser: string;
}

export interface Held extends Omit<Free, 'kind'> {
  readonly kind: 'held';
  readonly beat: number;
  /** How long waiters that have since given up saw no heartbeat after this one. */
  readonly silentMs: number;
  readonly holder: Holder;
}

export type State = Free | Held;

/** What a directory contains if it has no state that this release can read. */
export type NoState = 'empty' | 'foreign' | 'newer';

/** These limits keep a name within the 255 bytes that file systems allow. */
export const LABEL_LENGTHS = { user: 32, host: 48, job: 32 } as const;

/** Reduces a text to characters that are safe in a file name and on a terminal. */
export const labelOf = (text: string, length: number): string =>
  text.replaceAll(/[^\w.@[\]-]/gu, '_').slice(0, length);

export const formatName = (state: State): string => {
  const common = ['v1', state.kind, state.token, state.releaser];
  if (state.kind === 'free') return common.join(',');
  const { ttlMs, user, host, job, pid, startTicks, pidSpace, scope, nonce } = state.holder;
  const holder = [ttlMs, user, host, job, pid, startTicks, pidSpace, scope, nonce];
  return [...common, state.beat, state.silentMs, ...holder].join(',');
};

const NUMBER = '(0|[1-9][0-9]{0,14})';
const LABEL = String.raw`([\w.@[\]-]*)`;
const NONCE = '[0-9a-f]{12}';
const FREE = new RegExp(`^v1,free,${NUMBER},(${NONCE}|)$`);
const HELD = new RegExp(
  `^v1,held,${NUMBER},(${NONCE}|),${NUMBER},${NUMBER},${NUMBER},${LABEL},${LABEL},${LABEL},` +
    `${NUMBER},${NUMBER},${LABEL},(process|command),(${NONCE})$`,
);
const LATER_VERSION = /^v(?:[2-9]|[1-9][0-9]+),(?:free|held),/;

export const parseName = (name: string): State | null => {
  const [, token, releaser = '', beat, silentMs, ttlMs, ...rest] =
    FREE.exec(name) ?? HELD.exec(name) ?? [];
  if (token === undefined) return null;
  if (beat === undefined) return { kind: 'free', token: Number(token), releaser };
  const [user = '', host = '', job = '', pid, startTicks, pidSpace = '', scope, nonce = ''] = rest;
  return {
    kind: 'held',
    token: Number(token),
    releaser,
    beat: Number(beat),
    silentMs: Number(silentMs),
    holder: {
      ttlMs: Number(ttlMs),
      user,
      host,
      job,
      pid: Number(pid),
      startTicks: Number(startTicks),
      pidSpace,
      scope: scope as Holder['scope'],
      nonce,
    },
  };
};

const compareStates = (left: State, right: State): number => {
  if (left.token !== right.token) return left.token - right.token;
  if (left.kind !== right.kind) return left.kind === 'free' ? 1 : -1;
  if (left.kind === 'free' || right.kind === 'free') return 0;
  return left.beat - right.beat || left.silentMs - right.silentMs;
};

/**
 * The states in a listing, oldest first. A listing that overlaps a rename can show both names or
 * neither, and a copy that was merged into the lock adds its own.
 */
export const readListing = (names: readonly string[]): State[] | NoState => {
  if (names.some((name) => LATER_VERSION.test(name))) return 'newer';
  const states = names.toSorted().flatMap((name) => parseName(name) ?? []);
  if (states.length > 0) return states.toSorted(compareStates);
  return names.length > 0 ? 'foreign' : 'empty';
};

export const describeHolder = ({ user, host, pid, job }: Holder): string =>
  `${user} on ${host} (process ${pid}${job === '' ? '' : `, batch job ${job}`})`;
