/**
 * A test program whose masters hand out sequential ticket numbers. The counter is persisted in the
 * job.
 */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  defineProcedure,
  openHost,
  runMaster,
  type CallResult,
  type Calls,
  type MasterOptions,
  type MasterOutcome,
} from 'flockstep';
import { control, hostOptions, masterOptions, type Dirs } from './options.ts';

const object = (properties: object): object => ({
  type: 'object',
  additionalProperties: false,
  required: Object.keys(properties),
  properties,
});

/**
 * Runs one master, which calls itself to take `count` tickets. It then completes the job, or stops
 * immediately if `stops` is set.
 */
export const takeTickets = async (
  dirs: Dirs,
  count: number,
  { stops }: { stops: boolean },
): Promise<{ answer: CallResult | null; outcome: MasterOutcome }> => {
  // The first item waits for the reply, because the call would be aborted if the job ended first.
  const answered = join(dirs.path, 'answered');
  rmSync(answered, { force: true });
  const options: MasterOptions = {
    ...masterOptions(1, 0),
    workers: 1,
    command: ['sh', '-c', 'until [ -e "$1" ]; do sleep 0.05; done; cat "$0"', '{}', answered],
  };
  const tickets = await defineProcedure({
    name: 'tickets.take',
    effect: 'journal',
    arguments: object({ count: { type: 'integer', minimum: 1 } }),
    result: object({ first: { type: 'integer' } }),
    initialState: { next: 0 },
    decide: (state, args) => ({
      outcome: { ok: true, result: { first: (state as { next: number }).next } },
      effect: { taken: (args as { count: number }).count },
    }),
    reduce: (state, effect) => ({
      next: (state as { next: number }).next + (effect as { taken: number }).taken,
    }),
  });
  const drain = new AbortController();
  let answer: CallResult | null = null;
  const take = async (calls: Calls): Promise<void> => {
    answer = await calls.call(0, 'tickets.take', { count });
    if (stops) drain.abort();
    writeFileSync(answered, '');
  };
  const outcome = await runMaster(options, await openHost(hostOptions(dirs), options), {
    ...control(),
    drain: drain.signal,
    calls: { procedures: [tickets], outbox: {}, onOpen: (calls) => void take(calls) },
  });
  return { answer, outcome };
};
