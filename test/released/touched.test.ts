/**
 * Tests an archived job from release 0.4.0, in which `--touch` accepted one item's hand-edited
 * output, and adopted existing output as the result of another item.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { print, RECENT_ARCHIVES, unpack } from './support.ts';

const SCRIPT = 'echo "$1" >>ran; mkdir -p "made/$1"; echo "$1" >"made/$1/page"';

for (const archive of ['state-7ba5a82.tgz', ...RECENT_ARCHIVES])
  test(`output accepted by --touch in ${archive} stays up to date and is backed up by a rerun with --clean`, async (context) => {
    const cwd = unpack(context, archive, 'touched');
    const countAttempts = async (...flags: string[]): Promise<number> => {
      const words = [...flags, '--', 'sh', '-c', SCRIPT, 'sh', '{}', ':::', 'a', 'b', 'c'];
      const report = await print(cwd, 'run --output out --json --makes made/{}', ...words);
      return (JSON.parse(report) as { attempts: number }).attempts;
    };
    assert.equal(await countAttempts(), 0);
    assert.equal(await countAttempts('--clean', '--rerun', 'all'), 3);
    assert.deepEqual(
      ['a', 'c'].map((name) => readFileSync(join(cwd, `.made.yours/${name}/page`), 'utf8')),
      ['a\ncorrected\n', 'adopted\n'],
    );
  });
