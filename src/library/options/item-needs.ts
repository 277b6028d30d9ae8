/**
 * Configures per-item resource requirements ("needs") when flags such as `--cpus-per-item` name a
 * column, and computes each master's share of the host.
 */
import { refuseUsage } from '../../base/errors/errors.ts';
import type { ItemNeeds } from '../../base/records/items/needs.ts';
import type { FlagValues } from './flags.ts';
import type { Parsed } from './parse.ts';
import { bareMemoryNotice, isColumn } from './values.ts';
import { NEED_VALUES, needsOfColumns, type NeedFlag } from './column-needs.ts';
import { textsOf } from './job-spec.ts';

export interface HostCapacity {
  /** The number of CPUs per master. */
  readonly processors: number;
  /** The available memory, in bytes. */
  readonly memory: number;
  /** The number of GPUs. */
  readonly devices: number;
  /**
   * The number of masters that share `memory` and `devices`. The CPU count is already per master.
   */
  readonly masters: number;
  /**
   * The number of masters that share `devices`. It can be less than `masters` if the launcher gives
   * each task its own devices.
   */
  readonly deviceMasters?: number;
}

export const needColumnsOf = (values: FlagValues): { flag: NeedFlag; column: string }[] =>
  (Object.keys(NEED_VALUES) as NeedFlag[]).flatMap((flag) => {
    const value = values[flag];
    return isColumn(value) ? [{ flag, column: value.column }] : [];
  });

/**
 * Returns a warning if the value of --memory-per-item appears to be missing its unit, and null
 * otherwise.
 */
export const noticeOfMemoryFlag = ({ flags }: Parsed): string | null =>
  bareMemoryNotice('--memory-per-item', textsOf(flags, 'memory-per-item').at(-1) ?? '');

/**
 * Builds the per-item resource settings. Returns null if no flag names a column. Throws E_USAGE if
 * a flag names a column but the items are files, which have no columns.
 *
 * The host's resources are divided evenly among its masters. `HostCapacity` normally accounts for
 * all of them. The exception is a master started by `run --masters N`, whose `HostCapacity`
 * describes the whole host as its own. For such a master, pass N as `siblings` to divide the
 * resources by N; otherwise pass 1. `allProcessors` is the undivided number of CPUs.
 */
export const itemNeedsOf = (
  values: FlagValues,
  { processors, memory, devices, masters, deviceMasters = masters }: HostCapacity,
  { allProcessors, siblings }: { readonly allProcessors: number; readonly siblings: number },
): ItemNeeds | null => {
  const columns = needColumnsOf(values);
  const [first] = columns;
  if (first === undefined) return null;
  if (values.input !== undefined)
    refuseUsage(
      `--${first.flag} {${first.column}} refers to a column, but --input files have no columns. ` +
        'List the files and their values in a CSV file, and pass it to --table',
    );
  const amountIfColumn = (flag: NeedFlag, share: number): number =>
    isColumn(values[flag]) ? Math.min(Number.MAX_SAFE_INTEGER, Math.floor(share)) : 0;
  const capacity = {
    cpus: amountIfColumn('cpus-per-item', allProcessors),
    memoryBytes: amountIfColumn('memory-per-item', memory / masters / siblings),
    gpus: amountIfColumn(
      'gpus-per-item',
      Math.max(Math.min(1, devices), devices / deviceMasters / siblings),
    ),
  };
  return {
    columns,
    ...needsOfColumns(columns),
    cpuShare: amountIfColumn('cpus-per-item', Math.max(1, processors / siblings)),
    ...(columns.some(({ flag }) => flag !== 'timeout') ? { capacity } : {}),
    ...(isColumn(values.timeout) ? { timeoutColumn: values.timeout.column } : {}),
  };
};
