/**
 * Checks that no attempt loses a file that the user has put at a `--makes` path, across random
 * sequences of edits, moves, copies, script changes, kills, reruns and `--touch`. The files are
 * real. The first test simulates the commands' writes, and the second runs complete command lines.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { test } from 'node:test';
import { layout } from '../../../src/base/records/layout.ts';
import { isBackupPath } from '../../../src/base/strings/yours.ts';
import { DeclaredOutputs } from '../../../src/host/inputs/paths/declared-outputs.ts';
import { SeededRandom } from '../../../src/testing/sim/random.ts';
import { command } from '../../support/command.ts';
import { amount, assertReached } from '../../support/long.ts';
import { OddFileSystem } from '../../support/odd-file-system.ts';
import { put } from '../../unit/support/inputs.ts';
import { awaitTick, enterNewDirectory, itemOf, recordsOf } from '../../unit/support/line.ts';

const ITEMS = ['ann', 'bob'];
const EVENTS = 24;
const FIRST_SEED = amount('FLOCKSTEP_FIRST_SEED', 0, 0);
const SKEWS_MS = [0, 300_000, -300_000, 0];

type Script = (path: string, version: string) => void;

const DIRECTORY_SCRIPTS: Record<string, Script> = {
  overwrites: (path, version) => put(path, { page: version, 'sub/table': version }),
  empties: (path, version) => {
    fs.rmSync(path, { recursive: true, force: true });
    put(path, { page: version, 'sub/table': version });
  },
  'removes by wildcard': (path, version) => {
    for (const name of fs.readdirSync('res'))
      if (isBackupPath(name) && name.includes(basename(path)))
        fs.rmSync(`res/${name}`, { recursive: true });
    put(path, { page: version });
  },
  'copies a template': (path, version) => {
    put(path, { page: version });
    fs.cpSync('template', `${path}/template`, { preserveTimestamps: true });
  },
  'takes raw files': (path, version) => {
    put(path, { page: version });
    for (const name of fs.readdirSync('inbox')) fs.renameSync(`inbox/${name}`, `${path}/${name}`);
  },
  'writes nothing': () => {},
};

const FILE_SCRIPTS: Record<string, Script> = {
  overwrites: (path, version) => fs.writeFileSync(path, version),
  renames: (path, version) => {
    fs.writeFileSync('part', version);
    fs.renameSync('part', path);
  },
  'writes much': (path, version) => fs.writeFileSync(path, 'x'.repeat(70_000) + version),
  'writes nothing': () => {},
};

const files = (): string[] =>
  fs
    .readdirSync('.', { recursive: true, encoding: 'utf8' })
    .filter((path) => !path.startsWith('.flockstep/') && fs.lstatSync(path).isFile())
    .toSorted();

/** A copy that a killed attempt was still making preserves nothing: its original was untouched. */
const isUnfinishedCopy = (path: string): boolean =>
  /\.flockstep-saved-[^/]*\/incomplete\//.test(path);

const markersIn = (paths: readonly string[]): Set<string> =>
  new Set(
    paths
      .filter((path) => !isUnfinishedCopy(path))
      .flatMap((path) => fs.readFileSync(path, 'utf8').match(/MARK\d+K/g) ?? []),
  );

const keptFiles = (): string[] =>
  files().filter((path) => isBackupPath(path) && !path.includes('.flockstep-'));

class History {
  readonly log: string[] = [];
  private readonly random: SeededRandom;
  private readonly system: OddFileSystem;
  private readonly reached: Set<string>;
  private readonly scripts: Record<string, Script>;
  private script = 'overwrites';
  private version = 0;
  private count = 0;

  constructor(seed: number, system: OddFileSystem, reached: Set<string>) {
    this.random = new SeededRandom(seed);
    this.system = system;
    this.reached = reached;
    this.scripts = seed % 3 === 0 ? FILE_SCRIPTS : DIRECTORY_SCRIPTS;
    system.skewMs = SKEWS_MS[seed % SKEWS_MS.length]!;
    fs.mkdirSync('inbox');
    fs.mkdirSync(`.flockstep/${layout.temporary}`, { recursive: true });
    this.writeOld('template', 'settings');
    put('.flockstep', { [layout.job('job')]: '' });
  }

