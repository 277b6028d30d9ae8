/** Tests the reuse of one output pipe for successive commands. */
import assert from 'node:assert/strict';
import { writeSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';
import { createCapturePipes } from '../../../src/host/workers/command/capture-pipe.ts';

test('EOF from one command does not close the output pipe when the next command reuses it', async (context) => {
  const [other, pipe] = createCapturePipes(2);
  assert.ok(other !== undefined && pipe !== undefined);
  for (const each of [other, pipe]) {
    context.after(() => each.close());
    each.listen();
  }
  await delay(20);
  const heard = new Promise<string>((resolve) => {
    pipe.onData = (chunk) => {
      resolve(chunk.toString());
      return null;
    };
  });
  // Start the next command in the event loop turn that delivers the hang-up, before the hang-up is
  // handled.
  other.onData = () => {
    pipe.listen();
    writeSync(pipe.hold(), 'next');
    return null;
  };
  writeSync(other.hold(), 'begin');
  assert.equal(pipe.finish(), 'clean');
  assert.equal(await heard, 'next');
  await delay(20);
  assert.equal(pipe.finish(), 'clean');
});

/**
 * A pipe that has received enough single lines to start pausing between reads, and is now in such a
 * pause.
 */
const spacedPipe = async (context: TestContext) => {
  const [pipe] = createCapturePipes(1);
  assert.ok(pipe !== undefined);
  context.after(() => pipe.close());
  context.mock.timers.enable({ apis: ['setTimeout'] });
  let text = '';
  pipe.onData = (chunk) => {
    text += chunk.toString();
    return null;
  };
  /** Writes to the pipe, and resolves to the text that it delivers before any timer fires. */
  const write = async (written: string): Promise<string> => {
    text = '';
    writeSync(pipe.hold(), written);
    for (let turns = 0; turns < 3; turns++) await nextTurn();
    return text;
  };
  pipe.listen();
  for (let line = 0; line < 17; line++) assert.equal(await write('line\n'), 'line\n');
  assert.equal(await write('held\n'), '');
  return { pipe, write, delivered: () => text };
};

test('continuous output is read in batches, and no lines are lost when the command exits', async (context) => {
  const { pipe, write, delivered } = await spacedPipe(context);
  context.mock.timers.tick(10);
  assert.equal(delivered(), 'held\n');
  assert.equal(await write('last\n'), '');
  assert.equal(pipe.finish(), 'clean');
  assert.equal(delivered(), 'last\n');
});

test('output that follows a quiet period is read immediately', async (context) => {
  const { write } = await spacedPipe(context);
  for (let gaps = 0; gaps < 2; gaps++) context.mock.timers.tick(100);
  assert.equal(await write('next\n'), 'next\n');
});

test('a reused output pipe keeps batching its reads for the next command unless batching was turned off', async (context) => {
  const { pipe, write } = await spacedPipe(context);
  assert.equal(pipe.finish(), 'clean');
  pipe.listen();
  assert.deepEqual([await write('a\n'), await write('b\n')], ['a\n', '']);
  pipe.stopSpacing();
  assert.equal(pipe.finish(), 'clean');
  pipe.listen();
  for (const line of ['a\n', 'b\n']) assert.equal(await write(line), line);
});

test('output batching stops once a command may have filled its pipe', async (context) => {
  const { write, delivered } = await spacedPipe(context);
  const much = 'x'.repeat(30_000);
  assert.equal(await write(much), '');
  context.mock.timers.tick(10);
  assert.equal(delivered(), `held\n${much}`);
  for (let line = 0; line < 40; line++) assert.equal(await write('line\n'), 'line\n');
});

test('disabling output batching delivers pending lines immediately', async (context) => {
  const { pipe, write, delivered } = await spacedPipe(context);
  pipe.stopSpacing();
  assert.equal(delivered(), 'held\n');
  for (let line = 0; line < 40; line++) assert.equal(await write('line\n'), 'line\n');
});
