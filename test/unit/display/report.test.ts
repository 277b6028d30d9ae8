/** Tests a run's progress output, and its final report as an object and as text. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { wantsColour, jsonText } from '../../../src/display/text/format.ts';
import {
  formatCounterLine,
  ProgressPrinter,
  progressMode,
  type ProgressMode,
} from '../../../src/display/text/progress.ts';
import { formatReportLine, textReport } from '../../../src/display/text/report-text.ts';
import { reportOf } from '../../../src/jobs/reader/report-record.ts';
import { isPayloadStatistics } from '../../../src/base/records/generated/payload-statistics.ts';
import { isReport } from '../../../src/base/records/generated/report.ts';
import { shellWords } from '../../../src/base/strings/words.ts';
import { projectRoot } from '../../tidy/files.ts';
import { noCounters } from '../../../src/runner/scheduler/attempt.ts';
import { withRefusedInputs } from '../../../src/runner/master/final-report.ts';
import type {
  MasterEvent,
  MasterOutcome,
  RunSummary,
} from '../../../src/coordinator/members/events.ts';
import { golden } from '../../support/golden.ts';

const statistics = (rank: number): RunSummary['statistics'][number] => ({
  schema: 'flockstep-payload-statistics-v1',
  rank,
  host: `host-${rank}`,
  client: `client-${rank}`,
  workers: 2,
  attempts: 10 + rank,
  published: 9,
  failed: 1,
  adopted: 3,
  imported: 6,
  refusedInputs: 0,
  staleRefused: rank,
  duplicatesRefused: 2,
  busyMs: 1500,
  shutdownClean: true,
});

const SUMMARY: RunSummary = {
  epoch: 'e'.repeat(64),
  run: 'r',
  view: 1,
  resumed: false,
  masters: 2,
  clients: 2,
  syntheticTopology: false,
  verified: true,
  generation: '0',
  transcript: 'a'.repeat(64),
  scope: 'cross-client-files-v1',
  items: 20,
  done: 18,
  failed: 1,
  failedItems: [{ item: 'f'.repeat(64), name: 'bad\u001b[2Jname', reason: 'exit 3' }],
  statistics: [statistics(0), statistics(1)],
  renewals: null,
  quiescence: { token: '1', ledger: 'b'.repeat(64), positions: [3, 4], votes: 2 },
  elapsedMs: 12_345,
};

test('JSON output escapes terminal control characters and line separators', () => {
  const special = [0x7f, 0x80, 0x85, 0x9b, 0x9f, 0x2028, 0x2029, 0x202a, 0x202e, 0x2066, 0x2069];
  const plain = 'é~\u00a0\u2027\u202f\u2065\u206a\u{1f600}"\\\n\u001b';
  const name = `${plain}${String.fromCharCode(...special)}`;
  const text = jsonText({ [name]: [name] });
  assert.deepEqual(JSON.parse(text), { [name]: [name] });
  for (const code of special) {
    assert.ok(!text.includes(String.fromCharCode(code)), code.toString(16));
    assert.ok(text.includes(`\\u${code.toString(16).padStart(4, '0')}`), code.toString(16));
  }
  assert.equal(jsonText(plain), JSON.stringify(plain), 'others are as they were');
});

test('no CLI command prints JSON.stringify output directly', () => {
  const folder = join(projectRoot, 'src/frontends/cli');
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  for (const file of names.filter((name) => name.endsWith('.ts'))) {
    const source = readFileSync(join(folder, file), 'utf8');
    assert.doesNotMatch(source, /(printData|\.write)\([^;]*JSON\.stringify/, file);
  }
});

const outcome = (
  change: Partial<MasterOutcome>,
  summary: Partial<RunSummary> = {},
): MasterOutcome => ({
  exitCode: 1,
  error: null,
  rank: 0,
  summary: { ...SUMMARY, ...summary },
  ...change,
});

const CONTEXT = { run: 'r', elapsedMs: 5 };
const TEXT = { colour: false, output: 'out', logsOptions: ['--output', 'out dir'] };

test('the report takes job counts from the ledger and sums run statistics across masters', () => {
  const report = reportOf(outcome({}), CONTEXT);
  assert.ok(isReport(report));
  assert.equal(report.items, report.published + report.failed + report.remaining);
  assert.deepEqual(
    [report.published, report.failed, report.remaining, report.attempts, report.elapsedSeconds],
    [18, 1, 1, 21, 12.345],
  );
  assert.deepEqual([report.staleRefused, report.duplicatesRefused], [1, 4]);
  assert.equal(report.perMaster[1]?.host, 'host-1');
  assert.deepEqual(JSON.parse(JSON.stringify(report)), report);
});

test('a master that fails before joining still produces a report with the error', (t) => {
  const error = { code: 'E_DIRECTORY', message: '/x is a symbolic link' } as const;
  const report = reportOf(outcome({ exitCode: 69, error, rank: null, summary: null }), CONTEXT);
  assert.ok(isReport(report));
  assert.deepEqual([report.view, report.epoch, report.exitCode], [null, null, 69]);
  assert.deepEqual(report.error, error);
  const text = textReport(report, TEXT);
  golden(t, text);
  assert.doesNotMatch(text, /published/);
});

test('lock proof details appear only in the verbose report', (t) => {
  const whole = { ...TEXT, isVerbose: true };
  const say = (summary: Partial<RunSummary>, context = whole): string =>
    textReport(reportOf(outcome({ exitCode: 0 }, summary), CONTEXT), context);
  assert.doesNotMatch(say({}, TEXT as typeof whole), /\block|client|epoch|stale|agreed|rank|eeee/);
  assert.match(say({}), /lock verified across 2 clients\n/);
  assert.doesNotMatch(say({ clients: 2, verified: false }), /lock verified/);
  assert.doesNotMatch(say({ clients: 0, verified: false }), /lock verified/);
  assert.match(say({ syntheticTopology: true }), /simulated hosts/);
  golden(t, say({}));
  assert.doesNotMatch(say({ clients: 1, verified: false }), /lock verified/);
  for (const summary of [
    ...[1, 0, 2].map((clients) => ({ clients, verified: false })),
    { syntheticTopology: true },
  ])
    golden(t, /^ {2}masters .*/m.exec(say(summary))?.[0]);
});

