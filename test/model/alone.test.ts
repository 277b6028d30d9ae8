/**
 * Tests that a lone master never waits for peers. Uses virtual time, so the machine's speed does
 * not matter.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from '../../src/testing/sim/index.ts';
import { outcomeOf, startMaster } from './cluster.ts';

const COMMAND_MS = 100;
const ITEMS = 4;
/**
 * The time allowed for simulated file and pipe operations. It is below the shortest polling
 * interval, 25 ms.
 */
const ROOM_MS = 20;

test('a single master exits as soon as its last result is published', (context) =>
  simulate({ seed: 11, clients: 1 }, async (world) => {
    for (let item = 0; item < ITEMS; item += 1)
      world.files.put(`input/${item}`, Buffer.from([item]));
    let begunAtMs: number | null = null;
    let lastAtMs = 0;
    const started = startMaster(world, {
      client: 0,
      command: () => {
        begunAtMs ??= world.now;
        lastAtMs = world.now;
        return { durationMs: COMMAND_MS };
      },
      options: { size: 1, feedback: false },
    });
    const { exitCode } = outcomeOf(await started.exit);
    assert.equal(exitCode, 0);
    const restMs = world.now - lastAtMs - COMMAND_MS;
    context.diagnostic(`first command at ${begunAtMs} ms, end ${restMs} ms after the last one`);
    assert.ok(restMs <= ROOM_MS, `${restMs} ms from the last command to the end`);
  }));
