/** A step waits for an earlier run that a script has started just before it. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { flockstep } from '../cli-helpers.ts';

/** The earlier run stays in its shell until the step says that it waits, or has ended. */
const SCRIPT = `
FLOCKSTEP_OUTPUT=a sh -c 'kill -STOP $$; exec "$@"' sh "$@" run -- echo ::: new &
earlier=$!
{ "$@" run --from a --output b --print -- cat {}/stdout >printed; echo ended >&2; } 2>said &
until grep -qs 'waiting for process\\|ended' said; do sleep 0.1; done
kill -CONT $earlier
wait
exit`;

test('a step reads the results of a run that starts slowly, and names its job in the environment', async (t) => {
  const cwd = temporaryDirectory(t);
  await command('run --output a -- echo ::: old'.split(' '), { cwd });
  await flockstep(t, [], { cwd, before: SCRIPT }).ended;
  assert.equal(readFileSync(join(cwd, 'printed'), 'utf8'), 'new\n');
});
