/**
 * Counts the shared file operations per execution of `explore`. The executor walks an infinite
 * binary tree. Each execution produces two children that are kept, and optionally some with no new
 * coverage.
 *
 * The count excludes startup, when a master still runs out of items in its own shards and reads
 * those of other masters.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ChildrenPort, MeasuredFile } from '../../src/base/ports/children.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { contentDigest } from '../../src/base/records/content.ts';
import { parseFeatures } from '../../src/runner/findings/features.ts';
import type { ExploreOptions } from '../../src/runner/findings/options.ts';
import { shardsFor } from '../../src/base/records/limits.ts';
import { simulate } from '../../src/testing/sim/index.ts';
import { overriding } from '../support/overriding.ts';
import { isLong } from '../support/long.ts';
import { outcomeOf, startMaster } from './cluster.ts';
import { byKind, type Kinds } from './counting.ts';

/** The range of executions to count, per master. */
const COUNTED = { from: 32, until: isLong ? 96 : 44 };
const EXPLORE: ExploreOptions = {
  engine: 'command',
  coverage: null,
  keep: 'new',
  reserve: 0,
  readsStdin: false,
  prunes: false,
  plateauMs: null,
  stopsOnFinding: false,
};

/**
 * Creates a fake file whose coverage has been measured. Its path equals its content, and the number
 * at the start of that content is the only edge that it reaches.
 */
const fileOf = (text: string, index: number): MeasuredFile => ({
  name: text,
  path: text,
  content: contentDigest(Buffer.from(text)),
  bytes: text.length,
  isInput: index === 0,
  ...parseFeatures(`${Number.parseInt(text, 10)}`),
});

const childrenPort = (nodes: ReadonlyMap<string, number>, discarded: number): ChildrenPort => ({
  outOf: (batch) => batch,
  equip: (_batch, _worker, assignment) => assignment,
  collect: async (batch, input) => {
    const node = nodes.get(batch) ?? assert.fail(batch);
    const dull = Array.from({ length: discarded }, (_, at) => `${node} ${at}`);
    const files = [`${node}`, `${2 * node + 1}`, `${2 * node + 2}`, ...dull].map(fileOf);
    return { files: files.slice(input === null ? 1 : 0), skipped: 0 };
  },
  measure: async () => ({ failed: 'not simulated' }),
  remove: async () => {},
  abort: () => {},
  close: async () => {},
});

/** Returns the mean number of file operations per execution, by kind. */
const costOf = (size: number, discarded: number): Promise<Kinds> =>
  simulate({ seed: 7, clients: size }, async (world) => {
    world.files.put('input/seed', Buffer.from('0'));
    const nodes = new Map<string, number>();
    const kinds: Kinds = new Map();
    const isOn = (): boolean =>
      nodes.size >= size * COUNTED.from && nodes.size < size * COUNTED.until;
    const around = (ports: MasterPorts): MasterPorts => ({
      ...ports,
      ...byKind(ports, kinds, isOn),
      children: () => childrenPort(nodes, discarded),
      corpus: (epoch) => {
        const corpus = ports.corpus(epoch);
        return overriding(corpus, {
          keep: (file) => {
            if (isOn()) kinds.set('corpus keep', (kinds.get('corpus keep') ?? 0) + 1);
            return corpus.keep('path' in file ? { bytes: Buffer.from(file.path) } : file);
          },
        });
      },
    });
    const options = {
      size,
      explore: EXPLORE,
      shards: shardsFor(size),
      renewIntervalMs: 0,
      memberTtlMs: 30_000,
    };
    const masters = Array.from({ length: size }, (_, rank) =>
      startMaster(world, {
        client: rank,
        options: { ...options, rank },
        around,
        command: (input, { item, token }) => {
          nodes.set(`${item}-${token}`, Number(Buffer.from(input).toString()));
          return { durationMs: 300 };
        },
      }),
    );
    while (nodes.size < size * COUNTED.until) {
      assert.ok(world.now < 120_000, `only ${nodes.size} executions`);
      await world.sleep(100);
    }
    for (const { drain } of masters) drain.abort();
    const [root] = (await Promise.all(masters.map(({ exit }) => exit))).map(outcomeOf);
    const { campaign, done } = root?.summary ?? assert.fail('no summary');
    assert.deepEqual(
      [root?.exitCode, campaign?.kept, campaign?.discarded],
      [75, 2 * done, discarded * done],
    );
    const executions = size * (COUNTED.until - COUNTED.from);
    return new Map([...kinds].map(([kind, count]) => [kind, count / executions]));
  });

const totalOf = (kinds: Kinds): number => [...kinds.values()].reduce((sum, count) => sum + count);

test('in an exploration, the number of file operations per execution barely grows with discarded children, and grows slowly with more masters', async (t) => {
  const [two, discarding, eight] = [await costOf(2, 0), await costOf(2, 10), await costOf(8, 0)];
  for (const kinds of [two, discarding, eight])
    t.diagnostic([...kinds].map(([kind, count]) => `${kind} ${count.toFixed(1)}`).join(', '));
  assert.ok(totalOf(discarding) <= 1.15 * totalOf(two), 'discarded children cost calls');
  assert.ok(totalOf(eight) <= 1.5 * totalOf(two), 'the calls grow by more than half');
  // Each execution writes one entry to the coverage log, the shared record of kept inputs. These
  // entries account for all reads in the `other` category.
  const entryReads = eight.get('other readFresh') ?? 0;
  assert.ok(entryReads > 6 && entryReads < 12, 'each master must read an entry once');
  // If each of the six additional masters needed one more read, the difference would be 6.
  const ledgerReads = (kinds: Kinds): number => kinds.get('ledger readFresh') ?? NaN;
  assert.ok(ledgerReads(eight) - ledgerReads(two) < 4.5, 'each added master costs a further read');
});
