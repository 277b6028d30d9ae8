// Writes the generated pages, and the generated parts of other pages, from the compiled tables and the
// stored measurements. test/tidy fails when a file differs from what this would write.
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { format, resolveConfig } from 'prettier';
import {
  cliMarkdown,
  errorsMarkdown,
  manPage,
} from '../../../dist/test/tools/docs/cli-reference.js';
import { pythonConstants } from '../../../dist/test/tools/pack/python-constants.js';
import { singlePythonFile } from '../../../dist/test/tools/pack/python-file.js';
import { pythonApiPage } from '../../../dist/test/tools/docs/python-reference/page.js';
import { performanceBlocks, readmeBlocks, withBlocks } from '../../../dist/bench/page.js';
import { fileSystemBlocks } from '../../../dist/test/tools/docs/file-system-table.js';
import { entriesOf } from '../../../dist/test/tools/docs/api-reference/entries.js';
import { apiPages } from '../../../dist/test/tools/docs/api-reference/markdown.js';
import { withProject } from '../../../dist/test/tools/docs/api-reference/project.js';

const path = (name) => fileURLToPath(new URL(`../../../docs/${name}`, import.meta.url));
const markdown = async (name, text) => {
  const options = await resolveConfig(path(name));
  writeFileSync(path(name), await format(text, { ...options, parser: 'markdown' }));
};
const fill = (name, blocks) => markdown(name, withBlocks(readFileSync(path(name), 'utf8'), blocks));

writeFileSync(path('../src/python/flockstep/_constants.py'), pythonConstants());
await markdown('reference/api-python.md', pythonApiPage());
await markdown('reference/cli.md', cliMarkdown());
await markdown('reference/errors.md', errorsMarkdown());
const entries = withProject(path('..'), {}, (project) => entriesOf(project, path('..')));
for (const [page, text] of await apiPages(entries)) await markdown(`reference/${page}`, text);
for (const page of ['reference/filesystems.md', 'filesystem-tests.md'])
  await fill(page, fileSystemBlocks(path('evidence')));
const measured = JSON.parse(readFileSync(path('benchmarks.json'), 'utf8'));
await fill('performance.md', performanceBlocks(measured));
await fill('internals/benchmarks.md', performanceBlocks(measured));
await fill('../README.md', readmeBlocks(measured));
writeFileSync(path('flockstep.1'), manPage());
writeFileSync(
  path('examples/python/flockstep.py'),
  singlePythonFile(path('../src/python/flockstep')),
);
