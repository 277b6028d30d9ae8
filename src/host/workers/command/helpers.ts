/**
 * Finds a command's helpers: the local files that its scripts import, source or run, directly or
 * through other helpers. They are found by reading the scripts (runner/template/helpers), so a file
 * whose name is computed at run time is missed.
 */
import type { BigIntStats } from 'node:fs';
import { readFile, realpath } from 'node:fs/promises';
import { basename, dirname, extname, isAbsolute, relative, resolve } from 'node:path';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import type { Environment } from '../../../base/records/environment.ts';
import { bytesOfText, textOfBytes } from '../../../base/strings/bytes.ts';
import { isAtOrBelow } from '../../../base/strings/paths.ts';
import { includedUses } from '../../../runner/template/helpers/includes.ts';
import { pythonPathOf } from '../../../runner/template/helpers/python-modules.ts';
import { pythonUses } from '../../../runner/template/helpers/python.ts';
import { commandUses, shellUses } from '../../../runner/template/helpers/shell.ts';
import type { ShellContext } from '../../../runner/template/helpers/shell.ts';
import type { Language, ScriptUses, Use } from '../../../runner/template/helpers/uses.ts';
import { EXPANDED } from '../../../runner/template/shell/syntax.ts';
import { cachedStatusAsync, freshStatusAsync } from '../../fs/file-stamp.ts';
import { ELF_MAGIC, locateProgram } from '../../process/locate-program.ts';
import { readMagicBytes, SCRIPT_EXTENSION } from './program-kinds.ts';

/** A larger script is compared, but is not searched for helpers. */
const SCRIPT_BYTES_MAX = 2 ** 19;
const SCANS_MAX = 1024;
const EXECUTABLE_BITS = 0o111n;
const PACKAGE_PATH = /\/(?:(?:site|dist)-packages|node_modules)\//;
const SYSTEM_PATH = /^\/(?:usr|s?bin|lib\w*|etc)\//;
/** Where tools install themselves, as in `/opt/tool` or `~/.cargo`. */
const TOOL_PATH = /^\/opt\/|\/\./;
/** Captures the directory that is the root of a software environment, if the path is in one. */
const ENVIRONMENT_PATH = /^(.*)\/(?:bin|condabin|etc)\//;
const ENVIRONMENT_MARKERS = ['pyvenv.cfg', 'conda-meta'];

