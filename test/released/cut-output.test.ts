/**
 * Tests jobs from release e16a3be, which stored only the beginning of output that exceeded
 * --max-output. Each archived job has one done item and one failed item. Both printed the line
 * `middle` 30 000 times on each stream, followed by VERDICT on standard output and CAUSE on
 * standard error. The output was truncated in every job except `whole`.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { readResults } from 'flockstep';
import { folder } from './support.ts';

test('readResults returns an empty lastLine if an older release discarded the end of the output', async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'flockstep-released-'));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  execFileSync('tar', ['-xzf', join(folder, 'state-e16a3be-cut.tgz'), '-C', root]);
  const linesOf = async (job: string): Promise<string[]> => {
    const lines: string[] = [];
    for await (const { status, lastLine } of readResults({ output: join(root, job) }))
      lines.push(`${status}:${lastLine}`);
    return lines;
  };
  for (const job of ['file', 'inline', 'table'])
    assert.deepEqual(await linesOf(job), ['done:', 'failed:'], job);
  assert.deepEqual(await linesOf('whole'), ['done:VERDICT', 'failed:CAUSE']);
});
