/** What an input above the memory limit is called. */
import type { Diagnosis } from './bugs.ts';
import type { Finding } from './features.ts';

export const OUT_OF_MEMORY: Diagnosis = { type: 'out-of-memory', frames: [] };

/** The finding of a program that was killed, as one above the limit is. */
export const KILLED: Finding = { kind: 'crash', signal: 'SIGKILL' };