  async play(): Promise<void> {
    const events: Record<string, () => unknown> = {
      edit: () => fs.appendFileSync(this.target(), this.marker()),
      'move in': () => fs.renameSync(this.writeOld('draft', this.marker()), this.target()),
      'raw file': () => this.writeOld(`inbox/${this.count}`, this.marker()),
      'put back': () =>
        keptFiles().length > 0 && fs.renameSync(this.choose(keptFiles()), this.target()),
      'copy the project': () => this.copyProject(),
      'change the script': () => this.changeScript(this.choose(Object.keys(this.scripts))),
      'kill a command': () => this.attempt({ endsRecord: false }),
      'kill between two steps': () => this.attempt({ calls: this.random.below(12) }),
      run: () => this.attempt({}),
    };
    const names = [
      ...Object.keys(events),
      'edit',
      'move in',
      'kill between two steps',
      'run',
      'run',
    ];
    for (let event = 0; event < EVENTS; event += 1) {
      const name = this.choose(names);
      this.log.push(name);
      awaitTick();
      await events[name]?.();
    }
    await this.checkReruns();
  }

  private async checkReruns(): Promise<void> {
    const after: string[][] = [];
    for (const cleans of [true, true, false, true]) {
      this.changeScript(this.scripts === FILE_SCRIPTS ? 'writes much' : 'copies a template');
      for (const item of ITEMS) await this.attempt({ item, cleans });
      after.push(files());
      if (after.length === 2) this.copyProject();
    }
    for (const each of after)
      assert.deepEqual(each, after[0], 'reruns without an edit add no file');
    const directories = fs
      .readdirSync('res')
      .filter((name) => fs.statSync(`res/${name}`).isDirectory());
    assert.deepEqual(
      directories,
      this.scripts === FILE_SCRIPTS ? [] : ITEMS,
      'no wildcard matches a kept directory, and nothing stays saved',
    );
  }

