/**
 * Lists the record versions that this release reads: the version it writes and all earlier ones.
 *
 * A stored record is never rewritten, and its digest is verified over the stored bytes before any
 * upgrade. Most versions only add optional keys, so an old record is also a valid current one. The
 * other files in this directory convert the rest, except for the arguments of an early `submit`,
 * which jobs/batch/arguments.ts reads from its script.
 *
 * Three behaviours of old jobs cannot be converted, because the stored data depends on them. The
 * code checks for them at run time instead:
 * - how the job distinguishes inputs with equal content (identity-rule.ts)
 * - the `lone` field of the ledger's `view` operation (runner/ledger/rules/ledger.ts)
 * - items without a `stored` field (host/inputs/files/file-inputs.ts)
 */

/** For `name-v3`, returns `name-v3`, `name-v2` and `name-v1`. */
export const readableVersions = ({ schema }: { readonly schema: string }): string[] => {
  const numberAt = schema.lastIndexOf('-v') + 2;
  const current = Number(schema.slice(numberAt));
  const stem = schema.slice(0, numberAt);
  return Array.from({ length: current }, (_, age) => `${stem}${current - age}`);
};
