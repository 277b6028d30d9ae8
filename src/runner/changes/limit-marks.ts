/**
 * Records the `--accept-exit`, time and memory limits of a job's runs, as marks named
 * `rounds/limits.<ms>.<ends>.<time>.<memory>`.
 *
 * Readers take the current limits from the newest marker. If the limits have never changed, a run
 * can skip checking finished attempts against them.
 */
import { ACCEPTED_WORDS, type AcceptedEnds } from '../../base/records/items/accepted-ends.ts';
import { layout } from '../../base/records/layout.ts';
import type { CommandLimits } from './rules/command-limits.ts';
import { listWithRetry, type ReadPorts } from '../../base/async/record-reader.ts';
import { createMark } from '../../base/async/marks.ts';
import { hasLostMarks } from '../ledger/selection/lost-marks.ts';

const MARKER_NAME = /^limits\.(\d+)\.([0-9a-f]+\.(?:\d+|column)\.(?:\d+|column))$/;
const ENCODED_NO_LIMITS = '0.0.0';
/**
 * The ways in which a command can end that `--accept-exit` may list: its keywords, and the exit
 * statuses 1 to 255. The `<ends>` part of a marker's name is a bit mask over this array, because a
 * list of the accepted values could be too long for a file name.
 */
const EXIT_CONDITIONS = [...ACCEPTED_WORDS, ...Array.from({ length: 255 }, (_, at) => at + 1)];

const encodeLimits = ({ acceptExit, timeout, memory }: CommandLimits): string => {
  const given: Exclude<AcceptedEnds, 'any'> = acceptExit === 'any' ? ['any'] : acceptExit;
  const bits = EXIT_CONDITIONS.reduce(
    (sum, end, at) => (given.includes(end) ? sum | (1n << BigInt(at)) : sum),
    0n,
  );
  return [bits.toString(16), timeout ?? 'column', memory ?? 'column'].join('.');
};

const decodeLimits = (text: string): CommandLimits => {
  const [bits = '0', ...values] = text.split('.');
  const [timeout = 0, memory = 0] = values.map((each) => (each === 'column' ? null : Number(each)));
  const acceptExit = EXIT_CONDITIONS.filter((_, at) => (BigInt(`0x${bits}`) >> BigInt(at)) & 1n);
  return { acceptExit, timeout, memory };
};

/**
 * Returns the newest marker. Its `ms` is the time at which the limits took effect, or 0 if they
 * date from the job's first run. A job that never had limits has no marker.
 */
const latestMarkerOf = (names: readonly string[]): { ms: number; text: string } =>
  names
    .map((name) => MARKER_NAME.exec(name))
    .filter((found) => found !== null)
    .map(([, ms, text = '']) => ({ ms: Number(ms), text }))
    .toSorted((a, b) => b.ms - a.ms)[0] ?? { ms: 0, text: ENCODED_NO_LIMITS };

/**
 * Records the limits if they have changed, or if the earlier ones are unknown. The root master calls
 * this before it records the run's command.
 */
export const markLimits = async (
  { directory, clock }: ReadPorts,
  epoch: string,
  limits: CommandLimits,
): Promise<void> => {
  const names = await listWithRetry(directory, layout.revisions(epoch));
  const [latest, text] = [latestMarkerOf(names), encodeLimits(limits)];
  if (latest.text === text && !(await hasLostMarks(directory, epoch))) return;
  const ms = names.length === 0 ? 0 : Math.max(latest.ms + 1, Math.round(clock.wall()));
  await createMark(directory, layout.limitsMark(epoch, `${ms}.${text}`));
};

/**
 * Returns the current limits (`today`) and the time when they took effect (`sinceMs`), or null if
 * they have never changed. `current` defaults to the last run's limits. If it differs from them, it
 * has not taken effect yet, so `sinceMs` is Infinity.
 */
export const readChangedLimits = async (
  { directory }: Pick<ReadPorts, 'directory'>,
  epoch: string,
  current?: CommandLimits,
): Promise<{ today: CommandLimits; sinceMs: number } | null> => {
  const { ms, text } = latestMarkerOf(await listWithRetry(directory, layout.revisions(epoch)));
  if (
    current !== undefined &&
    (encodeLimits(current) !== text || (await hasLostMarks(directory, epoch)))
  )
    return { today: current, sinceMs: Infinity };
  return ms === 0 ? null : { today: decodeLimits(text), sinceMs: ms };
};
