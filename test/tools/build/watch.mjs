// Rebuilds whenever a source file changes. With arguments, it then runs test/run.mjs with them.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { watch } from 'chokidar';

/** An editor or `git checkout` writes several files in a row. */
const DEBOUNCE_MS = 100;

const testArguments = process.argv.slice(2);
const run = (...args) => spawnSync(process.execPath, args, { stdio: 'inherit' }).status === 0;

const rebuild = () => {
  const isBuilt = run('test/tools/build/main.mjs');
  if (isBuilt && testArguments.length > 0) run('test/run.mjs', ...testArguments);
  console.log(`Build ${isBuilt ? 'succeeded' : 'failed'}. Watching for changes.`);
};

process.chdir(fileURLToPath(new URL('../../..', import.meta.url)));
let timer;
watch(['src', 'test', 'bench', 'schemas', 'package.json', 'tsconfig.json'], {
  ignored: /records\/generated|test\/golden|__pycache__|\.swp$/,
  ignoreInitial: true,
})
  .on('ready', rebuild)
  .on('all', () => {
    clearTimeout(timer);
    timer = setTimeout(rebuild, DEBOUNCE_MS);
  });
