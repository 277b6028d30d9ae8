/** Tests stopping several masters simultaneously, as happens to the elements of a job array. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { flockstep, makeFixture, reportIn, waitUntil } from '../cli-helpers.ts';

const MASTERS = 4;

test('masters that are stopped together each print a short summary and exit with 0 under --stopped-ok', async (t) => {
  const fixture = makeFixture(t, 12);
  const master = (...more: string[]) =>
    flockstep(t, [
      ...['master', '--join', '--create', '--input', fixture.input, '--output', fixture.output],
      ...['--workers', '1', '--progress', 'none', ...more, '--', fixture.patient, '{}'],
    ]);
  // The first master runs without --stopped-ok, so it exits with status 75. The second prints JSON,
  // which must match its exit status.
  const masters = Array.from({ length: MASTERS }, (_, index) =>
    master(...(index === 0 ? [] : ['--stopped-ok']), ...(index === 1 ? ['--json'] : [])),
  );
  await waitUntil(() => fixture.executions().length === MASTERS, 'all of them to work');
  for (const { child } of masters) child.kill('SIGTERM');
  fixture.allow();
  const ends = await Promise.all(masters.map(({ ended }) => ended));
  const said = ends.map(({ stderr }) => stderr).join('----\n');
  assert.deepEqual(
    ends.map(({ status }) => status),
    [75, 0, 0, 0],
    said,
  );
  const json = ends[1];
  assert.ok(json !== undefined);
  const { exitCode, error } = reportIn(json);
  assert.deepEqual([exitCode, error?.code], [0, 'E_INTERRUPTED']);
  const lengths = ends.map(({ stderr }) => stderr.trimEnd().split('\n').length);
  assert.ok(lengths.filter((length) => length === 1).length >= MASTERS - 1, said);
  assert.ok(Math.max(...lengths) <= 4, said);
  for (const { stderr } of ends)
    assert.match(
      stderr,
      /^flockstep: (this master left|stopped)\b.*\b\d+ .*(left|unfinished)|others continue/,
    );
});
