/**
 * A job's inputs and its results, not a corpus of a fuzzer. The name stays because `MasterPorts.corpus`
 * is released. Code that needs only one half takes that half.
 */
import type { InputPort } from './inputs.ts';
import type { ResultPort } from './results.ts';

export interface CorpusPort extends InputPort, ResultPort {
  /**
   * Returns a message if the output directory is so full that this may explain a failed command,
   * or lacks `wantedBytes`, and '' otherwise. It is a heuristic: '' does not promise
   * that a write will succeed.
   */
  lacksRoom(wantedBytes?: number): Promise<string>;
}
