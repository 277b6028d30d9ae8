/**
 * Tests how real group programs handle signals, fail-fast, members that have finished, and their
 * own errors.
 */
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import type { Status } from '../../../src/base/records/generated/status.ts';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { CLI, signalEach, withDescendants } from '../../support/processes.ts';
import { missingCloudpickle } from '../../support/python.ts';
import { waitUntil } from '../../support/wait.ts';
import { startPrograms } from '../python-programs.ts';
import { repository, start, startCli, type Ended, type Started } from '../targets/support.ts';

const TIMEOUT_MS = 300_000;

const endsOf = async (members: readonly Started[], statuses?: number[]): Promise<Ended[]> => {
  const ends = await Promise.all(members.map(({ ended }) => ended));
  const said = ends.map(({ stderr }) => stderr).join('');
  assert.deepEqual(
    ends.map(({ status }) => status),
    statuses ?? ends.map(() => 0),
    said,
  );
  return ends;
};

const awaitFiles = (root: string, ...names: string[]): Promise<void> =>
  waitUntil(() => names.every((name) => existsSync(join(root, name))), names.join(), TIMEOUT_MS);

/** Signals the members and all their descendants, as a batch system does. */
const signalAll = (members: readonly Started[], signal: NodeJS.Signals): void =>
  signalEach(
    members.flatMap(({ pid }) => withDescendants(pid)),
    signal,
  );

describe('programs in Python', { skip: missingCloudpickle, concurrency: 2 }, () => {
  test('P-303: a caught signal ends the item loop, and the final collective still completes @gate', async (context) => {
    const { root, members } = startPrograms(context, 'warned', 2);
    await awaitFiles(root, 'holds-0', 'holds-1');
    signalAll(members, 'SIGUSR2');
    await awaitFiles(root, 'ended-loop-0', 'ended-loop-1');
    signalAll(members, 'SIGTERM');
    writeFileSync(join(root, 'go-on'), '');
    for (const { stdout } of await endsOf(members))
      assert.equal(stdout, "[['published'], ['published']]\n75\n");
  });

  test('P-303: after a caught signal, a wait that can never complete fails with E_INTERRUPTED', async (context) => {
    const { root, members } = startPrograms(context, 'warned_while_waiting', null);
    await awaitFiles(root, 'joined');
    signalAll(members, 'SIGTERM');
    assert.equal((await endsOf(members))[0]?.stdout, 'E_INTERRUPTED\n');
  });

  test('P-301: status shows a member as computing while it works with a receive still pending @gate', async (context) => {
    const { root, output, members } = startPrograms(context, 'computing_worker', 2, {
      command: ['sh', '-c', '"$@"; :', 'a wrapper', process.execPath, CLI],
    });
    const statesAre = async (states: string): Promise<boolean> => {
      const { stdout } = await command(['status', '--json', output]);
      const { group } = JSON.parse(stdout || '{}') as Status;
      return group?.members.map(({ state }) => state).join() === states;
    };
    await waitUntil(() => statesAre('waits,waits'), 'both members to be idle', TIMEOUT_MS);
    writeFileSync(join(root, 'compute'), '');
    await waitUntil(() => statesAre('waits,computes'), 'the worker to count as busy', TIMEOUT_MS);
    writeFileSync(join(root, 'go-on'), '');
    assert.equal((await endsOf(members))[0]?.stdout, 'result\n');
    assert.match(
      (await startCli(context, ['status', output]).ended).stdout,
      /done, nothing is left/,
    );
  });

  test('with fail-fast, a busy member reports that it exited because another member died', async (context) => {
    const [survivor] = await endsOf(startPrograms(context, 'fail_fast', 2).members, [0, 3]);
    for (const text of [survivor?.stdout, survivor?.stderr])
      assert.match(
        text ?? '',
        /fail-fast mode stopped this member, because another member's program died/,
      );
  });

  test("creating a second Master prints a warning and fails the original Master's first collective", async (context) => {
    await endsOf(startPrograms(context, 'first_collective', null).members);
  });

  test('Master reports invalid options, accepts lists and warns about an item still held by an iterator', async (context) => {
    await endsOf(startPrograms(context, 'options', null).members);
  });
});

