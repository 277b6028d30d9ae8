/**
 * Patches `node:fs` in this process to simulate a file system without birth times, a job directory
 * with a skewed clock, and a kill between two calls that modify files.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import type { TestContext } from 'node:test';
import { FlockstepError } from '../../src/base/errors/errors.ts';

const CHANGING = ['rename', 'unlink', 'rmdir', 'mkdir', 'copyFile', 'symlink', 'chmod', 'utimes'];

type Call = (...given: unknown[]) => unknown;

export class OddFileSystem {
  /** How far the clock of `.flockstep` is ahead. */
  skewMs = 0;
  /** The number of modifying calls that succeed before the simulated kill. */
  callsLeft = Infinity;

  constructor(context: TestContext) {
    const restores: (() => void)[] = [];
    const wrap = (
      owner: object,
      name: string,
      wrapper: (real: Call, ...given: unknown[]) => unknown,
    ): void => {
      const real = Reflect.get(owner, name) as Call;
      Reflect.set(owner, name, (...given: unknown[]) => wrapper(real, ...given));
      restores.push(() => Reflect.set(owner, name, real));
    };
    for (const name of ['statSync', 'lstatSync', 'fstatSync'])
      wrap(fs, name, (real, ...given) => this.alter(given[0], real(...given)));
    for (const name of ['stat', 'lstat'])
      wrap(fs.promises, name, async (real, ...given) => this.alter(given[0], await real(...given)));
    for (const name of ['stat', 'lstat', 'fstat'])
      wrap(fs, name, (real, ...given) => {
        const done = given.pop() as Call;
        return real(...given, (error: unknown, status: unknown) =>
          done(error, this.alter(given[0], status)),
        );
      });
    const unlessKilled = (real: Call, ...given: unknown[]): unknown => {
      // flockstep never ignores this error code, so it aborts an attempt as a kill would.
      if ((this.callsLeft -= 1) < 0) throw new FlockstepError('E_INVARIANT', 'killed');
      return real(...given);
    };
    for (const name of CHANGING) {
      wrap(fs, name, unlessKilled);
      wrap(fs.promises, name, async (real, ...given) => unlessKilled(real, ...given));
    }
    syncBuiltinESMExports();
    context.after(() => {
      for (const restore of restores) restore();
      syncBuiltinESMExports();
    });
  }

  private alter(file: unknown, found: unknown): unknown {
    const status = found as fs.BigIntStats | undefined;
    if (typeof status?.mtimeNs !== 'bigint') return status;
    status.birthtimeNs = 0n;
    const path = typeof file === 'number' ? fs.readlinkSync(`/proc/self/fd/${file}`) : String(file);
    if (this.skewMs === 0 || !path.includes('/.flockstep/')) return status;
    status.dev += 1n;
    status.mtimeNs += BigInt(this.skewMs) * 1_000_000n;
    status.ctimeNs += BigInt(this.skewMs) * 1_000_000n;
    return status;
  }
}
