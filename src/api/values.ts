/** Opens the values of a job, and checks them and the columns of a step before anything is stored. */
import { resolve } from 'node:path';
import { shellSyntaxWarner } from '../command/expansion.ts';
import { textsWithColumns } from '../command/template.ts';
import { hashFile } from '../fs/content.ts';
import { cachedStatus } from '../fs/file-stamp.ts';
import { copyOf } from '../inputs/copies.ts';
import { namesFile } from '../inputs/named-files.ts';
import { filesOf } from '../inputs/values/load.ts';
import { Values } from '../inputs/values/value-inputs.ts';
import type { MasterOptions } from '../master/options.ts';
import type { HostOptions } from '../options/host-options.ts';
import { silentLog } from '../ports/log.ts';
import { checkColumns } from '../steps/columns.ts';
import { allEntries } from '../steps/source.ts';
import { inputsAmong } from '../steps/step-inputs.ts';
import type { Step, Table } from '../steps/step.ts';

/** Null if the job has no values. Throws E_USAGE. */
export const checkedValues = async (
  { values: spec = null, copies, log = silentLog }: HostOptions,
  options: MasterOptions,
  step: Step | null,
): Promise<Values | null> => {
  const common = {
    command: textsWithColumns(options),
    shared: Object.keys(options.shared ?? {}),
    remark: (text: string) => log.info({ isForPeople: true }, text),
    copies,
  };
  // Only a master that may become the root checks the values, because only the root reads them.
  const checks = (options.rank ?? 0) === 0;
  if (step === null || step.from.length === 0) {
    const onValues = shellSyntaxWarner(options, namesFile, (text, fields) =>
      log.warn(fields, text),
    );
    const ofItems = { onValues, needs: options.needs, nameTemplate: step?.nameTemplate };
    const values = spec && new Values(spec, { ...common, ...ofItems });
    if (checks) await values?.check();
    return values;
  }
  // The rows are only a part of the items, which the step names and checks.
  const ofRows = { ...common, hasOtherColumns: true };
  const trial = spec && new Values(spec, { ...ofRows, remark: () => undefined });
  if (trial === null) await checkColumns(step, null);
  else if (checks && (await trial.check()))
    await checkColumns(step, inputsAmong(await allEntries(trial.scan({ rank: 0, size: 1 }))));
  return spec && new Values(spec, ofRows);
};

/** The limit of the schema. */
const TABLES_MAX = 256;

/** The regular files that the values come from, with the content that this run reads. */
export const tablesOf = async ({ values, copies }: HostOptions): Promise<Table[]> => {
  const tables: Table[] = [];
  for (const given of values ? filesOf(values).slice(0, TABLES_MAX) : []) {
    if (given === '-' || cachedStatus(given)?.isFile() !== true) continue;
    const found =
      copyOf(copies, given) ??
      (await hashFile(given, { maxBytes: Number.MAX_SAFE_INTEGER, follow: true }));
    if ('sha256' in found) tables.push({ given, path: resolve(given), sha256: found.sha256 });
  }
  return tables;
};
