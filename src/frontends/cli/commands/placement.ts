/**
 * Prints how many tasks the launcher started, and their run ID. `flockstep.mpi` uses this, so that
 * it need not duplicate launcher detection in Python.
 */
import { isatty } from 'node:tty';
import {
  isInSlurmShell,
  hasLaunchSpecificRunId,
  memberPlacementOf,
} from '../../../jobs/site/launcher.ts';
import { printJson } from '../../terminal/output.ts';

const describePlacement = (): object => {
  const launched = memberPlacementOf(process.env);
  if (launched.kind === 'refused') return { refusal: launched.reason('--masters') };
  if (launched.kind === 'none' || isInSlurmShell(process.env, isatty(0)))
    return { size: 1, run: null };
  const { size, run } = launched.placement;
  return { size, run, isNamed: hasLaunchSpecificRunId(process.env, launched.placement) };
};

export const printPlacement = async (): Promise<number> => {
  await printJson(describePlacement());
  return 0;
};
