/**
 * Tests how findings are grouped into bugs in an exploration's coverage log, and how readers
 * interpret that log.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { itemsOf } from '../../../src/runner/explore/adoption.ts';
import { formerFindings, unmeasuredFindings } from '../../../src/runner/explore/former-findings.ts';
import {
  CoverageLog,
  entriesOf,
  SEGMENT_ENTRIES,
  type NewEntry,
} from '../../../src/runner/explore/log.ts';
import {
  evaluateCandidates,
  type CorpusCandidate,
} from '../../../src/runner/explore/rules/evaluate.ts';
import { bugsOf, type Bug } from '../../../src/jobs/reader/exploration/bugs.ts';
import { contentDigest } from '../../../src/base/records/content.ts';
import { bugTitleOf } from '../../../src/runner/findings/bugs.ts';
import type { CrashExamination } from '../../../src/base/ports/exploration.ts';
import { EPOCH, incarnationOf, World } from '../../support/ledger-world.ts';

const at = (type: string, name: string, line: number): CrashExamination => ({
  type,
  frames: [{ function: name, file: 'app.c', line }],
  ...(type === 'abort' && { isCheck: true }),
});

const file = (name: string, edge = 1): CorpusCandidate => ({
  content: contentDigest(Buffer.from(name)),
  name,
  bytes: 9,
  parent: null,
  source: 'child',
  features: [8 * edge],
});

const crash = (name: string, examination: CrashExamination, edge = 1): CorpusCandidate => ({
  ...file(name, edge),
  finding: { kind: 'crash', signal: 'SIGABRT' },
  examination,
});

const many = (count: number, examination: CrashExamination): CorpusCandidate[] =>
  Array.from({ length: count }, (_, edge) => crash(`path ${edge}`, examination, edge));

class Campaign {
  readonly ports = new World(1).ports();
  log = new CoverageLog(this.ports, EPOCH);
  #builds = 0;

  async append(entry: Partial<NewEntry>): Promise<void> {
    await this.log.refresh();
    const { program, totals, number } = this.log.map;
    const empty = { incarnation: incarnationOf(0), at: number + 1, inputs: [], features: [] };
    assert.ok(await this.log.append({ ...empty, program, totals, ...entry }));
  }

  async commit(candidates: readonly CorpusCandidate[], keep: 'new' | 'all' = 'new') {
    const { map } = this.log;
    const verdict = evaluateCandidates(map, candidates, { keep, reserveRoom: 0 });
    await this.append({ ...verdict.entry, ...verdict.discards.addTo(verdict.entry, map.bugs) });
    return verdict;
  }

  async rebuild(former: readonly CorpusCandidate[]) {
    await this.append({ program: `${++this.#builds}`.repeat(64) });
    return this.again(former);
  }

  again(former: readonly CorpusCandidate[]) {
    return this.commit(former.map((each) => ({ ...each, source: 'former-finding' })));
  }

  /** The earlier findings that a run with the same build would test again. */
  due() {
    const { program: digest, bugs } = this.log.map;
    const build = digest === '' ? null : { argv: ['app'], digest, hangMs: 1 };
    return formerFindings(entriesOf(this.ports, EPOCH), { isNewBuild: false, build, bugs });
  }

  async bugs(): Promise<readonly Bug[]> {
    const job = { ports: this.ports, view: { epoch: EPOCH } } as Parameters<typeof bugsOf>[0];
    return (await bugsOf(job)).bugs;
  }

  async lines(): Promise<string[]> {
    const stateOf = ({ fixedAt, movedTo, kind }: Bug): string =>
      fixedAt !== null ? 'fixed' : movedTo.length > 0 ? 'moved' : kind;
    return (await this.bugs()).map((bug) => `${bugTitleOf(bug)}: ${bug.count} ${stateOf(bug)}`);
  }

  async ids(): Promise<string[]> {
    return (await this.bugs()).map(({ id }) => id);
  }
}

const ABORT = at('abort', 'main', 10);
const OVERFLOW = at('overflow', 'copy', 20);

test('once a bug has the maximum number of stored inputs, further crashes are counted but only smaller ones are stored', async () => {
  const campaign = new Campaign();
  await campaign.commit(many(150, ABORT));
  await campaign.commit([
    { ...crash('small', ABORT), bytes: 2 },
    crash('other', OVERFLOW),
    crash('flood', 'unexamined'),
  ]);
  assert.deepEqual(await campaign.lines(), [
    'abort in main (app.c:10): 151 crash',
    'overflow in copy (app.c:20): 1 crash',
  ]);
  assert.equal((await campaign.bugs())[0]?.smallest.name, 'small');
  const { bugs, crashes, discardedFindings, unexamined, newestBug } = campaign.log.map.totals;
  assert.deepEqual([bugs, crashes, discardedFindings, unexamined], [2, 102, 50, 1]);
  assert.equal(newestBug?.title, 'overflow in copy (app.c:20)');
});

