/**
 * A simulation whose clients see different listings of the input directory. It records which files
 * each master listed and opened, and checks the outcome of the run against those records.
 */
import assert from 'node:assert/strict';
import type { CorpusPort } from '../../src/base/ports/corpus.ts';
import { contentDigest } from '../../src/base/records/content.ts';
import { openResult } from '../../src/base/records/result.ts';
import { runMaster } from '../../src/runner/master/master.ts';
import type { MasterEvent, MasterOutcome } from '../../src/coordinator/members/events.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import {
  INPUT_ROOT,
  OUTPUT_ROOT,
  type MasterExit,
  type SimulatedMaster,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { defaults, outcomeOf } from '../model/cluster.ts';

/** Every run must end within this much virtual time. */
const ENDING_MS_MAX = 10 * 60_000;

interface Change {
  readonly atMs: number;
  /** The time at which the last client sees the change. */
  readonly seenByAllMs: number;
  /** The digest of the new content, or null if the input was removed. */
  readonly content: string | null;
}

interface Opened {
  readonly name: string;
  readonly content: string;
  readonly atMs: number;
}

export interface Lister {
  readonly master: SimulatedMaster;
  readonly events: MasterEvent[];
  readonly exit: Promise<MasterExit<MasterOutcome>>;
  /**
   * The names in this master's last scan of the whole directory or, if it made no such scan, in its
   * first scan.
   */
  listed: readonly string[];
  hasLooked: boolean;
}

/** For each client, the time at which it sees a change. Infinity means never. */
export type Late = ReadonlyMap<number, number>;

const pathOf = (name: string): string => `${INPUT_ROOT}/${name}`;

export class Listings {
  readonly listers: Lister[] = [];
  private readonly world: SimulatedWorld;
  private readonly changes = new Map<string, Change[]>();
  private readonly opened: Opened[] = [];

  constructor(world: SimulatedWorld) {
    this.world = world;
  }

  get hasBegun(): boolean {
    return this.listers.some(({ hasLooked }) => hasLooked);
  }

  /** Adds or replaces an input. */
  put(name: string, text: string, late: Late = new Map()): void {
    const { files, now } = this.world;
    const bytes = Buffer.from(text);
    files.put(pathOf(name), bytes);
    for (const [client, untilMs] of late) files.holdBack(client, pathOf(name), untilMs);
    const seenByAllMs = Math.max(now, ...late.values());
    this.note(name, { atMs: now, seenByAllMs, content: contentDigest(bytes) });
  }

  /** Removes an input through one client, so that the other clients may see the removal late. */
  remove(name: string, client = -1): void {
    const { files, now } = this.world;
    if (files.unlink(client, pathOf(name)))
      this.note(name, { atMs: now, seenByAllMs: Infinity, content: null });
  }

  start(
    options: Pick<MasterOptions, 'rank' | 'size'> & Partial<MasterOptions>,
    about: { readonly client: number; readonly durationMs?: number },
  ): Lister {
    const { client, durationMs = 5 } = about;
    const master = this.world.createMaster({
      client,
      workers: 2,
      command: (input) => ({ stdout: `read ${Buffer.from(input).toString()}`, durationMs }),
    });
    const events: MasterEvent[] = [];
    const never = new AbortController().signal;
    const onEvent = (event: MasterEvent): void => void events.push(event);
    const exit = master.run((ports) =>
      runMaster(
        { ...defaults, feedback: false, ...options },
        { ...ports, corpus: (epoch) => this.witnessed(ports.corpus(epoch), lister) },
        { drain: never, now: never, onEvent },
      ),
    );
    const lister: Lister = { master, events, exit, listed: [], hasLooked: false };
    this.listers.push(lister);
    return lister;
  }

  /** Waits for all masters to exit, and throws if their results or outcomes are wrong. */
  async judge(): Promise<MasterOutcome[]> {
    const ends: MasterExit<MasterOutcome>[] = [];
    for (const { exit } of this.listers) void exit.then((end) => ends.push(end));
    const { length } = this.listers;
    await this.world.until(() => ends.length === length, ENDING_MS_MAX, 'all masters have ended');
    const results = this.results();
    const required = this.required();
    for (const name of required) this.assertLast(name, results.get(name) ?? []);
    for (const [name, contents] of results)
      for (const content of contents)
        assert.ok(this.had(name, content), `${name} has a result of a content that it never had`);
    const outcomes = ends.filter(({ kind }) => kind !== 'killed').map(outcomeOf);
    const count = [...results.values()].reduce((sum, contents) => sum + contents.length, 0);
    for (const outcome of outcomes) assertTruth(outcome, required);
    // The counts can differ: a master whose peers stop responding at the end continues alone, and
    // may find more inputs.
    const done = outcomes.map(({ summary }) => summary?.done ?? 0);
    assert.equal(Math.max(...done), count, 'what is done has a result');
    if (outcomes.length === length) assert.equal(Math.min(...done), count, 'all say the same');
    return outcomes;
  }

