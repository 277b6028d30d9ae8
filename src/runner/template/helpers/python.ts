/** Finds the modules that a Python program imports, and the files that it runs and writes. */
import { isAbsolute, join } from 'node:path';
import { baseName } from '../../../base/strings/paths.ts';
import { moduleUses } from './python-modules.ts';
import { reachableStatements, type Statement } from './python-statements.ts';
import { shellUses, type ShellContext } from './shell.ts';
import { mergeUses, type Script, type ScriptUses, type Use } from './uses.ts';

export interface PythonScript extends Script {
  /** The directories in which modules are looked up, as in `sys.path`. */
  readonly modulePath: readonly string[];
}

const IMPORT = /(?:^|[;:])\s*(?:from\s+(\.*)\s*([\w.]*)\s+)?import\b([^;]*)/g;
const IMPORTED_NAME = /(?:^|,)[\s(]*([\w.*]+)/g;
const IMPORTS_BY_NAME = /\b(?:import_module|__import__|run_module)\(\s*""\s*[,)]/;
const EXTENDS_PATH = /\bsys\.path(?:\.insert|\.append|\.extend|\s*\+?=)|\baddsitedir\(/;
const RUNS =
  /\b(?:subprocess\.\w+|Popen|check_call|check_output|system|popen|run_path|spec_from_file_location)\(|\bexec\(|^run\(/;
const WRITES = /\.write_(?:text|bytes)\(/;
const WRITE_MODE = /^[wax][bt+]*$/;
const COPIES = /\b(?:shutil\.(?:copy\w*|move)|os\.(?:rename|replace|symlink))\(/;
const ASSIGNED_NAME = /^(\w+)\s*(?::[^=]+)?=(?!=)/;
/** Longer expressions are not substituted, so that repeated substitution stays cheap. */
const VALUE_LENGTH_MAX = 256;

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
  const parents = code.match(/\.parent\b|\bdirname\(/g)?.length ?? 0;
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

const writtenBy = ({ code, strings }: Statement): readonly string[] => {
  if (COPIES.test(code)) return /""[\s)]*$/.test(code) ? strings.slice(-1) : [];
  const opensToWrite = code.includes('open(') && strings.some((text) => WRITE_MODE.test(text));
  return opensToWrite || WRITES.test(code) ? strings : [];
};

export const pythonUses = (script: PythonScript, context: ShellContext): ScriptUses => {
  const statements = reachableStatements(script.source, script.words, script.isMain);
  const expanded = withAssignedValues(statements);
  const modulePath = [
    ...expanded
      .filter(({ code }) => EXTENDS_PATH.test(code))
      .map((statement) => addedDirectory(statement, script, context.workdir)),
    ...script.modulePath,
  ];
  const imports = statements.flatMap((statement) =>
    IMPORTS_BY_NAME.test(statement.code)
      ? moduleUses(statement.strings[0] ?? '', modulePath)
      : importsOf(statement, script.directory, modulePath),
  );
  // The strings of a call are read as the arguments of `env`, because the program itself may be
  // missing from them, as with `sys.executable`.
  const commands = expanded
    .filter(({ code }) => RUNS.test(code))
    .map(({ code, strings }) =>
      shellUses(
        { ...script, source: `env ${strings.join(' ')}` },
        context,
        code.includes('__file__'),
      ),
    );
  const written = expanded.flatMap(writtenBy).map(baseName);
  return mergeUses([{ uses: imports, written }, ...commands]);
};