test('aborts on different lines of a function are separate bugs, but overflows in one function are a single bug', async () => {
  const campaign = new Campaign();
  const batch = [
    crash('a', ABORT),
    crash('b', at('abort', 'main', 11)),
    crash('a', ABORT),

    crash('c', OVERFLOW),
    crash('d', at('overflow', 'copy', 21), 2),
    crash('e', 'unreproduced'),
  ];
  batch.push(crash('on the edges of another bug', ABORT, 2));
  assert.ok((await campaign.commit(batch)).hasNewFinding);
  assert.ok(!(await campaign.commit(batch)).hasNewFinding);
  assert.deepEqual(await campaign.lines(), [
    'abort in main (app.c:10): 2 crash',
    'abort in main (app.c:11): 1 crash',
    'overflow in copy (app.c:20): 2 crash',
    'SIGABRT: 1 unreproduced',
  ]);
  const { bugs, unreproduced } = campaign.log.map.totals;
  assert.deepEqual([bugs, unreproduced], [3, 1]);
  const other = new Campaign();
  await other.commit(batch.toReversed());
  assert.deepEqual((await other.ids()).toSorted(), (await campaign.ids()).toSorted());
});

test("bug IDs survive a source edit that moves one assertion to another's former line", async () => {
  const campaign = new Campaign();
  await campaign.commit([crash('a', ABORT), crash('b', at('abort', 'main', 12))]);
  const ids = await campaign.ids();
  const verdict = await campaign.rebuild([
    crash('a', at('abort', 'main', 12)),
    crash('b', at('abort', 'main', 14)),
  ]);
  assert.ok(!verdict.hasNewFinding);
  await campaign.commit([crash('c', ABORT), crash('d', at('abort', 'main', 14), 2)]);
  assert.deepEqual(await campaign.lines(), [
    'abort in main (app.c:12): 1 crash',
    'abort in main (app.c:14): 2 crash',
    'abort in main (app.c:10): 1 crash',
  ]);
  assert.deepEqual((await campaign.ids()).slice(0, 2), ids);
});

test('a bug is fixed only if none of its inputs crashes, and reopens on regression', async () => {
  const campaign = new Campaign();
  await campaign.commit([crash('a', ABORT), crash('b', ABORT, 2), crash('c', 'unreproduced')]);
  const flaky = { ...file('c'), examination: 'unreproduced' as const };
  const flakyLine = 'SIGABRT: 1 unreproduced';
  await campaign.rebuild([file('a'), file('a'), crash('b', 'unreproduced'), flaky]);
  await campaign.again([file('a')]);
  assert.deepEqual(await campaign.lines(), ['abort in main (app.c:10): 2 crash', flakyLine]);
  await campaign.rebuild([file('a'), crash('b', OVERFLOW)]);
  assert.deepEqual(await campaign.lines(), [
    'abort in main (app.c:10): 2 moved',
    flakyLine,
    'overflow in copy (app.c:20): 1 crash',
  ]);
  const counts = (): unknown[] => {
    const { bugs, fixedBugs, crashes } = campaign.log.map.totals;
    return [bugs, fixedBugs, crashes];
  };
  assert.deepEqual(counts(), [1, 0, 2]);
  await campaign.rebuild([file('a'), file('b')]);
  assert.deepEqual(counts(), [0, 2, 1]);
  assert.equal(campaign.log.map.totals.newestBug, undefined);
  await campaign.rebuild([crash('a', ABORT), file('b')]);
  assert.deepEqual(await campaign.lines(), [
    'abort in main (app.c:10): 2 crash',
    flakyLine,
    'overflow in copy (app.c:20): 1 fixed',
  ]);
  assert.deepEqual(counts(), [1, 1, 2]);
});

for (const hasBuild of [true, false])
  test(`findings from an older release are grouped into bugs ${hasBuild ? 'by running the target on them again' : 'by their signal if there is no build to run them on'}`, async () => {
    const campaign = new Campaign();
    const { content, name, bytes, parent } = file('old');
    const finding = { kind: 'crash' as const, signal: 'SIGABRT', signature: 'a'.repeat(16) };
    await campaign.append({
      inputs: [{ content, name, bytes, parent, source: 'child', finding }],
      totals: { ...campaign.log.map.totals, crashes: 1 },
    });
    assert.deepEqual(await campaign.lines(), ['SIGABRT: 1 crash']);
    const former = await campaign.due();
    await campaign.again(
      hasBuild
        ? [{ ...crash('old', ABORT), ungrouped: former[0]?.ungrouped }]
        : unmeasuredFindings(former, [{ content, name, path: '' }]),
    );
    const title = hasBuild ? 'abort in main (app.c:10)' : 'SIGABRT';
    assert.deepEqual(await campaign.lines(), [`${title}: 1 crash`]);
    const { bugs, crashes } = campaign.log.map.totals;
    assert.deepEqual([bugs, crashes, (await campaign.bugs())[0]?.foundAt], [1, 1, 1]);
    assert.deepEqual(await campaign.due(), []);
  });

