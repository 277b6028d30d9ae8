/**
 * Handles the CPU binding that an MPI launcher applies to this master, and which its commands
 * inherit. Open MPI binds by default, to a single core if there are only one or two tasks. Version
 * 4 exports its options as variables, so a default binding can be distinguished from the user's
 * choice and undone. Version 5 does not, so flockstep only warns.
 */
import { spawnSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import type { Environment } from '../../base/records/environment.ts';
import { affinityOf } from '../../host/process/affinity.ts';
import { locateProgram } from '../../host/process/locate-program.ts';
import { readProcessEnvironment } from '../../host/process/process-group.ts';
import { processState } from '../../host/process/process-table.ts';
import { LAUNCHERS, type Launched } from './launcher.ts';

/** Matches the variables that Open MPI 4 sets if the user has chosen a binding or a mapping. */
const USER_BINDING_VARIABLE =
  /^OMPI_MCA_(hwloc_base_(bind|cpu_|slot_)|orte_rankfile|rmaps_(?!.*oversubscribe))/;

/**
 * Returns the CPUs that the launcher's own process on this host may use. That process is the
 * nearest ancestor without the launcher's rank variable in its environment.
 */
const launcherAffinity = (launched: Launched): readonly number[] => {
  if (launched.kind !== 'task' || launched.placement.localSize === null) return [];
  const rankVariable = LAUNCHERS.find(({ name }) => name === launched.placement.launcher)?.rank;
  let pid = process.ppid;
  while (readProcessEnvironment(pid).some((variable) => variable.startsWith(`${rankVariable}=`)))
    pid = processState(pid)?.parent ?? 0;
  return affinityOf(pid);
};

/**
 * The total number of CPUs available to this host's masters, assuming that each is bound to the
 * same number.
 */
export const boundCpus = (launched: Launched): number => {
  const own = availableParallelism();
  const masters = launched.kind === 'task' ? (launched.placement.localSize ?? 1) : 1;
  return masters === 1
    ? own
    : Math.max(own, Math.min(own * masters, launcherAffinity(launched).length));
};

/**
 * Undoes Open MPI's default binding where possible. Returns a warning if a binding remains that
 * leaves CPUs unused, and otherwise null.
 */
export const undoDefaultBinding = (environment: Environment, launched: Launched): string | null => {
  if (launched.kind !== 'task' || launched.placement.launcher !== 'Open MPI') return null;
  const isVersion4 = environment['OMPI_MCA_orte_bound_at_launch'] !== undefined;
  if (!isVersion4 && environment['PRTE_LAUNCHED'] === undefined) return null;
  if (Object.keys(environment).some((name) => USER_BINDING_VARIABLE.test(name))) return null;
  const launcherCpus = launcherAffinity(launched);
  if (launcherCpus.length <= availableParallelism()) return null;
  const taskset = isVersion4 ? locateProgram('taskset').file : null;
  if (taskset !== null)
    spawnSync(taskset, ['-a', '-c', '-p', launcherCpus.join(), `${process.pid}`], {
      stdio: 'ignore',
    });
  const bound = boundCpus(launched);
  return bound >= launcherCpus.length
    ? null
    : `mpirun has bound the masters of this host and their commands to ${bound} of ${launcherCpus.length} ` +
        'CPUs; `mpirun --bind-to none` makes all CPUs available';
};
