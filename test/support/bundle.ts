/** The bundle of all commands, which loads much faster than its modules. */
import { join } from 'node:path';
import { loadBundle } from '../../src/host/loader/load-bundle.ts';
import type * as CommandLine from '../../src/frontends/cli/bundles/all.ts';

const BUNDLE = join(import.meta.dirname, '../../src/commands/all.js');

export const { answer, perform, runCommand } = loadBundle(BUNDLE) as typeof CommandLine;
