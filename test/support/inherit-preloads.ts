/**
 * Makes flockstep's child processes load the modules in NODE_OPTIONS, which they normally skip
 * (host/process/preloads.ts). A preload that injects a fault into them imports this module.
 */
import childProcess, { type SpawnOptions } from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';

const { spawn } = childProcess;

childProcess.spawn = ((program: string, args: readonly string[], options: SpawnOptions = {}) => {
  const { FLOCKSTEP_ORIGINAL_NODE_OPTIONS: original, ...env } = options.env ?? {};
  if (original === undefined) return spawn(program, args, options);
  return spawn(program, args, { ...options, env: { ...env, NODE_OPTIONS: original } });
}) as typeof spawn;
syncBuiltinESMExports();
