/**
 * The rule for old output, on random histories of two jobs and a user who share three declared paths.
 * The files and the earlier step are real, and the test itself writes what a command would.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { dirname, resolve } from 'node:path';
import { test } from 'node:test';
import { isAtOrBelow } from '../../../src/base/strings/paths.ts';
import type { DeclaredOutputs } from '../../../src/host/inputs/paths/declared-outputs.ts';
import { earlierResultFinder } from '../../../src/jobs/pipelines/earlier-paths.ts';
import { openStep } from '../../../src/jobs/pipelines/step.ts';
import { declaredOutputsOf } from '../../../src/library/api/declared-outputs.ts';
import { SeededRandom } from '../../../src/testing/sim/random.ts';
import { command } from '../../support/command.ts';
import { amount } from '../../support/long.ts';
import { awaitTick, enterNewDirectory, itemOf, recordsOf } from '../../unit/support/line.ts';

const ITEMS = ['a', 'b', 'b', 'c', 'c'];
const EARLIER_RESULT = 'in/a/aligned';
/** Where the user writes, relative to a declared path. `--include` selects the archives as inputs. */
const ENDINGS = [
  '',
  '/INPUT',
  '/.git/HEAD',
  '/sub/notes',
  '/jan.tar',
  '.tar',
  '.yours',
  '.yours2/x',
];
const STEPS = 30;

/** flockstep's second copy of an edited file, which must not count as the one that still exists. */
const isSavedEdit = (path: string): boolean => path.includes('.flockstep-edits-');

const statusOf = (path: string) => (fs.existsSync(path) ? fs.lstatSync(path) : undefined);

/** The content of each regular file. Links lead to files only, and so are not followed. */
const filesNow = (): Map<string, string> =>
  new Map(
    fs
      .readdirSync('in', { recursive: true, encoding: 'utf8' })
      .map((name) => `in/${name}`)
      .filter((path) => fs.lstatSync(path).isFile() && !isSavedEdit(path))
      .map((path) => [path, fs.readFileSync(path, 'utf8')]),
  );

const linesIn = (files: Map<string, string>): string[] => [...files.values()].join('').split('\n');

class History {
  readonly log: string[] = [];
  private readonly seed: number;
  private readonly random: SeededRandom;
  private readonly lines: Record<'cleaning' | 'plain', DeclaredOutputs>;
  private readonly reached: Set<string>;
  private written = 0;
  /** For each path, the job that has made all of it, if nobody has touched it since. */
  private readonly owners = new Map<string, string>();
  /** The paths at which the last attempt of the first job was killed. */
  private readonly killed = new Set<string>();

  constructor(seed: number, lines: History['lines'], reached: Set<string>) {
    this.seed = seed;
    this.random = new SeededRandom(seed);
    this.lines = lines;
    this.reached = reached;
    fs.rmSync('in', { recursive: true });
    this.write('earlier', EARLIER_RESULT);
  }

  async step(): Promise<void> {
    const item = this.choose(ITEMS);
    const path = `in/${item}`;
    awaitTick();
    await this.choose<() => unknown>([
      () => this.write('user', path + this.choose(ENDINGS)),
      () => this.edit(path),
      () => this.moveBack(path),
      () => this.attempt('first', item, true),
      () => this.attempt('first', item, true),
      () => this.attempt('first', item, true),
      () => this.attempt('first', item, false),
      () => this.attempt('second', item, this.choose([true, false])),
    ])();
  }

  private choose<T>(all: readonly T[]): T {
    return all[this.random.below(all.length)] as T;
  }

  /** Adds a line that occurs nowhere else, unless a file or a directory is in the way. */
  private write(author: string, file: string, flag = 'a'): void {
    const path = file.split('/', 2).join('/');
    const isInTheWay = file === path ? statusOf(path)?.isDirectory() : statusOf(path)?.isFile();
    if (isInTheWay === true) return;
    fs.mkdirSync(dirname(file), { recursive: true });
    fs.writeFileSync(file, `${author} ${++this.written}\n`, { flag });
    this.log.push(`${author} writes ${file}`);
    if (this.owners.get(path) !== author) this.owners.delete(path);
    this.dateAfterKill(path, file);
  }

  /** Imitates a minute's wait, because a write within seconds of a kill may be the command's. */
  private dateAfterKill(path: string, file: string): void {
    if (this.killed.has(path)) fs.utimesSync(file, new Date(), new Date(Date.now() + 60_000));
  }

  private edit(path: string): void {
    const files = [...filesNow().keys()].filter((file) => isAtOrBelow(file, path));
    if (files.length > 0) this.write('user', this.choose(files));
  }

  /** The user exchanges the output for what flockstep has kept. */
  private moveBack(path: string): void {
    if (!fs.existsSync(`${path}.yours`) || isAtOrBelow(EARLIER_RESULT, path)) return;
    if (fs.existsSync(path)) fs.renameSync(path, `${path}.old${++this.written}`);
    fs.renameSync(`${path}.yours`, path);
    this.log.push(`user moves ${path}.yours back`);
    this.owners.delete(path);
    this.dateAfterKill(path, path);
  }

