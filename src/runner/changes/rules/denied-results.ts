/**
 * Collects the results that could not be checked, because this user may not read one of their
 * paths. A run checks results before it selects its items, so it can tell only afterwards which of
 * them matter.
 */
import { deniedError } from '../../../base/errors/errors.ts';
import type { OnDenied } from '../../../base/ports/inputs.ts';
import { shardOf, type ShardState } from '../../ledger/rules/ledger.ts';
import { hasResult, isSelected } from '../../ledger/rules/selection.ts';

interface Attempt {
  readonly item: string;
  readonly token: number;
}

/** Whether the attempt's outcome is that of a selected item, and is not about to be replaced. */
const isCurrent = ({ item, token }: Attempt, states: readonly ShardState[]): boolean => {
  const shard = states[shardOf(item, states.length)];
  const state = shard?.items.get(item);
  if (state?.grants !== token || !isSelected(state, shard?.selection ?? 0)) return false;
  return hasResult(state) || state.phase === 'failed';
};

export class DeniedResults {
  private readonly denials: (Attempt & { readonly path: string })[] = [];

  /** Returns the callback for the paths of one attempt. */
  recorderFor({ item, token }: Attempt): OnDenied {
    return (path) => void this.denials.push({ item, token, path });
  }

  /** The denied paths of the results that the selected items have in `states`. */
  currentPaths(states: readonly ShardState[]): string[] {
    const current = this.denials.filter((denial) => isCurrent(denial, states));
    return [...new Set(current.map(({ path }) => path))];
  }

  /** Throws E_STORE for the first of `currentPaths`. */
  throwIfCurrent(states: readonly ShardState[]): void {
    const [path] = this.currentPaths(states);
    if (path !== undefined) throw deniedError(path);
  }
}
