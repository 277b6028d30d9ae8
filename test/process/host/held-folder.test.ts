/**
 * Tests that on a FUSE mount, a master reads registers (the masters' state files) through a
 * directory that it keeps open, to avoid looking up the whole path.
 */
import assert from 'node:assert/strict';
import { mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { openCountingMount } from '../../../bench/counting-mount.ts';
import { openCoordinationDirectory } from '../../../src/host/fs/open.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { bindfsMissing } from '../../support/mounts.ts';

/** Long enough for the kernel's cached name lookups to expire. */
const FORGOTTEN_MS = 1_100;
const JOB = 'project/user/job';
const [OWN, OTHER] = [layout.register('a'.repeat(32)), layout.register('b'.repeat(32))];

test(
  'reading a register on FUSE takes a single lookup, however deeply the job directory is nested',
  { skip: bindfsMissing },
  async (context) => {
    const root = realpathSync(temporaryDirectory(context));
    const behind = (path: string): string => join(root, 'files', JOB, path);
    mkdirSync(behind(''), { recursive: true });
    const mount = await openCountingMount(join(root, 'files'), join(root, 'client'));
    if (typeof mount === 'string') assert.fail(mount);
    try {
      const directory = await openCoordinationDirectory(join(mount.point, JOB));
      const lookups = (): number => mount.counts().get('LOOKUP') ?? 0;
      const lookupsToRead = async (text: string): Promise<number> => {
        writeFileSync(behind(OTHER), text);
        await delay(FORGOTTEN_MS);
        const before = lookups();
        assert.equal(Buffer.from(directory.readFresh(OTHER, 100) ?? []).toString(), text);
        return lookups() - before;
      };
      const own = directory.createRegister(OWN, 4096);
      assert.equal(await lookupsToRead('held'), 1);
      own.close();
      assert.equal(await lookupsToRead('let go'), 5);

      rmSync(behind(OWN));
      const next = directory.createRegister(OWN, 4096);
      assert.throws(
        () => directory.readFresh(OTHER, 1),
        /project\/user\/job\/registers\/b+\.json is larger/,
      );
      await lookupsToRead('after a failure');
      next.close();
    } finally {
      await mount.close();
    }
  },
);
