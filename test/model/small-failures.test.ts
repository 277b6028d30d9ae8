/**
 * Tests that local failures do not spread to the rest of a job: inputs that kill their masters, and
 * a host on which every command fails.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import {
  simulate,
  type SimulatedCommand,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { outcomeOf, startMaster, type Started } from './cluster.ts';
import { outcomesOf } from '../support/simulated.ts';

const OPTIONS: Partial<MasterOptions> = {
  feedback: false,
  command: ['program', '{}'],
  timeoutMs: 0,
  renewIntervalMs: 0,
};

interface Execution {
  readonly text: string;
  readonly master: number;
  readonly beganMs: number;
  endedMs: number;
}

class Stage {
  readonly world: SimulatedWorld;
  readonly executions: Execution[] = [];
  readonly masters: Started[] = [];

  constructor(world: SimulatedWorld, inputs: readonly string[]) {
    this.world = world;
    for (const [index, text] of inputs.entries())
      world.files.put(`input/${index}`, Buffer.from(text));
  }

  start(options: Partial<MasterOptions>, command: SimulatedCommand, workers = 4): Started {
    const master = this.masters.length;
    const started = startMaster(this.world, {
      client: master % this.world.clients.length,
      workers,
      options: { ...OPTIONS, ...options },
      command: (input, assignment) => {
        const text = Buffer.from(input).toString('utf8');
        const beganMs = this.world.now;
        const result = command(input, assignment);
        const endedMs = beganMs + (result.durationMs ?? 1);
        this.executions.push({ text, master, beganMs, endedMs });
        if (text.startsWith('deadly')) void this.die(started, beganMs);
        return result;
      },
    });
    this.masters.push(started);
    return started;
  }

  private async die({ master }: Started, beganMs: number): Promise<void> {
    await this.world.sleep(50);
    const index = this.masters.findIndex((each) => each.master === master);
    for (const execution of this.executions)
      if (execution.master === index && execution.endedMs > beganMs + 50)
        execution.endedMs = beganMs + 50;
    master.kill();
  }

  of(text: string): Execution[] {
    return this.executions.filter((execution) => execution.text === text);
  }

  /** Returns the executions that overlapped with `one` on the same master. */
  beside(one: Execution): Execution[] {
    return this.executions.filter(
      (other) =>
        other !== one &&
        other.master === one.master &&
        other.beganMs < one.endedMs &&
        one.beganMs < other.endedMs,
    );
  }
}

const innocents = Array.from({ length: 40 }, (_, index) => `innocent ${index}`);
const patient: SimulatedCommand = (input) =>
  Buffer.from(input).toString('utf8').startsWith('deadly')
    ? { durationMs: Infinity }
    : { stdout: 'done', durationMs: 300 };

test('an item whose master has died twice runs in isolation, and fails only if it keeps killing masters', () =>
  simulate({ seed: 'others', clients: 3 }, async (world) => {
    const stage = new Stage(world, [...innocents.slice(0, 3), 'deadly', ...innocents.slice(3)]);
    const options = { size: 6, maxAttempts: 2 };
    for (let rank = 0; rank < 6; rank += 1) stage.start({ ...options, rank }, patient);
    const exits = await Promise.all(stage.masters.map(({ exit }) => exit));
    const survivors = exits.filter(({ kind }) => kind !== 'killed').map(outcomeOf);
    assert.equal(survivors.length, 2);
    for (const { exitCode, summary } of survivors) {
      assert.equal(exitCode, 1);
      assert.equal(summary?.done, innocents.length);
      assert.deepEqual(
        summary.failedItems.map(({ reason }) => reason),
        ['its master died 2 times'],
      );
    }
    const company = stage.of('deadly').map((execution) => stage.beside(execution).length);
    assert.equal(company.length, 4);
    assert.deepEqual(company.slice(2), [0, 0]);
  }));

test('a master runs nothing else alongside an item whose two previous masters died', () =>
  simulate({ seed: 'beside', clients: 3 }, async (world) => {
    const names = Array.from({ length: 12 }, (_, index) => `${index}`);
    const stage = new Stage(world, names);
    const command: SimulatedCommand = (input) => {
      const text = Buffer.from(input).toString('utf8');
      if (text.startsWith('child')) return { durationMs: 700 };
      // Produce more children than a single master has workers.
      const children = ['a', 'b', 'c', 'd'].map((name) => [name, `child ${name} of ${text}`]);
      return { durationMs: 5_000 + 900 * Number(text), files: Object.fromEntries(children) };
    };
    const options = { feedback: true, command: ['program', '{}', '{out}'], size: 4 };
    for (const rank of [0, 1, 2, 3]) stage.start({ ...options, rank }, command, 2);
    while (stage.executions.filter(({ master }) => master === 3).length < 2) await world.sleep(100);
    stage.masters[3]?.master.kill();
    const [lost] = stage.executions.filter(({ master }) => master === 3);
    assert.ok(lost !== undefined);
    while (stage.of(lost.text).length < 2) await world.sleep(100);
    const second = stage.of(lost.text)[1]?.master ?? -1;
    stage.masters[second]?.master.kill();
    for (const [master, { exit }] of stage.masters.entries())
      if (master !== 3 && master !== second)
        assert.equal(outcomeOf(await exit).summary?.done, 5 * names.length);
    const again = stage.of(lost.text)[2];
    assert.ok(again !== undefined);
    assert.deepEqual(stage.beside(again), []);
  }));