const LANGUAGES: readonly { language: Language; extension: RegExp; interpreter: RegExp }[] = [
  { language: 'python', extension: /^\.py$/, interpreter: /^#!.*\bpython/ },
  { language: 'shell', extension: /^\.(?:ba|z)?sh$/, interpreter: /^#!.*\b(?:ba|da|z|k)?sh\b/ },
  { language: 'r', extension: /^\.r$/i, interpreter: /^#!.*\bRscript/ },
  { language: 'julia', extension: /^\.jl$/, interpreter: /^#!.*\bjulia/ },
  { language: 'javascript', extension: /^\.[cm]?[jt]s$/, interpreter: /^#!.*\bnode/ },
];

const languageOf = (path: string, source: string): Language | undefined =>
  LANGUAGES.find(
    ({ extension, interpreter }) => extension.test(extname(path)) || interpreter.test(source),
  )?.language;

/** Paths in the working directory are named relative to it, so that the project can move. */
const nameOf = (path: string): string =>
  isAbsolute(path) && !isAtOrBelow(path, process.cwd()) ? path : relative('.', path);

const realDirectoryOf = async (path: string): Promise<string> => {
  const real = dirname(await realpath(path).catch(onFailure(path)));
  return isAbsolute(path) ? real : relative('.', real) || '.';
};

/** A use, and what is known about the script that has it. */
interface Pending {
  readonly use: Use;
  /** The words of the commands that lead to the script. */
  readonly words: readonly string[];
  /** The script's file. Undefined for the command line. */
  readonly caller?: FoundFile;
}

interface FoundFile {
  readonly path: string;
  readonly status: BigIntStats;
}

class HelperSearch {
  private readonly context: ShellContext;
  private readonly statuses = new Map<string, Promise<BigIntStats | null>>();
  private readonly pending: Pending[] = [];
  private readonly scanned = new Set<string>();
  private readonly found = new Set<string>();
  private readonly written = new Set<string>();

  constructor(context: ShellContext) {
    this.context = context;
  }

  /** Searches breadth first, so that the limit drops the most distant helpers. */
  async run(command: readonly string[], filesMax: number): Promise<string[]> {
    this.add(commandUses(command, this.context), { words: [] });
    for (const next of this.pending) {
      if (this.found.size >= filesMax) break;
      const file = await this.locate(next.use);
      if (file === null || (await this.isInstalled(file, next))) continue;
      if (!(await this.isCode(file, next.use))) continue;
      this.found.add(nameOf(file.path));
      await this.scan(file, next);
    }
    return [...this.found].filter(
      (name) => !this.written.has(resolve(name)) && !this.written.has(basename(name)),
    );
  }

  private add({ uses, written }: ScriptUses, source: Omit<Pending, 'use'>): void {
    for (const use of uses) this.pending.push({ ...source, use });
    for (const path of written) this.written.add(path.includes('/') ? resolve(path) : path);
  }

  private statusOf(path: string): Promise<BigIntStats | null> {
    const status = this.statuses.get(path) ?? cachedStatusAsync(bytesOfText(path));
    this.statuses.set(path, status);
    return status;
  }

  private async locate({ candidates, isSearched }: Use): Promise<FoundFile | null> {
    const searchPath = this.context.environment['PATH'];
    for (const candidate of candidates) {
      const path = isSearched === true ? locateProgram(candidate, searchPath).file : candidate;
      if (path === null || path.includes('\0')) continue;
      const status = await this.statusOf(path);
      if (status?.isFile() === true) return { path, status };
    }
    return null;
  }

  /** Whether the file is installed software, which is updated independently of the project. */
  private async isInstalled(
    { path, status }: FoundFile,
    { use, caller }: Pending,
  ): Promise<boolean> {
    const absolute = resolve(path);
    const isStartupFile =
      dirname(absolute) === this.context.environment['HOME'] && basename(path).startsWith('.');
    if (isStartupFile || PACKAGE_PATH.test(absolute)) return true;
    const root = ENVIRONMENT_PATH.exec(absolute)?.[1];
    for (const marker of root === undefined ? [] : ENVIRONMENT_MARKERS)
      if ((await this.statusOf(`${root}/${marker}`)) !== null) return true;
    if (!isAbsolute(nameOf(path))) return false;
    if (SYSTEM_PATH.test(absolute)) return true;
    if (caller === undefined)
      return use.isSearched === true && Number(status.uid) !== process.getuid?.();
    const isBesideCaller = isAtOrBelow(absolute, resolve(dirname(caller.path)));
    return !isBesideCaller && (TOOL_PATH.test(absolute) || status.uid !== caller.status.uid);
  }

  private async isCode({ path, status }: FoundFile, use: Use): Promise<boolean> {
    if (use.language !== undefined || SCRIPT_EXTENSION.test(path)) return true;
    if ((status.mode & EXECUTABLE_BITS) === 0n) return false;
    const magic = await readMagicBytes(path);
    return magic.startsWith('#!') || (magic === ELF_MAGIC && use.isSearched !== true);
  }

  private async scan({ path, status }: FoundFile, { use, words: earlier }: Pending): Promise<void> {
    // Opening the file refreshes its cached attributes, which later checks rely on.
    await freshStatusAsync(bytesOfText(path));
    const given = (use.words ?? []).flatMap((word) => [word, word.replace(/^.*[=/]/s, '')]);
    const words = new Set([...earlier, ...given]);
    // A dispatcher may be run several times, with words that select different branches.
    const key = [resolve(path), ...[...words].toSorted()].join('\0');
    if (status.size > SCRIPT_BYTES_MAX || this.scanned.has(key)) return;
    if (this.scanned.size >= SCANS_MAX) return;
    this.scanned.add(key);
    const uses = await this.usesIn(path, use, words);
    if (uses !== null) this.add(uses, { words: [...words], caller: { path, status } });
  }

  private async usesIn(path: string, use: Use, words: Set<string>): Promise<ScriptUses | null> {
    const { context } = this;
    const source = await readFile(bytesOfText(path)).then(textOfBytes, onFailure(''));
    const script = { source, directory: dirname(path), words, isMain: use.isMain === true };
    const language = use.language ?? languageOf(path, source);
    if (language === undefined || source.includes('\0')) return null;
    if (language === 'shell') return shellUses(script, context);
    if (language !== 'python') return includedUses(script, language, context.workdir);
    // Python searches the directory of the script's real file, not that of a link to it.
    const modulePath = use.modulePath ?? [
      await realDirectoryOf(path),
      ...pythonPathOf(context.environment),
    ];
    return pythonUses({ ...script, modulePath }, context);
  }
}

/**
 * Returns the names of at most `filesMax` files that the command runs or loads, including the
 * scripts that it names itself. `workdir` is the value of `--workdir`.
 */
export const findHelpers = (
  command: readonly string[],
  { environment, workdir = '.' }: { environment: Environment; workdir?: string | undefined },
  filesMax: number,
): Promise<string[]> =>
  new HelperSearch({ environment, workdir: workdir.includes('{') ? EXPANDED : workdir }).run(
    command,
    filesMax,
  );
