/** Turns a lease into what a worker needs to run its command. */
import { spoolLimitsOf } from './output-limits.ts';
import { resolve } from 'node:path';
import { attemptNumber } from '../ledger/rules/lease.ts';
import type { Lease } from '../ledger/ledger.ts';
import { itemContentOf } from '../ledger/rules/requests.ts';
import type { Assignment } from '../../base/ports/workers.ts';
import {
  commandEnvironment,
  commandExpander,
  withAbsolutePaths,
  type CommandValues,
} from '../template/expansion.ts';
import { resolveVerbatim } from '../template/working-directory.ts';
import type { ResourceAdmission } from './admission.ts';
import { enforcesMemory, limitsOf } from './attempt-limits.ts';
import type { WorkContext } from './context.ts';

/**
 * Builds an assignment, or returns why the item cannot run. `input.copy` is a private copy of the
 * input file, which the command gets instead of `input.path`. `input.shared` holds the `--with`
 * paths. `out` is the attempt's staging directory for `{out}`, if it has one.
 */
export type AssignmentBuilder = (
  lease: Lease,
  input: Pick<CommandValues, 'path' | 'shared'> & {
    readonly copy?: string;
  },
  out: string | null,
) => Assignment | { readonly refusal: string };

export const createAssignmentBuilder = (
  { corpus, options, pool, dependencies, workload }: WorkContext,
  admission: ResourceAdmission | null,
): AssignmentBuilder => {
  const namesFile = dependencies?.port.namesFile ?? ((): boolean => false);
  const expand = commandExpander(options, namesFile);
  const { here = '.' } = options;
  const spoolLimits = spoolLimitsOf(options);
  return (lease, { path, copy, shared }, out) => {
    const scratch = pool.scratch?.() ?? null;
    const values = {
      path: copy ?? path,
      ...(copy !== undefined && { original: path }),
      out: workload.outOf(lease, out),
      scratch,
      shared,
      id: itemContentOf(lease),
      inherited: options.inherited,
      ...lease,
    };
    const needs = options.needs?.of(lease.parameters ?? []);
    const expansion = needs !== undefined && 'refusal' in needs ? needs : expand(values);
    if ('refusal' in expansion) return expansion;
    const directory = corpus.spool?.(lease.item, lease.token);
    const { memoryBytes, timeoutMs } = limitsOf(lease, options);
    const workdir =
      expansion.directory === undefined ? null : resolveVerbatim(here, expansion.directory);
    const environment = commandEnvironment(
      workdir === null ? values : withAbsolutePaths(values, here, namesFile),
      lease.token,
    );
    if (workdir !== null) environment['PWD'] = resolve(workdir);
    environment['FLOCKSTEP_ATTEMPT'] = String(attemptNumber(lease));
    return {
      item: lease.item,
      token: lease.token,
      name: lease.name,
      argv: expansion.argv,
      ...(workdir !== null && { directory: workdir }),
      environment,
      timeoutMs,
      ...(admission && { cpus: admission.needsOf(lease).cpus }),
      ...(memoryBytes > 0 && { reservedBytes: memoryBytes }),
      ...(memoryBytes > 0 && enforcesMemory(options) && { memoryBytes }),
      ...(admission && {
        gpus: admission.needsOf(lease).gpus,
        devices: admission.devicesOf(lease),
      }),
      ...(directory === undefined ? {} : { spool: { directory, ...spoolLimits } }),
    };
  };
};
