/**
 * Tests the parsing of coverage features (edges with their hit counts), the decision to keep a
 * child, and the coverage map built from the log entries.
 */
import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { test } from 'node:test';
import { auditCoverage } from '../../../src/runner/explore/audit.ts';
import { SEGMENT_ENTRIES } from '../../../src/runner/explore/log.ts';
import { CoverageMap } from '../../../src/runner/explore/rules/coverage-map.ts';
import {
  evaluateCandidates,
  RANKS,
  type CorpusCandidate,
} from '../../../src/runner/explore/rules/evaluate.ts';
import { contentDigest } from '../../../src/base/records/content.ts';
import type { CoverageEntry } from '../../../src/base/ports/exploration.ts';
import { parseFeatures, parseMap } from '../../../src/runner/findings/features.ts';

type Policy = Parameters<typeof evaluateCandidates>[2];

const child = (name: string, list: string | null, source: CorpusCandidate['source'] = 'child') => ({
  content: contentDigest(Buffer.from(name)),
  name,
  bytes: 1,
  parent: null,
  source,
  ...(list === null ? { features: null } : parseFeatures(list.replaceAll(',', '\n'))),
});

const commit = (
  map: CoverageMap,
  candidates: readonly CorpusCandidate[],
  policy: Partial<Policy> = {},
  more: Partial<CoverageEntry> = {},
): CoverageEntry => {
  const verdict = evaluateCandidates(map, candidates, { keep: 'new', reserveRoom: 0, ...policy });
  const entry: CoverageEntry = {
    schema: 'flockstep-coverage-v1',
    epoch: '',
    digest: '',
    incarnation: 'one',
    at: 0,
    number: map.number + 1,
    program: map.program,
    ...verdict.entry,
    ...verdict.discards.addTo(verdict.entry, map.bugs),
    ...more,
  };
  map.apply(entry);
  return entry;
};

const ranksIn = ({ inputs }: CoverageEntry) =>
  Object.fromEntries(inputs.map(({ name, rank }) => [name, rank]));

test('hit counts fall into the classes of AFL++', () => {
  const counts = [1, 2, 3, 4, 7, 8, 15, 16, 31, 32, 127, 128, 255, 100_000];
  assert.deepEqual(
    counts.map((count) => parseFeatures(`000001:${count}\n`).features?.[0]),
    [0, 1, 2, 3, 3, 4, 4, 5, 5, 6, 6, 7, 7, 7].map((each) => 8 + each),
  );
});

test('any line in a features file names an edge, and repeated lines increase its hit count', () => {
  const [one = 0] = parseFeatures('parse.c:12').features ?? [];
  assert.deepEqual(parseFeatures('parse.c:12\r\n\nparse.c:12\n7:0').features, [one + 1]);
  assert.equal(parseFeatures('parse.c:12\nparse.c:13').features?.length, 2);
  assert.deepEqual(parseFeatures('1\n!crash SIGBUS'), {
    features: [8],
    finding: { kind: 'crash', signal: 'SIGBUS' },
  });
  assert.deepEqual(parseFeatures('!hang').finding, { kind: 'hang' });
  assert.ok((parseFeatures('999999999999999:3').features?.[0] ?? Infinity) < 2 ** 25);
});

test('parseMap and parseFeatures agree on all generated inputs', () => {
  const parts = ['', '0', '7', '000012', '130', '4194304', '9'.repeat(20), ':', '\n', ' ', '!hang'];
  const lines = parts.flatMap((edge) => parts.map((count) => `${edge}:${count}`));
  for (const first of [...lines, ...parts])
    for (const second of [...lines, ...parts])
      for (const text of [`${first}\n${second}\n`, `${first}\n${second}`])
        assert.deepEqual(parseMap(text), parseFeatures(text).features, JSON.stringify(text));
});

const BATCH = [
  child('seed', '1,2', 'seed'),
  child('edge', '1,3'),
  child('same', '3,1'),
  child('count', '1,3:5'),
  child('signature', '2,3'),
  child('another', '1,2,3'),
];

test('P-250: children with new edges rank above those with new hit counts, and those with only a new combination of known coverage are kept within --reserve', () => {
  const map = new CoverageMap();
  assert.deepEqual(ranksIn(commit(map, BATCH, { reserveRoom: 1 })), {
    seed: undefined,
    edge: RANKS.edge,
    count: RANKS.count,
    signature: RANKS.signature,
  });
  const { edges, features, kept, discarded } = map.totals;
  assert.deepEqual([edges, features, kept, discarded], [3, 4, 3, 2]);
  assert.deepEqual(commit(map, BATCH).inputs, []);
  assert.deepEqual(ranksIn(commit(map, BATCH, { reserveRoom: 9 })), { another: RANKS.signature });
});

test('--keep all ranks and keeps every child except duplicates', () => {
  const map = new CoverageMap();
  const ranks = ranksIn(commit(map, [...BATCH, ...BATCH], { keep: 'all' }));
  assert.deepEqual(Object.values(ranks), [undefined, 0, 3, 1, 2, 2]);
  assert.equal(map.totals.kept, 5);
});

