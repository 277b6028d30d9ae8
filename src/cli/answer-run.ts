/** `run` and `master` in a file without the other commands: to load those is a good part of a short job. */
import { answering, type Answer } from './answering.ts';
import { runOrMaster } from './run.ts';

export const answer: Answer = answering(runOrMaster);
