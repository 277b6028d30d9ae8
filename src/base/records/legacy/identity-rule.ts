/**
 * How a job distinguishes inputs with equal content. A job keeps the rule with which it was
 * created, because its item keys depend on it. Versions here are those of the job record.
 */
import type { Job } from '../generated/job.ts';

export interface IdentityRule {
  /** False if inputs with equal content are one item, as in every job of version 1. */
  readonly isNamed: boolean;
  /**
   * True if a file is identified by its item name instead of its path (`origin`), as in jobs before
   * version 3.
   */
  readonly byName: boolean;
}

export const identityRuleOf = ({ schema, items }: Job): IdentityRule => ({
  isNamed: items === 'named',
  byName: schema === 'flockstep-job-v1' || schema === 'flockstep-job-v2',
});
