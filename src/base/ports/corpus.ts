/**
 * Access to a job's inputs and results. This is unrelated to a fuzzer's corpus; the name remains
 * because `MasterPorts.corpus` is public. Code that needs only `InputPort` or `ResultPort` should
 * take that instead.
 */
import type { InputPort } from './inputs.ts';
import type { ResultPort } from './results.ts';

export interface CorpusPort extends InputPort, ResultPort {
  /**
   * Returns a message if the output directory has less than `wantedBytes` free, or is so full that
   * this may explain a failed command. Otherwise returns '', which does not guarantee that a write
   * will succeed.
   */
  lacksRoom(wantedBytes?: number): Promise<string>;
}
