/** Formats the output of `gc`. */
import type { Collection } from '../../base/records/generated/collection.ts';
import { plural, sizeText } from '../../base/strings/words.ts';
import { abridgeList } from './format.ts';

const ACTIONS_SHOWN = 50;

/**
 * The rows of the disk usage table: the key in `Collection.space`, the title, and the options of
 * `gc` that free the space (null if none does).
 */
const DISK_USAGE_ROWS = [
  ['current', 'current results', null],
  ['files', '  of which output files', '--yes --files (the items stay done)'],
  ['replaced', 'replaced results', '--yes --replaced'],
  ['attempts', 'unfinished attempts', '--yes'],
  ['logs', 'logs', '--yes --retire'],
  ['bookkeeping', 'bookkeeping', '--yes --retire (the next run starts from scratch)'],
] as const;

const bytesText = (bytes: number): string =>
  bytes < 2 ** 20 ? `${Math.ceil(bytes / 1024)} KiB` : sizeText(bytes);

const spaceLines = ({ space, committing }: Collection): string[] => {
  if (space === undefined) return [];
  const freedBy = (key: string, option: string | null): string | null =>
    key === 'attempts' && committing !== undefined
      ? `--yes (except ${committing} whose output a resumed run will store)`
      : option;
  const line = (title: string, size: string, inodes: string, option: string | null): string =>
    `${title.padEnd(24)}${size.padStart(11)}${inodes.padStart(10)}  ${option ?? ''}`.trimEnd();
  return [
    '',
    line('disk usage', 'size', 'inodes', 'freed by'),
    // Omit the row for unfinished attempts if it counts only their parent directory, which is never
    // removed.
    ...DISK_USAGE_ROWS.filter(([key]) => key !== 'attempts' || space.attempts.inodes > 1).map(
      ([key, title, option]) =>
        line(title, bytesText(space[key].bytes), String(space[key].inodes), freedBy(key, option)),
    ),
  ];
};

const freedLines = ({ freed, dryRun }: Collection): string[] => {
  if (freed === undefined || freed.inodes === 0) return [];
  const { bytes, inodes, linkedBytes } = freed;
  const linked = `; ${bytesText(linkedBytes)} of that stays on disk because of other hard links (such as exports)`;
  const amount = `${bytesText(bytes)} and ${plural(inodes, 'inode')} of results`;
  const text = dryRun
    ? `would free ${amount} (not counting emptied directories)`
    : `freed ${amount}`;
  return [`  ${text}${linkedBytes > 0 ? linked : ''}`];
};

export const formatGcReport = (record: Collection): string => {
  const { actions, dryRun, live, removed, failures } = record;
  const verb = dryRun ? 'would ' : '';
  const freed = freedLines(record);
  const count = actions.length + freed.length;
  const planned =
    count === 0
      ? 'nothing to remove'
      : `${plural(count, 'cleanup action')} planned (listed below); pass --yes to proceed`;
  const head = `flockstep: ${dryRun ? planned : `removed ${plural(removed, 'path')}`}`;
  const steps = actions.map(({ kind, path }) => `${verb}${kind} ${path}`);
  return [
    `${head}${live > 0 ? ` (keeping files in use by ${plural(live, 'live master')})` : ''}`,
    ...abridgeList(steps, ACTIONS_SHOWN).map((line) => `  ${line}`),
    ...freed,
    ...failures.map(({ path, text }) => `  cannot remove ${path}: ${text}`),
    ...(record.budgetEnded
      ? ['  cleanup is incomplete: it reached --max-files or --max-seconds; run it again']
      : []),
    ...spaceLines(record),
    '',
  ].join('\n');
};
