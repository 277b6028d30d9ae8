/**
 * Gives tests the CLI's entry points from the bundle that contains all commands. The bundle loads
 * much faster than the individual modules.
 */
import { join } from 'node:path';
import { loadBundle } from '../../src/host/loader/load-bundle.ts';
import type * as CommandLine from '../../src/frontends/cli/bundles/all.ts';

const BUNDLE = join(import.meta.dirname, '../../src/commands/all.js');

export const { answer, perform, runCommand } = loadBundle(BUNDLE) as typeof CommandLine;
