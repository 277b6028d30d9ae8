/**
 * Tests how `run` relays its commands' output: the ordering, the job log, and sharing the terminal
 * with the progress line.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EndedItems, type EndedCommand } from '../../../src/display/monitoring/ended-items.ts';
import { formatJoblogLine } from '../../../src/display/monitoring/joblog.ts';
import { InOrder } from '../../../src/display/monitoring/order.ts';
import { requestedOutput } from '../../../src/frontends/run/outputs.ts';
import { SharedTerminal } from '../../../src/frontends/run/terminal.ts';
import type { CommandResult } from '../../../src/base/ports/workers.ts';
import { goldenError } from '../../support/golden.ts';

const ordered = (masters: number): { order: InOrder<number>; passed: number[] } => {
  const passed: number[] = [];
  return { order: new InOrder(masters, (value) => passed.push(value)), passed };
};

test('--keep-order prints each output as soon as all preceding outputs are printed', () => {
  const { order, passed } = ordered(1);
  for (const place of [2, 3, 1, 5]) order.add(place, place);
  assert.deepEqual(passed, [1, 2, 3]);
  order.add(null, 99);
  order.add(4, 4);
  assert.deepEqual(passed, [1, 2, 3, 99, 4, 5], 'what has no place waits for nobody');
});

test('--keep-order stops waiting for a missing item once all masters confirm that they have moved on to later items', () => {
  const { order, passed } = ordered(2);
  for (const place of [4, 3, 8]) order.add(place, place);
  order.setFirstUnfinished(0, 6);
  order.setFirstUnfinished(0, 6);
  assert.deepEqual(passed, [], 'the other master may still run one');
  order.setFirstUnfinished(1, 7);
  assert.deepEqual(passed, [], 'what it has ended may be on its way');
  order.setFirstUnfinished(1, 7);
  assert.deepEqual(passed, [3, 4]);
  order.add(2, 2);
  assert.deepEqual(passed, [3, 4, 2], 'a late one is not lost');
  order.onMasterEnd(0);
  order.onMasterEnd(1);
  assert.deepEqual(passed, [3, 4, 2, 8]);
  order.add(12, 12);
  order.add(11, 11);
  order.end();
  assert.deepEqual(
    passed.slice(4).toSorted((a, b) => a - b),
    [11, 12],
  );
});

const stream = (text: string): EndedCommand['stdout'] => ({
  bytes: text.length,
  base64: Buffer.from(text).toString('base64'),
  file: null,
});
const ended: EndedCommand = {
  schema: 'flockstep-told-v1',
  kind: 'ended',
  item: 'a'.repeat(64),
  name: 'x',
  place: 7,
  command: "sh -c 'a\nb'",
  host: 'node 1',
  startedAt: 1_700_000_000_123,
  durationMs: 1234,
  exitStatus: 3,
  signal: null,
  timedOut: false,
  stdout: stream('four'),
  stderr: stream(''),
};

test("job log lines use GNU parallel's column format", () => {
  const line = "7\tnode?1\t1700000000.123\t     1.234\t0\t4\t3\t0\tsh -c 'a\0b'";
  assert.equal(formatJoblogLine(ended), line);
  const reported = (about: Partial<EndedCommand>): string[] =>
    formatJoblogLine({ ...ended, exitStatus: null, ...about })
      .split('\t')
      .slice(6, 8);
  assert.deepEqual(reported({ signal: 'SIGKILL' }), ['0', '9']);
  assert.deepEqual(reported({ signal: 'SIGTERM', timedOut: true }), ['-1', '15']);
});

test('the progress line is hidden while output prints, then redrawn below it', async () => {
  const written: string[] = [];
  const terminal = new SharedTerminal((text) => written.push(String(text)));
  const clear = '\r\u001b[K';
  terminal.write(`${clear}[##--]`);
  await terminal.lend(async () => {
    written.push('one');
    terminal.write(`${clear}[###-]`);
    await Promise.resolve();
    written.push(' output');
    return false;
  });
  const lines = [`${clear}[##--]`, clear, 'one', ' output', '\n', `${clear}[###-]`];
  assert.deepEqual(written, lines);
  await terminal.lend(() => Promise.resolve(true));
  assert.deepEqual(written.slice(lines.length), [clear, `${clear}[###-]`]);
});

test('incompatible output options are rejected', (t) => {
  assert.equal(requestedOutput({}, true), null);
  assert.throws(
    () => requestedOutput({ print: true, json: true }, true),
    goldenError(t, 'E_USAGE'),
  );
  assert.throws(() => requestedOutput({ tag: true }, true), goldenError(t, 'E_USAGE'));
  assert.throws(
    () => requestedOutput({ print: true, 'keep-order': true }, false),
    goldenError(t, 'E_USAGE'),
  );
  assert.equal(requestedOutput({ joblog: 'log', json: true }, true)?.joblog, 'log');
});

test('an item is reported once, after its final attempt', () => {
  const reported: EndedCommand[] = [];
  const listening = new EndedItems(
    { print: true, keepOrder: false, tag: false, joblog: null },
    { output: '/nowhere', dir: '/nowhere' },
    { onMessage: (each) => reported.push(each as EndedCommand) },
  );
  const item = 'b'.repeat(64);
  const digest = { bytes: 2, sha256: item, truncated: false };
  for (const [token, settlement] of [
    [1, 'retried'],
    [2, 'stale'],
    [3, 'published'],
    [3, 'published'],
  ] as const) {
    const assignment = { item, token, argv: ['a b'], environment: {}, timeoutMs: 0 };
    const result: CommandResult = {
      worker: 1,
      item,
      token,
      exitStatus: token,
      signal: null,
      timedOut: false,
      startError: null,
      durationMs: 1,
      stdout: digest,
      stderr: digest,
      stdoutBase64: 'b2s=',
      stderrBase64: 'b2s=',
    };
    if (reported.length === 0) listening.commandEnded(assignment, result);
    const parameters = [{ name: '#', value: '12' }];
    listening.settled({ item, token, name: 'n', parameters }, settlement);
  }
  assert.deepEqual(
    reported.map(({ exitStatus, place, command, stdout }) => [
      exitStatus,
      place,
      command,
      stdout.base64,
    ]),
    [[3, 12, "'a b'", 'b2s=']],
  );
});
