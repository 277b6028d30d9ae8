/** Opens the library's source with the compiler. TypeDoc would need a second, older TypeScript. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { createFileSystemLayer } from 'typescript/fs';
import { API, type Project } from 'typescript/sync';

/**
 * Calls `use` with a compiler project that contains the library and `extraFiles`, which exist only
 * in memory.
 */
export const withProject = <T>(
  root: string,
  extraFiles: Readonly<Record<string, string>>,
  use: (project: Project) => T,
): T => {
  const files = new Map(Object.entries(extraFiles).map(([name, text]) => [join(root, name), text]));
  const configuration = join(root, 'tsconfig.reference.json');
  const settings = {
    extends: './tsconfig.json',
    include: [],
    files: ['src/index.ts', 'src/lock.ts', ...files.keys()],
  };
  files.set(configuration, JSON.stringify(settings));
  const api = new API({ cwd: root });
  const fileSystem = createFileSystemLayer([...files]);
  try {
    const [project] = api
      .createSnapshot({ openProjects: [configuration], fileSystem })
      .getProjects();
    assert.ok(project !== undefined);
    return use(project);
  } finally {
    api.close();
  }
};
