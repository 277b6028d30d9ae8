/**
 * A minimal master that runs as a separate process, so that tests can kill it. It runs the given
 * script on both of its workers.
 */
import { HostedWorkerPool } from '../../src/host/workers/pool.ts';

const [logPath = '', script = ''] = process.argv.slice(2);
const pool = new HostedWorkerPool({ size: 2, logPath, commands: { killGraceMs: 500 } });
await pool.start({
  ready: (worker) =>
    pool.assign(worker, {
      item: String(worker).padStart(64, '0'),
      token: 1,
      argv: ['sh', '-c', script],
      environment: {},
      timeoutMs: 0,
    }),
  result: (result) => console.log(Buffer.from(result.stdoutBase64, 'base64').toString()),
  died: (reason) => console.log(`died: ${reason}`),
});
console.log(`host ${pool.hostPid}`);
