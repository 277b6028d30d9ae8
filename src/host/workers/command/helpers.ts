/**
 * Finds a command's helpers: the local files that its scripts import, source or run, directly or
 * through other helpers. They are found by reading the scripts (runner/template/helpers), so a file
 * whose name is computed at run time is missed.
 */
import type { BigIntStats } from 'node:fs';
import { readFile, realpath } from 'node:fs/promises';
import { basename, dirname, extname, isAbsolute, join, relative, resolve } from 'node:path';
import type { Environment } from '../../../base/records/environment.ts';
import { bytesOfText, textOfBytes } from '../../../base/strings/bytes.ts';
import { isAtOrBelow } from '../../../base/strings/paths.ts';
import { includedUses } from '../../../runner/template/helpers/includes.ts';
import { pythonPathOf } from '../../../runner/template/helpers/python-modules.ts';
import { pythonUses } from '../../../runner/template/helpers/python.ts';
import { commandUses, shellUses } from '../../../runner/template/helpers/shell.ts';
import type { ShellContext } from '../../../runner/template/helpers/shell.ts';
import type {
  Language,
  Script,
  ScriptUses,
  SearchedDirectory,
  Use,
} from '../../../runner/template/helpers/uses.ts';
import { EXPANDED } from '../../../runner/template/shell/syntax.ts';
import { cachedStatusAsync, freshStatusAsync } from '../../fs/file-stamp.ts';
import { listEntryNames } from '../../fs/listing.ts';
import { ELF_MAGIC, locateProgram } from '../../process/locate-program.ts';
import { isInstalled, type FoundFile } from './installed-files.ts';
import { readMagicBytes, SCRIPT_EXTENSION } from './program-kinds.ts';
import { unlessUnreachable } from '../../fs/presence.ts';

/** A larger script is compared, but is not searched for helpers. */
const SCRIPT_BYTES_MAX = 2 ** 19;
/** As for the script of `sh -c`, because some shell syntax takes quadratic time to scan. */
const SHELL_CHARACTERS_MAX = 2 ** 17;
/** A script that is run with more lists of arguments than this is searched as a whole. */
const SCANS_PER_FILE_MAX = 8;
/** A search is repeated if the scripts have extended a search path. */
const SEARCHES_MAX = 3;
const SEARCHED_DIRECTORIES_MAX = 64;
const EXECUTABLE_BITS = 0o111n;
/** Captures the name of a compiled Python module, as in `fast.cpython-312-x86_64-linux-gnu.so`. */
const EXTENSION_MODULE = /^([^.]+)(?:\.[^.]+)?\.so$/;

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
  const real = dirname((await unlessUnreachable(path, () => realpath(path))) ?? path);
  return isAbsolute(path) ? real : relative('.', real) || '.';
};

/** `modulePath` is used only for Python. */
const usesIn = (
  script: Script & { readonly modulePath: readonly string[] },
  language: Language,
  context: ShellContext,
): ScriptUses => {
  if (language === 'python') return pythonUses(script, context);
  if (language !== 'shell') return includedUses(script, language, context.workdir);
  try {
    return script.source.length > SHELL_CHARACTERS_MAX ? {} : shellUses(script, context);
  } catch (error) {
    // The scanner is recursive, so thousands of open brackets exhaust the stack.
    if (error instanceof RangeError) return {};
    throw error;
  }
};

/** A use, and what is known about the script that has it. */
interface Pending {
  readonly use: Use;
  /** The script's arguments. */
  readonly args: readonly string[];
  /** The script's file. Undefined for the command line. */
  readonly caller?: FoundFile;
}

export interface Helpers {
  /** The files that the command runs or loads, including the scripts that it names itself. */
  readonly names: readonly string[];
  /** The absolute paths that the command or its scripts visibly write. */
  readonly written: ReadonlySet<string>;
}

class HelperSearch {
  readonly searched: SearchedDirectory[] = [];
  private readonly context: ShellContext;
  private readonly statuses = new Map<string, Promise<BigIntStats | null>>();
  private readonly programs = new Map<string, string | null>();
  private readonly extensionModules = new Map<string, string[]>();
  private readonly pending: Pending[] = [];
  /** The lists of arguments with which each file has been scanned. */
  private readonly scans = new Map<string, Set<string>>();
  private readonly found = new Set<string>();
  private readonly written = new Set<string>();

  constructor(context: ShellContext) {
    this.context = context;
  }

  /** Searches breadth first, so that the limit drops the most distant helpers. */
  async run(command: readonly string[], filesMax: number): Promise<Helpers> {
    const home = this.context.environment['HOME'];
    this.add(commandUses(command, this.context), { args: [] });
    for (const next of this.pending) {
      if (this.found.size >= filesMax) break;
      const { use, caller } = next;
      const file = await this.locate(use);
      if (file === null) {
        if (use.modulePath !== undefined) await this.addExtensionModules(next);
        continue;
      }
      const isSearched = use.isSearched === true;
      if (await isInstalled(file, { caller, isSearched, home, statusOf: this.statusOf })) continue;
      if (!this.found.has(nameOf(file.path)) && !(await this.isCode(file, use))) continue;
      this.found.add(nameOf(file.path));
      await this.scan(file, next);
    }
    const { written } = this;
    const isWritten = (name: string): boolean =>
      written.has(resolve(name)) || written.has(basename(name));
    return { names: [...this.found].filter((name) => !isWritten(name)), written };
  }

