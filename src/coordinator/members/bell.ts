/**
 * A bell is a file in the roster by which a master asks root to poll the registers now [P-189]. It
 * costs root nothing extra, because root lists the roster for candidates anyway. A master rings
 * only after a long silence, when polling has backed off.
 *
 * Not guaranteed: that root sees the bell. Root still polls every register once per heartbeat.
 */
import type { SharedDirectory, SharedPath } from '../../base/ports/directory.ts';
import { layout } from '../../base/records/layout.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

const ENDING = '.bell';

export const bellPath = (run: string, incarnation: string): SharedPath =>
  `${layout.roster(run)}/${incarnation}${ENDING}`;

/** An existing bell is not an error: it has the same effect. */
const ringAt = (directory: SharedDirectory, path: SharedPath): Promise<unknown> =>
  directory.createOnce(path, Buffer.from('\n'), { durable: false, alone: true });

/**
 * Rank 0 of a large run rings to identify itself to the other candidates [P-190], and a caller from
 * outside the view to make root list its mail [P-244].
 */
export const ring = async (
  directory: SharedDirectory,
  run: string,
  incarnation: string,
): Promise<void> => {
  await ringAt(directory, bellPath(run, incarnation));
};

export const incarnationOfBell = (name: string): string => name.slice(0, -ENDING.length);

export class RootBell {
  private readonly directory: SharedDirectory;
  /** Null if this master is root. */
  private readonly path: SharedPath | null;
  private ringing: Promise<unknown> | null = null;

  constructor(directory: SharedDirectory, view: View, incarnation: string) {
    const isRoot = view.members[0]?.incarnation === incarnation;
    this.directory = directory;
    this.path = isRoot ? null : bellPath(view.run, incarnation);
  }

  ring(): void {
    if (this.path === null) return;
    this.ringing = ringAt(this.directory, this.path).catch(ignoreFailure);
  }

  /** Removes the bell, because root may no longer be there to do so. */
  async close(): Promise<void> {
    if (this.path === null || this.ringing === null) return;
    await this.ringing;
    await this.directory.remove(this.path);
  }
}

export const isBell = (name: string): boolean => name.endsWith(ENDING);

/** Removes the bells in a listing of the roster, and returns true if there were any. */
export const takeBells = (
  directory: SharedDirectory,
  run: string,
  names: readonly string[],
): boolean => {
  const bells = names.filter(isBell);
  for (const name of bells) directory.remove(`${layout.roster(run)}/${name}`).catch(ignoreFailure);
  return bells.length > 0;
};