test('the text report lists the first few failed items without terminal escape sequences', (t) => {
  const messages = new Map([['f'.repeat(64), { message: 'no \u001b[31mlicence', values: [] }]]);
  const text = textReport(reportOf(outcome({}), CONTEXT), { ...TEXT, messages });
  golden(t, text);
  assert.ok(!text.includes('\u001b'));
  const failure = (_: unknown, at: number) => ({
    item: 'f'.repeat(64),
    name: null,
    reason: `exit ${at}`,
  });
  const many = { failed: 9000, failedItems: Array.from({ length: 100 }, failure) };
  const long = textReport(reportOf(outcome({}, many), CONTEXT), TEXT);
  assert.equal(long.match(/^ {2}f{12}: exit \d$/gm)?.length, 5);
  assert.match(long, /^ {2}and 8995 more$/m);
});

test('failures with one cause share a row, and the most frequent cause comes first', () => {
  const said = {
    e: 'no memory',
    a: 'no licence',
    b: 'no licence',
    f1: 'bad f1',
    f2: 'bad f2',
    f3: 'bad f3',
  };
  const failedItems = Object.keys(said).map((name) => ({ item: name, name, reason: 'exit 3' }));
  const messages = new Map(
    Object.entries(said).map(([item, message]) => [item, { message, values: [] }]),
  );
  const report = { ...reportOf(outcome({}), CONTEXT), failed: 6, failedItems };
  assert.deepEqual(textReport(report, { ...TEXT, messages }).match(/(?<=^ {2}).*/gm), [
    'f1 and 2 like it: exit 3: bad f1',
    'a, b: exit 3: no licence',
    'e: exit 3: no memory',
  ]);
});

test('the report of an interrupted run shows its progress and how to resume', (t) => {
  const error = { code: 'E_INTERRUPTED', message: 'SIGTERM' } as const;
  const stopped = reportOf(outcome({ exitCode: 75, error }), CONTEXT);
  const text = textReport(stopped, TEXT);
  assert.match(text, /\b18 done, 1 failed, 1 left\b.*exit 75/);
  golden(t, text);
  golden(t, formatReportLine(stopped, TEXT));
  const done = textReport(
    reportOf(outcome({ exitCode: 0 }, { failed: 0, failedItems: [] }), CONTEXT),
    TEXT,
  );
  assert.doesNotMatch(done, /again/);
});

