/**
 * Simulates a job on hundreds of hosts (model/hundreds.ts) in a plain process, which is faster than
 * running it under the test runner.
 *
 *   node dist/test/support/hundreds-main.js [MASTERS]
 */
import { planFor, runHundreds } from '../model/hundreds.ts';

const masters = Number(process.argv[2] ?? 256);
if (!Number.isSafeInteger(masters) || masters < 8) {
  console.error('usage: hundreds-main [MASTERS], with at least 8');
  process.exit(2);
}
await runHundreds(planFor(masters), console.log);
