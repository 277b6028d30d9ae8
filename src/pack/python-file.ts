/** Joins `_master.py` and the modules that it imports into one file, for programs without the package. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const DOCSTRING = /^"""([^]*?)"""\n/;
const IMPORT = /^(?:from (\S+) )?import (.+)\n/gm;

/** The single file has no runtime of its own, so this text takes the place of `_runtime_command.py`. */
const COMMAND_IN_PATH = `"""Finds the command in PATH."""
def find_command() -> str:
    return "flockstep"`;

interface Module {
  readonly docstring: string;
  readonly imports: readonly { readonly from: string; readonly names: readonly string[] }[];
  readonly code: string;
}

const parse = (text: string): Module => ({
  docstring: DOCSTRING.exec(text)?.[1] ?? '',
  imports: [...text.replace(DOCSTRING, '').matchAll(IMPORT)].map(([, from = '', names = '']) => ({
    from,
    names: names.split(', '),
  })),
  code: text.replace(DOCSTRING, '').replaceAll(IMPORT, '').trim(),
});

/** Adds a module after those that it imports. */
const collect = (folder: string, name: string, modules: Map<string, Module>): Module => {
  const module = modules.get(name) ?? parse(readFileSync(join(folder, `${name}.py`), 'utf8'));
  for (const { from } of module.imports)
    if (from.startsWith('.')) collect(folder, from.slice(1), modules);
  modules.set(name, module);
  return module;
};

const importLines = (imports: Module['imports']): string[] => {
  const namesFrom = (source: string): string[] =>
    [...new Set(imports.flatMap(({ from, names }) => (from === source ? names : [])))].toSorted();
  return [
    'from __future__ import annotations\n',
    ...namesFrom('').map((name) => `import ${name}`),
    ...[...new Set(imports.map(({ from }) => from))]
      .filter((from) => /^[a-z]/.test(from))
      .map((from) => `from ${from} import (\n    ${namesFrom(from).join(', ')}\n)`),
  ];
};

const section = ({ docstring, code }: Module): string =>
  `# --- ${docstring.split('\n')[0]}\n\n${code}\n`;

/** `folder` is that of the package. Each import in its modules must have one line. */
export const singlePythonFile = (folder: string): string => {
  const modules = new Map([['_runtime_command', parse(COMMAND_IN_PATH)]]);
  const { docstring } = collect(folder, '_master', modules);
  const all = [...modules.values()];
  const head = [
    `"""${docstring}"""`,
    '# `npm run generate:docs` writes this file from src/python/flockstep.',
    ...importLines(all.flatMap(({ imports }) => imports)),
  ];
  return [`${head.join('\n')}\n`, ...all.map(section)].join('\n\n');
};
