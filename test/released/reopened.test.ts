/**
 * Tests an archived job from release d545acc. It completed the items `a`, `b` and `c`, and a later
 * `--rerun all` was stopped after `a`.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { command } from '../support/command.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { folder } from './support.ts';

const SCRIPT = 'echo "$1" >>ran; sleep "${PAUSE:-0}"; echo "$1"';

test("items left pending by an older release's stopped rerun have no result and run without --rerun", async (t) => {
  const cwd = temporaryDirectory(t);
  execFileSync('tar', ['xzf', join(folder, 'state-d545acc-reopened.tgz'), '-C', cwd]);
  assert.equal((await command(['results', 'out', '--columns', 'input'], { cwd })).stdout, 'a\n');
  const run = 'run --output out --workers 1 -- sh -c'.split(' ');
  const ended = await command([...run, SCRIPT, 'sh', '{}', ':::', 'a', 'b', 'c'], { cwd });
  assert.equal(ended.status, 0, ended.stderr);
  assert.equal(readFileSync(join(cwd, 'ran'), 'utf8'), 'b\nc\n');
  assert.ok(!existsSync(join(cwd, 'out/.flockstep/requires.retained-results')));
});
