/**
 * The entry point of `flockstep`. It is bundled as CommonJS, so that it runs before Node creates
 * its thread pool. An agent, or a command that reads a job from a file server, can therefore set
 * the pool size itself instead of relying on its parent process.
 */
import './require-node.ts';
import { join } from 'node:path';
import { loadBundle } from '../../host/loader/load-bundle.ts';
import { startPool, poolVariables } from '../../host/process/thread-pool.ts';
import { agentPoolVariables } from '../../jobs/site/agent-threads.ts';
import { restorePreloads } from '../../host/process/preloads.ts';
import { readsFromServer } from '../../jobs/site/reader-threads.ts';

restorePreloads();
if (process.argv[2] === 'agent') startPool(agentPoolVariables(process.argv.slice(3)));
else if (readsFromServer(process.argv.slice(2))) startPool(poolVariables());

loadBundle(join(__dirname, '../commands/start.js'));
