/**
 * Contract tests for the journal, the append-only log that makes remote calls durable. The same
 * suite runs on real and simulated files.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FlockstepError } from '../../src/base/errors/errors.ts';
import type { JournalFiles } from '../../src/base/ports/journal.ts';
import { Journal, type JournalPoint } from '../../src/coordinator/rpc/journal.ts';

export interface JournalSubject {
  /** Opens the journal's files afresh, as another process on the same host would. */
  files(): JournalFiles;
  /** Writes a file directly into the journal's directory, bypassing the journal. */
  put(name: string, text: string): void;
  names(): string[];
  remove(name: string): void;
}

export type JournalFactory = (body: (subject: JournalSubject) => Promise<void>) => Promise<void>;

const who = (index: number): string => index.toString(16).padStart(32, '0');

const isCode = (code: string) => (error: unknown) =>
  error instanceof FlockstepError && error.code === code;

const cases: Record<string, (subject: JournalSubject) => Promise<void>> = {
  'a new RPC journal is empty, and its generation number starts at 1 and grows each time it is opened':
    async (subject) => {
      for (const life of [1, 2, 3]) {
        const opened = await new Journal(subject.files()).open(who(life));
        assert.deepEqual(opened, { life, contents: { lines: [], isCut: false } });
      }
    },

  'appended journal lines are read back in order after each reopening': async (subject) => {
    const first = new Journal(subject.files());
    await first.open(who(1));
    await first.append(['a', 'b']);
    await first.append(['c']);
    assert.equal(first.bytes, 8);
    first.close();
    const second = new Journal(subject.files());
    const { contents } = await second.open(who(2));
    assert.deepEqual(contents, { lines: ['a', 'b', 'c'], isCut: false });
    assert.equal(second.bytes, 8);
    await second.append(['d']);
    second.close();
    const { contents: all } = await new Journal(subject.files()).open(who(3));
    assert.deepEqual(all.lines, ['a', 'b', 'c', 'd']);
  },

  'compacting the journal keeps the new lines and removes the old files': async (subject) => {
    const journal = new Journal(subject.files());
    await journal.open(who(1));
    await journal.append(['old']);
    await Promise.all([journal.append(['older']), journal.replace(['all']), journal.append(['x'])]);
    assert.equal(journal.bytes, 8);
    assert.deepEqual(
      subject.names().filter((name) => name.endsWith('ndjson')),
      ['1.2.ndjson'],
    );
    const { contents } = await new Journal(subject.files()).open(who(2));
    assert.deepEqual(contents.lines, ['all', 'x']);
  },

  'concurrent journal appends share their syncs and complete in order': async (subject) => {
    const points: JournalPoint[] = [];
    const journal = new Journal(subject.files(), { onPoint: (point) => points.push(point) });
    await journal.open(who(1));
    const order: number[] = [];
    await Promise.all(
      Array.from({ length: 100 }, async (_, index) => {
        await journal.append([`line ${index}`]);
        order.push(index);
      }),
    );
    assert.deepEqual(
      order,
      Array.from({ length: 100 }, (_, index) => index),
    );
    const syncs = points.filter((point) => point === 'append.end').length;
    assert.ok(syncs <= 2, `${syncs} syncs`);
    const { contents } = await new Journal(subject.files()).open(who(2));
    assert.deepEqual(
      contents.lines,
      Array.from({ length: 100 }, (_, index) => `line ${index}`),
    );
  },

  'a stalled writer gets E_EVICTED on appending to a journal that another writer has taken over':
    async (subject) => {
      const sleeper = new Journal(subject.files());
      await sleeper.open(who(1));
      await sleeper.append(['a']);
      const successor = new Journal(subject.files());
      await successor.open(who(2));
      await successor.replace(['snapshot']);
      await assert.rejects(sleeper.append(['late']), isCode('E_EVICTED'));
      await assert.rejects(sleeper.append(['later']), isCode('E_EVICTED'));
      await successor.append(['b']);
      const { contents } = await new Journal(subject.files()).open(who(3));
      assert.deepEqual(contents.lines.slice(-2), ['snapshot', 'b']);
    },

  'a stalled writer that compacts the journal cannot remove the lines of its successor': async (
    subject,
  ) => {
    const sleeper = new Journal(subject.files());
    await sleeper.open(who(1));
    const successor = new Journal(subject.files());
    await successor.open(who(2));
    await successor.replace(['snapshot']);
    await assert.rejects(sleeper.replace(['old world']), isCode('E_EVICTED'));
    const { contents } = await new Journal(subject.files()).open(who(3));
    assert.equal(contents.lines.at(-1), 'snapshot');
  },

  'writers that open a journal concurrently never get the same generation number': async (
    subject,
  ) => {
    const outcomes = await Promise.allSettled(
      Array.from({ length: 6 }, (_, index) => new Journal(subject.files()).open(who(index))),
    );
    const lives = outcomes.flatMap((outcome) =>
      outcome.status === 'fulfilled' ? [outcome.value.life] : [],
    );
    assert.equal(new Set(lives).size, lives.length);
    assert.ok(lives.length >= 1);
    for (const outcome of outcomes)
      if (outcome.status === 'rejected') assert.ok(isCode('E_EVICTED')(outcome.reason));
  },

  'a journal that has lines but no generation record fails with E_RECORD': async (subject) => {
    const journal = new Journal(subject.files());
    await journal.open(who(1));
    await journal.append(['a']);
    subject.remove('lives/1.json');
    await assert.rejects(new Journal(subject.files()).open(who(2)), isCode('E_RECORD'));
    await assert.rejects(journal.append(['b']), isCode('E_RECORD'));
  },

  'a new journal generation number exceeds the numbers in all existing journal file names': async (
    subject,
  ) => {
    await new Journal(subject.files()).open(who(1));
    subject.put('7.3.ndjson', 'x\n');
    const opened = await new Journal(subject.files()).open(who(2));
    assert.equal(opened.life, 8);
  },

  'a journal keeps only eight generation records and leaves unrelated files alone': async (
    subject,
  ) => {
    subject.put('notes.txt', 'mine');
    subject.put('lives/README', 'mine');
    for (let life = 1; life <= 20; life += 1) {
      const journal = new Journal(subject.files());
      assert.equal((await journal.open(who(life))).life, life);
      await journal.replace([`snapshot ${life}`]);
      journal.close();
    }
    const names = subject.names();
    assert.equal(names.filter((name) => /^lives\/\d/.test(name)).length, 8);
    assert.deepEqual(
      names.filter((name) => !/^lives\/\d/.test(name)),
      ['20.1.ndjson', 'lives/README', 'notes.txt'],
    );
  },

  'a truncated last journal line is reported, and is dropped once the next writer has appended':
    async (subject) => {
      await new Journal(subject.files()).open(who(1));
      subject.put('1.1.ndjson', 'a\nb\nhal');
      const journal = new Journal(subject.files());
      const { contents } = await journal.open(who(2));
      assert.deepEqual(contents, { lines: ['a', 'b', 'hal'], isCut: true });
      await journal.append(['c']);
      const { contents: next } = await new Journal(subject.files()).open(who(3));
      assert.deepEqual(next, { lines: ['a', 'b', 'c'], isCut: false });
    },

  'zero padding at the end of a journal file is ignored': async (subject) => {
    await new Journal(subject.files()).open(who(1));
    subject.put('1.1.ndjson', `a\n \nb\n${'\0'.repeat(9)}`);
    subject.put('1.2.ndjson', `c\n \n${'\0'.repeat(9)}`);
    const { contents } = await new Journal(subject.files()).open(who(2));
    assert.deepEqual(contents, { lines: ['a', 'b', 'c'], isCut: false });
  },

  'if a crash tears the last journal write, everything after the first missing byte is ignored':
    async (subject) => {
      await new Journal(subject.files()).open(who(1));
      for (const [text, lines, isCut] of [
        ['a\n \nb\nhal\0\0\0\0f\nc\n\0\0', ['a', 'b', 'hal'], true],
        ['a\n \nb\n\0\0\0\nc\n\0\0', ['a', 'b'], false],
        // Lines that share a sync form a group, and a line with a single space separates groups. Here
        // the crash has turned that separator itself into zeros.
        ['a\n\0\0b\nc\n\0\0', ['a'], false],
        ['a\n ', ['a'], false],
        ['\0\0\0\0\0\0', [], false],
      ] as const) {
        subject.put('1.1.ndjson', text);
        const { contents } = await new Journal(subject.files()).open(who(2));
        assert.deepEqual(contents, { lines, isCut }, JSON.stringify(text));
      }
    },

  'zero bytes in a synced journal line are returned as corrupt data, not treated as the end of the journal':
    async (subject) => {
      await new Journal(subject.files()).open(who(1));
      subject.put('1.1.ndjson', 'a\nb\0\0\0c\n \nd\n\0\0');
      const { contents } = await new Journal(subject.files()).open(who(2));
      assert.deepEqual(contents, { lines: ['a', 'b\0\0\0c', 'd'], isCut: false });
    },

  'unreadable journal lines are saved in a separate file and are not read again': async (
    subject,
  ) => {
    const journal = new Journal(subject.files());
    await journal.open(who(1));
    await journal.setAside(['damaged', 'too']);
    assert.ok(subject.names().includes('damaged/1.ndjson'));
    const { contents } = await new Journal(subject.files()).open(who(2));
    assert.deepEqual(contents.lines, []);
  },

  'writing to a journal that is not open fails with E_STORE': async (subject) => {
    const journal = new Journal(subject.files());
    await assert.rejects(journal.append(['a']), isCode('E_STORE'));
    await journal.open(who(1));
    journal.close();
    await assert.rejects(journal.append(['a']), isCode('E_STORE'));
    await assert.rejects(journal.replace(['a']), isCode('E_STORE'));
  },
};

export const journalContract = (name: string, run: JournalFactory): void => {
  for (const [title, body] of Object.entries(cases)) test(`${name}: ${title}`, () => run(body));
};
