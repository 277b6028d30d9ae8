/**
 * Tests that once a search for lost results has found none, later searches are skipped until the
 * stored results or the ledger change.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { pooledCalls } from '../../../src/host/fs/file-calls.ts';
import { makeLargeJob } from '../../../bench/large-job.ts';
import { openJob } from '../../../src/jobs/reader/open.ts';
import { listingOfJob } from '../../../src/jobs/reader/results/job-listing.ts';
import { ContentIndex } from '../../../src/jobs/store/content-index.ts';
import { readPlannedListing } from '../../../src/library/api/planned-listing.ts';
import { fileLanes } from '../../../src/host/fs/lanes.ts';
import { listStore } from '../../../src/jobs/store/store-names.ts';
import { realStore } from '../../../src/jobs/store/store-port.ts';
import { finishedItems } from '../../../src/runner/changes/lost-items.ts';
import { temporaryDirectory } from '../../support/fs.ts';

/**
 * Just enough items for the job to get a `ContentIndex`, which lists the stored files of each
 * result. The first item is not in that index, and the other 256 fill one line of it.
 */
const ITEMS = 257;

const scene = async (t: TestContext, hasFiles: boolean, count = ITEMS) => {
  const cwd = temporaryDirectory(t);
  const output = await makeLargeJob(cwd, { items: count, hasFiles });
  const job = await openJob(join(output, '.flockstep'), 'test');
  const items = finishedItems((await job.ledger()).states);
  const sh = (script: string): void => void execFileSync('sh', ['-ec', script], { cwd });
  /** Returns the number of lost results, or 'spared' if the search did not examine any item. */
  const search = async (digest = items.digest): Promise<number | 'spared'> => {
    const done = t.mock.fn(items.done);
    const store = realStore(job.ports, output, { extendsIndex: true });
    const { size } = await store.findLosses(job.view.epoch, { ...items, digest, done });
    return size + done.mock.callCount() === 0 ? 'spared' : size;
  };
  /**
   * Returns whether `results` can establish that every row is up to date without reading the
   * ledger.
   */
  const sparesLedger = async (): Promise<boolean> => {
    const reader = job.withoutCache();
    const listing = await listingOfJob(reader, { output, dir: job.directory.root });
    const ledger = t.mock.method(reader, 'ledger');
    await readPlannedListing(reader, async () => listing, { output, dir: job.directory.root });
    return ledger.mock.callCount() === 0;
  };
  return { job, output, sh, search, sparesLedger };
};

test('a deleted record or file is detected even after a cached check found no lost results @gate', async (t) => {
  const { job, sh, search, sparesLedger } = await scene(t, true);
  assert.deepEqual([await sparesLedger(), await search(), await search()], [false, 0, 'spared']);
  for (const found of [`-x 'file of 7' out/files`, `'"name":"8"' out/results`]) {
    assert.ok(await sparesLedger());
    sh(`grep -rl ${found} >path; mv "$(cat path)" away`);
    assert.deepEqual([await sparesLedger(), await search(), await search()], [false, 1, 1]);
    sh('mv away "$(cat path)"');
    assert.equal(await search(), 'spared');
  }

  assert.equal(await search(() => 'of other attempts'), 0);
  assert.deepEqual([await search(), await search()], [0, 'spared']);

  // Move the first item's record to `history`, as a later job would. The search must read this
  // record, and find it there.
  sh(`table=$(ls out/results/*.jsonl); item=$(grep -o '"item":"[0-9a-f]*' $table | cut -c9-)
    folder=out/history/$(echo $item | cut -c1-2); mkdir -p $folder
    mv $table $folder/$item-${job.view.epoch.slice(0, 12)}-1.json`);
  assert.equal(await search(), 0);
  sh('rm -r out/history');
  assert.equal(await search(), 1);
});

test('a truncated result table or a damaged record invalidates the cached check for lost results @gate', async (t) => {
  const { job, sh, search, sparesLedger } = await scene(t, false);
  assert.deepEqual([await search(), await search(), await sparesLedger()], [0, 'spared', true]);

  const index = new ContentIndex(job.directory, job.view.epoch);
  const mark = job.directory.hostPath(`epochs/${job.view.epoch}/derived/contents-2/whole-`);
  // Simulate a concurrent search that writes its "no losses" marker after the index has been
  // discarded.
  sh(`cp ${mark}* .`);
  await index.discard();
  sh(`cp whole-* $(dirname ${mark})`);
  assert.deepEqual([await search(), await search()], [0, 'spared']);

  sh('table=$(ls -S out/results/*.jsonl | head -1); touch -r $table time');
  sh('table=$(ls -S out/results/*.jsonl | head -1); truncate -s -10 $table; touch -r time $table');
  assert.deepEqual([await sparesLedger(), await search()], [false, 1]);
});

test('without an index, the check for lost results lists a results directory only if a record in it appears to be missing @gate', async (t) => {
  const { output, sh, search } = await scene(t, true, 9);
  const listings = [t.mock.method(fs, 'readdirSync'), t.mock.method(fs, 'readdir')];
  const listedFolders = (): string[] =>
    listings
      .flatMap(({ mock }) => mock.calls.map((call) => String(call.arguments[0])))
      .filter((path) => dirname(path) === join(output, 'results'));
  // Simulate NFS negative caching: a file appears to be missing until its directory is listed.
  let hidden = '';
  const { openSync } = fs;
  t.mock.method(fs, 'openSync', (...[path, ...rest]: Parameters<typeof openSync>) => {
    const isHidden = path === hidden && !listedFolders().includes(dirname(hidden));
    return openSync(isHidden ? `${hidden}.absent` : path, ...rest);
  });
  const { open } = fs;
  t.mock.method(fs, 'open', (path: string, ...rest: unknown[]) =>
    Reflect.apply(open, fs, [path === hidden ? `${hidden}.absent` : path, ...rest]),
  );
  syncBuiltinESMExports();
  t.after(() => {
    t.mock.restoreAll();
    syncBuiltinESMExports();
  });
  assert.deepEqual([await search(), listedFolders()], [0, []]);

  const words = ['-rl', '"name":"8"', join(output, 'results')];
  hidden = execFileSync('grep', words, { encoding: 'utf8' }).trim();
  assert.deepEqual([await search(), listedFolders()], [0, [dirname(hidden)]]);

  sh(`rm ${hidden}`);
  assert.equal(await search(), 1);
});

test('result store directories are listed concurrently if they may be on a file server', async (t) => {
  const output = temporaryDirectory(t);
  for (let folder = 16; folder < 80; folder++)
    fs.mkdirSync(join(output, 'files', folder.toString(16)), { recursive: true });
  const { readdir } = pooledCalls;
  let [waiting, most] = [0, 0];
  t.mock.method(pooledCalls, 'readdir', (path: string) => {
    most = Math.max(most, ++waiting);
    return readdir(path).finally(() => waiting--);
  });
  assert.notEqual(await listStore(output), null);
  assert.equal(most, 1 + fileLanes.spare);
});
