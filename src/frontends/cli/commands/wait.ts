/** Implements `wait`: shows a job's progress until it ends, and exits with the job's status. */
import { messageLines } from '../../../jobs/pipelines/plan-messages.ts';
import { waitForOutcome } from '../../../library/api/status/job-outcome.ts';
import { hasFailedCommand } from '../../../jobs/reader/failed-logs.ts';
import { findJob } from '../../../jobs/reader/open.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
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
  const { exitCode, error, status, refusal, warnings } = await waitForOutcome(dirs, {
    onFullDisk: () =>
      printWarning(
        'the disk or quota is full, so the job cannot continue until you free some space',
      ),
    onStatus: (each) => progress.show(each),
  }).finally(() => progress.finish());
  for (const message of warnings) await printNotice(`warning: ${messageLines(message)}`);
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
