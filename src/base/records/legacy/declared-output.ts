/**
 * Interprets version 1 of the record of a `--makes` path. It lists no files, but has a single digest
 * for the whole path, so either all the files match or none does.
 */
import type { DeclaredOutput } from '../generated/declared-output.ts';

/**
 * What the path held after the command. Undefined if that does not identify the job's files, because
 * the path also held a user's.
 */
export const wholePathOf = ({ found, left }: DeclaredOutput): DeclaredOutput['left'] =>
  found === 'foreign' ? undefined : left;

/**
 * Whether a file in an unchanged path is the job's. The digest may also cover a user's file that the
 * command merely moved there, which is older than the job.
 */
export const isWrittenByJob = (
  file: { readonly modifiedMs: number },
  jobStartMs: number,
): boolean => file.modifiedMs >= jobStartMs;
