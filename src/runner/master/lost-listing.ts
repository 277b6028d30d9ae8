/**
 * Decides whether a master can list the inputs that another one has left unlisted. If it cannot, the
 * run must not end successfully, because it has only some of its items [P-163].
 */
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { InputPort } from '../../base/ports/inputs.ts';
import { inputOptionsOf } from '../ledger/selection/selections.ts';

/**
 * Whether a scan of `inputs` finds what the master that started `selection` would have found. Two
 * pipes never qualify, because nothing shows that they carry the same list.
 */
export const canFinishListing = async (
  inputs: InputPort,
  directory: SharedDirectory,
  epoch: string,
  selection: number,
): Promise<boolean> => {
  if (inputs.namesInputs?.() === false || (inputs.pipeState?.() ?? 'none') !== 'none') return false;
  const digest = (await inputOptionsOf(directory, epoch))(selection);
  return digest === undefined || digest === inputs.inputOptions?.();
};

export const LOST_LISTING_TEXT =
  'stopped because the master that was listing the inputs has gone, and this one cannot take ' +
  'over its list; a new run needs the input options';

export const LOST_PIPE_TEXT =
  'this master was dropped from the run while reading its inputs from a pipe, so some of them ' +
  'may not have run';
