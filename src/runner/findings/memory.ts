/** The diagnosis for an input that makes the target exceed its memory limit. */
import type { CrashDiagnosis, Finding } from '../../base/ports/exploration.ts';

export const OUT_OF_MEMORY: CrashDiagnosis = { type: 'out-of-memory', frames: [] };

/** The finding for a target killed by SIGKILL, as happens when it exceeds its memory limit. */
export const KILLED: Finding = { kind: 'crash', signal: 'SIGKILL' };
