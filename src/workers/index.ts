/**
 * Runs commands. A master has one pool, which drives one worker host process; that process starts
 * the commands and captures their output.
 *
 * May import: records, ports, fs.
 */
export { Exporter } from './afl/exporter.ts';
export { shareOfFuzzers } from './afl/fuzzers.ts';
export { Importer } from './afl/importer.ts';
export { prepareInstance } from './afl/resume.ts';
export { Seats } from './afl/seats.ts';
export { Workspace } from './children/workspace.ts';
export { createCapturePipes } from './command/capture-pipe.ts';
export { checkCommand, findProgram, startLimits } from './command/check.ts';
export { MemoryKills } from './command/memory-kills.ts';
export { OutputLimit } from './command/output-limit.ts';
export { processState } from './command/process-group.ts';
export { programsOf } from './command/programs.ts';
export { devicesIn } from './devices.ts';
export type { Equipment } from './host-resources.ts';
export { LogWriter } from './log-writer.ts';
export { extractLog, IndexedLogs, type LogEntry } from './log.ts';
export { parseFromHost, parseToHost } from './messages.ts';
export { Neighbours, newScratch, processMark } from './neighbours.ts';
export { HostedWorkerPool, type PoolOptions } from './pool.ts';
export {
  beginShutdown,
  classifyAck,
  type ShutdownEffect,
  type ShutdownEvent,
  shutdownOutcome,
  type ShutdownState,
  stepShutdown,
} from './rules/shutdown.ts';
