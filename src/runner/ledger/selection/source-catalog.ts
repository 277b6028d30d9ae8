/**
 * Stores the catalog of the directories and tables that a job's inputs came from. Each update is a
 * new numbered record in `sources/` with the whole catalog, so only the latest is read.
 */
import type { KnownSources, SourceCatalog } from '../../../base/ports/sources.ts';
import { sealRecord } from '../../../base/records/envelope.ts';
import { layout } from '../../../base/records/layout.ts';
import { SOURCES_BYTES_MAX } from '../../../base/records/limits.ts';
import { SOURCES, type Sources } from '../../../base/records/record-kinds.ts';
import { readRecord, type ReadPorts } from '../../../base/async/record-reader.ts';
import { highestNumber } from '../../../base/records/segment.ts';

const SIZE_LIMIT = { maxBytes: SOURCES_BYTES_MAX };

/**
 * Reads the latest catalog, which is empty and has the number 0 if none was stored. `atLeast` is a
 * record number that is known to exist, even if a stale listing omits it.
 */
export const readSources = async (
  ports: ReadPorts,
  epoch: string,
  atLeast = 0,
): Promise<KnownSources & { readonly number: number }> => {
  const names = ports.directory.listFresh(layout.sources(epoch)) ?? [];
  const number = Math.max(atLeast, highestNumber(names, /^[1-9][0-9]{0,14}\.json$/));
  if (number === 0) return { number, roots: [], tables: [] };
  return readRecord(ports, layout.sourcesRecord(epoch, number), SOURCES, SIZE_LIMIT);
};

/**
 * Returns the job's catalog. Its `update` applies a change to the latest record and stores the next
 * one, starting over if another master stores that number first.
 */
/** Every state that a root has had in the records up to `last`, oldest first. */
export const readRootHistory = async (
  ports: ReadPorts,
  epoch: string,
  last: number,
): Promise<Sources['roots']> => {
  const history: Sources['roots'] = [];
  for (let number = 1; number <= last; number++) {
    const path = layout.sourcesRecord(epoch, number);
    history.push(...(await readRecord(ports, path, SOURCES, SIZE_LIMIT)).roots);
  }
  return history;
};

export const sourceCatalog = (
  ports: ReadPorts,
  { epoch, incarnation }: Pick<Sources, 'epoch' | 'incarnation'>,
): SourceCatalog => {
  const { directory } = ports;
  let latest = 0;
  return {
    update: async (change) => {
      // Create the directory before listing it, because a file system client may cache a failed
      // lookup.
      if (latest === 0) await directory.makeDirectory(layout.sources(epoch));
      for (;;) {
        const known = await readSources(ports, epoch, latest);
        latest = known.number;
        const changed = change(known);
        if (changed === known) return;
        const { roots, tables } = changed;
        const number = known.number + 1;
        const bytes = sealRecord({
          schema: SOURCES.schema,
          epoch,
          number,
          roots,
          tables,
          incarnation,
        });
        const { outcome } = await directory.createOnce(
          layout.sourcesRecord(epoch, number),
          bytes,
          SIZE_LIMIT,
        );
        latest = number;
        if (outcome === 'created') return;
      }
    },
  };
};
