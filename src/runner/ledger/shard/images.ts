/**
 * Reads and writes images. An image is a binary snapshot of a large shard
 * (base/records/items/snapshot-forms.ts), stored in a `.checkpoint` file. Unlike a regular
 * snapshot, it can be taken after any transaction. Loading it takes less time and memory than
 * loading a regular snapshot and the incremental ones after it.
 *
 * Images are only a cache. Readers ignore an image that is damaged or belongs to a different log.
 */
import { messageOf } from '../../../base/errors/errors.ts';
import { layout } from '../../../base/records/layout.ts';
import { SNAPSHOT_BYTES_MAX } from '../../../base/records/limits.ts';
import { snapshotNumber } from '../../../base/records/segment.ts';
import type { ShardState } from '../rules/ledger.ts';
import { BINARY } from '../../../base/records/items/snapshot-forms.ts';
import { ignoreFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';
import { captureShard, decodeSnapshot, encodeSnapshot } from '../rules/snapshot.ts';
import type { LedgerContext, ReaderContext } from '../types.ts';
import type { Snapshots } from './snapshots.ts';
import { isInLog } from './deltas.ts';

const NAME = /^([1-9][0-9]{0,15})\.checkpoint$/;

const listImages = ({ ports, epoch }: ReaderContext, shard: number): number[] =>
  (unlessFailing(() => ports.directory.listFresh(layout.deltas(epoch, shard))) ?? [])
    .flatMap((name) => NAME.exec(name)?.[1] ?? [])
    .map(Number);

/**
 * Loads the newest image that does not go beyond `context.deltasUntil`. Returns null if there is
 * none, it is invalid, or a snapshot is newer.
 */
export const loadImage = async (
  context: ReaderContext,
  shard: number,
  snapshots: Snapshots,
): Promise<ShardState | null> => {
  const { ports, epoch, shards, deltasUntil = 0 } = context;
  if (deltasUntil === 0) return null;
  const usable = listImages(context, shard).filter((each) => each <= deltasUntil);
  if (usable.length === 0) return null;
  const number = Math.max(...usable);
  const names = (await snapshots.list()) ?? [];
  const snapshot = Math.max(0, ...names.map(snapshotNumber));
  if (snapshot > number) return null;
  const path = layout.image(epoch, shard, number);
  const bytes = unlessFailing(() => ports.directory.readFresh(path, SNAPSHOT_BYTES_MAX));
  if (bytes === null) return null;
  const restored = await snapshots.inSlices(
    decodeSnapshot(bytes, { epoch, shard, shards }, BINARY),
  );
  if (!restored.ok || restored.state.number !== number) return null;
  const { state } = restored;
  // Check that the image belongs to this log, normally by comparing the digest of its last
  // transaction. If a regular snapshot was taken after the same transaction, the log continues in a
  // new directory, `state.segment`. Finding that directory is then enough, because its name has a
  // random part.
  const belongsToLog =
    number === snapshot ? names.includes(state.segment) : isInLog(context, state, state);
  return belongsToLog ? state : null;
};

/** Replaces the shard's image with one of the current `state`. A failure is only logged. */
export const writeImage = async (
  context: LedgerContext,
  state: ShardState,
  snapshots: Snapshots,
): Promise<void> => {
  const { ports, epoch, incarnation } = context;
  const { shard, number } = state;
  const path = layout.image(epoch, shard, number);
  try {
    const steps = encodeSnapshot(captureShard(state, true), incarnation, BINARY);
    const bytes = await snapshots.inSlices(steps);
    await ports.directory.makeDirectory(layout.deltas(epoch, shard));
    await ports.directory.createOnce(path, bytes, { durable: false, maxBytes: SNAPSHOT_BYTES_MAX });
    // Remove all other images, even those with a higher number, which can remain after the log is
    // restored from a backup.
    for (const other of listImages(context, shard))
      if (other !== number) await ports.directory.remove(layout.image(epoch, shard, other));
  } catch (error) {
    ignoreFailure(error);
    ports.log.debug(
      { path, error: messageOf(error) },
      'cannot write a cached copy of a ledger shard',
    );
  }
};
