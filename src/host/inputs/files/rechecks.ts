/**
 * Chooses the watched files that a poll looks at again. Writing to a file does not change its
 * directory, and looking at all files in each poll would burden the file server. So each poll takes
 * the newest files, whose writer may only have paused, and some of the others in turn.
 */
const NEWEST = 64;
const OTHERS_PER_POLL = 64;

export class Rechecks<T extends { readonly name: string }> {
  /** Both are in the order of insertion. */
  private readonly newest = new Map<string, T>();
  private readonly others = new Map<string, T>();
  private turn = this.others.values();

  add(file: T): void {
    this.delete(file.name);
    this.newest.set(file.name, file);
    for (const [name, oldest] of this.newest) {
      if (this.newest.size <= NEWEST) break;
      this.newest.delete(name);
      this.others.set(name, oldest);
    }
  }

  delete(name: string): void {
    this.newest.delete(name);
    this.others.delete(name);
  }

  due(): T[] {
    const files = [...this.newest.values()];
    for (let count = 0; count < OTHERS_PER_POLL; count++) {
      const next = this.turn.next();
      if (next.done === true) {
        this.turn = this.others.values();
        break;
      }
      files.push(next.value);
    }
    return files;
  }
}
