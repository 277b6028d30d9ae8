/**
 * A small job on real files, together with its expected results. These come from a log that the
 * command writes, not from the code under test. The inputs have few distinct contents, so items
 * share stored files.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { removeWithinBudget } from '../../src/host/fs/collect.ts';
import { openCoordinationForReading, openForReading } from '../../src/host/fs/open.ts';
import { collectGarbage } from '../../src/jobs/gc/collection.ts';
import { StoreCollection } from '../../src/jobs/gc/store-collection.ts';
import { portsOf } from '../../src/jobs/reader/open.ts';
import { isFlockstepError } from '../../src/base/errors/errors.ts';
import { command } from './command.ts';
import type { Ended } from './processes.ts';

export const NAMES = ['ann', 'bob', 'cy'] as const;

/** flockstep would compare a variable that the script expands, but not one that a program reads. */
const SCRIPT = [
  'salt=$(printenv SALT)',
  'read v <"$1"',
  'echo "$v $salt" >"$2/own"',
  'echo "$salt" >"$2/common"',
  'echo "${1##*/} $v $salt" >>"$LOG"',
].join('; ');
const WRITES = new Set<string | symbol>([
  'makeDirectory',
  'createOnce',
  'move',
  'remove',
  'removeDirectory',
  'removeTree',
]);

export class Killed extends Error {}

export class StoreWorld {
  /** Changing this changes the command's output in a way that flockstep cannot detect. */
  salt = 0;
  private readonly root: string;
  private readonly flags: readonly string[];
  private cwd: string;
  /** The content of each input at the last run. */
  private selected = new Map<string, string>();

  constructor(root: string, flags: readonly string[] = []) {
    this.root = root;
    this.flags = flags;
    this.cwd = mkdtempSync(join(root, 'project-'));
    mkdirSync(this.path('in'));
    writeFileSync(this.path('log'), '');
    for (const name of NAMES) this.edit(name, 'a');
  }

  path(name: string): string {
    return join(this.cwd, name);
  }

  edit(name: string, content: string): void {
    writeFileSync(this.path(`in/${name}`), `${content}\n`);
  }

  copy(): StoreWorld {
    const other = new StoreWorld(this.root, this.flags);
    rmSync(other.cwd, { recursive: true });
    execFileSync('cp', ['-a', this.cwd, other.cwd]);
    return Object.assign(other, { salt: this.salt, selected: this.selected });
  }

  remove(): void {
    rmSync(this.cwd, { recursive: true });
  }

  flockstep(...words: string[]): Promise<Ended> {
    return command(words, {
      cwd: this.cwd,
      environment: { SALT: `${this.salt}`, LOG: 'log' },
    });
  }

  private get log(): string[][] {
    return readFileSync(this.path('log'), 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line) => line.split(' '));
  }

  /** Performs a run that may fail. */
  async tryRun(...flags: string[]): Promise<Ended> {
    const ended = await this.flockstep(
      ...['run', '--quiet', '--rehash', '--input', 'in', '--output', 'out'],
      ...[...this.flags, ...flags],
      ...['--', 'sh', '-c', SCRIPT, 'sh', '{}', '{out}'],
    );
    this.selected = new Map(
      NAMES.map((name) => [name, readFileSync(this.path(`in/${name}`), 'utf8').trim()]),
    );
    return ended;
  }

  /** Performs a run that must succeed, and resolves to the names of the items that ran. */
  async run(...flags: string[]): Promise<string[]> {
    const before = this.log.length;
    const { status, stderr } = await this.tryRun(...flags);
    assert.equal(status, 0, stderr);
    return this.log
      .slice(before)
      .map(([name]) => name as string)
      .toSorted();
  }

  private filesOf(name: string): Record<string, string> {
    const content = this.selected.get(name);
    const salt = this.log.findLast(([ran, read]) => ran === name && read === content)?.[2];
    return { own: `${content} ${salt}\n`, common: `${salt}\n` };
  }

  /** The stored files of these items' current results. */
  storedOf(names: readonly string[]): string[] {
    return names
      .flatMap((name) => Object.values(this.filesOf(name)))
      .map((text) => hash('sha256', text))
      .map((digest) => this.path(`out/files/${digest.slice(0, 2)}/${digest}`));
  }

  filesIn(folder: string): string[] {
    const root = this.path(`out/${folder}`);
    const names = existsSync(root) ? readdirSync(root, { recursive: true, encoding: 'utf8' }) : [];
    return names
      .map((name) => join(root, name))
      .filter((path) => statSync(path).isFile())
      .toSorted();
  }

  /**
   * Checks that every exported file has the right content, and that the export succeeds if and only
   * if it is complete.
   */
  async export(): Promise<{ readonly lacking: string[]; readonly stderr: string }> {
    rmSync(this.path('export'), { recursive: true, force: true });
    const { status, stderr } = await this.flockstep(
      'results',
      'out',
      '--current',
      '--export',
      'export',
    );
    const lacking = NAMES.filter((name) => !existsSync(this.path(`export/${name}`)));
    for (const name of NAMES.filter((each) => !lacking.includes(each)))
      for (const [file, text] of Object.entries(this.filesOf(name)))
        assert.equal(
          readFileSync(this.path(`export/${name}/${file}`), 'utf8'),
          text,
          `${name}/${file}`,
        );
    assert.equal(status, lacking.length === 0 ? 0 : 1, stderr);
    return { lacking, stderr };
  }

  /**
   * Runs `gc`, and awaits `before` ahead of each call that modifies a file. Reads need no hook,
   * because a kill at a read leaves the same files as a kill at the next modification. Resolves to
   * 'done', 'killed' or an error code.
   */
  async gc(
    option: 'replaced' | 'files',
    before?: (call: number) => Promise<void>,
  ): Promise<string> {
    let calls = 0;
    const watched = <T extends object>(real: T): T =>
      new Proxy(real, {
        get: (_, key) => {
          const value: unknown = Reflect.get(real, key);
          if (typeof value !== 'function') return value;
          if (!WRITES.has(key)) return value.bind(real) as unknown;
          return async (...words: unknown[]) => {
            await before?.(++calls);
            return value.apply(real, words) as unknown;
          };
        },
      });
    const ports = {
      ...portsOf(watched(openCoordinationForReading(this.path('out/.flockstep')))),
      output: watched(openForReading(this.path('out'))),
      removeTree: watched({ removeTree: removeWithinBudget }).removeTree,
    };
    const options = { isDry: false, retire: false, unfinished: false };
    const wishes = {
      replaced: option === 'replaced',
      files: option === 'files',
      measures: false,
      warn: assert.fail,
    };
    const store = new StoreCollection(ports, { ...options, ...wishes });
    try {
      assert.equal((await collectGarbage(ports, { ...options, store })).exitCode, 0);
      return 'done';
    } catch (error) {
      if (error instanceof Killed) return 'killed';
      if (isFlockstepError(error)) return error.code;
      throw error;
    }
  }
}