test('colour output respects the terminal type, NO_COLOR and FORCE_COLOR', () => {
  assert.equal(wantsColour({}, true), true);
  assert.equal(wantsColour({}, false), false);
  assert.equal(wantsColour({ NO_COLOR: '1' }, true), false);
  assert.equal(wantsColour({ NO_COLOR: '1', FORCE_COLOR: '1' }, true), false);
  assert.equal(wantsColour({ NO_COLOR: '' }, true), true);
  assert.equal(wantsColour({ FORCE_COLOR: '1' }, false), true);
  assert.equal(wantsColour({ TERM: 'dumb' }, true), false);
  const report = reportOf(outcome({}), CONTEXT);
  assert.ok(textReport(report, { ...TEXT, colour: true }).includes('\u001b[33m'));
});

test('the automatic progress mode depends on the terminal and --quiet', () => {
  const mode = (isTTY: boolean, term?: string, quiet = false): ProgressMode =>
    progressMode('auto', { isTTY, term, quiet });
  assert.equal(mode(true, 'xterm'), 'live');
  assert.equal(mode(true, 'dumb'), 'lines');
  assert.equal(mode(false, 'xterm'), 'lines');
  assert.equal(mode(true, 'xterm', true), 'none');
  assert.equal(progressMode('live', { isTTY: false, term: undefined, quiet: false }), 'live');
});

const JOINED = { kind: 'joined', size: 2, view: 1, epoch: 'e'.repeat(64), resumed: false } as const;
const COUNTERS = {
  kind: 'progress',
  items: 40,
  done: 9,
  failed: 1,
  pending: 28,
  leased: 2,
  active: 1,
  running: 2,
} as const;

const NO_COUNTS = { items: 0, done: 0, failed: 0, pending: 0, leased: 0, active: 0 };

const watch = (
  mode: ProgressMode,
): { progress: ProgressPrinter; written: string[]; clock: { ms: number } } => {
  const written: string[] = [];
  const clock = { ms: 1000 };
  const progress = new ProgressPrinter({
    mode,
    colour: false,
    now: () => clock.ms,
    sink: { write: (text) => void written.push(text), columns: () => 60 },
  });
  return { progress, written, clock };
};

test('live progress redraws a single line that fits the terminal', () => {
  const { progress, written, clock } = watch('live');
  progress.onEvent({ ...JOINED, rank: 0 });
  for (let step = 0; step < 10; step += 1) {
    clock.ms += 30;
    progress.onEvent(COUNTERS);
  }
  const drawn = written.slice(1);
  assert.ok(drawn.length >= 2 && drawn.length <= 4, `${drawn.length} of 10 drawn`);
  for (const text of drawn) {
    assert.ok(text.startsWith('\r\u001b[K') && !text.includes('\n'));
    assert.ok(text.length - 4 < 60);
  }
  progress.finish();
  assert.equal(written.at(-1), '\r\u001b[K');
});

