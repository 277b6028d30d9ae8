/**
 * Tests the state machine for adding a master's inputs to the job: when this import is in progress,
 * and when it counts as complete.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NO_SCANS, stepScans, type ScanEvent } from '../../../src/runner/master/rules/scans.ts';
import {
  NEW_IMPORT,
  awaitsOthers,
  mayAddInputs,
  needsNames,
  stepImport,
  type ImportEvent,
  type ImportState,
} from '../../../src/runner/scheduler/rules/import.ts';

const BEGAN: ImportEvent = { kind: 'scan-began' };
const SHARE: ImportEvent = { kind: 'share-scanned', share: { rank: 0, size: 2 } };
const ENDED: ImportEvent = { kind: 'scan-ended' };
const SECOND: ImportEvent = { kind: 'second-scan-began' };
const COUNTING: ImportEvent = { kind: 'counting-began' };
const REPORTED: ImportEvent = { kind: 'reported' };
const END: ImportEvent = { kind: 'end' };

const after = (...events: ImportEvent[]): ImportState => events.reduce(stepImport, NEW_IMPORT);

test('P-155: a master that scanned only its share of the inputs finishes adding inputs only after a second scan', () => {
  const events = [BEGAN, SHARE, ENDED, SECOND, COUNTING, ENDED, REPORTED];
  const states = events.map((_, index) => after(...events.slice(0, index + 1)));
  assert.deepEqual(states.map(mayAddInputs), [true, true, true, true, true, false, false]);
  assert.deepEqual(states.map(awaitsOthers), [false, false, true, false, false, false, false]);
  assert.deepEqual(states.map(needsNames), [false, false, false, false, true, true, false]);
  assert.equal(
    states.findIndex(({ report }) => report === 'made'),
    events.indexOf(REPORTED),
  );
});

test('a master that scanned all of the inputs itself needs no second scan', () => {
  assert.equal(mayAddInputs(after(BEGAN, ENDED)), false);
  assert.throws(() => after(BEGAN, ENDED, SECOND));
});

test("a master that takes over a dropped master's inputs is still adding inputs after its earlier scan ends", () => {
  const both = [BEGAN, SHARE, ENDED, SECOND, BEGAN];
  assert.equal(mayAddInputs(after(...both, ENDED)), true);
  assert.equal(awaitsOthers(after(...both, SHARE, ENDED)), false);
  assert.equal(awaitsOthers(after(...both, SHARE, ENDED, ENDED)), true);
});

test("a master that stops adding inputs waits for its own scans to end, but not for other masters' scans", () => {
  assert.equal(mayAddInputs(after(BEGAN, END)), true);
  assert.equal(mayAddInputs(after(BEGAN, END, SHARE, ENDED)), false);
  assert.equal(needsNames(after(BEGAN, SHARE, ENDED, SECOND, END, COUNTING)), false);
});

test('with --watch, an idle scan counts as complete, and the input count is printed again only if new inputs are found', () => {
  const idle: ImportEvent = { kind: 'watch', watch: 'idle' };
  assert.equal(mayAddInputs(after(BEGAN, idle)), false);
  assert.equal(mayAddInputs(after(BEGAN, idle, { kind: 'watch', watch: 'active' })), true);
  assert.equal(after(BEGAN, { kind: 'paused', hasFound: false }).report, 'made');
  assert.equal(after(BEGAN, REPORTED, { kind: 'paused', hasFound: true }).report, 'due');
});

const kindAfter = (...events: ScanEvent[]): string => events.reduce(stepScans, NO_SCANS).kind;

test('a master counts its inputs as all added once every requested input scan has completed', () => {
  assert.equal(kindAfter(), 'unbegun');
  assert.equal(kindAfter('requested', 'completed'), 'imported');
  assert.equal(kindAfter('requested', 'completed', 'requested'), 'scanning');
  assert.equal(kindAfter('requested', 'requested', 'completed'), 'scanning');
  assert.equal(kindAfter('requested', 'requested', 'completed', 'completed'), 'imported');
  assert.throws(() => kindAfter('completed'));
});

test('after abandoning an input scan, a master does not count its inputs as all added, even if a later scan succeeds', () => {
  assert.equal(kindAfter('requested', 'requested', 'abandoned', 'completed'), 'abandoned');
  assert.equal(kindAfter('requested', 'abandoned', 'requested', 'completed'), 'abandoned');
});
