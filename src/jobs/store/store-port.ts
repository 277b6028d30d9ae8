/** Implements StorePort on real files. */
import { openForReading } from '../../host/fs/open.ts';
import type { StorePort } from '../../base/ports/store.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import type { LogPorts } from '../../runner/steering/log.ts';
import { ContentIndex } from './content-index.ts';
import { findLosses } from './loss-search.ts';
import { readNeeded } from './needed.ts';
import { endRemoval } from './removal-fence.ts';

/** `streamBytesMax` is the `--max-output` of a run. With the default, no result is lost for being cut. */
export const realStore = (
  { directory, clock }: LogPorts,
  output: string,
  { extendsIndex = false, streamBytesMax = 0 } = {},
): StorePort => ({
  findLosses: (epoch, items) =>
    findLosses(items, {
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
    // This run decides anew which results are current.
    await files.remove(outputLayout.retired);
  },
});