  private async attempt({
    item = this.choose(ITEMS),
    cleans = this.choose([true, false]),
    calls = Infinity,
    endsRecord = true,
  }): Promise<void> {
    this.log.push(`  ${item}, ${this.script}${cleans ? ', --clean' : ''}, ${calls} calls`);
    const outputs = new DeclaredOutputs(
      { command: ['make'], makes: ['res/{}'] },
      cleans ? { paths: [] } : null,
    );
    const [before, keptBefore, warnings] = [markersIn(files()), keptFiles(), [] as string[]];
    const control = {
      isWanted: async () => true,
      warn: (text: string) => void warnings.push(text),
    };
    const isInterrupted = files().some((path) => /\.flockstep-saved-.*\.links\//.test(path));
    this.system.callsLeft = calls;
    let stage = 'saving';
    try {
      // Each attempt acts as a new master, with no state other than the stored records.
      const prepared = await outputs.prepare(
        { ...itemOf(item), name: item },
        recordsOf('job'),
        undefined,
        control,
      );
      assert.ok(prepared && 'findMade' in prepared, JSON.stringify(prepared));
      assert.ok(!(cleans && fs.existsSync(`res/${item}`)), 'the command gets an empty place');
      this.scripts[this.script]?.(`res/${item}`, `version ${this.version}\n`);
      stage = 'settling';
      if (endsRecord) await prepared.recordEnd?.();
      const added = keptFiles().filter((path) => !keptBefore.includes(path));
      // A backup that was moved away while a killed attempt still held it is silently restored.
      // A warning may also name an older backup, if that has the same content.
      const isReused = (text: string): boolean => keptBefore.some((path) => text.includes(path));
      if (!isInterrupted)
        assert.equal(
          warnings.filter((text) => added.length > 0 || !isReused(text)).length,
          Math.min(added.length, 1),
          `new copies are reported once: ${warnings.join('\n')}`,
        );
      if (added.length > 0) this.reached.add(cleans ? 'kept with --clean' : 'kept without --clean');
    } catch (error) {
      if (this.system.callsLeft >= 0) throw error;
      this.reached.add(`killed while ${stage}`);
    }
    this.system.callsLeft = Infinity;
    const after = markersIn(files());
    assert.deepEqual(
      [...before].filter((marker) => !after.has(marker)),
      [],
      'nothing of the user’s is lost',
    );
  }

  private choose<T>(all: readonly T[]): T {
    return all[this.random.below(all.length)] as T;
  }

  private marker(): string {
    return `MARK${(this.count += 1)}K\n`;
  }

  private changeScript(script: string): void {
    this.script = script;
    this.version += 1;
  }

  private writeOld(path: string, text: string): string {
    fs.writeFileSync(path, text);
    fs.utimesSync(
      path,
      new Date(),
      new Date(Date.now() - this.choose([2, 3600, 400 * 86_400]) * 1000),
    );
    return path;
  }

  private target(): string {
    const below =
      this.scripts === FILE_SCRIPTS
        ? ''
        : this.choose(['/page', '/page', '/sub/table', '/sub/notes']);
    const path = `res/${this.choose(ITEMS)}${below}`;
    fs.mkdirSync(dirname(path), { recursive: true });
    return path;
  }

  private copyProject(): void {
    const copy = `${process.cwd()}+`;
    execFileSync('cp', [this.choose(['-a', '-r']), '.', copy]);
    process.chdir(copy);
  }
}

test('user edits to --makes files are never lost, and a rerun does not back up unedited files', async (context) => {
  const top = enterNewDirectory(context);
  const [system, reached] = [new OddFileSystem(context), new Set<string>()];
  for (let seed = FIRST_SEED; seed < FIRST_SEED + amount('FLOCKSTEP_SEEDS', 24, 1000); seed += 1) {
    fs.mkdirSync(resolve(top, `${seed}`));
    process.chdir(resolve(top, `${seed}`));
    const history = new History(seed, system, reached);
    await history.play().catch((cause: unknown) => {
      throw new Error(`seed ${seed}:\n${history.log.join('\n')}`, { cause });
    });
  }
  for (const event of [
    'kept with --clean',
    'kept without --clean',
    'killed while saving',
    'killed while settling',
  ])
    assertReached(reached.has(event), event);
});

test("--touch makes results up to date without modifying the user's files or treating them as job output", async (context) => {
  const top = enterNewDirectory(context);
  let touched = 0;
  for (
    let seed = FIRST_SEED;
    seed < FIRST_SEED + amount('FLOCKSTEP_TOUCH_SEEDS', 2, 100);
    seed += 1
  ) {
    fs.mkdirSync(resolve(top, `${seed}/res`), { recursive: true });
    process.chdir(resolve(top, `${seed}`));
    const random = new SeededRandom(seed);
    const choose = <T>(all: readonly T[]): T => all[random.below(all.length)] as T;
    const page = seed % 2 === 0 ? '/page' : '';
    const [items, log] = [[...ITEMS], [] as string[]];
    let [version, count] = [0, 0];
    const run = async (...flags: string[]): Promise<string> => {
      const script = `${page && 'mkdir -p res/{};'} echo ${version} >res/{}${page}`;
      const line = ['run', '--output', '.flockstep', '--json', '--makes', 'res/{}', ...flags];
      const words = [...line, '--', 'sh', '-c', script, ':::', ...items];
      const { status, stdout, stderr } = await command(words);
      assert.equal(status, 0, `seed ${seed}: ${log.join(', ')}\n${stderr}`);
      return stdout;
    };
    const edit = (item: string): void => {
      fs.mkdirSync(dirname(`res/${item}${page}`), { recursive: true });
      fs.appendFileSync(`res/${item}${page}`, `MARK${(count += 1)}K\n`);
    };
    const contents = (): string[] => files().map((path) => path + fs.readFileSync(path, 'utf8'));
    const events: Record<string, () => unknown> = {
      edit: () => edit(choose(items)),
      'old output of a new item': () => edit(items[items.push(`item${count}`) - 1]!),
      'change the script': () => (version += 1),
      run: () => run('--rerun', choose(['changed', 'all']), ...choose([[], ['--clean']])),
      touch: async () => {
        const before = contents();
        const { accepted, adopted } = JSON.parse(await run('--touch')) as Record<string, number>;
        touched += accepted! + adopted!;
        await run('--rerun', 'changed');
        assert.deepEqual(contents(), before, `seed ${seed}: ${log.join(', ')}`);
      },
    };
    await run();
    for (let event = 0; event < 14; event += 1) {
      const [name, before] = [choose([...Object.keys(events), 'edit']), markersIn(files())];
      log.push(name);
      awaitTick();
      await events[name]?.();
      const after = markersIn(files());
      const lost = [...before].filter((marker) => !after.has(marker));
      assert.deepEqual(lost, [], `seed ${seed}: ${log.join(', ')}`);
    }
    await run('--rerun', 'all', '--clean');
    assert.equal(markersIn(files()).size, count, `seed ${seed}: ${log.join(', ')}`);
  }
  assertReached(touched > 0, 'a result was touched');
});
