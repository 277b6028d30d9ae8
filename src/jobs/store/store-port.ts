/** Implements StorePort, the job runner's interface to stored results, on the real file system. */
import { openForReading } from '../../host/fs/open.ts';
import type { StorePort } from '../../base/ports/store.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import type { LogPorts } from '../../runner/steering/log.ts';
import { ContentIndex } from './content-index.ts';
import { findStoreLosses } from './loss-search.ts';
import { readNeeded } from './needed.ts';
import { endRemoval } from './removal-fence.ts';

/**
 * Creates the port for the output directory `output`. If `extendsIndex` is true, a search for lost
 * results also updates the content index. `streamBytesMax` is the run's `--max-output`. If it is
 * omitted, truncated output never counts as lost.
 */
export const realStore = (
  { directory, clock }: LogPorts,
  output: string,
  { extendsIndex = false, streamBytesMax = 0 } = {},
): StorePort => ({
  findLosses: (epoch, items) =>
    findStoreLosses(items, {
      output,
      epoch,
      index: new ContentIndex(directory, epoch),
      extendsIndex,
      streamBytesMax,
      needed: () => readNeeded(directory, epoch),
    }),
  beginView: async (removal) => {
    const files = openForReading(output);
    await endRemoval(files, clock, removal);
    // `gc --retire` deletes a job's ledger, and leaves a file that records which results were not
    // current. Remove that file, because this run now determines which results are current.
    await files.remove(outputLayout.retired);
  },
});
