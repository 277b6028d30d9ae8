/** Recognizes the calls that read files written by named calls, or by their dependents. */
import { dirname } from 'node:path';
import { pathsUpFrom } from '../../base/strings/paths.ts';

export class WrittenPaths {
  private readonly at = new Set<string>();
  /** The directories that contain one of the paths. */
  private readonly above = new Set<string>();

  get all(): string[] {
    return [...this.at];
  }

  /** `paths` are absolute, and may be directories. */
  add(paths: readonly string[]): void {
    for (const path of paths) {
      this.at.add(path);
      for (const directory of pathsUpFrom(dirname(path))) this.above.add(directory);
    }
  }

  /** Whether an input is, contains or lies in one of the paths. A listing may end in a pattern. */
  affects(input: string): boolean {
    const path = input.replace(/\/[^/]*\*[^/]*$/, '');
    return this.above.has(path) || pathsUpFrom(input).some((each) => this.at.has(each));
  }
}
