/**
 * Installs the signal handlers of `flockstep` before it loads the command.
 */
import { removePoolVariables } from '../../host/process/thread-pool.ts';
import { holdStopSignals, honourNohup, ignoreDebugSignal } from '../terminal/stop-signals.ts';

/** Node's own exit status for a top-level `await` that never settles. */
const UNSETTLED_STATUS = 13;

ignoreDebugSignal();
honourNohup();
removePoolVariables();

/** These commands must exit with 75 on a stop signal, even while they are loading. */
if (/^(run|explore|master|agent|qualify)$/.test(process.argv[2] ?? '')) holdStopSignals();

/**
 * A command is one file, which it loads before it begins: an upgrade may take the files away while it
 * runs. Those that are started most often have a file without the code of the others.
 */
const loadBundle = (command = ''): Promise<{ answer: (words: string[]) => Promise<never> }> => {
  if (/^(run|explore|master)$/.test(command)) return import('./bundles/masters.ts');
  if (command === 'agent' || command === '--placement') return import('./bundles/agent.ts');
  if (command === 'status') return import('./bundles/status.ts');
  if (command === 'results') return import('./bundles/results.ts');
  return import('./bundles/all.ts');
};

// A command exits explicitly. One that is left with nothing to wait for must not seem to have succeeded.
process.once('beforeExit', () => (process.exitCode = UNSETTLED_STATUS));

// A turn of the event loop delivers the signals that have come during the loading.
void loadBundle(process.argv[2]).then(({ answer }) =>
  setImmediate(() => void answer(process.argv.slice(2))),
);
