/** Finds the modules that a Python program imports, and the files that it runs and writes. */
import { isAbsolute, join, resolve } from 'node:path';
import { reachableStatements } from './python-branches.ts';
import { moduleUses } from './python-modules.ts';
import type { Statement } from './python-statements.ts';
import { shellUses, type ShellContext } from './shell.ts';
import { mergeUses, type Script, type ScriptUses, type Use } from './uses.ts';

export interface PythonScript extends Script {
  /** The directories in which modules are looked up, as in `sys.path`. */
  readonly modulePath: readonly string[];
}

const IMPORT = /(?:^|[;:]) ?(?:from (\.*)([\p{ID_Continue}.]*) )?import\b([^;]*)/gu;
const IMPORTED_NAME = /(?:^|,)[ (]*([\p{ID_Continue}.*]+)/gu;
const IMPORTS_BY_NAME = /\b(?:import_module|__import__|run_module)\(\s*""\s*[,)]/;
const EXTENDS_PATH = /\bsys\.path(?:\.insert|\.append|\.extend|\s*\+?=)|\baddsitedir\(/;
const RUNS =
  /\b(?:subprocess\.\w+|run|call|Popen|check_call|check_output|system|popen|run_path|spec_from_file_location|exec)\(/;
const WRITES = /\.write_(?:text|bytes)\(/;
const WRITE_MODE = /^[wax][bt+]*$/;
const COPIES = /\b(?:shutil\.(?:copy\w*|move)|os\.(?:rename|replace|symlink))\(/;
const ASSIGNED_NAME = /^(\w+)\s*(?::[^=]+)?=(?!=)/;
/** Matches a string, or a run of strings that are the components of one path. */
const PATH_STRINGS = /(?<=\bjoin\([^"[]{0,200})""(?:, ?"")+|""(?:\)? ?\/ ?"")*/g;
/** Longer expressions are not substituted, so that repeated substitution stays cheap. */
const VALUE_LENGTH_MAX = 256;
const ADDED_DIRECTORIES_MAX = 32;

/**
 * Replaces each variable with the expression that was last assigned to it, if that has a string or
 * `__file__`. Paths are often built in one statement and used in another.
 */
const withAssignedValues = (statements: readonly Statement[]): Statement[] => {
  const values = new Map<string, Statement>();
  return statements.map((statement) => {
    const [target = '', name] = ASSIGNED_NAME.exec(statement.code) ?? [];
    const own = [...statement.strings];
    const strings: string[] = [];
    const code = statement.code.slice(target.length).replaceAll(/""|(?<![.\w])\w+/g, (token) => {
      const value = values.get(token);
      strings.push(...(token === '""' ? own.splice(0, 1) : (value?.strings ?? [])));
      return value?.code ?? token;
    });
    const expanded = { ...statement, code, strings };
    if (name === undefined) return expanded;
    if (code.length <= VALUE_LENGTH_MAX && /""|__file__/.test(code)) values.set(name, expanded);
    else values.delete(name);
    return expanded;
  });
};

/** The directory that a statement adds to `sys.path`. */
const addedDirectory = ({ code, strings }: Statement, script: Script, workdir: string): string => {
  const path = strings.join('/');
  if (!code.includes('__file__')) return isAbsolute(path) ? path : join(workdir, path);
  const parents = code.match(/\.par(?:ent|dir)\b|\bdirname\(/g)?.length ?? 0;
  const ancestor = /\.parents\[(\d)\]/.exec(code)?.[1];
  const levels = parents + (ancestor === undefined ? 0 : Number(ancestor) + 1);
  return join(script.directory, '__file__', '../'.repeat(levels), path);
};

const importsOf = ({ code }: Statement, directory: string, modulePath: string[]): Use[] =>
  [...code.matchAll(IMPORT)].flatMap(([, dots = '', module = '', list = '']) => {
    const directories = dots === '' ? modulePath : [join(directory, '../'.repeat(dots.length - 1))];
    return [...list.matchAll(IMPORTED_NAME)].flatMap(([, name = '']) =>
      moduleUses(module === '' ? name : `${module}.${name}`, modulePath, directories),
    );
  });

/** The statement's strings, joined where they form a path, as in `root / "bin" / "fit.R"`. */
const pathsIn = ({ code, strings }: Statement): string[] => {
  let used = 0;
  return Array.from(code.matchAll(PATH_STRINGS), ([text]) =>
    strings.slice(used, (used += text.split('""').length - 1)).join('/'),
  );
};

/** A name that occurs twice is copied elsewhere, as in `shutil.copy("fit.py", out / "fit.py")`. */
const writtenBy = (statement: Statement): readonly string[] => {
  const { code, strings } = statement;
  const isCopy = COPIES.test(code);
  const opensToWrite = code.includes('open(') && strings.some((text) => WRITE_MODE.test(text));
  if (isCopy ? !/""[\s)]*$/.test(code) : !opensToWrite && !WRITES.test(code)) return [];
  const paths = pathsIn(statement);
  const target = isCopy ? paths.at(-1) : paths[0];
  return target === undefined || paths.indexOf(target) < paths.lastIndexOf(target) ? [] : [target];
};

export const pythonUses = (script: PythonScript, context: ShellContext): ScriptUses => {
  const statements = reachableStatements(script);
  const expanded = withAssignedValues(statements);
  const added = expanded
    .filter(({ code }) => EXTENDS_PATH.test(code))
    .slice(0, ADDED_DIRECTORIES_MAX)
    .map((statement) => addedDirectory(statement, script, context.workdir));
  const modulePath = [...new Set([...added, ...script.modulePath])];
  const imports = statements.flatMap((statement) =>
    IMPORTS_BY_NAME.test(statement.code)
      ? moduleUses(statement.strings[0] ?? '', modulePath)
      : importsOf(statement, script.directory, modulePath),
  );
  // The strings of a call are read as the arguments of `env`, because the program itself may be
  // missing from them, as with `sys.executable`.
  const commands = expanded
    .filter(({ code }) => RUNS.test(code))
    .map((statement) =>
      shellUses(
        { ...script, args: [], source: `env ${pathsIn(statement).join(' ')}` },
        context,
        statement.code.includes('__file__'),
      ),
    );
  const written = expanded
    .flatMap(writtenBy)
    .map((path) => (path.includes('/') ? resolve(context.workdir, path) : path));
  // A module extends the search path of the whole program, not just that of its own imports.
  const searched = script.isMain
    ? []
    : added.map((path) => ({ variable: 'PYTHONPATH', path }) as const);
  return mergeUses([{ uses: imports, written, searched }, ...commands]);
};