test('line-mode progress prints every few seconds, and only if the counts changed', () => {
  const { progress, written, clock } = watch('lines');
  progress.onEvent({ ...JOINED, rank: 0 });
  for (let second = 0; second < 600; second += 1) {
    progress.onEvent(second < 7 ? COUNTERS : { ...COUNTERS, done: 20 });
    clock.ms += 1000;
  }
  assert.equal(written.length, 3, written.join(''));
  assert.match(
    written[1] ?? '',
    /^flockstep: \[#+-+\] 10\/40 items, 1 failed, 2 running, 2\.0\/s.*\n$/,
  );
});

test('a resumed run hides progress until the counts are loaded, and excludes earlier work from its rate', () => {
  const { progress, written, clock } = watch('live');
  progress.onEvent({ ...JOINED, size: 1, rank: 0, resumed: true });
  written.length = 0;
  const show = (counts: Partial<Extract<MasterEvent, { kind: 'progress' }>>): void => {
    clock.ms += 1000;
    progress.onEvent({ kind: 'progress', ...NO_COUNTS, ...counts });
  };
  show({ isOpening: true });
  show({ isOpening: true, items: 300, done: 300 });
  show({ items: 900, done: 900, earlier: 900, setAside: 100 });
  assert.deepEqual(written, []);
  // The run lists its inputs again: 50 have failed before, and 50 are open.
  show({ items: 1000, done: 902, failed: 50 });
  show({ items: 1000, done: 903, failed: 51 });
  // --rerun reopens items.
  show({ items: 1000, done: 100, failed: 51 });
  show({ items: 1000, done: 104, failed: 51 });
  assert.deepEqual(
    written.map((line) => /[\d.]+(?=\/s)/.exec(line)?.[0]),
    ['2.0', '2.0', '1.3', '2.0'],
  );
});

test('a stop is announced once, and again only if it escalates to killing running commands', () => {
  const linesOf = (...requests: string[]): string[] => {
    const { progress, written } = watch('lines');
    progress.onEvent({ ...JOINED, size: 1, rank: 0 });
    for (const why of requests)
      progress.onEvent({
        kind: 'draining',
        why,
        ...(why.endsWith('now') && { isImmediate: true }),
      });
    return written.map((line) => line.replace('flockstep: stopping: ', '').trim());
  };
  assert.deepEqual(linesOf('leave', 'drain'), ['leave']);
  assert.deepEqual(linesOf('leave-now', 'drain', 'now'), ['leave-now']);
  assert.deepEqual(linesOf('leave', 'drain', 'now'), ['leave', 'now']);
});

test('the list of rejected inputs is capped in reports and registers, and is optional in older reports', () => {
  const refused = Array.from({ length: 80 }, (_, index) => ({ name: `n${index}`, reason: 'gone' }));
  const counters = { ...noCounters(), refusedInputs: 80, refused };
  const all = withRefusedInputs(statistics(0), counters, null);
  assert.ok(isPayloadStatistics(all) && isPayloadStatistics(statistics(0)));
  assert.equal(all.refused?.length, 80);
  const fits = (patch: object): boolean => JSON.stringify(patch).length < 2000;
  const some = withRefusedInputs(statistics(1), counters, { fits }).refused?.length ?? 0;
  assert.ok(some > 5 && some < 80, `${some} fit`);
  assert.deepEqual(
    withRefusedInputs(statistics(1), counters, { fits: () => false }),
    statistics(1),
  );
  const report = reportOf(outcome({}, { statistics: [all, all] }), { run: 'r', elapsedMs: 1 });
  assert.equal(report.refusedInputs?.length, 100);
  const { refusedInputs: _, ...older } = report;
  assert.ok(isReport(older));
  assert.ok(!('refused' in (report.perMaster[0] ?? {})));
});

test('a refused input is reported even without progress output', () => {
  const { progress, written } = watch('none');
  progress.onEvent({ ...JOINED, rank: 1 });
  progress.onEvent({ kind: 'refused-input', name: 'a\u001b', text: 'does not exist' });
  assert.deepEqual(written, ['flockstep: input refused: a?: does not exist\n']);
});

test('only the root master prints counts, but every master reports failed items', () => {
  const { progress, written } = watch('lines');
  progress.onEvent({ ...JOINED, rank: 1 });
  progress.onEvent({ kind: 'quiescent', elapsedMs: 5 });
  assert.deepEqual(written, []);
  const failure = { kind: 'attempt-failed', item: 'a'.repeat(64), name: 'n', token: 1 } as const;
  progress.onEvent({ ...failure, reason: 'exit 1', final: false });
  assert.deepEqual(written, []);
  for (let count = 0; count < 100; count += 1)
    progress.onEvent({ ...failure, reason: 'exit 1', final: true });
  assert.match(written[0] ?? '', /^flockstep: n failed: exit 1$/m);
  assert.equal(written.length, 20);
  const silent = watch('none');
  silent.progress.onEvent({ ...JOINED, rank: 0 });
  assert.deepEqual(silent.written, []);
});

test('a master that has failed before it read the ledger prints no counts', () => {
  const summary = { ...SUMMARY, items: 0, done: 0, failed: 0, failedItems: [] };
  const error = { code: 'E_NOT_QUALIFIED', message: 'the proof failed' } as const;
  const report = reportOf({ exitCode: 65, error, rank: 0, summary }, { run: 'r', elapsedMs: 1 });
  const text = textReport(report, { colour: false, output: 'out', logsOptions: [] });
  assert.match(text, /^flockstep: failed \(.*, exit 65\)\n/);
});

test('the progress line for an empty job does not divide by zero', () => {
  assert.match(
    formatCounterLine({ ...COUNTERS, items: 0, done: 0, failed: 0 }, 0),
    /^\[-{20}\] 0\/0 items/,
  );
});

test('shellWords quotes arguments for a shell', () => {
  assert.equal(shellWords(['a', 'b c', "d'e", '']), `a 'b c' 'd'\\''e' ''`);
});
