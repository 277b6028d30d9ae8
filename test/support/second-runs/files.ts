/**
 * Manages the input directories of the simulated user (user.ts) in tests of repeated runs. The user
 * randomly edits the directories, passes them on command lines and moves them.
 */
import { cpSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { SeededRandom } from '../../../src/testing/sim/index.ts';
import { CONTENTS, leftBy } from './solver.ts';
import type { Input } from './terms.ts';

/** The list is short so that names repeat between directories. */
const NAMES = ['a.txt', 'b.txt', 'c.raw', 'd.raw', 'sub/a.txt', 'sub/e.raw'];
const DIRECTORIES_MAX = 3;

const FILTERS: readonly { words: string[]; admits: (name: string) => boolean }[] = [
  { words: ['--exclude', '*.raw'], admits: (name) => !name.endsWith('.raw') },
  { words: ['--include', '*.raw'], admits: (name) => name.endsWith('.raw') },
  { words: ['--exclude', 'sub/'], admits: (name) => !name.startsWith('sub/') },
  { words: ['--include', 'a.*'], admits: (name) => name.endsWith('a.txt') },
];

interface Directory {
  /** Relative to the job's working directory. */
  path: string;
  /** Maps each file name to the successive contents of the file, ending with the current one. */
  readonly files: Map<string, string[]>;
  /** The most informative way in which any run has referred to this directory. */
  knownAs: 'nothing' | 'absolute list' | 'relative list' | 'directory';
  /** What has moved since the job last recorded this directory's location. */
  moved: ('job' | 'output' | 'input')[];
}

export interface Naming {
  readonly options: string[];
  readonly inputs: Input[];
  readonly directories: string[];
}

const childOf = (text: string): Input | null => {
  const left = leftBy(text);
  if (left === null) return null;
  return { directory: null, name: left, content: left, label: left, child: childOf(left) };
};

export class Files {
  /** The working directory of every command line. */
  job: string;
  /** The output directory, relative to `job`. */
  output = 'out';
  /**
   * Whether the files specified by the last input options still have the same locations and
   * contents, from the job's point of view.
   */
  isAsNamed = true;
  private readonly random: SeededRandom;
  private readonly note: (action: string) => void;
  private readonly directories: Directory[] = [];
  private lastNumber = 0;
  /**
   * Whether the job, its output or an input directory has moved since the last run with file
   * inputs.
   */
  private hasMoved = false;

  constructor(base: string, random: SeededRandom, note: (action: string) => void) {
    this.job = join(base, 'job');
    this.random = random;
    this.note = note;
    mkdirSync(this.job);
    this.addDirectory();
    if (random.chance(0.4)) this.addDirectory();
  }

  change(): void {
    const { random } = this;
    if (this.directories.length < DIRECTORIES_MAX && random.chance(0.1)) return this.addDirectory();
    const directory = random.pick(this.directories);
    const name = random.pick(NAMES);
    const contents = directory.files.get(name);
    if (contents === undefined) return this.write(directory, name, [random.pick(CONTENTS)]);
    this.isAsNamed = false;
    const older = contents.at(-2);
    if (older !== undefined && random.chance(0.7))
      return this.write(directory, name, [...contents, older]);
    if (random.chance(0.6))
      return this.write(directory, name, [...contents, random.pick(CONTENTS)]);
    this.note(`rm ${directory.path}/${name}`);
    rmSync(join(this.job, directory.path, name));
    directory.files.delete(name);
    if (random.chance(0.5)) this.write(directory, random.pick(NAMES), contents);
  }

  /**
   * Moves a random directory, but only in cases where the manual specifies how each directory is
   * identified afterwards.
   */
  move(): void {
    const { random } = this;
    const known = this.directories.filter(({ knownAs }) => knownAs !== 'nothing');
    const listed = known.filter(({ knownAs }) => knownAs !== 'directory');
    if (this.hasMoved || listed.some(({ moved }) => moved.length > 0)) return;
    const kind = random.pick(['job', 'output', 'input'] as const);
    if (kind === 'input') {
      const movable = known.filter(({ knownAs }) => knownAs === 'directory');
      if (movable.length > 0) this.moveInput(random.pick(movable));
      return;
    }
    if (kind === 'job' && listed.some(({ knownAs }) => knownAs === 'absolute list')) return;
    if (kind === 'job') this.moveJob();
    else this.moveOutput();
    for (const directory of known) directory.moved.push(kind);
    if (known.some(({ moved }) => moved.length > 1)) this.isAsNamed = false;
    this.hasMoved = known.length > 0;
  }

  /** Input options for some of the directories. */
  name(): Naming {
    const { random } = this;
    const some = this.directories.filter(() => random.chance(0.7));
    const chosen = some.length > 0 ? some : [random.pick(this.directories)];
    const listed = chosen.filter((each) => this.canBeListed(each) && random.chance(0.35));
    const whole = chosen.filter((each) => !listed.includes(each) || random.chance(0.2));
    if (random.chance(0.5)) whole.reverse();
    const parts = [this.nameDirectories(whole), ...(listed.length > 0 ? [this.list(listed)] : [])];
    if (random.chance(0.5)) parts.reverse();
    this.hasMoved = false;
    this.isAsNamed = true;
    return {
      options: parts.flatMap(({ options }) => options),
      inputs: parts.flatMap(({ inputs }) => inputs),
      directories: parts.flatMap(({ directories }) => directories),
    };
  }

  /**
   * Whether the directory's files can be passed in a file list. A job cannot detect from a list
   * that a directory has moved.
   */
  private canBeListed({ moved }: Directory): boolean {
    return moved.length <= 1 && !moved.includes('input');
  }

  private nameDirectories(directories: readonly Directory[]): Naming {
    const { random } = this;
    const all = directories.flatMap((directory) => this.inputsIn(directory));
    const filter = random.chance(0.4) ? random.pick(FILTERS) : undefined;
    const admitted = all.filter(({ name }) => filter?.admits(name) === true);
    for (const directory of directories) {
      directory.knownAs = 'directory';
      directory.moved = [];
    }
    const options = directories.flatMap(({ path }) => ['--input', this.spell(path)]);
    // A new job rejects patterns that filter out every file.
    const isFiltered = filter !== undefined && admitted.length > 0;
    return {
      options: isFiltered ? [...options, ...filter.words] : options,
      inputs: isFiltered ? admitted : all,
      directories: directories.map(({ path }) => join(this.job, path)),
    };
  }

  private spell(path: string): string {
    const way = this.random.pick(['plain', 'plain', 'absolute', 'dots', 'link']);
    if (way === 'plain') return path;
    if (way === 'absolute') return join(this.job, path);
    if (way === 'dots') return `./${dirname(path)}/../${path}/`;
    const link = this.fresh('link');
    this.note(`ln -s ${path} ${link}`);
    symlinkSync(path, join(this.job, link));
    return link;
  }

  private list(directories: readonly Directory[]): Naming {
    const { random } = this;
    const isAbsolute = random.chance(0.4);
    const inputs: Input[] = [];
    const lines: string[] = [];
    for (const directory of directories) {
      const some = this.inputsIn(directory).filter(() => random.chance(0.7));
      const path = isAbsolute ? join(this.job, directory.path) : directory.path;
      inputs.push(...some);
      lines.push(...some.map(({ name }) => join(path, name)));
      if (some.length === 0 || directory.knownAs === 'directory') continue;
      if (directory.knownAs === 'nothing') directory.knownAs = 'absolute list';
      if (isAbsolute) continue;
      directory.knownAs = 'relative list';
      directory.moved = [];
    }
    if (random.chance(0.5)) lines.reverse();
    this.note(`list holds: ${lines.join(' ')}`);
    writeFileSync(join(this.job, 'list'), lines.map((line) => `${line}\n`).join(''));
    return { options: ['--input', 'list'], inputs, directories: [] };
  }

  private inputsIn({ path, files }: Directory): Input[] {
    const directory = join(this.job, path);
    return [...files].map(([name, contents]) => {
      const content = contents.at(-1) ?? '';
      const label = `${join(path, name)} ${content}`;
      return { directory, name, content, label, child: childOf(content) };
    });
  }

  /** Adds an input directory, often with the same file names and contents as the previous one. */
  private addDirectory(): void {
    const { random } = this;
    const like = this.directories.at(-1)?.files;
    const path = `data/${this.fresh('in')}`;
    const directory: Directory = { path, files: new Map(), knownAs: 'nothing', moved: [] };
    this.directories.push(directory);
    mkdirSync(join(this.job, path), { recursive: true });
    for (const name of NAMES.filter(() => random.chance(0.6))) {
      const same = random.chance(0.7) ? like?.get(name) : undefined;
      this.write(directory, name, same ?? [random.pick(CONTENTS)]);
    }
  }

  private write(directory: Directory, name: string, contents: string[]): void {
    const path = join(this.job, directory.path, name);
    this.note(`echo ${contents.at(-1)} >${directory.path}/${name}`);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `${contents.at(-1)}\n`);
    directory.files.set(name, contents);
  }

  private moveJob(): void {
    const to = join(dirname(this.job), this.fresh('job'));
    const isCopy = this.random.chance(0.3);
    this.note(`${isCopy ? 'cp -a' : 'mv'} ${this.job} ${to}; cd ${to}`);
    if (isCopy) cpSync(this.job, to, { recursive: true, verbatimSymlinks: true });
    else renameSync(this.job, to);
    this.job = to;
  }

  /**
   * Moves the output directory one level deeper, so that the relative paths from it to the inputs
   * change.
   */
  private moveOutput(): void {
    const to = join(this.fresh('disk'), this.output);
    this.rename(this.output, to);
    this.output = to;
  }

  private moveInput(directory: Directory): void {
    const [disk = '', name = ''] = directory.path.split('/');
    const to = this.random.chance(0.5)
      ? join(this.fresh('disk'), name)
      : join(disk, this.fresh('in'));
    this.rename(directory.path, to);
    directory.path = to;
    directory.moved.push('input');
    this.hasMoved = true;
    this.isAsNamed = false;
  }

  private rename(from: string, to: string): void {
    this.note(`mv ${from} ${to}`);
    mkdirSync(dirname(join(this.job, to)), { recursive: true });
    renameSync(join(this.job, from), join(this.job, to));
  }

  private fresh(stem: string): string {
    this.lastNumber += 1;
    return `${stem}${this.lastNumber}`;
  }
}
