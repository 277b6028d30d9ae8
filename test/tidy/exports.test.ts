/**
 * Checks the documentation that an editor shows for the package's exports, by reading the shipped
 * type declarations with the compiler.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { API, SymbolFlags } from 'typescript/sync';
import { temporaryDirectory } from '../support/fs.ts';
import { projectRoot } from './files.ts';

const NEED_EXAMPLES = [
  'join',
  'Cluster',
  'Communicator',
  'openJob',
  'submit',
  'readResults',
  'runMaster',
  'openHost',
  'defineProcedure',
  'startCluster',
  'simulate',
  'FlockstepError',
];

interface Hover {
  readonly name: string;
  readonly text: string;
  readonly example: string;
}

const shippedTypes = (): string[] => {
  const manifest = JSON.parse(readFileSync(join(projectRoot, 'package.json'), 'utf8')) as {
    readonly exports: Readonly<Record<string, string | { readonly types: string }>>;
  };
  return Object.values(manifest.exports).flatMap((entry) =>
    typeof entry === 'string' ? [] : [join(projectRoot, entry.types)],
  );
};

const hoversOf = (context: TestContext, files: readonly string[]): Hover[] => {
  const configuration = join(temporaryDirectory(context), 'tsconfig.json');
  const compilerOptions = { module: 'nodenext', types: [] };
  writeFileSync(configuration, JSON.stringify({ compilerOptions, files }));
  const api = new API({ cwd: projectRoot });
  context.after(() => api.close());
  const [project] = api.createSnapshot({ openProjects: [configuration] }).getProjects();
  assert.ok(project !== undefined);
  const { checker, program } = project;
  return files.flatMap((file) => {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    assert.ok(module !== undefined, file);
    return checker.getExportsOfModule(module).map((exported) => {
      const isAlias = (exported.flags & SymbolFlags.Alias) !== 0;
      const declared = isAlias ? checker.getAliasedSymbol(exported) : exported;
      return {
        name: exported.name,
        text: declared.getDocumentationComment(checker),
        example: declared.getJsDocTags(checker).find(({ name }) => name === 'example')?.text ?? '',
      };
    });
  });
};

test('every export has a doc comment, and the main ones have an example', (context) => {
  const hovers = hoversOf(context, shippedTypes());
  const withExample = new Set(hovers.flatMap(({ name, example }) => (example === '' ? [] : name)));
  assert.deepEqual(
    {
      withoutComment: hovers.flatMap(({ name, text }) => (text === '' ? name : [])),
      withoutExample: NEED_EXAMPLES.filter((name) => !withExample.has(name)),
    },
    { withoutComment: [], withoutExample: [] },
  );
});

test('the types of every subpath are found by compilers that ignore "exports", as under ts-jest', () => {
  const { exports, types, typesVersions } = JSON.parse(
    readFileSync(join(projectRoot, 'package.json'), 'utf8'),
  ) as {
    readonly exports: Readonly<Record<string, { readonly types?: string }>>;
    readonly types: string;
    readonly typesVersions: { readonly '*': Readonly<Record<string, readonly string[]>> };
  };
  for (const [subpath, entry] of Object.entries(exports))
    assert.equal(subpath === '.' ? types : typesVersions['*'][subpath.slice(2)]?.[0], entry.types);
});