  private add(found: ScriptUses, source: Omit<Pending, 'use'>): void {
    const { uses = [], inline = [], searched = [], written = [] } = found;
    for (const use of uses) this.pending.push({ ...source, use });
    for (const directory of searched) this.searched.push(directory);
    for (const path of written) this.written.add(path.includes('/') ? resolve(path) : path);
    for (const { language, ...code } of inline) {
      const modulePath = [code.directory, ...pythonPathOf(this.context.environment)];
      const script = { ...code, modulePath, args: [], isMain: true };
      const context = { ...this.context, workdir: code.directory };
      this.add(usesIn(script, language, context), { ...source, args: [] });
    }
  }

  private readonly statusOf = (path: string): Promise<BigIntStats | null> => {
    const status = this.statuses.get(path) ?? cachedStatusAsync(bytesOfText(path));
    this.statuses.set(path, status);
    return status;
  };

  private programNamed(name: string): string | null {
    if (!this.programs.has(name))
      this.programs.set(name, locateProgram(name, this.context.environment['PATH']).file);
    return this.programs.get(name) ?? null;
  }

  private async locate({ candidates, isSearched }: Use): Promise<FoundFile | null> {
    for (const candidate of candidates) {
      const path = isSearched === true ? this.programNamed(candidate) : candidate;
      if (path === null || path.includes('\0')) continue;
      const status = await this.statusOf(path);
      if (status?.isFile() === true) return { path, status };
    }
    return null;
  }

  /** Adds every build of a compiled module, because the version of Python is unknown. */
  private async addExtensionModules({ use, ...source }: Pending): Promise<void> {
    for (const candidate of use.candidates) {
      const [directory, module] = [dirname(candidate), basename(candidate, '.py')];
      if (module === '__init__' || directory.includes('\0')) continue;
      const names =
        this.extensionModules.get(directory) ??
        ((await unlessUnreachable(directory, () => listEntryNames(directory))) ?? []).filter(
          (name) => EXTENSION_MODULE.test(name),
        );
      this.extensionModules.set(directory, names);
      for (const name of names.filter((each) => EXTENSION_MODULE.exec(each)?.[1] === module))
        this.add({ uses: [{ candidates: [join(directory, name)], language: 'python' }] }, source);
    }
  }

  private async isCode({ path, status }: FoundFile, use: Use): Promise<boolean> {
    if (use.language !== undefined || SCRIPT_EXTENSION.test(path)) return true;
    if ((status.mode & EXECUTABLE_BITS) === 0n) return false;
    const magic = await readMagicBytes(path);
    return magic.startsWith('#!') || (magic === ELF_MAGIC && use.isSearched !== true);
  }

  private async scan(file: FoundFile, { use, args: inherited }: Pending): Promise<void> {
    const { path, status } = file;
    const scans = this.scans.get(resolve(path)) ?? new Set<string>();
    const isMain = use.isMain === true;
    // A dispatcher may be run several times, with arguments that select different branches.
    const args = scans.size < SCANS_PER_FILE_MAX ? (use.args ?? inherited) : [];
    const key = JSON.stringify([isMain, args]);
    if (scans.has(key)) return;
    this.scans.set(resolve(path), scans.add(key));
    // Opening the file refreshes its cached attributes, which later checks rely on.
    await freshStatusAsync(bytesOfText(path));
    if (status.size > SCRIPT_BYTES_MAX) return;
    const bytes = await unlessUnreachable(path, () => readFile(bytesOfText(path)));
    const source = bytes === null ? '' : textOfBytes(bytes);
    const language = use.language ?? languageOf(path, source);
    if (language === undefined || source.includes('\0')) return;
    const { environment, workdir } = this.context;
    // Python searches the directory of the script's real file, not that of a link to it.
    const modulePath = use.modulePath ?? [
      await realDirectoryOf(path),
      ...pythonPathOf(environment),
    ];
    const script = { source, directory: dirname(path), args, isMain, modulePath };
    // A dispatcher may run itself through `$0`.
    const context = { workdir, environment: { ...environment, 0: resolve(path) } };
    this.add(usesIn(script, language, context), { args, caller: file });
  }
}

/** Returns null if the search paths have all the directories already. */
const withDirectories = (
  environment: Environment,
  searched: readonly SearchedDirectory[],
): Environment | null => {
  const extended = (['PATH', 'PYTHONPATH'] as const).flatMap((name) => {
    const known = environment[name]?.split(':') ?? [];
    const paths = searched.filter(({ variable }) => variable === name).map(({ path }) => path);
    const added = [...new Set(paths)].filter((path) => !known.includes(path));
    const value = [...added.slice(0, SEARCHED_DIRECTORIES_MAX), ...known].join(':');
    return added.length === 0 ? [] : [[name, value] as const];
  });
  return extended.length === 0 ? null : { ...environment, ...Object.fromEntries(extended) };
};

/** Finds at most `filesMax` helpers. `workdir` is the value of `--workdir`. */
export const findHelpers = async (
  command: readonly string[],
  { environment, workdir = '.' }: { environment: Environment; workdir?: string | undefined },
  filesMax: number,
): Promise<Helpers> => {
  let context = { environment, workdir: workdir.includes('{') ? EXPANDED : workdir };
  for (let count = 1; ; count += 1) {
    const search = new HelperSearch(context);
    const helpers = await search.run(command, filesMax);
    const extended = withDirectories(context.environment, search.searched);
    if (extended === null || count === SEARCHES_MAX) return helpers;
    context = { ...context, environment: extended };
  }
};