const PRELUDE = `import { existsSync, writeFileSync } from 'node:fs';
import { join } from ${JSON.stringify(join(repository, 'dist/library/index.js'))};
const place = { dir: 'job', output: 'out', create: true };
`;

const startScript = (context: TestContext, text: string) => {
  const root = temporaryDirectory(context);
  writeFileSync(join(root, 'program.mjs'), PRELUDE + text);
  return { root, members: [start(context, ['env', '-C', root, process.execPath, 'program.mjs'])] };
};

describe('programs in JavaScript', { concurrency: 2 }, () => {
  test('P-303: after a caught signal, a collective completes and the program exits without calling leave', async (context) => {
    const { root, members } = startScript(
      context,
      `process.on('SIGTERM', () => {});
      const member = await join(place);
      const stopping = new Promise((resolve) => member.onEvent((event) => event.type === 'stopping' && resolve()));
      for (const content of ['a', 'b']) await member.publish({ content });
      for await (const item of member) {
        writeFileSync('holds', '');
        await stopping;
        console.log(await item.complete());
      }
      console.log(await member.map([1], String).catch((error) => error.code));
      console.log(await member.gather('last'), (await member.ended).exitCode);`,
    );
    await awaitFiles(root, 'holds');
    signalAll(members, 'SIGTERM');
    assert.equal((await endsOf(members))[0]?.stdout, "published\nE_INTERRUPTED\n[ 'last' ] 75\n");
  });

  test('a message is delivered while its sender blocks the event loop, and exit(0) counts as a clean finish', async (context) => {
    const { root, members } = startScript(
      context,
      `const rank = Number(process.argv[2] ?? 0);
      if (rank === 0) (await import('node:child_process')).fork('program.mjs', ['1']);
      const member = await join({ ...place, size: 2, rank, failfast: true });
      const world = member.communicator();
      if (rank === 1) writeFileSync((await world.receive()).data, '');
      else {
        const sent = world.send(1, 0, 'arrived');
        while (!existsSync('arrived'));
        await sent;
      }
      await member.barrier();
      process.exit(0);`,
    );
    assert.match(
      (await endsOf(members))[0]?.stderr ?? '',
      /ignores the unknown option `failfast`; did you mean `failFast`/,
    );
    assert.equal((await startCli(context, ['wait', join(root, 'out')]).ended).status, 0);
  });

  test('group errors point to the calling line, a second join warns, and a crash is reported as an interruption', async (context) => {
    const { root, members } = startScript(
      context,
      `const [first, second] = [await join(place), await join(place)];
      const world = first.communicator();
      const print = (error) => console.log(/program\\.mjs:(\\d+)/.exec(error.stack)?.[1]);
      await world.receive({}, { deadlineMs: 1 }).catch(print);
      await first.barrier({ deadlineMs: 1 }).catch(print);
      await first.call(7, 'none', {}).catch(print);
      await world.send('0'.repeat(32), 0, null).catch(print);
      throw new Error('a crash');`,
    );
    const [ended] = await endsOf(members, [1]);
    assert.equal(ended?.stdout, '7\n8\n9\n10\n');
    assert.match(ended?.stderr ?? '', /SecondMemberWarning: this process has joined .+ twice/);
    const run = (...words: string[]) => startCli(context, [...words, join(root, 'out')]).ended;
    const waited = await run('wait');
    assert.equal(waited.status, 75);
    assert.match(waited.stderr, /stopped before their programs finished/);
    assert.equal((await run('gc', '--yes')).status, 0);
    assert.match((await run('status')).stdout, /interrupted/);
  });
});
