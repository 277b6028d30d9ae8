/**
 * The entry point of `flockstep`. It installs the signal handlers before it loads anything else.
 */
import { removePoolVariables } from '../../host/process/thread-pool.ts';
import { holdStopSignals, honourNohup, ignoreDebugSignal } from '../terminal/stop-signals.ts';

ignoreDebugSignal();
honourNohup();
removePoolVariables();

/** These commands must exit with 75 on a stop signal, even while they are loading. */
if (/^(run|explore|master|agent|qualify)$/.test(process.argv[2] ?? '')) holdStopSignals();

await (await import('./run-command.ts')).answer(process.argv.slice(2));
