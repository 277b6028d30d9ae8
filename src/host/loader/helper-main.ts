/**
 * The entry point of each helper process, such as the one that starts a master's commands. It loads
 * the helper's bundle, and is itself built as CommonJS.
 */
import { join } from 'node:path';
import { loadBundle } from './load-bundle.ts';
import { restorePreloads } from '../process/preloads.ts';

/** The relative path of the program's bundle, which bundle.mjs fills in. */
declare const BUNDLE: string;

restorePreloads();
loadBundle(join(__dirname, BUNDLE));
