/**
 * Finds the masters that are missing from a run: those that were dropped as unresponsive, and those
 * that were rejected when they tried to join. A master is no longer listed once its host has
 * rejoined.
 *
 * Events are ordered by file timestamps, which is good enough for display. The list may be
 * incomplete: only the latest views are read, and `gc` removes the files of rejected masters.
 */
import { unlessExpectedFailure } from '../../base/errors/expected-failures.ts';
import { openRecord } from '../../base/records/envelope.ts';
import { layout } from '../../base/records/layout.ts';
import { RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { FRAME, ROSTER, VIEW, type View } from '../../base/records/record-kinds.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { readRecordOnce } from '../../base/async/record-reader.ts';
import { parseLatestRecord } from '../../coordinator/members/rules/register.ts';
import type { AbsentHost } from './rules/why.ts';
import { listIncarnationFiles } from './liveness.ts';

const VIEWS_MAX = 32;
/** How many masters that arrived but never became members are checked for a rejection. */
const CANDIDATES_MAX = 64;
const SHOWN_MAX = 64;

interface DatedView {
  readonly view: View;
  readonly agoMs: number;
}

/** The current run's latest views, oldest first. */
const viewsOfRun = (directory: SharedDirectory, latest: number): DatedView[] => {
  const views: DatedView[] = [];
  for (let number = latest; number > Math.max(0, latest - VIEWS_MAX); number -= 1) {
    const reading = directory.examine(layout.view(number), RECORD_BYTES_MAX);
    if (reading.kind !== 'bytes') break;
    const opened = openRecord(reading.bytes, VIEW);
    if (!opened.ok) break;
    views.unshift({ view: opened.value, agoMs: reading.ageMs ?? 0 });
    if (opened.value.cause.kind === 'founded') break;
  }
  return views;
};

const joinersOf = ({ members, cause }: View): View['members'] =>
  members.filter(({ incarnation }) => cause.joined.includes(incarnation));

const lostIn = (views: readonly DatedView[]): AbsentHost[] => {
  const lost: AbsentHost[] = [];
  for (const [index, { view, agoMs }] of views.entries()) {
    for (const { incarnation, host, pid } of views[index - 1]?.view.members ?? [])
      if (view.cause.evicted.includes(incarnation))
        lost.push({ host, pid, cause: 'lost', agoMs, said: '' });
    // When a master joins, assume that it replaces one lost master on the same host, preferably one
    // with the same pid, and remove that master from the list.
    for (const { host, pid } of joinersOf(view)) {
      const samePidIndex = lost.findIndex((each) => each.host === host && each.pid === pid);
      const replaced =
        samePidIndex >= 0 ? samePidIndex : lost.findIndex((each) => each.host === host);
      if (replaced >= 0) lost.splice(replaced, 1);
    }
  }
  return lost;
};

/**
 * Null unless this master failed before it was admitted to any view. Being interrupted does not
 * count as a failure.
 */
const refusalOf = (
  directory: SharedDirectory,
  run: string,
  incarnation: string,
): AbsentHost | null => {
  const reading = directory.examine(layout.register(incarnation), RECORD_BYTES_MAX);
  if (reading.kind !== 'bytes') return null;
  const frame = parseLatestRecord(reading.bytes, FRAME);
  if (frame?.ok !== true) return null;
  const { view, failure } = frame.value;
  if (view !== 0 || failure === null || failure.code === 'E_INTERRUPTED') return null;
  const roster = readRecordOnce(directory, layout.rosterRecord(run, incarnation), ROSTER);
  if (!roster.ok) return null;
  const { host, pid } = roster.value;
  return { host, pid, cause: 'refused', agoMs: reading.ageMs ?? 0, said: failure.text };
};

const refusedIn = (
  directory: SharedDirectory,
  run: string,
  candidates: readonly string[],
  views: readonly DatedView[],
): AbsentHost[] => {
  const members = new Set(views.flatMap(({ view }) => view.members.map((it) => it.incarnation)));
  const isStillAbsent = ({ host, agoMs }: AbsentHost): boolean =>
    agoMs <= (views[0]?.agoMs ?? 0) &&
    !views.some((it) => it.agoMs < agoMs && joinersOf(it.view).some((one) => one.host === host));
  const refused = candidates
    .filter((incarnation) => !members.has(incarnation))
    .slice(0, CANDIDATES_MAX)
    .flatMap((incarnation) => refusalOf(directory, run, incarnation) ?? [])
    .filter(isStillAbsent)
    .toSorted((a, b) => b.agoMs - a.agoMs);
  // A host that was rejected repeatedly is listed once, with the latest cause.
  return [...new Map(refused.map((each) => [each.host, each])).values()];
};

const findAbsentHosts = (directory: SharedDirectory, latest: View): AbsentHost[] => {
  const members = new Set(latest.members.map(({ incarnation }) => incarnation));
  const arrived = listIncarnationFiles(directory, layout.roster(latest.run));
  const candidates = arrived.filter((name) => !members.has(name));
  if (candidates.length === 0 && latest.cause.kind === 'founded') return [];
  const views = viewsOfRun(directory, latest.view);
  const refused = refusedIn(directory, latest.run, candidates, views);
  const lost = lostIn(views).filter(
    ({ host, pid }) => !refused.some((each) => each.host === host && each.pid === pid),
  );
  return [...refused, ...lost].toSorted((a, b) => a.agoMs - b.agoMs).slice(0, SHOWN_MAX);
};

/**
 * Newest first. Returns an empty list on read errors, because this information is only for display.
 */
export const absentHosts = (directory: SharedDirectory, latest: View): AbsentHost[] =>
  unlessExpectedFailure(() => findAbsentHosts(directory, latest)) ?? [];
