/**
 * Creates two kinds of output that the small jobs in jobs.ts never produce: a file in an
 * exploration's `corpus` directory, and an {out} directory with too many files to list. Appends
 * each path to the file `told` once the result store reports that it is durable.
 */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { ResultStore } from '../../../src/runner/commit/result-store.ts';
import { fsyncDirectory } from '../../../src/host/fs/durable.ts';
import { RealOutputFiles } from '../../../src/host/fs/output-files.ts';
import { outputLayout } from '../../../src/base/records/output-layout.ts';
import { sha256 } from '../fs.ts';

/** Pretends that {out} has too many files, to avoid creating 100 000 of them. */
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
