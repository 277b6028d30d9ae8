/**
 * The entry point of `flockstep`. It is bundled as CommonJS, so it runs before the thread pool exists,
 * and an agent can size its own pool, whoever has started it.
 */
import { startPool } from '../../host/process/thread-pool.ts';
import { agentPoolVariables } from '../../jobs/site/agent-threads.ts';

if (process.argv[2] === 'agent') startPool(agentPoolVariables(process.argv.slice(3)));

void import('./start.ts');
