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
 * Loads the single-file bundle that contains the command. All code is loaded up front, because an
 * upgrade may remove the installed files while the command runs. The most frequently used commands
 * have their own smaller bundles.
 */
const loadBundle = (command = ''): Promise<{ answer: (words: string[]) => Promise<never> }> => {
  if (/^(run|explore|master)$/.test(command)) return import('./bundles/masters.ts');
  if (command === 'agent' || command === '--placement') return import('./bundles/agent.ts');
  if (command === 'lock') return import('./bundles/lock.ts');
  if (command === 'status') return import('./bundles/status.ts');
  if (command === 'results') return import('./bundles/results.ts');
  return import('./bundles/all.ts');
};

// Commands always exit explicitly, so an empty event loop means that one got stuck. Do not let that
// look like success.
process.once('beforeExit', () => (process.exitCode = UNSETTLED_STATUS));

// Wait one turn of the event loop, so that signals received during loading are delivered first.
void loadBundle(process.argv[2]).then(({ answer }) =>
  setImmediate(() => void answer(process.argv.slice(2))),
);
