/**
 * Chooses which watched files to recheck for changes in each poll. Writing to a file does not
 * change its directory, and checking every file in every poll would overload the file server. Each
 * poll therefore checks the newest files, whose writers may merely have paused, and a rotating
 * subset of the others.
 */
const NEWEST = 64;
const OTHERS_PER_POLL = 64;

export class Rechecks<T extends { readonly name: string }> {
  /** Both maps are in insertion order. */
  private readonly newest = new Map<string, T>();
  private readonly others = new Map<string, T>();
  private rotation = this.others.values();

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

  /**
   * Returns the files to recheck in this poll, and advances the rotation through the older ones.
   */
  due(): T[] {
    const files = [...this.newest.values()];
    for (let count = 0; count < OTHERS_PER_POLL; count++) {
      const next = this.rotation.next();
      if (next.done === true) {
        this.rotation = this.others.values();
        break;
      }
      files.push(next.value);
    }
    return files;
  }
}