test('duplicate children with no coverage data are kept once, and imported inputs are counted separately from children', () => {
  const map = new CoverageMap();
  const files = [child('a', null), child('a', null), child('b', '1', 'import')];
  commit(map, [...files, child('c', '1', 'import')]);
  const { kept, discarded, imported } = map.totals;
  assert.deepEqual({ kept, discarded, imported }, { kept: 1, discarded: 1, imported: 1 });
});

test('a finding is kept once per signature, is not explored and does not count toward coverage', () => {
  const map = new CoverageMap();
  const entry = commit(map, [
    child('first', '1,2,!crash SIGSEGV'),
    child('other count', '1,2:9,!crash SIGSEGV'),
    child('other signal', '1,2,!crash SIGABRT'),
    child('other path', '1,!crash SIGSEGV'),
    child('hang', '1,2,!hang'),
    child('sound', '1,2'),
  ]);
  assert.deepEqual(ranksIn(entry), {
    first: undefined,
    'other signal': undefined,
    'other path': undefined,
    hang: undefined,
    sound: RANKS.edge,
  });
  assert.deepEqual([map.totals.crashes, map.totals.hangs], [3, 1]);
  assert.deepEqual(commit(map, [child('later', '2,1,!crash SIGSEGV')]).inputs, []);
});

test('a coverage map restored from a segment checkpoint makes the same decisions as the original', () => {
  const map = new CoverageMap();
  commit(map, [...BATCH, child('crash', '9,!crash'), child('plain', null)], { reserveRoom: 9 });
  const head = commit(map, [], {}, { before: map.capture(), incarnation: 'two' });
  const restored = new CoverageMap();
  restored.apply(head);
  assert.deepEqual(restored.capture(), map.capture());
  assert.deepEqual([...restored.lastEntries], [['one', 1]]);
  const again = [child('x', '2,3'), child('y', '9,!crash'), child('plain', null), child('z', '4')];
  assert.deepEqual(ranksIn(commit(restored, again, { reserveRoom: 9 })), { z: RANKS.edge });
});

test('a finding that no longer fails with a new build becomes an ordinary item', () => {
  const map = new CoverageMap();
  commit(map, [child('fixed', '1,!crash'), child('dull', '2,!hang'), child('open', '3,!crash')]);
  commit(map, [], {}, { program: 'other' });
  const entry = commit(map, [
    child('fixed', '1,4', 'former-finding'),
    child('dull', '1', 'former-finding'),
    child('open', '3,!crash', 'former-finding'),
  ]);
  assert.deepEqual(ranksIn(entry), { fixed: RANKS.edge, dull: RANKS.nothing, open: undefined });
  assert.deepEqual([map.hasEdge(4), map.totals.crashes, map.totals.hangs], [true, 1, 0]);
});

test('a new coverage build clears the coverage map until the corpus is remeasured', () => {
  const map = new CoverageMap();
  commit(map, BATCH);
  commit(map, [], {}, { program: 'other' });
  assert.deepEqual([map.isStale, map.hasEdge(1)], [true, false]);
  const again = [child('edge', '7', 'again'), child('count', '8,!crash', 'again')];
  const { inputs } = commit(map, again, {}, { remeasured: true });
  assert.deepEqual([map.isStale, map.hasEdge(7)], [false, true]);
  assert.deepEqual(
    inputs.map(({ name, rank, finding }) => [name, rank, finding?.kind]),
    [['count', undefined, 'crash']],
  );
});

test('the coverage log audit detects a missing entry, a duplicate feature and a bad checkpoint', () => {
  const map = new CoverageMap();
  const entries = Array.from({ length: SEGMENT_ENTRIES + 1 }, (_, edge) =>
    commit(
      map,
      [child(`${edge}`, `${edge}`)],
      {},
      edge === SEGMENT_ENTRIES ? { before: map.capture() } : {},
    ),
  );
  const faultWith = (number: number, change: Partial<CoverageEntry> | null): string | undefined => {
    const listFresh = (path: string): string[] =>
      path.endsWith('/coverage') ? ['0'] : entries.map((entry) => `${entry.number}.json`);
    const open = (path: string): CoverageEntry | null => {
      const entry = entries[Number.parseInt(basename(path), 10) - 1] as CoverageEntry;
      return entry.number === number ? change && { ...entry, ...change } : entry;
    };
    const [finding] = auditCoverage({ listFresh }, '', open)?.findings ?? [];
    return finding && `${basename(finding.path)} ${finding.text}`;
  };
  assert.equal(faultWith(1, {}), undefined);
  assert.match(faultWith(7, null) ?? '', /^7.json this coverage record no longer exists/);
  assert.match(faultWith(7, { number: 8 }) ?? '', /^7.json .*its sequence number does not match/);
  assert.match(faultWith(7, { features: [0] }) ?? '', /^7.json .*known coverage as new/);
  assert.match(faultWith(7, { features: [] }) ?? '', /^257.json .* is corrupt \(its coverage map/);
});
