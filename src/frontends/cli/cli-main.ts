/**
 * The entry point of `flockstep`. It sets the size of Node's I/O thread pool for an agent, or for a
 * command that reads a job from a file server, and then loads the CLI.
 *
 * The size cannot change once the pool exists. This file is therefore bundled as CommonJS, which
 * Node runs before it creates the pool. If it were an ES module, it would run too late, and the
 * parent process would have to set the size.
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
