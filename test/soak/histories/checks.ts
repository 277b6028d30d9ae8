/** Checks a history's record against what flockstep promises. Each check returns its violations. */
import { EXIT_MS_MAX } from './plan.ts';
import { TICK_MS, type Entry } from './witness.ts';

const isFault = (entry: Entry, ...kinds: string[]): boolean =>
  entry.event === 'fault-begins' && kinds.includes(entry.words[0] ?? '');

/**
 * Whether another master took the item of `start`, given the entries after it. A master may release
 * an item without starting it, and then only a gap between the tokens shows its lease.
 */
const wasTakenOver = (start: Entry, later: readonly Entry[]): boolean => {
  const tokenOf = ({ words }: Entry): number => Number(words[2]);
  const restarts = later.filter(
    ({ event, words: [item] }) => event === 'start' && item === start.words[0],
  );
  const [next = start] = restarts;
  return restarts.some(({ host }) => host !== start.host) || tokenOf(next) > tokenOf(start) + 1;
};

/**
 * A command may be cut short only if its host dies, the user stops the job, or another master takes
 * its item.
 */
export const findNeedlessKills = (entries: readonly Entry[]): string[] =>
  entries.flatMap((entry, at) => {
    if (entry.event !== 'start') return [];
    const [item, attempt] = entry.words;
    const later = entries.slice(at + 1);
    const explains = (each: Entry): boolean =>
      (each.event === 'end' && each.words[1] === attempt) ||
      isFault(each, 'kill') ||
      each.event === 'stop';
    const isExplained =
      later.some((each) => each.host === entry.host && explains(each)) ||
      wasTakenOver(entry, later);
    return isExplained ? [] : [`attempt ${attempt} at item ${item} was killed without cause`];
  });

/** Once work has begun, one of `signs` must be seen every `idleMsMax` while a host is healthy. */
export const findStandstill = (
  entries: readonly Entry[],
  idleMsMax: number,
  signs: readonly string[],
): string[] => {
  const beginsAt = entries.findIndex(({ event }) => event === 'start');
  let idleMs = 0;
  for (const { event, words } of beginsAt === -1 ? [] : entries.slice(beginsAt)) {
    if (event === 'tick') idleMs = words[0] === 'healthy' ? idleMs + TICK_MS : 0;
    if (signs.includes(event)) idleMs = 0;
    if (idleMs > idleMsMax)
      return [`nothing ran for ${idleMs / 1000} s, although a host could work`];
  }
  return [];
};

/** A program must exit soon after a stop, whatever it is waiting for. */
export const findIgnoredStops = (entries: readonly Entry[]): string[] =>
  entries.flatMap(({ host, event }, at) => {
    if (event !== 'stop') return [];
    const later = entries.slice(at);
    const exitsAt = later.findIndex((each) => each.host === host && each.event === 'exit');
    const ticks = later
      .slice(0, exitsAt === -1 ? undefined : exitsAt)
      .filter((each) => each.event === 'tick');
    return ticks.length * TICK_MS > EXIT_MS_MAX ? [`the program on ${host} ignored a stop`] : [];
  });

export interface Excuse {
  readonly status: number;
  /** One of these must have struck the program's host while it ran. */
  readonly faults?: readonly string[];
  /** Or this must hold for the whole history. */
  readonly condition?: (entries: readonly Entry[]) => boolean;
}

/** Whether an item has started again after an attempt at it had ended. */
export const hasRerun = (entries: readonly Entry[]): boolean =>
  entries.some(
    ({ event, words: [item] }, at) =>
      event === 'end' &&
      entries.slice(at).some((later) => later.event === 'start' && later.words[0] === item),
  );

/**
 * A program may fail only with one of the `excuses`, or if its host's mount fails before it has
 * begun to work, because an error at startup is reported at once.
 */
export const findNeedlessFailures = (
  entries: readonly Entry[],
  excuses: readonly Excuse[],
): string[] =>
  entries.flatMap(({ host, event, words: [status] }, at) => {
    if (event !== 'exit' || status === '0') return [];
    const own = entries.slice(0, at).filter((each) => each.host === host);
    const run = own.slice(own.findLastIndex((each) => each.event === 'launch'));
    const startedAt = run.findIndex((each) => each.event === 'start');
    const startup = startedAt === -1 ? run : run.slice(0, startedAt);
    const isExcused =
      run.some((each) => isFault(each, 'kill') || each.event === 'stop') ||
      startup.some((each) => isFault(each, 'errors', 'remount', 'full-disk')) ||
      excuses.some(
        ({ faults = [], condition, ...excuse }) =>
          status === `${excuse.status}` &&
          (run.some((each) => isFault(each, ...faults)) || condition?.(entries)),
      );
    return isExcused ? [] : [`the program on ${host} exited with ${status} without cause`];
  });

/** Blocks that ended without an error must have run one after another, with rising tokens. */
export const findOverlaps = (entries: readonly Entry[]): string[] => {
  const keyOf = ({ host, words }: Entry): string => `${host} ${words[0]}`;
  const successes = new Set(entries.filter(({ event }) => event === 'succeed').map(keyOf));
  const violations = successes.size === 0 ? ['no block succeeded'] : [];
  let holder: Entry | null = null;
  let lastToken = 0;
  for (const entry of entries.filter((each) => successes.has(keyOf(each)))) {
    if (entry.event === 'leave') holder = null;
    if (entry.event !== 'enter') continue;
    const token = Number(entry.words[0]);
    if (holder !== null) violations.push(`${keyOf(entry)} entered during ${keyOf(holder)}`);
    if (token <= lastToken) violations.push(`token ${token} follows ${lastToken}`);
    [holder, lastToken] = [entry, token];
  }
  return violations;
};

/** `text` must be the complete output of one attempt of work.sh. */
export const findDamage = (text: string, item: number, rows: number): string[] => {
  const [attempt] = text.split(' ');
  const expected = Array.from({ length: rows }, (_, row) => `${attempt} ${item} ${row + 1}\n`);
  return text === expected.join('') ? [] : [`the output of item ${item} is damaged:\n${text}`];
};
