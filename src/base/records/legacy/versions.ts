/**
 * The versions of a record kind that this release reads: the one that it writes, and every earlier one.
 *
 * A stored record is never rewritten, and its digest is verified over the stored bytes before any
 * upgrade. Most versions only add optional keys, so an old record is also a valid current one. The other
 * files of this folder convert the rest. The exception is version 1 of a submission, whose batch jobs
 * jobs/batch steers in another way.
 *
 * Three rules of old jobs cannot be converted, because they decided what is stored. They are read as
 * values: the identity rule of a job (identity-rule.ts), `lone` of a view operation
 * (runner/ledger/rules/ledger.ts), and an absent `stored` of an item
 * (host/inputs/files/file-inputs.ts).
 */

/** For `name-v3`, returns `name-v3`, `name-v2` and `name-v1`. */
export const readableVersions = ({ schema }: { readonly schema: string }): string[] => {
  const numberAt = schema.lastIndexOf('-v') + 2;
  const current = Number(schema.slice(numberAt));
  const stem = schema.slice(0, numberAt);
  return Array.from({ length: current }, (_, age) => `${stem}${current - age}`);
};
