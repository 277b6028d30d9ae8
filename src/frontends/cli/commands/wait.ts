/** Implements `wait`: shows a job's progress until it ends, and exits with the job's status. */
import { PlanReader } from '../../../jobs/pipelines/job-plan.ts';
import { QUICK_PLAN_LIMITS } from '../../../jobs/pipelines/overview.ts';
import { messageLines, messagesOfPlan } from '../../../jobs/pipelines/plan-messages.ts';
import { waitForJob } from '../../../library/api/status/wait.ts';
import type { JobDirs } from '../../../jobs/reader/locate.ts';
import { hasFailedCommand } from '../../../jobs/reader/failed-logs.ts';
import { findJob } from '../../../jobs/reader/open.ts';
import { isExpectedFailure, onFailure } from '../../../base/errors/expected-failures.ts';
import { campaignLines, findingsHint } from '../../../display/text/campaign.ts';
import { printable, shellWords } from '../../../base/strings/words.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { jobDirsOf, typedDirs } from '../job-dirs.ts';
import {
  errorText,
  printJson,
  printMessage,
  printNotice,
  printWarning,
} from '../../terminal/output.ts';
import { printNextCommands } from '../../run/step.ts';
import { countsText, WaitProgress } from './wait-progress.ts';

/** Warns about outdated and lost results, which the counts include under "done". */
const warnOfOutdatedResults = async ({ dir, output }: JobDirs): Promise<void> => {
  try {
    const job = await findJob(dir);
    if (job?.hasLedger() !== true) return;
    for (const message of await messagesOfPlan(
      await new PlanReader(QUICK_PLAN_LIMITS).read(job, output),
    ))
      await printNotice(`warning: ${messageLines(message)}`);
  } catch (error) {
    if (!isExpectedFailure(error)) throw error;
    printWarning(`could not check for outdated or lost results: ${error.message}`);
  }
};

const failureHint = async (dir: string, parsed: Parsed): Promise<string> => {
  const ledger = await findJob(dir)
    .then((job) => job?.ledger())
    .catch(onFailure(undefined));
  const reader = ledger === undefined || hasFailedCommand(ledger.states) ? 'logs' : 'results';
  return `; \`${shellWords(['flockstep', reader, '--failed', ...typedDirs(parsed)])}\` shows why`;
};

export const wait = async (parsed: Parsed): Promise<number> => {
  const { quiet = false, json = false, progress: mode = 'auto' } = parsed.values;
  const dirs = jobDirsOf(parsed);
  const { dir } = dirs;
  const progress = new WaitProgress(mode, quiet);
  const { exitCode, error, status, refusal } = await waitForJob(dir, {
    onFullDisk: () =>
      printWarning(
        'the disk or quota is full, so the job cannot continue until you free some space',
      ),
    onStatus: (each) => progress.show(each),
  }).finally(() => progress.finish());
  await warnOfOutdatedResults(dirs);
  if (refusal !== undefined) printWarning(printable(`the job ${refusal}`));
  if (json) await printJson({ ...status, exitCode });
  if (status.epoch !== null && (!quiet || exitCode !== 0)) {
    const hint = status.items.failed > 0 ? await failureHint(dir, parsed) : '';
    await printNotice(`${printable(countsText(status) + hint)} (exit ${exitCode})`);
    for (const line of campaignLines(status.campaign)) await printMessage(`  ${line}\n`);
    for (const line of status.campaign ? findingsHint(status.campaign, typedDirs(parsed)) : [])
      await printMessage(`${line}\n`);
  }
  if (error !== null) await printMessage(errorText(error));
  if (exitCode !== 0) await printNextCommands(dir);
  return exitCode;
};
