/**
 * Retries a submission with a smaller memory request if the site rejects a request for all of a
 * node's memory.
 */
import type { BatchJobSelector } from '../../jobs/batch/batch-system.ts';
import { isBatchError } from '../../jobs/batch/reconcile.ts';
import type { SubmitOrder } from './order.ts';
import { onFailure } from '../../base/errors/expected-failures.ts';

type Options = BatchJobSelector['options'];

/** The sets of batch options to try, in order: the original request, then its fallbacks. */
export const optionSetsToTry = ({ jobs, plan }: SubmitOrder): Options[] => [
  jobs.options,
  ...(plan.fallbacks ?? []).map((options) => [...options]),
];

/** Whether the batch job was queued, but will never start because it exceeds a memory limit. */
export const isAboveMemoryLimit = async (
  order: SubmitOrder,
  jobs: BatchJobSelector,
  id: string | undefined,
): Promise<boolean> => {
  if (id === undefined || optionSetsToTry(order).length === 1) return false;
  return (await order.system.exceedsMemoryLimit?.(jobs, id).catch(onFailure(false))) === true;
};

const warnOfSmallerRequest = (
  { jobs, warn }: SubmitOrder,
  options: Options,
  cause: string,
): void => {
  const instead = options.filter((word) => !jobs.options.includes(word) && /mem|h_/.test(word));
  const given =
    instead.length === 0 ? "get the site's default memory" : `ask for ${instead.join(' ')}`;
  warn(
    `warning: the batch system rejected the request for all of a node's memory (${cause}), ` +
      `so the batch jobs ${given} instead; ` +
      'use --batch-option to request a different amount',
  );
};

/** Batch systems give the reason for a rejection only as text. */
const mentionsMemory = (rejection: string): boolean => /mem/i.test(rejection);

/**
 * Resolves to the first set of options that the site accepts. If all are rejected, throws the last
 * error.
 */
export const withAcceptedMemory = async (
  order: SubmitOrder,
  submit: (options: Options) => Promise<{ isAboveLimit: boolean }>,
): Promise<Options> => {
  let choices = optionSetsToTry(order);
  let cause: string | undefined;
  for (;;) {
    const [options = [], ...others] = choices;
    try {
      const { isAboveLimit } = await submit(options);
      if (!isAboveLimit && cause !== undefined) warnOfSmallerRequest(order, options, cause);
      if (!isAboveLimit || others.length === 0) return options;
      cause ??= 'the request exceeds a limit';
      choices = others;
    } catch (error) {
      const isRefusal = isBatchError(error) && error.details.isRefusal === true;
      if (!isRefusal || others.length === 0) throw error;
      if (order.system.refusalKind(error.message) === 'job-limit') throw error;
      cause ??= error.message;
      // A rejection that does not mention memory probably has another cause. Try only the last
      // fallback: if that is rejected too, the ones in between are unlikely to help.
      choices = mentionsMemory(error.message) ? others : others.slice(-1);
    }
  }
};
