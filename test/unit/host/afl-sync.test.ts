/**
 * Tests how an exploration cooperates with AFL++ fuzzers through their sync directory: exporting
 * and importing inputs, resuming a fuzzer, and dividing the fuzzers among masters.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { contentDigest } from '../../../src/base/records/content.ts';
import { Exporter } from '../../../src/host/fuzzing/afl/exporter.ts';
import { shareOfFuzzers } from '../../../src/host/fuzzing/afl/fuzzers.ts';
import { Importer } from '../../../src/host/fuzzing/afl/importer.ts';
import { prepareInstance } from '../../../src/host/fuzzing/afl/resume.ts';
import { Seats } from '../../../src/host/fuzzing/afl/seats.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const epoch = 'ab'.repeat(32);
const OWN = 'flockstep-abababab';

const directory = (t: TestContext) => {
  const root = temporaryDirectory(t);
  const path = (name: string): string => join(root, name);
  const write = (name: string, text: string): void => {
    fs.mkdirSync(dirname(path(name)), { recursive: true });
    fs.writeFileSync(path(name), text);
  };
  const list = (name: string): string[] => fs.readdirSync(path(name)).toSorted();
  const contents = (name: string): string[] =>
    list(name).map((leaf) => fs.readFileSync(path(`${name}/${leaf}`), 'utf8'));
  return { root, path, write, list, contents };
};

type Context = ConstructorParameters<typeof Exporter>[1];
type Entry = ReturnType<Context['entries']> extends AsyncIterable<infer E> ? E : never;
type Input = Entry['inputs'][number];

const logOf = (
  sync: ReturnType<typeof directory>,
  log: [string, Partial<Input>?][][],
): Context => ({
  epoch,
  async *entries(first) {
    for (const [index, files] of log.entries()) {
      const inputs = files.map(([name, about]): Input => {
        sync.write(`.kept/${name}`, name);
        const content = contentDigest(Buffer.from(name));
        return { content, name, bytes: 1, parent: null, source: 'child', rank: 0, ...about };
      });
      if (index + 1 >= first)
        yield await Promise.resolve({ number: index + 1, program: 'p', inputs } as Entry);
    }
  },
  pathOf: ({ name }) => Promise.resolve(sync.path(`.kept/${name}`)),
});

test('only inputs that afl-fuzz can use are exported, with consistent numbering across exporters', async (t) => {
  const sync = directory(t);
  const context = logOf(sync, [
    [['a'], ['empty', { bytes: 0 }], ['b', { rank: 1 }], ['reserve', { rank: 2 }]],
    [
      ['large', { bytes: 2 ** 20 + 1 }],
      ['theirs', { source: 'import' }],
    ],
    [['crash', { finding: { kind: 'crash' } }], ['c'], ['d']],
  ]);
  // Each successive exporter is allowed one more step before it must stop.
  for (let steps = 0; steps < 8; steps++) {
    let left = steps;
    await new Exporter(sync.root, context).run(() => left-- > 0);
    const names = sync.list(`${OWN}/queue`);
    assert.deepEqual(
      names.map((name) => Number(name.slice(3, 9))),
      [...names.keys()],
    );
    assert.deepEqual(sync.contents(`${OWN}/queue`), ['a', 'b', 'c', 'd'].slice(0, names.length));
  }
  assert.equal(sync.list(`${OWN}/queue`).length, 4);
});

test("the AFL exporter waits for a file to become visible and does not duplicate another exporter's work", async (t) => {
  const sync = directory(t);
  const context = logOf(sync, [[['a'], ['b'], ['c']]]);
  let isSeen = false;
  const late = new Exporter(sync.root, {
    ...context,
    pathOf: async (input) => (isSeen || input.name !== 'b' ? context.pathOf(input) : null),
  });
  await late.run(() => true);
  assert.deepEqual(sync.contents(`${OWN}/queue`), ['a']);
  await new Exporter(sync.root, context).run(() => true);
  const names = sync.list(`${OWN}/queue`);
  isSeen = true;
  await late.run(() => true);
  assert.deepEqual(
    [sync.list(`${OWN}/queue`), sync.contents(`${OWN}/queue`)],
    [names, ['a', 'b', 'c']],
  );
});

const importing = (
  sync: ReturnType<typeof directory>,
  answers: boolean[] = [],
  warn: (text: string) => void = assert.fail,
) => {
  let offered: string[] = [];
  let nowMs = 0;
  const importer = new Importer(sync.root, 'build', {
    epoch,
    clock: { now: () => nowMs },
    warn,
    offer: (files) => {
      offered.push(...files.map(({ path }) => fs.readFileSync(path, 'utf8')));
      return Promise.resolve(answers.shift() ?? true);
    },
  });
  return async (rounds: number): Promise<string[]> => {
    offered = [];
    for (let round = 0; round < rounds; round++, nowMs += 1000) await importer.run(() => true);
    return offered;
  };
};

test('explore warns once if no fuzzer appears in the AFL++ sync directory', async (t) => {
  for (const [name, expected] of Object.entries({ 'notes/a': 1, 'one/queue/id:000000': 0 })) {
    const sync = directory(t);
    const warnings: string[] = [];
    const run = importing(sync, [], (text) => warnings.push(text));
    await run(100);
    assert.equal(warnings.length, 0);
    sync.write(name, 'text');
    await run(200);
    assert.equal(warnings.length, expected, name);
  }
});

test('the AFL importer imports only complete files, takes crashes first and skips synced copies', async (t) => {
  const sync = directory(t);
  for (const [name, text] of Object.entries({
    'one/queue/id:000000,orig:seed': 'seed',
    [`one/queue/id:000001,sync:${OWN},src:000003`]: 'ours',
    'one/queue/id:000002,sync:two,src:000000': 'copy',
    'one/queue/id:000003,sync:gone,src:000000': 'only copy',
    'one/queue/.state/redundant_edges/id:000000': 'note',
    'one/crashes/README.txt': 'text',
    'one/crashes.2025-01-01-10:00:00/id:000000,sig:06,sync:two': 'crash',
    'one/hangs/id:000000': 'hang',
    'two/queue/id:000000,op:havoc': '',
    'two/queue/id:000001,op:havoc': 'ha',
    [`${OWN}/queue/id:000000`]: 'ours',
    '.hidden/queue/id:000000': 'hidden',
    file: 'no instance',
  }))
    sync.write(name, text);
  const rounds = importing(sync, [false]);
  assert.deepEqual(await rounds(1), []);
  sync.write('two/queue/id:000001,op:havoc', 'half');
  assert.deepEqual(await rounds(1), ['crash'], 'refused, and so offered again');
  sync.write('two/queue/id:000001,op:havoc', 'half and whole');
  assert.deepEqual(await rounds(1), ['crash', 'seed', 'only copy', 'hang']);
  assert.deepEqual(await rounds(9), ['half and whole']);
  sync.write('two/queue/id:000000,op:havoc', 'filled');
  sync.write('one/queue/id:000004,op:havoc', 'later');
  assert.deepEqual((await rounds(3)).toSorted(), ['filled', 'later']);
});

test('a crash imported from afl-fuzz is not assumed to be a real crash if its signal was SIGKILL', async (t) => {
  const sync = directory(t);
  sync.write('one/crashes/id:000000,sig:09', 'killed');
  sync.write('one/crashes/id:000001,sig:11', 'crashed');
  const signals: (string | undefined)[] = [];
  const importer = new Importer(sync.root, 'build', {
    epoch,
    clock: { now: () => 0 },
    warn: assert.fail,
    offer: (files) => {
      signals.push(...files.map(({ suspected }) => suspected?.signal));
      return Promise.resolve(true);
    },
  });
  for (let round = 0; round < 2; round++) await importer.run(() => true);
  assert.deepEqual(new Set(signals), new Set(['SIGSEGV', undefined]));
});

test('a restarted AFL importer skips imported files, even if the queue was renumbered', async (t) => {
  const sync = directory(t);
  sync.write('one/queue/id:000000,op:havoc', 'old');
  sync.write('one/crashes/id:000000,sig:06', 'crash');
  assert.deepEqual(await importing(sync)(2), ['crash', 'old']);
  fs.rmSync(sync.path('one/queue'), { recursive: true });
  fs.renameSync(sync.path('one/crashes'), sync.path('one/crashes.2025-01-01-10:00:00'));
  sync.write('one/queue/id:000000,time:0,orig:id:000001,op:splice', 'new');
  sync.write('one/queue/id:000001,time:0,orig:id:000000,op:havoc', 'old');
  assert.deepEqual(await importing(sync)(3), ['new']);
});

test('after an interrupted resume, afl-fuzz gets whichever of queue and _resume is complete', async (t) => {
  const sync = directory(t);
  const cases = { linking: ['a', 'abc'], deleting: ['abc', 'c'], renamed: ['', 'abc'] };
  for (const [name, [queue = '', resume = '']] of Object.entries(cases)) {
    for (const text of queue) sync.write(`${name}/queue/id:1,${text}`, text);
    for (const text of resume) sync.write(`${name}/_resume/id:2,${text}`, text);
    sync.write(`${name}/fuzzer_stats`, '');
    sync.write(`${name}/is_main_node`, '');
    assert.equal(await prepareInstance(sync.path(name)), true);
    const [used = '', ...others] = sync.list(name);
    assert.deepEqual(sync.contents(`${name}/${used}`), ['a', 'b', 'c'], name);
    assert.deepEqual(others, name === 'linking' ? ['queue'] : []);
  }
});

test('a fuzzer instance without a queue starts afresh, and its crashes are moved aside', async (t) => {
  const sync = directory(t);
  assert.equal(await prepareInstance(sync.path('one')), false);
  sync.write('one/crashes/id:000000', 'crash');
  assert.equal(await prepareInstance(sync.path('one')), false);
  const [aside = ''] = sync.list('.');
  assert.deepEqual([aside === 'one', sync.contents(`${aside}/crashes`)], [false, ['crash']]);
});

const viewOf = (view: number, names: string) => ({
  view,
  members: names
    .split('')
    .map((incarnation) => ({ incarnation, host: incarnation < 'd' ? 'x' : 'y' })),
});

test('each master claims the lowest free fuzzer slot, including slots of dead masters', async (t) => {
  const { root } = directory(t);
  const take = (name: string, view: ReturnType<typeof viewOf>, limit?: number) =>
    new Seats(root, name).take(view, limit);
  const first = viewOf(1, 'abcd');
  const seats = await Promise.all(['a', 'b', 'c', 'd'].map((name) => take(name, first)));
  assert.deepEqual(
    seats.map((seat) => seat?.number ?? -1).toSorted((a, b) => a - b),
    [0, 1, 2, 3],
  );
  const holders = 'abcd'.split('');
  const at = (number: number): number => seats.findIndex((seat) => seat?.number === number);
  assert.equal(await take('e', viewOf(2, 'abcde'), 1), null);
  await new Seats(root, holders[at(1)] ?? '').free({ number: 1, claim: 1, wasLost: false }, first);
  const third = viewOf(3, `${holders[at(2)]}${holders[at(3)]}ef`);
  assert.deepEqual(await take('e', third), { number: 0, claim: 2, wasLost: true });
  assert.deepEqual(await take('f', third), { number: 1, claim: 3, wasLost: false });
  assert.equal(await take(holders[at(0)] ?? '', first, 2), null, 'a dropped master gets none back');
});

test('masters that were started together divide the fuzzers of their host', () => {
  const shares = (sharesHost: boolean): number[] =>
    'abcd'
      .split('')
      .map((own) => shareOfFuzzers({ fuzzers: 4, sharesHost }, viewOf(1, 'adbc'), own));
  assert.deepEqual(
    [shares(true), shares(false)],
    [
      [2, 1, 1, 4],
      [4, 4, 4, 4],
    ],
  );
});
