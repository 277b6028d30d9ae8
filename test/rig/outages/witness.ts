import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * A directory outside the shared file system, through which a test observes and controls the
 * commands of one host, also during an outage. The commands find it in the variable WITNESS.
 */
export class Witness {
  readonly directory: string;

  constructor(directory: string) {
    this.directory = directory;
    mkdirSync(directory);
    for (const log of ['starts', 'ends']) writeFileSync(join(directory, log), '');
  }

  /** Returns the logged command names, with one entry per start or completion. */
  read(log: 'starts' | 'ends'): string[] {
    return readFileSync(join(this.directory, log), 'utf8').split('\n').slice(0, -1);
  }

  /**
   * Makes the first command end when the test calls `signal('outage')`. All others wait for
   * `signal('release')`.
   */
  endOneEarly(): void {
    mkdirSync(join(this.directory, 'ends-early'));
  }

  signal(name: 'outage' | 'release'): void {
    writeFileSync(join(this.directory, name), '');
  }
}
