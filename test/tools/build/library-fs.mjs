// An esbuild plugin that gives the library the wrapped file calls of src/host/fs/hangs/library-fs.ts.
import fs from 'node:fs';
import { join } from 'node:path';
import { FS_CALL_NAMES } from '../../../dist/src/host/fs/hangs/blocking-call.js';
import { packageRoot } from '../../../dist/src/host/process/package-files.js';

const WRAPPERS = join(packageRoot(), 'src/host/fs/hangs/');

const SYNC_NAMES = FS_CALL_NAMES.map((name) => `${name}Sync`);
const MODULES = {
  'node:fs': { copy: 'calls', names: [...FS_CALL_NAMES, ...SYNC_NAMES].filter((key) => key in fs) },
  'node:fs/promises': {
    copy: 'promises',
    names: FS_CALL_NAMES.filter((key) => key in fs.promises),
  },
};

export const libraryFs = {
  name: 'library-fs',
  setup: (run) => {
    run.onResolve({ filter: /^node:fs(\/promises)?$/ }, ({ path, importer, namespace }) =>
      namespace === 'wrapped' || importer.startsWith(WRAPPERS)
        ? null
        : { path, namespace: 'wrapped' },
    );
    run.onLoad({ filter: /./, namespace: 'wrapped' }, ({ path }) => {
      const { copy, names } = MODULES[path];
      const lines = [
        `import { ${copy} } from './library-fs.ts';`,
        `export * from '${path}';`,
        `export const { ${names.join(', ')} } = ${copy};`,
      ];
      return { contents: lines.join('\n'), resolveDir: WRAPPERS };
    });
  },
};
