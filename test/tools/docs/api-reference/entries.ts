/** Assigns each export of the library to its place in the table of contents (contents.ts). */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Project } from 'typescript/sync';
import { PAGES, WITHOUT_DEFINITION } from './contents.ts';
import { exportsOf, type Declaration } from './declarations.ts';

/**
 * The declaration documented under one heading. A method's `name` is qualified, as in
 * `Cluster.map`.
 */
export interface Entry extends Declaration {
  readonly page: string;
}

/** Returns the entries in the order of the pages. Throws if the contents lack an export. */
export const entriesOf = (project: Project, root: string): Entry[] => {
  const pageOf = new Map(
    PAGES.flatMap(({ file, sections }) =>
      sections.flatMap(({ names }) => names.map((name) => [name, file] as const)),
    ),
  );
  const declarations = new Map<string, Declaration>();
  const modules = ['src/lock.ts', 'src/index.ts'].map((name) => join(root, name));
  for (const exported of modules.flatMap((path) => exportsOf(project, path))) {
    const { name } = exported;
    assert.ok(pageOf.has(name), `add the export ${name} to api-reference/contents.ts`);
    const members = exported.members.filter((member) => !pageOf.has(`${name}.${member.name}`));
    const shown = WITHOUT_DEFINITION.has(name) ? { code: '', members: [] } : { members };
    declarations.set(name, { ...exported, ...shown });
    for (const member of exported.members) declarations.set(`${name}.${member.name}`, member);
  }
  return Array.from(pageOf, ([name, page]) => {
    const declaration = declarations.get(name) ?? assert.fail(`${name} is not exported`);
    return { ...declaration, name, page };
  });
};
