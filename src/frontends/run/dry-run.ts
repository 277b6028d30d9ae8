/**
 * Implements `--dry-run`: prints the commands that would run, and the items that would be skipped.
 */
import { lstatSync } from 'node:fs';
import { outsideSelectionLines } from '../../display/text/selection-text.ts';
import { plural, printable, shellCommand } from '../../base/strings/words.ts';
import { silentLog, type Log } from '../../base/ports/log.ts';
import { previewHost, type Names, type RunPreview } from '../../library/api/preview.ts';
import { commandExpander } from '../../runner/template/expansion.ts';
import { resolveVerbatim } from '../../runner/template/working-directory.ts';
import { namesFile } from '../../host/inputs/named-files.ts';
import { assertValid } from '../../base/records/envelope.ts';
import { DRY_RUN, type DryRun } from '../../base/records/generated/dry-run.ts';
import { findDirectoryProblem } from '../../host/fs/open.ts';
import { warningsOfDoubts, warningsOfRun } from '../../runner/plan/advice.ts';
import { NEW } from '../../runner/plan/reasons.ts';
import { printData, printJson, printNotice, printWarning } from '../terminal/output.ts';
import type { Settings } from '../../library/options/settings.ts';
import {
  classOf,
  describePathReason,
  type ClassifiedPath,
} from '../../runner/changes/rules/path-classes.ts';
import {
  actionLines,
  changedOutputWarning,
  pathLines,
  classifiedPathsIn,
} from './dry-run-paths.ts';
import { earlierStepFields, earlierStepLines } from './dry-run-steps.ts';
import { PreviewNote } from './earlier-previews.ts';
import type { NoticeFormatter } from './notices.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { NOT_RUN } from '../../base/records/items/failure-reasons.ts';

/** How many commands are listed, and how many done and failed items. `--verbose` lists all. */
const SHOWN = 10;

const namesLines = (title: string, { count, first }: Names): string[] => [
  ...first.map((name) => `${title}: ${name}`),
  ...(count > first.length
    ? [`${plural(count - first.length, 'more item')} already ${title} (--verbose lists all)`]
    : []),
];

/** Notices about results that the run would keep even though they are lost or outdated. */
const noticesOf = ({ job }: RunPreview, formatter: NoticeFormatter): string[] => {
  if (job === undefined) return [];
  const doubts = warningsOfDoubts(job.doubts);
  return [...warningsOfRun(job.notices, true), ...doubts].flatMap(
    ({ text, ...fields }) => formatter.format(text, fields) ?? [],
  );
};

/** Says why each listed command would run. In a new job, they all have the same reason. */
const reasonLines = ({ first, job }: RunPreview): string[] =>
  first
    .filter(({ refusal }) => job !== undefined && refusal === undefined)
    .map(({ name, path, reason }) => printable(`would run: ${name ?? path}: ${reason}`));

const summaryLines = (preview: RunPreview, notices: readonly string[]): string[] => {
  const { items, toRun, first, job } = preview;
  const all = plural(items, 'item');
  const { pending, failed } = job?.counts ?? { pending: items, failed: 0 };
  const excluded = pending - toRun + (job?.excluded ?? 0);
  const others = excluded > 0 ? `, ${excluded} excluded by --only` : '';
  const truncationNote = toRun > first.length ? ` (showing the first ${first.length})` : '';
  if (job === undefined) return [`${all}${others}${truncationNote}; nothing was run`];
  const failures = failed === 0 ? '' : `, ${failed} failed (--retry-failed runs them again)`;
  return [
    ...reasonLines(preview),
    ...[...namesLines('done', job.done), ...namesLines('failed', job.failed)].map(printable),
    ...notices,
    ...outsideSelectionLines(job.counts),
    `${all}: ${items - pending - failed - job.excluded} done${failures}${others}, ` +
      `${toRun} would run${truncationNote}; nothing was run`,
  ];
};

/**
 * Warns if a real run would reject the directory, for example because it is a symbolic link. A dry
 * run only reads, so it would not fail by itself.
 */
