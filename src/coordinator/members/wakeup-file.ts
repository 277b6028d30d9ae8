/**
 * A wake-up file is a file in the roster by which a master asks root to poll the registers now [P-189]. It
 * costs root nothing extra, because root lists the roster for candidates anyway. A master creates one
 * only after a long silence, when polling has backed off.
 *
 * Not guaranteed: that root sees the wake-up file. Root still polls every register once per heartbeat.
 */
import type { SharedDirectory, SharedPath } from '../../base/ports/directory.ts';
import { layout } from '../../base/records/layout.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

const ENDING = '.bell';

export const wakeupPath = (run: string, incarnation: string): SharedPath =>
  `${layout.roster(run)}/${incarnation}${ENDING}`;

/** An existing wake-up file is not an error: it has the same effect. */
const createAt = (directory: SharedDirectory, path: SharedPath): Promise<unknown> =>
  directory.createOnce(path, Buffer.from('\n'), { durable: false, alone: true });

/**
 * Rank 0 of a large run creates one to identify itself to the other candidates [P-190], and a caller from
 * outside the view to make root list its mail [P-244].
 */
export const wakeRoot = async (
  directory: SharedDirectory,
  run: string,
  incarnation: string,
): Promise<void> => {
  await createAt(directory, wakeupPath(run, incarnation));
};

export const incarnationOfWakeup = (name: string): string => name.slice(0, -ENDING.length);

export class RootWakeup {
  private readonly directory: SharedDirectory;
  /** Null if this master is root. */
  private readonly path: SharedPath | null;
  private waking: Promise<unknown> | null = null;

  constructor(directory: SharedDirectory, view: View, incarnation: string) {
    const isRoot = view.members[0]?.incarnation === incarnation;
    this.directory = directory;
    this.path = isRoot ? null : wakeupPath(view.run, incarnation);
  }

  wakeRoot(): void {
    if (this.path === null) return;
    this.waking = createAt(this.directory, this.path).catch(ignoreFailure);
  }

  /** Removes the wake-up file, because root may no longer be there to do so. */
  async close(): Promise<void> {
    if (this.path === null || this.waking === null) return;
    await this.waking;
    await this.directory.remove(this.path);
  }
}

export const isWakeupFile = (name: string): boolean => name.endsWith(ENDING);

/** Removes the wake-up files in a listing of the roster, and returns true if there were any. */
export const takeWakeupFiles = (
  directory: SharedDirectory,
  run: string,
  names: readonly string[],
): boolean => {
  const files = names.filter(isWakeupFile);
  for (const name of files) directory.remove(`${layout.roster(run)}/${name}`).catch(ignoreFailure);
  return files.length > 0;
};
