/**
 * Tests the pure functions that turn results and records into the columns, figures and text of the
 * `report` page.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReportFacts } from '../../../src/display/html/columns.ts';
import { reportData } from '../../support/report-data.ts';
import { collectJobEvents, groupMachines } from '../../../src/display/html/events.ts';
import {
  hostsOf,
  progressOf,
  spansOf,
  computeDurationStatistics,
  totalsOf,
} from '../../../src/display/html/figures.ts';
import { headlineOf } from '../../../src/display/html/headline.ts';
import { AttemptHistory } from '../../../src/display/html/history.ts';
import { assignLanes } from '../../../src/display/html/lanes.ts';
import { NO_FILTER, ItemRowFinder } from '../../../src/display/html/selection.ts';
import { NameShortener } from '../../../src/display/html/short-names.ts';
import type { ItemResult } from '../../../src/jobs/reader/results/item-result.ts';
import { NOT_MEASURED } from '../../../src/jobs/reader/results/measures.ts';
import type { Dated } from '../../../src/jobs/reader/records.ts';
import type { Evidence } from '../../../src/base/records/generated/evidence.ts';
import type { Transaction } from '../../../src/base/records/generated/transaction.ts';
import type { View } from '../../../src/base/records/generated/view.ts';

const BEGAN = 1_700_000_000_000;

const result = (name: string, more: Partial<ItemResult> = {}): ItemResult => ({
  item: name.padEnd(64, '0'),
  content: '',
  name,
  parameters: [],
  status: 'done',
  reason: '',

  exitStatus: 0,
  signal: null,
  timedOut: false,
  cause: null,
  memoryPerItemBytes: null,
  timeoutMs: null,
  finding: null,
  startedAt: BEGAN,
  durationMs: 1000,
  attempts: 1,
  host: 'a',
  worker: 1,
  stdoutBytes: 0,
  stderrBytes: 0,
  origin: null,
  current: true,
  superseded: false,
  ...NOT_MEASURED,
  lastLine: '',
  path: null,
  ...more,
});

const facts = (results: readonly ItemResult[], more: Partial<ReportFacts> = {}): ReportFacts => ({
  results,
  attempts: [],
  madeAt: BEGAN + 60_000,
  place: '/out',
  state: 'finished',
  events: () => [],
  commands: [],
  machines: [],
  proof: '',
  ...more,
});

const failure = (name: string, lastLine: string, reason = 'exit status 3'): ItemResult =>
  result(name, { status: 'failed', exitStatus: 3, reason, lastLine });

test('outdated and lost results are counted, filtered and searched apart from freed and current ones', () => {
  const results = [
    result('a'),
    result('b', { state: 'outdated', stateReason: 'fit.py has changed' }),
    result('c', { state: 'lost', stateReason: 'c.txt has changed' }),
    result('d', { state: 'freed', stateReason: 'removed by gc' }),
    result('e', { status: 'waiting', startedAt: null, durationMs: null, host: null }),
  ];
  const planOf: NonNullable<ReportFacts['planOf']> = ({ name }) => ({
    state: name === 'c' ? 'edited' : 'outdated',
    reasons: [{ kind: 'files', text: 'fit.py has changed' }],
    remedies: [],
  });
  const data = reportData(facts(results, { state: 'stopped', planOf }));
  const headline = headlineOf(data, totalsOf(data, spansOf(data)));
  assert.equal(headline, 'Stopped: 2 done, 2 outdated or lost, 1 left');
  assert.equal(hostsOf(data)[0]?.done, 4);
  const order = { key: 'input', isDescending: false } as const;
  const rowsFor = (filter: Partial<typeof NO_FILTER>): number[] => [
    ...new ItemRowFinder(data).rows({ ...NO_FILTER, ...filter }, order),
  ];
  assert.deepEqual(rowsFor({ status: 's' }), [1, 2]);
  assert.deepEqual(rowsFor({ text: 'fit.py' }), [1, 4]);
  assert.deepEqual(rowsFor({ text: 'edited' }), [2]);
  assert.deepEqual(rowsFor({ text: 'freed' }), [3]);
});

test('a failure shows its message in place of the end of a backtrace', () => {
  const results = [failure('a', 'Execution halted'), failure('b', 'Execution halted')];
  const messageOf = ({ name }: ItemResult): string => (name === 'a' ? 'no rows' : 'no licence');
  const { causes, lines } = reportData(facts(results, { messageOf }));
  assert.deepEqual(lines, ['no rows', 'no licence']);
  assert.deepEqual(
    causes.map(({ said }) => said),
    lines,
  );
});

test('the report lists failure causes by frequency, each with an example', () => {
  const data = reportData(
    facts([
      failure('one', 'no room for 1'),
      result('fine'),
      failure('two', 'cannot open /a/b'),
      failure('three', 'cannot open /c'),
    ]),
  );
  assert.deepEqual(data.causes, [
    { text: 'exit status 3: cannot open …', item: 2, said: 'cannot open /a/b' },
    { text: 'exit status 3: no room for N', item: 0, said: 'no room for 1' },
  ]);
  assert.deepEqual(data.items.cause, [1, -1, 0, 0]);
});

test('the report refers to an item by ID if its name cannot be typed in a shell', () => {
  const names = ['-dash', 'a b', 'two\nlines', 'esc\u001b[1m'];
  const { words } = reportData(
    facts(names.map((name, place) => result(name, { item: `${place}`.repeat(64) }))),
  );
  assert.deepEqual(words, { 0: '0'.repeat(12), 2: '2'.repeat(12), 3: '3'.repeat(12) });
});

test('the report truncates the last lines of successful items, but not those of failed items', () => {
  const long = 'x'.repeat(200);
  const one = result('one');
  const many = Array.from({ length: 42_000 }, (_, index) => ({
    ...one,
    lastLine: `${index}${long}`,
  }));
  const { lines, items } = reportData(facts([...many, failure('last', long)]));
  assert.ok(lines.reduce((sum, line) => sum + line.length, 0) < 4_001_000);
  assert.equal(lines[items.line[0] ?? -1]?.length, 101);
  assert.equal(lines[items.line.at(-1) ?? -1], long);
});

test('report totals exclude pauses, and the progress chart counts each item at its finish time', () => {
  const hour = 3_600_000;
  const data = reportData(
    facts([
      result('a', { durationMs: 4000 }),
      result('b', { worker: 2, durationMs: 2000 }),
      failure('c', ''),
      result('d', { startedAt: BEGAN + hour, durationMs: 6000 }),
      result('e', {
        status: 'waiting',
        startedAt: null,
        durationMs: null,
        host: null,
        worker: null,
      }),
    ]),
  );
  const spans = spansOf(data);
  const totals = totalsOf(data, spans);
  assert.deepEqual(totals, {
    done: 3,
    stale: 0,
    failed: 1,
    running: 0,
    waiting: 1,
    earlier: 0,
    wallMs: hour + 6000,
    pausedMs: hour - 4000,
    commandMs: 13_000,
    atOnce: 1.3,
  });
  assert.equal(headlineOf({ state: 'stopped' }, totals), 'Stopped: 3 done, 1 failed, 1 left');
  const { at, done, failed, running } = progressOf(spans.slice(0, 3), 4000, 4);
  assert.deepEqual(at, [0, 1000, 2000, 3000, 4000]);
  assert.deepEqual(
    [done, failed],
    [
      [0, 0, 1, 1, 2],
      [0, 1, 1, 1, 1],
    ],
  );
  assert.deepEqual(running, [0, 3, 2, 1, 1]);
});

test('the report attributes each retried attempt to the host and worker that ran it', () => {
  const attempt = { item: 'a'.padEnd(64, '0'), durationMs: 500, host: 'b', worker: 1 };
  const data = reportData(
    facts([result('a', { startedAt: BEGAN + 700 }), result('b', { startedAt: BEGAN + 900 })], {
      attempts: [
        { ...attempt, startedAt: BEGAN },
        { ...attempt, startedAt: BEGAN + 700, host: 'a' },
      ],
    }),
  );
  assert.equal(data.from, BEGAN);
  assert.deepEqual(data.retried, { item: [0], start: [0], took: [500], host: [1], worker: [1] });
  assert.deepEqual(
    hostsOf(data).map(({ host, done, retried, commandMs }) => [host, done, retried, commandMs]),
    [
      ['a', 2, 0, 2000],
      ['b', 0, 1, 500],
    ],
  );
  // Host a has two masters, each with a worker numbered 1.
  assert.deepEqual(
    assignLanes(data.hosts, spansOf(data)).map(({ host, lanes }) => [
      host,
      lanes.map((lane) => lane.length),
    ]),
    [
      ['a', [1, 1]],
      ['b', [1]],
    ],
  );
});

test('duration statistics put each item in one histogram bin and list the slowest first', () => {
  const binsOf = (times: readonly number[]) => {
    const results = times.map((durationMs, index) => result(`i${index}`, { durationMs }));
    return computeDurationStatistics(reportData(facts(results)));
  };
  const { bins, medianMs, p99Ms, slowest, count } = binsOf([0, 1, 19, 20, 150, 150, 4000]);
  assert.deepEqual([count, medianMs, p99Ms, slowest[0]], [7, 20, 4000, 6]);
  const found = ({ bins: all }: Pick<ReturnType<typeof binsOf>, 'bins'>) =>
    all.filter((bin) => bin.count > 0).map((bin) => [bin.fromMs, bin.toMs, bin.count]);
  assert.deepEqual(found({ bins }), [
    [0, 1, 1],
    [1, 2, 1],
    [10, 20, 1],

    [20, 50, 1],
    [100, 200, 2],
    [2000, 5000, 1],
  ]);
  assert.deepEqual(found(binsOf([720, 739, 815])), [
    [720, 730, 1],
    [730, 740, 1],
    [810, 820, 1],
  ]);
  assert.deepEqual(found(binsOf([60_000, 60_000])), [[60_000, 61_000, 2]]);
  assert.deepEqual(found(binsOf([5, 10 ** 10])), [
    [5, 10, 1],
    [240 * 3_600_000, Infinity, 1],
  ]);
  assert.equal(computeDurationStatistics(reportData(facts([]))).count, 0);
});

test('search covers every field of an item, and sorting uses natural order', () => {
  const selection = new ItemRowFinder(
    reportData(
      facts([
        result('case-10', { lastLine: 'SAT', durationMs: 5 }),
        failure('case-9', 'cannot open'),
        result('case-2', {
          host: 'node7',
          parameters: [{ name: 'seed', value: '0.5' }],
          durationMs: null,
        }),
      ]),
    ),
  );
  const input = { key: 'input', isDescending: false } as const;
  const found = (text: string): number[] => [...selection.rows({ ...NO_FILTER, text }, input)];
  assert.deepEqual(
    [
      found(''),
      found('sat'),
      found('case open'),
      found('NODE7'),
      found('0.5'),
      found('case zebra'),
    ],
    [[0, 1, 2], [0], [1], [2], [2], []],
  );
  assert.deepEqual([...selection.rows({ ...NO_FILTER, status: 'f' }, input)], [1]);
  assert.deepEqual([...selection.rows({ ...NO_FILTER, cause: 0 }, input)], [1]);
  const sorted = (key: 'names' | 'took' | 'status', isDescending: boolean): number[] => [
    ...selection.rows(NO_FILTER, { key, isDescending }),
  ];
  assert.deepEqual(
    [sorted('names', false), sorted('names', true)],
    [
      [2, 1, 0],
      [0, 1, 2],
    ],
  );
  assert.deepEqual(
    [sorted('took', false), sorted('took', true)],
    [
      [0, 1, 2],
      [1, 0, 2],
    ],
  );
  assert.deepEqual(sorted('status', false), [1, 0, 2]);
});

const view = (number: number, hosts: readonly string[], cause: Partial<View['cause']> = {}): View =>
  ({
    view: number,
    members: hosts.map((host, rank) => ({ rank, host, incarnation: `of ${host}`, pid: 1 })),
    cause: { kind: 'founded', joined: [], left: [], evicted: [], ...cause },
  }) as unknown as View;

const dated = <T>(record: T, at: number | null): Dated<T> => ({ record, at });

test('a lost master is listed with the items that it held', () => {
  const history = new AttemptHistory();
  const transaction = (number: number, operations: Transaction['operations']): Transaction =>
    ({ shard: 0, view: number, incarnation: 'of b', operations }) as unknown as Transaction;
  const [item, other] = ['1'.repeat(64), '2'.repeat(64)];
  history.apply(
    transaction(1, [
      { kind: 'claim', item, token: 1 },
      { kind: 'claim', item: other, token: 1 },
      { kind: 'release', item: other, token: 1 },
    ]),
  );
  history.apply(transaction(2, [{ kind: 'view', members: ['of a'] }]));
  const views = [
    dated(view(1, ['a', 'b']), BEGAN),
    dated(view(2, ['a'], { kind: 'changed', evicted: ['of b'] }), BEGAN + 5),
  ];
  const proof = { verified: true, clients: 2, error: '', members: [] } as unknown as Evidence;
  const records = {
    views,
    evidence: [dated(proof, BEGAN + 1)],
    aborts: [],
    losses: history.losses,
  };
  assert.deepEqual(
    collectJobEvents(records, BEGAN + 10).map(({ at, kind, text }) => [
      (at ?? 0) - BEGAN,
      kind,
      text,
    ]),
    [
      [0, 'view', '2 masters on a, b started'],
      [1, 'proof', 'lock: proved between 2 hosts'],
      [5, 'loss', '1 master on b stopped responding; 1 item claimed on b had to run again'],
    ],
  );
  assert.deepEqual(collectJobEvents(records, 0), collectJobEvents(records, BEGAN + 10));
  const copied = collectJobEvents(records, BEGAN - 3_600_000).map(({ at }) => at);
  assert.deepEqual(copied, [null, null, null], 'files of a copy say nothing of the job');
});

test('the report groups hosts that have the same kernel and mount', () => {
  const member = (host: string, source: string) => ({
    host,
    kernel: 'Linux 6',
    mount: { type: 'nfs4', source, options: 'rw', server: '' },
  });
  const evidence = {
    members: [member('a', 'nas:/x'), member('b', 'nas:/x'), member('c', 'nas:/y')],
  } as unknown as Evidence;
  assert.deepEqual(
    groupMachines([dated(view(1, ['a', 'b', 'c']), null)], [dated(evidence, null)]),
    [
      { hosts: ['a', 'b'], masters: 2, kernel: 'Linux 6', mount: 'nas:/x nfs4 (rw)' },
      { hosts: ['c'], masters: 1, kernel: 'Linux 6', mount: 'nas:/y nfs4 (rw)' },
    ],
  );
});

test('report columns longer than one compressed block are preserved in full', () => {
  for (const length of [4096, 4097, 9000]) {
    const names = Array.from({ length }, (_, index) => `é "${index}"`);
    const { items } = reportData(facts(names.map((name) => failure(name, 'wrong'))));
    assert.deepEqual([items.names, items.cause], [names, names.map(() => 0)]);
  }
});

test("the report shows a Python call's result or error, but not its internal fields", () => {
  const parameters = [{ name: 'python-function', value: 'f'.repeat(32) }];
  const call = (status: 'done' | 'failed', said: Record<string, string>): ItemResult => {
    const all = { ...said, pickle: 'gAWV' };
    const fields = Object.entries(all).map(([name, text]) => ({ name, text, json: `"${text}"` }));
    return result(status, { status, parameters, fields, lastLine: JSON.stringify(all) });
  };
  const data = reportData(
    facts([call('done', { 'result.x': '1' }), call('failed', { error: 'KeyError: 2' })]),
  );
  assert.deepEqual(
    data.parameters.map(({ name }) => name),
    ['result.x'],
  );
  assert.deepEqual(data.lines, ['', 'KeyError: 2']);
});

test('the report lists results outside the selection but excludes them from statistics', () => {
  const earlier = result('old', { current: false, startedAt: BEGAN - 9000, durationMs: 5000 });
  const data = reportData(facts([result('new'), earlier]));
  const totals = totalsOf(data, spansOf(data));
  assert.equal(data.items.status, 'de');
  assert.equal(headlineOf(data, totals), 'Finished: 1 item done');
  assert.deepEqual([totals.earlier, totals.wallMs, totals.commandMs], [1, 1000, 1000]);
  assert.deepEqual(
    [computeDurationStatistics(data).p99Ms, hostsOf(data)[0]?.commandMs],
    [1000, 1000],
  );
});

test('a search lists the item of that name first, and finds an accent in either form', () => {
  const names = ['sample 15', 'sample_5.txt', 'sample 7', 'sample 5', 'cafe\u0301', 'caf\u00e9 2'];
  const results = names.map((name) => result(name, { lastLine: '5 reads' }));
  const finder = new ItemRowFinder(reportData(facts(results)));
  const found = (text: string, key: 'input' | 'names' = 'input'): number[] => [
    ...finder.rows({ ...NO_FILTER, text }, { key, isDescending: false }),
  ];
  assert.deepEqual(found('Sample 5'), [3, 1, 0, 2]);
  assert.deepEqual(found('sample 5', 'names'), [3, 2, 0, 1]);
  for (const text of ['caf\u00e9', 'cafe\u0301']) assert.deepEqual(found(text), [4, 5]);
});

test('a long name is shortened to the parts that other names lack', () => {
  const names = ['ann', 'bob'].flatMap((who) => [1, 2].map((lane) => `data/${who}/lane${lane}.fq`));
  const shortener = new NameShortener(names);
  const shortened = (width: number): string[] =>
    names.map((name) => shortener.shorten(name, (text) => text.length <= width));
  assert.deepEqual(shortened(20), names);
  assert.deepEqual(shortened(7), ['…ann…1…', '…ann…2…', '…bob…1…', '…bob…2…']);
  const lanes = ['data/run/lane1/all/reads.fq', 'data/run/lane2/all/reads.fq'];
  assert.match(
    new NameShortener(lanes).shorten(lanes[0]!, (text) => text.length <= 9),
    /lane1/,
  );
});

test('a name of a thousand words is shortened with few measurements', () => {
  const name = Array.from({ length: 1000 }, (_, index) => `word${index}`).join(' ');
  let measurements = 0;
  const fits = (text: string): boolean => {
    measurements += 1;
    return text.length <= 40;
  };
  assert.ok(new NameShortener([name]).shorten(name, fits).length <= 40);
  assert.ok(measurements < 20, `${measurements}`);
});

test('an attempt that its master resumed does not count as run again', () => {
  const history = new AttemptHistory();
  const item = '1'.repeat(64);
  const apply = (number: number, operation: Transaction['operations'][number]): void =>
    history.apply({
      shard: 0,
      view: number,
      incarnation: 'b',
      operations: [operation],
    } as Transaction);
  apply(1, { kind: 'claim', item, token: 1 });
  apply(2, { kind: 'view', members: ['a'] });
  apply(3, { kind: 'claim', item, token: 1, resumes: true });
  const views = [dated(view(2, ['a'], { kind: 'changed', evicted: ['b'] }), BEGAN)];
  const [event] = collectJobEvents({ views, evidence: [], aborts: [], losses: history.losses }, 0);
  assert.match(event?.text ?? '', /stopped responding$/);
});
