/**
 * Lists the correct group programs that are tested without faults. Consecutive seeds cycle through
 * them, and the first cycle runs a brief version of each.
 */
import { BACKLOGS } from './backlogs.ts';
import { FARMS } from './farms.ts';
import { JOINERS } from './joiners.ts';
import { NEIGHBOURS } from './neighbours.ts';
import { POLLER } from './poller.ts';
import type { Draw, Program } from './stage.ts';

export const PROGRAMS = [...FARMS, ...NEIGHBOURS, POLLER, ...JOINERS, ...BACKLOGS];

export const drawProgram = (seed: number): Draw => ({
  seed,
  program: PROGRAMS.at((seed - 1) % PROGRAMS.length) as Program,
  isBrief: seed <= PROGRAMS.length,
});
