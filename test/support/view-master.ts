/**
 * One master that joins a job on a real directory, as if it were a client of its own, so that every
 * view has a lock to prove: node view-master.js '{"dir":…,"output":…,"input":…,"client":"a",…}'
 *
 * TERM asks it to leave. Ends with its outcome's exit code, and tells the outcome as JSON.
 */
import { runAsClient, type Dirs } from './synthetic-client.ts';

export interface ViewMasterPlan extends Dirs {
  readonly client: string;
  readonly memberTtlMs: number;
  readonly command: readonly string[];
}

const plan = JSON.parse(process.argv[2] ?? '') as ViewMasterPlan;
const leave = new AbortController();
process.on('SIGTERM', () => leave.abort());
const outcome = await runAsClient(
  plan.client,
  plan,
  {
    run: 'views',
    join: { anyRun: true },
    command: plan.command,
    maxAttempts: 1_000,
    memberTtlMs: plan.memberTtlMs,
    shutdownGraceMs: 10_000,
    renewIntervalMs: 0,
    renewJitter: 0,
  },
  { leave: leave.signal },
);
process.stdout.write(`${JSON.stringify(outcome)}\n`);
process.exitCode = outcome.exitCode;
