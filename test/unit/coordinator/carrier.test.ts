import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  COMPARISON_FRAMES,
  WRITE_MODE_LATE_MS,
  COMPARISON_WINDOW_MS,
  writeModeReport,
  chooseWriteMode,
  recordRead,
  NO_MEASUREMENT,
  type WriteMode,
  type WriteModeMeasurement,
  type SingleWriteMode,
} from '../../../src/coordinator/members/rules/write-mode.ts';

/** Records an instantaneous read of a peer's state in one write mode (`--carrier`). */
const look = (
  sight: WriteModeMeasurement,
  way: SingleWriteMode,
  sequence: number,
  atMs: number,
  uses: WriteMode = 'both',
): WriteModeMeasurement => recordRead(sight, { way, beganMs: atMs, endedMs: atMs, sequence, uses });

/**
 * A measurement in which each frame (one write of a peer's state) appears in both write modes in
 * the same poll, ten times a second.
 */
const seenBothWays = (frames: number, stepMs = 100): WriteModeMeasurement => {
  let sight = NO_MEASUREMENT;
  for (let frame = 1; frame <= frames; frame++)
    for (const way of ['in-place', 'fresh-name'] as const)
      sight = look(sight, way, frame, frame * stepMs);
  return sight;
};

describe('the write mode that a reader recommends (P-16)', () => {
  it("a register's reader recommends neither in-place writes nor new files until it has enough measurements", () => {
    assert.equal(writeModeReport([], 0), 'unknown');
    const sight = seenBothWays(COMPARISON_FRAMES);
    assert.equal(writeModeReport([sight], 100 + COMPARISON_WINDOW_MS - 1), 'unknown');
    assert.equal(writeModeReport([sight], 100 + COMPARISON_WINDOW_MS), 'either');
    assert.equal(writeModeReport([seenBothWays(COMPARISON_FRAMES - 1)], 10_000), 'unknown');
    assert.equal(
      writeModeReport([sight, NO_MEASUREMENT], 10_000),
      'unknown',
      'of each of the others',
    );
  });

  it("a register's reader recommends a new file per frame when in-place writes become visible late", () => {
    let sight = look(look(NO_MEASUREMENT, 'in-place', 1, 0), 'fresh-name', 1, 0);
    sight = look(sight, 'fresh-name', 2, 10);
    sight = look(sight, 'in-place', 1, 10 + WRITE_MODE_LATE_MS - 1);
    assert.equal(writeModeReport([sight], 200), 'unknown');
    sight = look(sight, 'in-place', 1, 10 + WRITE_MODE_LATE_MS);
    assert.equal(writeModeReport([sight], 200), 'fresh-name');
    assert.equal(writeModeReport([seenBothWays(20), sight], 9_000), 'fresh-name', 'one is enough');
  });

  it("a register's reader recommends in-place writes when newly created files become visible late", () => {
    let sight = look(look(NO_MEASUREMENT, 'in-place', 1, 0), 'fresh-name', 1, 0);
    sight = look(sight, 'in-place', 2, 10);
    sight = look(sight, 'fresh-name', 1, 500);
    assert.equal(
      writeModeReport([sight], 500),
      'unknown',
      'the name of 2 may not have been made yet',
    );
    sight = look(sight, 'in-place', 3, 510);
    sight = look(sight, 'fresh-name', 1, 510 + WRITE_MODE_LATE_MS);
    assert.equal(writeModeReport([sight], 700), 'in-place');
  });

  it("a register's reader that is suspended between two polls does not conclude that writes become visible late", () => {
    let sight = look(look(NO_MEASUREMENT, 'in-place', 1, 0), 'fresh-name', 2, 0);
    // The reader is suspended for ten seconds, and then sees the frame on its first poll.
    sight = look(sight, 'in-place', 2, 10_000);
    sight = look(sight, 'fresh-name', 2, 10_000);
    assert.equal(writeModeReport([sight], 10_001), 'unknown');
  });

  it('a hung read of a register is not taken as evidence that in-place writes become visible late', () => {
    let sight = look(look(NO_MEASUREMENT, 'in-place', 1, 0), 'fresh-name', 2, 0);
    const hung = { beganMs: 1, endedMs: 9_000, sequence: 1, uses: 'both' as const };
    sight = recordRead(sight, { ...hung, way: 'in-place' });
    assert.equal(writeModeReport([sight], 9_000), 'unknown');
  });

  it('frames written only to new files are not taken as evidence that in-place register writes become visible late', () => {
    let sight = look(look(NO_MEASUREMENT, 'in-place', 1, 0), 'fresh-name', 1, 0);
    sight = look(sight, 'fresh-name', 9, 10, 'fresh-name');
    sight = look(sight, 'in-place', 1, 900);
    assert.equal(writeModeReport([sight], 900), 'unknown');
  });

  it("if in-place writes and new files both become visible late, a register's reader recommends the faster of the two", () => {
    let sight = look(look(NO_MEASUREMENT, 'in-place', 1, 0), 'fresh-name', 2, 0);
    sight = look(sight, 'in-place', 1, 900);
    sight = look(sight, 'in-place', 2, 950);
    assert.equal(writeModeReport([sight], 950), 'fresh-name');
    sight = look(sight, 'in-place', 3, 960);
    sight = look(sight, 'fresh-name', 2, 1_200);
    assert.equal(writeModeReport([sight], 1_200), 'fresh-name');
    sight = look(sight, 'in-place', 4, 1_300);
    sight = look(sight, 'fresh-name', 2, 9_000);
    assert.equal(writeModeReport([sight], 9_000), 'in-place', 'fresh names have gone blind since');
  });
});

describe('the write mode that a writer chooses (P-17)', () => {
  const known = { elsewhere: 1, readsQuickly: false };

  it('a master writes its register only in place if all readers share its client', () => {
    for (const readsQuickly of [true, false])
      assert.equal(
        chooseWriteMode({ elsewhere: 0, readsQuickly, reports: ['unknown'] }),
        'in-place',
      );
  });

  it('on a remote file system, a master writes frames both in place and to new files until the clients are known', () => {
    assert.equal(chooseWriteMode({ elsewhere: null, readsQuickly: false, reports: [] }), 'both');
    assert.equal(chooseWriteMode({ elsewhere: null, readsQuickly: true, reports: [] }), 'in-place');
  });

  it('a master writes frames both in place and to new files until all readers report, then picks the way that suits them all', () => {
    const uses = (...words: Parameters<typeof carrierChoice>[0]) => carrierChoice(words);
    const carrierChoice = (words: Parameters<typeof chooseWriteMode>[0]['reports']): WriteMode =>
      chooseWriteMode({ ...known, reports: words });
    assert.equal(uses('unknown'), 'both');
    assert.equal(uses('fresh-name', 'unknown'), 'both');
    assert.equal(uses('either', 'either'), 'in-place');
    assert.equal(uses('either', 'in-place'), 'in-place');
    assert.equal(uses('either', 'fresh-name'), 'fresh-name');
    assert.equal(uses('in-place', 'fresh-name'), 'both');
  });
});
