/**
 * Simulates a job on many hosts in virtual time, using crowd.ts. The masters start, renew the
 * proof, lose several hosts at once, admit new ones and finish, all with the default timeouts.
 */
import assert from 'node:assert/strict';
import { longestPauseMs } from '../../bench/busy-figures.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { Crowd, SERVER, eventsOf } from './crowd.ts';

export interface HundredsPlan {
  readonly masters: number;
  readonly lost: number;
  readonly joining: number;
  readonly items: number;
  readonly itemMs: number;
}

export interface HundredsFigures {
  readonly endedMs: number;
  /**
   * The fraction of time for which the surviving original masters were busy, from the start of the
   * first command to the end of the last.
   */
  readonly busyShare: number;
  /** The longest time in which no master started a command. */
  readonly pauseMs: number;
}

/**
 * Plans enough items to outlast the view change, so that any gap between command starts is caused
 * by the masters.
 */
export const planFor = (masters: number): HundredsPlan => {
  const scaled = (count: number): number => Math.ceil((count * masters) / 256);
  return { masters, lost: scaled(20), joining: scaled(50), items: scaled(10_000), itemMs: 4_000 };
};

/** Shorter than the default, so that a renewal happens while items are still running. */
const RENEW_MS = 20_000;

/** Starts counting the calls that reach the server, by operation. */
const countCalls = ({ faults }: SimulatedWorld): Map<string, number> => {
  const calls = new Map<string, number>();
  const queuedMs = faults.queuedMs.bind(faults);
  faults.queuedMs = (atMs, operation) => {
    const kind = operation ?? 'lock file or other';
    calls.set(kind, (calls.get(kind) ?? 0) + 1);
    return queuedMs(atMs, operation);
  };
  return calls;
};

export const runHundreds = (
  { masters, lost, joining, ...work }: HundredsPlan,
  tell: (line: string) => void,
): Promise<HundredsFigures> =>
  simulate({ seed: 256, clients: masters + joining, faults: SERVER }, async (world) => {
    const calls = countCalls(world);
    const crowd = new Crowd(world, { ...work, options: { renewIntervalMs: RENEW_MS } });
    const reach = async (what: string, reached: Promise<void>): Promise<void> => {
      await reached;
      const kinds = [...calls].map(([kind, count]) => `${kind} ${count}`).toSorted();
      tell(
        `${(world.now / 1000).toFixed(1)} s: ${what}; ${crowd.starts.length} commands; ${kinds.join(', ')}`,
      );
      calls.clear();
    };
    const founders = crowd.found(masters);
    await reach('all have met', crowd.reported(founders, 'joined'));
    await reach('the lock is proved', crowd.reported(founders, 'qualified'));
    await reach('the inputs are added', crowd.reported(founders, 'imported'));
    await reach('the proof is renewed', crowd.reported(founders, 'renewed'));
    for (const each of founders) assert.equal(eventsOf(each, 'renewed')[0]?.verified, true);
    // Pick victims from across the view, so that the survivors' ranks change.
    const step = Math.floor(masters / lost);
    const victims = Array.from({ length: lost }, (_, index) => 3 + index * step);
    for (const victim of victims) founders[victim]?.master.kill();
    const joiners = crowd.join(joining);
    await reach('the next view stands', crowd.reported(joiners, 'joined'));
    await reach('its lock is proved', crowd.reported(joiners, 'qualified'));
    await reach('all have ended', crowd.ended());
    const { starts, starters } = crowd;
    const ran = starters.filter((client) => client < masters && !victims.includes(client)).length;
    const spanMs = (starts.at(-1) ?? 0) + work.itemMs - (starts[0] ?? 0);
    const busyShare = (ran * work.itemMs) / (spanMs * (masters - lost));
    const pauseMs = longestPauseMs(starts);
    const pause = `longest pause in starts ${(pauseMs / 1000).toFixed(1)} s`;
    tell(`the surviving founders were ${(100 * busyShare).toFixed(1)} % busy; ${pause}`);
    assert.deepEqual(
      eventsOf(founders[0], 'view').map(({ evicted, joined }) => [evicted.length, joined.length]),
      [[lost, joining]],
    );
    return { endedMs: world.now, busyShare, pauseMs };
  });
