/**
 * The part of the reference model (model.ts) that identifies input directories and detects when
 * they move.
 */
import { basename, relative, resolve } from 'node:path';
import type { Request } from './terms.ts';

interface Directory {
  readonly id: number;
  path: string;
  fromOutput: string;
  /**
   * The last run that used this as an input directory, or 0 if its files have only appeared in file
   * lists.
   */
  run: number;
  moves: number;
}

export class Directories {
  private readonly directories: Directory[] = [];
  private runsOnFiles = 0;

  name(request: Request, exists: (path: string) => boolean): void {
    const { directories, output } = request;
    const before = this.runsOnFiles++;
    const isNew = (path: string): boolean => (this.known(path, output)?.run ?? 0) === 0;
    const take = (path: string, moved?: Directory): void => {
      const directory = moved ?? this.at(path, request);
      if (moved !== undefined) moved.moves += 1;
      Object.assign(directory, { path, fromOutput: relative(output, path), run: before + 1 });
    };
    const gone = (): Directory[] =>
      this.directories
        .filter(({ run, path }) => run > 0 && !exists(path))
        .filter(({ fromOutput }) => !exists(resolve(output, fromOutput)))
        .toSorted((a, b) => b.run - a.run);
    for (const path of directories) {
      const sameNamed = gone().find((each) => basename(each.path) === basename(path));
      if (!isNew(path)) take(path);
      else if (sameNamed !== undefined) take(path, sameNamed);
    }
    const ofRunBefore = (): Directory | undefined => gone().find(({ run }) => run === before);
    for (const path of directories.filter(isNew)) take(path, ofRunBefore());
  }

  private known(path: string, output: string): Directory | undefined {
    const fromOutput = relative(output, path);
    const latestFirst = this.directories.toSorted((a, b) => b.run - a.run);
    return latestFirst.find((each) => each.fromOutput === fromOutput || each.path === path);
  }

  at(path: string, { output }: Request): Directory {
    const id = this.directories.length;
    const fresh = { id, path, fromOutput: relative(output, path), run: 0, moves: 0 };
    const directory = this.known(path, output) ?? fresh;
    if (directory === fresh) this.directories.push(fresh);
    if (directory.run === 0) Object.assign(directory, { path, fromOutput: fresh.fromOutput });
    return directory;
  }
}
