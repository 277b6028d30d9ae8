/**
 * Makes the two kinds of name that no small job makes, and adds each to `told` when the store says that
 * it is durable: a flat file of a campaign, and an {out} with too many files to list them.
 */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { ResultStore } from '../../../src/runner/commit/result-store.ts';
import { fsyncDirectory } from '../../../src/host/fs/durable.ts';
import { RealOutputFiles } from '../../../src/host/fs/output-files.ts';
import { outputLayout } from '../../../src/base/records/output-layout.ts';
import { sha256 } from '../fs.ts';

/** Saves making 100 000 files. */
class CrowdedFiles extends RealOutputFiles {
  override async walk(): Promise<null> {
    return null;
  }
}

const [epoch, item] = ['e'.repeat(32), sha256('crowded')];
const stored = join('out', outputLayout.file(sha256('')));
mkdirSync(dirname(stored), { recursive: true });
writeFileSync(stored, '');
await fsyncDirectory('.');
const store = new ResultStore(new CrowdedFiles(resolve('out')), {
  epoch,
  results: 'files',
  budgets: { outputFilesMax: 1, outBytesMax: 1, outputFileBytesMax: 1 },
});
writeFileSync('ran', 'crowded\n');

await store.expose([{ folder: 'corpus', name: 'flat', sha256: sha256(''), bytes: 0 }]);
appendFileSync('told', 'corpus/flat\n');

await store.stage(item, 1);
await store.inventory(item, 1);
appendFileSync('told', `${outputLayout.unlisted(item, { epoch, token: 1 })}\n`);
