/** Warns once of each build whose file changes during the run. */
import type { BigIntStats } from 'node:fs';
import { cachedStatus, isUnchanged } from '../../fs/file-stamp.ts';
import { withoutWrappers } from '../../process/wrappers.ts';
import type { CoverageBuild } from '../../../base/records/exploration/options.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { printable } from '../../../base/strings/words.ts';

/** The builds may lie on a file server, which must not get a request for each execution. */
const PAUSE_MS = 5_000;

export class BuildWatch {
  readonly #warn: (text: string) => void;
  /** The status of each path, until its change has been reported. */
  readonly #versions = new Map<string, BigIntStats | null>();
  #checkedAtMs = performance.now();

  constructor(build: CoverageBuild | null, warn: (text: string) => void) {
    this.#warn = warn;
    for (const argv of [build?.argv, build?.sanitizerArgv]) {
      const [path] = withoutWrappers(argv ?? []);
      if (path !== undefined) this.#versions.set(path, cachedStatus(bytesOfText(path)));
    }
  }

  checkIfDue(): void {
    if (performance.now() - this.#checkedAtMs >= PAUSE_MS) this.check();
  }

  check(): void {
    this.#checkedAtMs = performance.now();
    for (const [path, before] of this.#versions) {
      // A missing build is no change here, because each attempt to start it reports an error.
      const now = cachedStatus(bytesOfText(path)) ?? before;
      this.#versions.set(path, now);
      if (isUnchanged(before, now)) continue;
      this.#versions.delete(path);
      this.#warn(
        `${printable(path)} changed during the run, so edges and bugs of two builds may be mixed; ` +
          'the next run measures the corpus and the findings again',
      );
    }
  }
}