test('a stored crash with an inconclusive replay is retried in each run until the result is conclusive', async () => {
  const campaign = new Campaign();
  const names = async (): Promise<string[]> => (await campaign.due()).map(({ name }) => name);
  const known = ['doubted', 'open', 'mended'].map((name, edge) => crash(name, ABORT, edge));
  await campaign.commit([...known, crash('never again', 'unreproduced')]);
  const doubted: CorpusCandidate = { ...file('doubted'), examination: 'unexamined' };
  await campaign.rebuild([doubted, crash('open', ABORT), file('mended'), file('never again')]);
  assert.deepEqual(await names(), ['doubted']);
  await campaign.again([doubted]);
  assert.deepEqual(await names(), ['doubted']);
  await campaign.again([crash('doubted', ABORT)]);
  assert.deepEqual(await names(), []);
});

test('a master that starts from a later coverage log segment recovers all bugs and their inputs', async () => {
  const campaign = new Campaign();
  const { entry } = await campaign.commit([crash('a', ABORT), crash('b', OVERFLOW)], 'all');
  assert.deepEqual(itemsOf(entry.inputs)[0]?.finding, { kind: 'crash', signal: 'SIGABRT' });
  while (campaign.log.map.number <= SEGMENT_ENTRIES) await campaign.append({});
  campaign.log = new CoverageLog(campaign.ports, EPOCH);
  await campaign.rebuild([file('a'), crash('b', OVERFLOW)]);
  assert.deepEqual(await campaign.lines(), [
    'abort in main (app.c:10): 1 fixed',
    'overflow in copy (app.c:20): 1 crash',
  ]);
});

test("a crash at a new line is kept despite the bug's input limit, so a partial fix leaves the bug open", async () => {
  const campaign = new Campaign();
  const later = crash('later', at('overflow', 'copy', 25));
  await campaign.commit([...many(100, OVERFLOW), later]);
  assert.deepEqual((await campaign.bugs())[0]?.lines, [20, 25]);
  await campaign.rebuild([...many(100, OVERFLOW).map(({ name }) => file(name)), later]);
  assert.deepEqual(await campaign.lines(), ['overflow in copy (app.c:25): 101 crash']);
  assert.deepEqual((await campaign.bugs())[0]?.lines, [25]);
});

test('seeds that add no coverage are stored for later builds if they crash or have been executed', async () => {
  const campaign = new Campaign();
  await campaign.rebuild([]);
  const seeds = [file('a'), file('b'), crash('c', ABORT), crash('d', ABORT)];
  const stored = async (isInput: boolean): Promise<unknown[]> => {
    const { entry } = await campaign.commit(
      seeds.map((seed) => ({ ...seed, source: 'seed', isInput })),
    );
    return entry.inputs.map(({ name, isRedundant }) => (isRedundant ? `redundant ${name}` : name));
  };
  assert.deepEqual(await stored(false), ['a', 'c', 'd']);
  assert.deepEqual(await stored(true), ['redundant b']);
});

test('a stored crash is not marked as fixed if its replay is inconclusive', async () => {
  const campaign = new Campaign();
  await campaign.commit([crash('grouped', OVERFLOW)]);
  const ungrouped = { kind: 'crash' as const, signal: 'SIGABRT', signature: 'a'.repeat(16) };
  const { entry } = await campaign.rebuild([
    { ...file('grouped'), examination: 'unexamined' },
    { ...file('of an earlier release'), examination: 'unexamined', ungrouped },
  ]);
  assert.deepEqual(entry.inputs, []);
  assert.deepEqual(await campaign.lines(), ['overflow in copy (app.c:20): 1 crash']);
});

test('when reclassification splits a bug, the original keeps its ID and the others become new bugs', async () => {
  const main = { function: 'app::main' };
  const coarse: CrashExamination = { type: 'panic', frames: [main], isCheck: true };
  const exact = (line: number): CrashExamination => ({
    ...coarse,
    frames: [{ function: 'app.rs', file: 'app.rs', line }, main],
  });
  const campaign = new Campaign();
  await campaign.rebuild([]);
  await campaign.commit([crash('a', coarse, 1), crash('b', coarse, 2), crash('c', coarse, 3)]);
  const [id] = await campaign.ids();
  assert.equal((await campaign.due()).length, 3);
  await campaign.again([crash('a', exact(1), 1), crash('b', exact(2), 2), crash('c', coarse, 3)]);
  const bugs = await campaign.bugs();
  assert.deepEqual(
    bugs.map((bug) => [bug.id === id, bugTitleOf(bug), bug.smallest.name]),
    [
      [true, 'panic in app.rs:1', 'a'],
      [false, 'panic in app.rs:2', 'b'],
      [false, 'panic in app::main', 'c'],
    ],
  );
  assert.deepEqual(await campaign.due(), []);
});

test('a failed assertion is grouped with an existing SIGABRT bug at the same source location', async () => {
  const frames = [{ function: 'parse', file: 'app.c', line: 12 }];
  const campaign = new Campaign();
  await campaign.commit([crash('a', { type: 'SIGABRT', frames, isCheck: true }, 1)]);
  await campaign.commit([crash('b', { type: 'failed-check', frames, isCheck: true }, 2)]);
  assert.deepEqual(await campaign.lines(), ['SIGABRT in parse (app.c:12): 2 crash']);
});
