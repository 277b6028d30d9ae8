/**
 * The entry point of a master: it enters a view, proves the lock, opens the job, works until all
 * masters agree that nothing is left, and shuts down within a bounded time.
 *
 * Guarantee: `runMaster` never rejects, and the exit code of its outcome identifies the cause. It
 * stops its workers first and publishes nothing after a failure [P-83]. A master killed by SIGKILL
 * has no outcome; its peers notice that its heartbeats have stopped [P-84].
 */
import type { MasterPorts } from '../../base/ports/master.ts';
import type { MasterControl } from './membership.ts';
import type { MasterOptions } from './options.ts';
import { Changes } from './changes.ts';
import { openMasterExploration } from './exploring.ts';
import { runPlainMaster } from './plain-master.ts';

/** Runs a master from start to end. Never rejects. */
export const runMaster = (options: MasterOptions, ports: MasterPorts, control: MasterControl) =>
  runPlainMaster(options, ports, control, { Changes, openExploration: openMasterExploration });
