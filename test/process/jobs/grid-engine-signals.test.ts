/** Tests how real masters handle the signals of a simulated Grid Engine. */
import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { signalEach, withDescendants } from '../../support/processes.ts';
import { NO_SUBMIT_HOST, RecordedGridEngine, TRACED } from '../../support/recorded-grid-engine.ts';
import { flockstep, makeFixture, reportIn, waitUntil } from '../cli-helpers.ts';

/**
 * Runs two items on one worker, and sends SIGUSR1 to every process, which terminates the first
 * command.
 */
const afterUsr1 = async (t: TestContext, trace: string) => {
  const fixture = makeFixture(t, 2);
  const recorded = new RecordedGridEngine(t, { '*': NO_SUBMIT_HOST });
  const places = ['--input', fixture.input, '--output', fixture.output];
  const options = ['--json', '--workers', '1', '--max-attempts', '1', ...places];
  const running = flockstep(t, ['run', ...options, '--', fixture.patient, '{}'], {
    environment: recorded.ofJob,
  });
  await waitUntil(() => fixture.executions().length > 0, 'a command to begin');
  recorded.write('trace', trace);
  signalEach(withDescendants(running.child.pid!), 'SIGUSR1');
  fixture.allow();
  const end = await running.ended;
  const { published, failed } = reportIn(end);
  return { outcome: [end.status, published, failed], text: end.stdout + end.stderr };
};

it("SIGUSR1 from Grid Engine's s_rt limit stops the run without failing any item", async (t) => {
  const { outcome, text } = await afterUsr1(t, TRACED.softLimit);
  assert.deepEqual(outcome, [75, 0, 0]);
  assert.match(text, /stopped in time \(the Grid Engine job has reached its time limit\)/);
});

it('SIGUSR1 before a Grid Engine suspension does not stop the run, and the interrupted command is rerun', async (t) => {
  assert.deepEqual((await afterUsr1(t, TRACED.suspension)).outcome, [0, 2, 0]);
});
