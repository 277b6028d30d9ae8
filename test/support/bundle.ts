/** The bundle of all commands, which loads much faster than its modules. */
import type * as CommandLine from '../../src/frontends/cli/bundles/all.ts';

const BUNDLE = new URL('../../src/commands/all.js', import.meta.url);

export const { answer, perform, runCommand } = (await import(BUNDLE.href)) as typeof CommandLine;
