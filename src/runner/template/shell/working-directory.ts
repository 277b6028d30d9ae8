/** Follows the working directory of a shell script through `cd`, `pushd`, `popd` and subshells. */
import { isAbsolute, join } from 'node:path';
import { EXPANDED } from './syntax.ts';

/** Every later command is listed again for each of these, so the cost would be quadratic. */
const EARLIER_MAX = 8;
/** A script whose way back is not tracked would otherwise descend without end. */
const PATH_LENGTH_MAX = 1024;

interface Place {
  readonly directory: string;
  /** Where `cd -` leads. */
  readonly previous?: string;
  /** Where `popd` leads. */
  readonly pushed?: Place | undefined;
}

export class WorkingDirectory {
  /** The directories that the script has left. It may return to one in a way that is not tracked. */
  readonly earlier = new Set<string>();
  private place: Place;
  /** The open subshells that have changed their directory, innermost last. */
  private readonly subshells: { readonly end: number; readonly outer: Place }[] = [];

  constructor(start: string) {
    this.place = { directory: start };
  }

  /** Returns the directory of the command with this index. Call it for each command in order. */
  at(index: number): string {
    while ((this.subshells.at(-1)?.end ?? Infinity) <= index)
      this.place = this.subshells.pop()?.outer ?? this.place;
    return this.place.directory;
  }

  /** Applies a command. `subshellEnd` is the index of the first command after its subshell. */
  follow(words: readonly string[], subshellEnd = Infinity): void {
    const [name, operand = EXPANDED] = words.filter((word) => !/^-./.test(word));
    if (name !== 'cd' && name !== 'pushd' && name !== 'popd') return;
    const { place } = this;
    this.subshells.push({ end: subshellEnd, outer: place });
    if (this.earlier.size < EARLIER_MAX) this.earlier.add(place.directory);
    if (name === 'popd') {
      this.place = place.pushed ?? place;
      return;
    }
    const isPlaced = isAbsolute(operand) || operand.startsWith(EXPANDED);
    const joined = isPlaced ? operand : join(place.directory, operand);
    const directory = operand === '-' ? (place.previous ?? EXPANDED) : joined;
    this.place = {
      directory: directory.length > PATH_LENGTH_MAX ? EXPANDED : directory,
      previous: place.directory,
      pushed: name === 'pushd' ? place : place.pushed,
    };
  }
}
