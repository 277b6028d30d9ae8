import { Child, type ChildOptions } from './child.ts';
import { packageFile } from './package-files.ts';

/**
 * The Node executable and main script, which together start `flockstep` however it was installed.
 */
export const selfWords = (): readonly [string, string] => [process.execPath, packageFile('main')];

/** Starts `flockstep` with these arguments, and with the Node options of this process. */
export const spawnSelf = (args: readonly string[], options: ChildOptions): Child =>
  Child.node([...process.execArgv, packageFile('main'), ...args], options);
