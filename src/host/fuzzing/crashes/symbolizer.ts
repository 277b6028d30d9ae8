/**
 * Adds function names, files and lines to the stacks in a crash report, looking up each address
 * only once. The sanitizers' own symbolization is not used, because it starts a symbolizer for
 * every crash and finds one only under its standard name.
 */
import { readdirSync } from 'node:fs';
import { delimiter, normalize } from 'node:path';
import { cachedStatus, versionKey } from '../../fs/file-stamp.ts';
import { locateInOwnPath } from '../../process/locate-program.ts';
import { demangle, readElfSymbols, type ElfSymbols } from './elf-symbols.ts';
import { KILL_WAIT_MS, type Processes } from './processes.ts';
import { isRuntimeModule } from './stacks.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';

/** The sanitizers' stack_trace_format option, set to the format that `symbolize` parses. */
export const RAW_FORMAT = '    #%n %p (%m+%o)';
const RAW_FRAME = /^ +#(\d+) (0x[\da-f]+) +\((\/.*)\+(0x[\da-f]+)\)(?: \(BuildId: \w+\))?$/;
const ANY_FRAME = /^( +#)(\d+)(?= 0x)/;

/**
 * The symbolizer's timeout, which allows for reading the debug information of a very large program
 * from a slow disk.
 */
const SYMBOLIZER_TIMEOUT_MS = 120_000;
const USUAL_DIRECTORIES = ['/usr/local/bin', '/usr/bin'];
const LLVM = /llvm-symbolizer[^/]*$/;

interface Module {
  /** Changes when the file does, which invalidates this cache entry. */
  readonly version: string;
  readonly symbols: ElfSymbols | null;
  /**
   * The cached symbol text for each offset: one entry per inlined function, and one for the
   * function that contains them.
   */
  readonly locations: Map<string, readonly string[]>;
}

/** A process-wide cache of executables and libraries, by path. */
const modules = new Map<string, Module>();

export const loadModule = async (path: string): Promise<Module | null> => {
  const found = cachedStatus(path);
  if (found?.isFile() !== true) return null;
  const version = versionKey(found);
  if (modules.get(path)?.version !== version)
    modules.set(path, { version, symbols: await readElfSymbols(path), locations: new Map() });
  return modules.get(path) ?? null;
};

const toolsIn = (directory: string): string[] =>
  unlessFailing(() =>
    readdirSync(directory)
      .filter((name) => /^(?:llvm-symbolizer(?:-\d+)?|addr2line)$/.test(name))
      .map((name) => `${directory}/${name}`),
  ) ?? [];

/** Lists the available symbolizers in order of preference. */
export const findSymbolizers = (
  { PATH = '', ASAN_SYMBOLIZER_PATH = '' } = process.env,
  usualDirectories = USUAL_DIRECTORIES,
): string[] => {
  const found = [...PATH.split(delimiter), ...usualDirectories].flatMap(toolsIn);
  const llvm = found.filter((path) => LLVM.test(path));
  const tools = new Set([ASAN_SYMBOLIZER_PATH, ...llvm, ...found]);
  return [...tools].filter((path) => path !== '' && locateInOwnPath(path).file !== null);
};

/**
 * Parses a symbolizer's `answer` for one address. Both llvm-symbolizer and addr2line print the
 * address, followed by two lines per function. Without debug information, falls back to `symbol`,
 * the function's name in the ELF symbol table, or '' if it has none.
 */
const locationsIn = (answer: string, path: string, offset: string, symbol: string): string[] => {
  const lines = answer.trimEnd().split('\n').slice(1);
  const locations: string[] = [];
  for (let at = 0; at + 1 < lines.length; at += 2) {
    const [, file = '', line = ''] = /^(.*):(\d+|\?)/.exec(lines[at + 1] ?? '') ?? [];
    // Ignore results without debug information, where the tools print only an object file and the
    // nearest function.
    if (lines[at] !== '??' && (file.includes('/') || Number(line) > 0))
      locations.push(`${lines[at]} ${normalize(file)}:${Number(line) || 0}`);
  }
  if (locations.length > 0 || symbol === '') return locations;
  const isDemangled = /^_[ZR]/.test(symbol) && (lines[0] ?? '??') !== '??';
  return [`${isDemangled ? lines[0] : demangle(symbol)} (${path}+${offset})`];
};

export class Symbolizer {
  readonly #processes: Processes;
  #tools: readonly string[] | undefined;

  constructor(processes: Processes, tools?: readonly string[]) {
    this.#processes = processes;
    this.#tools = tools;
  }

  /**
   * Runs the first working symbolizer, and returns its output for each offset. Returns null if none
   * works.
   */
  async #runSymbolizer(path: string, offsets: readonly string[]): Promise<string[] | null> {
    for (const tool of (this.#tools ??= findSymbolizers())) {
      const style = LLVM.test(tool) ? ['--output-style=GNU'] : [];
      const words = [tool, ...style, '-a', '-f', '-i', '-C', '-e', path];
      const child = this.#processes.start(words, ['pipe', 'pipe', 'ignore']);
      let output = '';
      child.process.stdout?.setEncoding('utf8').on('data', (text: string) => (output += text));
      child.process.stdin?.end(`${offsets.join('\n')}\n`);
      child.setDeadline(SYMBOLIZER_TIMEOUT_MS, KILL_WAIT_MS);
      const { status } = await child.ended;
      this.#processes.throwIfStopped();
      const answers = output.split(/^(?=0x[\da-f]+$)/m);
      if (status === 0 && output !== '' && answers.length === offsets.length) return answers;
    }
    return null;
  }

  async #lookUp(
    path: string,
    wantedOffsets: ReadonlySet<string>,
  ): Promise<Module['locations'] | undefined> {
    const module = await loadModule(path);
    if (module === null) return undefined;
    const offsets = [...wantedOffsets].filter((offset) => !module.locations.has(offset));
    // Skip runtime libraries: only some hosts have their debug information, and it is slow to read.
    const needsSymbolizer = offsets.length > 0 && !isRuntimeModule(path);
    const answers = needsSymbolizer ? await this.#runSymbolizer(path, offsets) : null;
    // Do not cache the result after a tool failure, which may be transient.
    const isCacheable = !needsSymbolizer || answers !== null || this.#tools?.length === 0;
    const locations = isCacheable ? module.locations : new Map(module.locations);
    for (const [at, offset] of offsets.entries()) {
      const symbol = module.symbols?.nameAt(Number(offset)) ?? '';
      locations.set(offset, locationsIn(answers?.[at] ?? '', path, offset, symbol));
    }
    return locations;
  }

  async symbolize(report: string): Promise<string> {
    const lines = report.split('\n').map((line) => ({ line, raw: RAW_FRAME.exec(line) }));
    const wanted = new Map<string, Set<string>>();
    for (const [, , , path = '', offset = ''] of lines.flatMap(({ raw }) => (raw ? [raw] : [])))
      wanted.set(path, (wanted.get(path) ?? new Set<string>()).add(offset));
    const known = new Map<string, Module['locations'] | undefined>();
    for (const [path, offsets] of wanted) known.set(path, await this.#lookUp(path, offsets));
    let number = 0;
    return lines
      .flatMap(({ line, raw }) => {
        if (ANY_FRAME.exec(line)?.[2] === '0') number = 0;
        const [, , address, path = '', offset = ''] = raw ?? [];
        const locations = known.get(path)?.get(offset) ?? [];
        return locations.length === 0
          ? line.replace(ANY_FRAME, (_, start: string) => `${start}${number++}`)
          : locations.map((location) => `    #${number++} ${address} in ${location}`);
      })
      .join('\n');
  }
}