  private async attempt(job: string, item: string, cleans: boolean): Promise<void> {
    const path = `in/${item}`;
    const outputs = cleans ? this.lines.cleaning : this.lines.plain;
    // Each attempt has a master of its own, which knows only what is stored.
    const records = recordsOf(`${job}-${this.seed}`);
    const [before, namesBefore] = [filesNow(), fs.readdirSync('in')];
    const isOwn = this.owners.get(path) === job || !fs.existsSync(path);
    const plan = await outputs.plan(itemOf(item), records);
    this.log.push(`${job} begins ${item}${cleans ? ' with --clean' : ''}: ${JSON.stringify(plan)}`);
    assert.deepEqual(filesNow(), before, 'a dry run changes nothing');
    const warnings: string[] = [];
    const control = {
      isWanted: async () => true,
      warn: (text: string) => void warnings.push(text),
    };
    const prepared = await outputs.prepare(itemOf(item), records, undefined, control);
    assert.ok(prepared);
    if ('refusal' in prepared) {
      assert.ok('refusal' in plan && !isOwn, 'the own output is not refused');
      assert.deepEqual(filesNow(), before);
      this.reached.add(prepared.refusal.includes(EARLIER_RESULT) ? 'earlier result' : 'input');
      return;
    }
    assert.ok('actions' in plan);
    const copies = fs
      .readdirSync('in')
      .filter((name) => !namesBefore.includes(name) && !isSavedEdit(name))
      .map((name) => `in/${name}`);
    assert.deepEqual(
      copies,
      plan.actions.flatMap(({ keptAs }) => keptAs ?? []),
      'the dry run has said so',
    );
    for (const copy of copies) assert.ok(warnings.join().includes(copy), 'the run says so');
    if (isOwn) assert.deepEqual([copies, warnings], [[], []], 'a retry leaves no copy');
    if (cleans) assert.ok(!fs.existsSync(path), 'the command gets an empty place');
    const wasKilled = job === 'first' && this.killed.delete(path);
    for (const { action } of plan.actions)
      this.reached.add(wasKilled && cleans ? `${action} after a kill` : action);

    this.runCommand(job, path, isOwn || copies.length > 0);
    if (cleans || isOwn) this.owners.set(path, job);
    if (job === 'first' && cleans && this.random.below(3) === 0) {
      this.killed.add(path);
      this.log.push('its master is killed');
    } else await prepared.recordEnd?.();
    this.checkNothingLost(job, path, before);
  }

  /** A command that fails may have written nothing. Any command appends to a file of somebody else's. */
  private runCommand(job: string, path: string, mayReplace: boolean): void {
    const endings = this.choose([[], [''], [''], ['/out'], ['/out', '/sub/part']]);
    for (const ending of endings) this.write(job, path + ending, mayReplace ? 'w' : 'a');
    if (endings.length > 1 && statusOf(path)?.isDirectory() === true)
      fs.symlinkSync(resolve(EARLIER_RESULT), `${path}/link${++this.written}`);
    if (this.owners.get(path) !== job) this.owners.delete(path);
  }

  private checkNothingLost(job: string, path: string, before: Map<string, string>): void {
    const after = filesNow();
    const left = new Set(linesIn(after));
    const lost = linesIn(before).filter((line) => !line.startsWith(job) && !left.has(line));
    assert.deepEqual(lost, [], 'all that others have written still exists');
    for (const [file, text] of before)
      if (!isAtOrBelow(file, path) || file === EARLIER_RESULT || file.endsWith('.tar'))
        assert.equal(after.get(file), text, `${file} stays in its place`);
  }
}

test('nothing that the user or another job has written is lost, and no retry leaves a copy', async (context) => {
  enterNewDirectory(context);
  const first = await command(
    'run --output align --makes in/{}/aligned -- touch in/{}/aligned ::: a'.split(' '),
  );
  assert.equal(first.status, 0, first.stderr);
  const directories = { directory: resolve('.flockstep'), output: resolve('out') };
  const earlier = earlierResultFinder(
    await openStep({ from: ['align'], gathers: false, allowsFailed: false }, directories),
  );
  const lineWith = (clean: boolean): DeclaredOutputs => {
    const options = { command: ['true'], makes: ['in/{}'], clean };
    return declaredOutputsOf(
      { input: 'in', include: ['*.tar'] } as never,
      options as never,
      directories,
      earlier,
    )!;
  };
  const lines = { cleaning: lineWith(true), plain: lineWith(false) };
  const reached = new Set<string>();
  for (let seed = 0; seed < amount('FLOCKSTEP_SEEDS', 20, 500); seed += 1) {
    const history = new History(seed, lines, reached);
    for (let step = 0; step < STEPS; step += 1)
      await history.step().catch((cause: unknown) => {
        throw new Error(`seed ${seed}:\n${history.log.join('\n')}`, { cause });
      });
  }
  assert.deepEqual([...reached].toSorted(), [
    'copy',
    'delete',
    'delete after a kill',
    'earlier result',
    'input',
    'move',
    'move after a kill',
    'overwrite',
  ]);
});