test('the job finishes although its only master dies repeatedly', () =>
  simulate({ seed: 'alone', clients: 1 }, async (world) => {
    const stage = new Stage(world, ['deadly 1', ...innocents.slice(0, 6), 'deadly 2']);
    const options = { size: 1, maxAttempts: 3 };
    let last = await stage.start(options, patient).exit;
    while (last.kind === 'killed' && stage.masters.length < 12)
      last = await stage.start(options, patient).exit;
    const { exitCode, summary } = outcomeOf(last);
    assert.equal(exitCode, 1);
    assert.deepEqual([summary?.done, summary?.failed], [6, 2]);
    for (const { reason } of summary?.failedItems ?? [])
      assert.equal(reason, 'its master died 3 times');
    // Each of the two deadly items kills three masters. Each may also have been leased to a master
    // that the other deadly item killed.
    assert.ok(stage.masters.length <= 2 + 3 + 3 + 1, `${stage.masters.length} masters`);
  }));

const missing: SimulatedCommand = () => ({
  exitStatus: 127,
  durationMs: 5,
  stderr: 'sh: 1:\nprogram: not found\n',
});

test('a master whose host lacks the program reports this and backs off without failing any item', () =>
  simulate({ seed: 'one', clients: 3 }, async (world) => {
    const stage = new Stage(world, innocents);
    const options = { size: 3, maxAttempts: 2 };
    for (const rank of [0, 1, 2]) stage.start({ ...options, rank }, rank === 1 ? missing : patient);
    const outcomes = await outcomesOf(stage.masters);
    assert.deepEqual(
      outcomes.map(({ exitCode, summary }) => [exitCode, summary?.done]),
      outcomes.map(() => [0, innocents.length]),
    );
    const attempts = stage.executions.filter(({ master }) => master === 1);
    assert.ok(attempts.length >= 5 && attempts.length <= 20, `${attempts.length} attempts`);
    // Each item that failed on the broken host was retried on another one.
    for (const { text } of attempts) assert.notEqual(stage.of(text)[1]?.master, 1);
    const said = stage.masters.map(({ events }) => events.filter(({ kind }) => kind === 'resting'));
    assert.deepEqual(
      said.map((events) => events.length),
      [0, 1, 0],
    );
    const [resting] = said[1] ?? [];
    assert.ok(resting?.kind === 'resting');
    assert.deepEqual([resting.reason, resting.said], ['exit status 127', 'program: not found']);
  }));

test('items fail promptly if the program is missing on every host', () =>
  simulate({ seed: 'all', clients: 3 }, async (world) => {
    const stage = new Stage(world, innocents);
    for (const rank of [0, 1, 2]) stage.start({ size: 3, maxAttempts: 3, rank }, missing);
    const outcomes = await outcomesOf(stage.masters);
    for (const { exitCode, summary } of outcomes)
      assert.deepEqual([exitCode, summary?.failed], [1, innocents.length]);
    assert.equal(stage.executions.length, 3 * innocents.length);
    assert.ok(world.now < 60_000, `${world.now} ms`);
  }));

test('a retry waits only a limited time for a different master to become free', () =>
  simulate({ seed: 'busy', clients: 2 }, async (world) => {
    const stage = new Stage(world, ['long', 'bad']);
    const command: SimulatedCommand = (input) =>
      Buffer.from(input).toString('utf8') === 'long'
        ? { stdout: 'done', durationMs: 300_000 }
        : { exitStatus: 3, durationMs: 5 };
    for (const rank of [0, 1]) stage.start({ size: 2, maxAttempts: 3, rank }, command, 1);
    const outcomes = await outcomesOf(stage.masters);
    assert.deepEqual([outcomes[0]?.summary?.done, outcomes[0]?.summary?.failed], [1, 1]);
    const bad = stage.of('bad');
    const [long] = stage.of('long');
    assert.equal(bad.length, 3);
    assert.ok(long !== undefined && (bad.at(-1)?.endedMs ?? Infinity) < long.endedMs);
  }));

test('--max-failures stops the job, which can be resumed', () =>
  simulate({ seed: 'limit', clients: 2 }, async (world) => {
    const stage = new Stage(world, innocents);
    const options = { size: 2, maxAttempts: 1 };
    const limited = { ...options, maxFailures: { percent: 50 } };
    for (const rank of [0, 1]) stage.start({ ...limited, rank }, missing, 1);
    const stopped = await outcomesOf(stage.masters);
    for (const { exitCode, error } of stopped) {
      assert.deepEqual([exitCode, error?.code], [75, 'E_FAILURES']);
      assert.match(error?.message ?? '', /exit status 127: program: not found/);
    }
    const failed = stopped[0]?.summary?.failed ?? 0;
    assert.ok(failed >= 20 && failed < innocents.length, `${failed} failed`);
    const again = [0, 1].map((rank) =>
      stage.start({ ...limited, run: 'again', retryFailed: true, rank }, patient),
    );
    for (const { exitCode, summary } of await outcomesOf(again))
      assert.deepEqual([exitCode, summary?.done], [0, innocents.length]);
  }));
