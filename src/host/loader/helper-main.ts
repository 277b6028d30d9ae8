/** The entry point of each helper program, such as the worker host. It is bundled as CommonJS. */
import { join } from 'node:path';
import { loadBundle } from './load-bundle.ts';
import { restorePreloads } from '../process/preloads.ts';

/** The relative path of the program's bundle, which bundle.mjs fills in. */
declare const BUNDLE: string;

restorePreloads();
loadBundle(join(__dirname, BUNDLE));
