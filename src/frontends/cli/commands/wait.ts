/** `wait`: shows the progress of a job, and ends with its exit status. */
import { awaitEnd } from '../../../library/api/status/wait.ts';
import type { JobDirs } from '../../../jobs/reader/locate.ts';
import { hasFailedCommand } from '../../../jobs/reader/failed-logs.ts';
import { findJob } from '../../../jobs/reader/open.ts';
import { hasCalls } from '../../../jobs/reader/states/python-files.ts';
import { readLossNotices } from '../../../jobs/reader/states/item-states.ts';
import { remakeAdvice } from '../../../jobs/reader/states/remake-line.ts';
import { withLossRemedy } from '../../../runner/changes/lost-items.ts';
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
import { countsText, WaitProgress } from './wait-progress.ts';
import { openCoordinationForReading } from '../../../host/fs/open.ts';
import { outdatedBefore, withRemedy } from '../../../jobs/pipelines/outdated.ts';

/** "Done" in the counts means recorded, so a lost result needs a line of its own. */
const warnOfLosses = async ({ dir, output }: JobDirs): Promise<void> => {
  try {
    const job = await findJob(dir);
    const notices = job?.hasLedger() === true ? await readLossNotices(job, output) : [];
    if (notices.length === 0) return;
    const advice = output !== null && hasCalls(output) && remakeAdvice(job, 'the job', 'lost');
    for (const notice of notices)
      printWarning(advice ? `${notice.text}; ${advice}` : withLossRemedy(notice));
  } catch (error) {
    if (!isExpectedFailure(error)) throw error;
    printWarning(`the results could not be checked for losses: ${error.message}`);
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
  const { exitCode, error, status, refusal } = await awaitEnd(dir, {
    onStatus: (each) => progress.show(each),
  }).finally(() => progress.finish());
  for (const text of await outdatedBefore(openCoordinationForReading(dir)))
    printWarning(withRemedy(text));
  await warnOfLosses(dirs);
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
  return exitCode;
};
