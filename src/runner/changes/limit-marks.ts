/**
 * Remembers the limits of a job's runs, as the empty directories `rounds/limits.<ms>.<ends>.<time>.<memory>`.
 *
 * A reader takes today's limits from the latest. And while a job has had only one set of limits, no run
 * needs to read its endings to judge them.
 */
import { ACCEPTED_WORDS, type AcceptedEnds } from '../../base/records/items/accepted-ends.ts';
import { layout } from '../../base/records/layout.ts';
import type { LineLimits } from './rules/line-limits.ts';
import { listNames, type ReadPorts } from '../../base/async/record-reader.ts';

const NAME = /^limits\.(\d+)\.([0-9a-f]+\.(?:\d+|column)\.(?:\d+|column))$/;
const OF_NO_LIMITS = '0.0.0';
/** `<ends>` has a bit for each of these, because a list could be too long for a name. */
const ENDS = [...ACCEPTED_WORDS, ...Array.from({ length: 255 }, (_, at) => at + 1)];

const textOf = ({ acceptExit, timeout, memory }: LineLimits): string => {
  const given: Exclude<AcceptedEnds, 'any'> = acceptExit === 'any' ? ['any'] : acceptExit;
  const bits = ENDS.reduce(
    (sum, end, at) => (given.includes(end) ? sum | (1n << BigInt(at)) : sum),
    0n,
  );
  return [bits.toString(16), timeout ?? 'column', memory ?? 'column'].join('.');
};

const limitsIn = (text: string): LineLimits => {
  const [bits = '0', ...values] = text.split('.');
  const [timeout = 0, memory = 0] = values.map((each) => (each === 'column' ? null : Number(each)));
  const acceptExit = ENDS.filter((_, at) => (BigInt(`0x${bits}`) >> BigInt(at)) & 1n);
  return { acceptExit, timeout, memory };
};

/** `ms` is 0 for the limits of the job's first run. A job without limits needs no mark. */
const latestOf = (names: readonly string[]): { ms: number; text: string } =>
  names
    .map((name) => NAME.exec(name))
    .filter((found) => found !== null)
    .map(([, ms, text = '']) => ({ ms: Number(ms), text }))
    .toSorted((a, b) => b.ms - a.ms)[0] ?? { ms: 0, text: OF_NO_LIMITS };

/** Root calls this before it opens the revision of a run. */
export const markLimits = async (
  { directory, clock }: ReadPorts,
  epoch: string,
  limits: LineLimits,
): Promise<void> => {
  const names = await listNames(directory, layout.revisions(epoch));
  const [latest, text] = [latestOf(names), textOf(limits)];
  if (latest.text === text) return;
  const ms = names.length === 0 ? 0 : Math.max(latest.ms + 1, Math.round(clock.wall()));
  await directory.makeDirectory(layout.limitsMark(epoch, `${ms}.${text}`));
};

/** The current limits and their start, or null if they have never changed. `today` defaults to the last run's. */
export const changedLimits = async (
  { directory }: Pick<ReadPorts, 'directory'>,
  epoch: string,
  today?: LineLimits,
): Promise<{ today: LineLimits; sinceMs: number } | null> => {
  const { ms, text } = latestOf(await listNames(directory, layout.revisions(epoch)));
  if (today !== undefined && textOf(today) !== text) return { today, sinceMs: Infinity };
  return ms === 0 ? null : { today: limitsIn(text), sinceMs: ms };
};
