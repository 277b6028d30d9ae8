/**
 * A master that joins a job on a real directory. It poses as a separate client, so that every view
 * must prove the lock.
 *
 *   node view-master.js '{"dir":…,"output":…,"input":…,"client":"a",…}'
 *
 * SIGTERM asks it to leave. It prints its outcome as JSON, and exits with the outcome's exit code.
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