const warnOfDirectory = (path: string): void => {
  // A missing directory is fine, because a run would create it.
  const problem = unlessFailing(() => findDirectoryProblem(path, lstatSync(path)));
  if (problem !== null) printWarning(`a real run would fail to start: ${path} ${problem}`);
};

const recordOf = (
  { items, toRun, job, planned }: RunPreview,
  lists: Pick<DryRun, 'commands' | 'refused' | 'earlierSteps'>,
  paths: readonly ClassifiedPath[],
): DryRun => {
  const { pending, failed } = job?.counts ?? { pending: items, failed: 0 };
  const record: DryRun = {
    schema: 'flockstep-dry-run-v1',
    exitCode: lists.refused.length === 0 ? 0 : 1,
    items,
    done: Math.max(0, items - pending - failed),
    failed,
    toRun,
    ...lists,
    ...(planned.actions.length > 0 && { oldOutputs: planned.actions }),
    paths: paths.map(({ name, reason }) => ({
      name,
      standing: classOf(reason),
      reason: describePathReason(reason),
    })),
  };
  assertValid(record, DRY_RUN);
  return record;
};

/**
 * Performs the dry run and resolves to its exit status. As in a real run, that is 1 if any input or
 * its command is refused.
 */
export const dryRun = async (settings: Settings, formatter: NoticeFormatter): Promise<number> => {
  const { master, quiet, json } = settings;
  const notify = (text: string): Promise<void> => printNotice(printable(text));
  const log: Log = {
    ...silentLog,
    info: (_, text) => void (quiet || notify(text)),
    warn: (fields, text) => {
      const lines = formatter.format(text, fields);
      if (lines !== null) void printNotice(lines);
    },
  };
  const shown = settings.isVerbose ? Infinity : SHOWN;
  const note = new PreviewNote();
  const preview = await previewHost({ ...settings, log }, master, shown, (_, item) =>
    note.add(item),
  );
  await note.leave(settings, preview);
  for (const text of [...(preview.earlierProblems ?? []), ...earlierStepLines(preview)])
    await notify(text);
  if (!quiet) for (const path of [settings.output, settings.dir]) warnOfDirectory(path);
  const expand = commandExpander(master, namesFile);
  const commands: DryRun['commands'] = [];
  const refused: DryRun['refused'] = [];
  const refuse = (name: string, text: string, prefix = ''): Promise<void> => {
    refused.push({ name, text });
    return notify(`${prefix}${name}: ${text}`);
  };
  for (const values of preview.first) {
    const name = values.name ?? values.path;
    const { refusal } = values;
    const expansion = refusal === undefined ? expand(values) : { refusal: NOT_RUN + refusal };
    if ('argv' in expansion) {
      commands.push({ name, ...expansion, reason: values.reason ?? NEW.text });
      const directory = expansion.directory && resolveVerbatim(process.cwd(), expansion.directory);
      if (!json) await printData(`${shellCommand(expansion.argv, directory)}\n`);
    } else await refuse(name, expansion.refusal);
  }
  for (const { name, refusal } of preview.planned.refused) await refuse(name, NOT_RUN + refusal);
  for (const { name, text } of preview.refused)
    if (master.scope?.hasRefused !== false) await refuse(name, text, 'input refused: ');
    else await notify(`input refused: ${name}: ${text}`);
  const paths = await classifiedPathsIn(preview, settings);
  const hasSetup = settings.equipment?.setup !== undefined;
  for (const line of quiet ? [] : pathLines(paths, preview, shown, hasSetup)) await notify(line);
  for (const line of actionLines(preview, shown)) await notify(line);
  const changedOutput = await changedOutputWarning(preview, settings);
  if (changedOutput !== null) printWarning(changedOutput);
  const notices = noticesOf(preview, formatter);
  const essentials = [...(json ? [] : reasonLines(preview)), ...notices];
  for (const line of quiet ? essentials : summaryLines(preview, notices)) await printNotice(line);
  const record = recordOf(preview, { commands, refused, ...earlierStepFields(preview) }, paths);
  if (json) await printJson(record);
  return record.exitCode;
};
