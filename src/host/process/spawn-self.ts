import { Child, NO_DEBUGGER, type ChildOptions } from './child.ts';
import { packageFile } from './package-files.ts';

/** The words that start `flockstep`, however it was installed. */
export const selfWords = (): readonly [string, string, string] => [
  process.execPath,
  NO_DEBUGGER,
  packageFile('main'),
];

/** Starts `flockstep` with these arguments, and with the Node options of this process. */
export const spawnSelf = (args: readonly string[], options: ChildOptions): Child =>
  Child.node([...process.execArgv, packageFile('main'), ...args], options);