  /** Maps each input name to the content digests for which it has a result. */
  results(): Map<string, string[]> {
    const found = new Map<string, string[]>();
    const { files } = this.world;
    for (const path of files.paths()) {
      if (!path.startsWith(`${OUTPUT_ROOT}/results/`)) continue;
      const result = openResult(files.pristine(path) ?? new Uint8Array(0));
      assert.ok(result.ok, `${path} is a result`);
      const { name, content = '' } = result.value;
      assert.ok(name !== null, `${path} names its input`);
      const contents = found.get(name) ?? [];
      assert.ok(!contents.includes(content), `${name} has two results of one content`);
      found.set(name, [...contents, content]);
    }
    return found;
  }

  /** The counts of found and added inputs that each surviving master reported. */
  reported(): { found: number; added: number }[][] {
    return this.listers
      .filter(({ master }) => master.alive)
      .map(({ events }) =>
        events.flatMap((event) =>
          event.kind === 'imported' ? [{ found: event.found, added: event.added }] : [],
        ),
      );
  }

  /**
   * The inputs that must have a result: they were listed by a surviving master, and never removed.
   */
  private required(): Set<string> {
    const listed = this.listers
      .filter(({ master }) => master.alive)
      .flatMap((lister) => lister.listed);
    const stayed = (name: string): boolean =>
      this.changes.get(name)?.every(({ content }) => content !== null) === true;
    return new Set(listed.filter(stayed));
  }

  private had(name: string, content: string): boolean {
    return this.changes.get(name)?.some((change) => change.content === content) === true;
  }

  /**
   * Asserts that an input has a result for its final content. A result for earlier content is
   * accepted if its item started before all clients could see the final content.
   */
  private assertLast(name: string, contents: readonly string[]): void {
    assert.ok(contents.length > 0, `${name} was seen and stayed, and has no result`);
    const last = this.changes.get(name)?.at(-1);
    assert.ok(last !== undefined && last.content !== null);
    if (contents.includes(last.content)) return;
    const isBegunBefore = this.opened.some(
      (opened) =>
        opened.name === name &&
        contents.includes(opened.content) &&
        opened.atMs <= last.seenByAllMs,
    );
    assert.ok(isBegunBefore, `${name} has no result of its last content`);
  }

  private note(name: string, change: Change): void {
    this.changes.set(name, [...(this.changes.get(name) ?? []), change]);
  }

  /**
   * Wraps `corpus` to record what the master lists and opens. The listing is captured at the moment
   * when a scan is requested.
   */
  private witnessed(corpus: CorpusPort, lister: Lister): CorpusPort {
    const { files } = this.world;
    const scan = corpus.scan.bind(corpus);
    const open = corpus.open.bind(corpus);
    corpus.scan = (share) => {
      const isWhole = share.only !== undefined || share.size === 1;
      if (isWhole || !lister.hasLooked)
        lister.listed = files.list(lister.master.client, files.putDirectory(INPUT_ROOT));
      lister.hasLooked = true;
      return scan(share);
    };
    corpus.open = async (item) => {
      const found = await open(item);
      const { name, id: content } = item;
      if ('path' in found && name !== null)
        this.opened.push({ name, content, atMs: this.world.now });
      return found;
    };
    return corpus;
  }
}

const assertTruth = (
  { exitCode, error, summary }: MasterOutcome,
  required: ReadonlySet<string>,
): void => {
  assert.equal(error, null);
  assert.ok(summary !== null);
  assert.equal(summary.failed, summary.failedItems.length);
  assert.equal(exitCode, summary.failed > 0 ? 1 : 0);
  for (const { name, reason } of summary.failedItems)
    assert.ok(!required.has(name ?? ''), `${name} was seen and stayed, and failed: ${reason}`);
};
