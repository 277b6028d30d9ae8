/**
 * Tests which output line is chosen as a failed program's message, and how failures are grouped by
 * cause.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { messageBeforeBacktrace } from '../../../src/base/strings/failure-message.ts';
import { FailureCauses, type GroupableFailure } from '../../../src/display/text/causes.ts';

/**
 * Sample output of runtimes that CI lacks. process/display/runtime-messages.test.ts tests the real
 * runtimes.
 */
const OUTPUTS: readonly (readonly [string, string])[] = [
  [
    'Error in fit(x) : \n  too few rows\nCalls: main -> fit\nExecution halted\n',
    'Error in fit(x) : too few rows',
  ],
  [
    'Error in `f()`:\n\u001b[33m!\u001b[39m no column\nBacktrace:\nExecution halted\n',
    'Error in `f()`: no column',
  ],
  ['Error in f() : handled\nError: no samples\nExecution halted\n', 'Error: no samples'],
  [
    'Exception in thread "main" java.lang.RuntimeException: step\n\tat P.main(P.java:6)\n' +
      'Caused by: java.io.IOException: disk\n\t... 1 more\n',
    'java.io.IOException: disk',
  ],
  ['java.io.EOFException\n\tat java.base/java.io.A.read(A.java:1)\n', 'java.io.EOFException'],
  [
    "\nthread 'main' (7) panicked at p.rs:1:13:\nbad input\n" +
      'note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace\n',
    'bad input',
  ],
  [
    "thread 'main' panicked at 'bad input', p.rs:1:13\n" +
      'note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace\n',
    "bad input', p.rs:1:13",
  ],
];

test("the error message is extracted from above a language runtime's backtrace", () => {
  for (const [output, message] of OUTPUTS) assert.equal(messageBeforeBacktrace(output), message);
});

test('no message is extracted if output follows the backtrace or nothing precedes it', () => {
  for (const [output] of OUTPUTS) assert.equal(messageBeforeBacktrace(`${output}gave up\n`), null);
  for (const output of ['', 'Execution halted\n', '\tat P.depth(P.java:2)\n'])
    assert.equal(messageBeforeBacktrace(output), null);
});

const causesOf = (failures: readonly Partial<GroupableFailure>[]): string[] => {
  const causes = new FailureCauses();
  const usual = { name: 'x', values: [], reason: 'exit status 1', finding: null, message: '' };
  const found = new Set(failures.map((each) => causes.add({ ...usual, ...each })));
  return Array.from(found, ({ text }) => text.replace('exit status 1: ', ''));
};

test('failure grouping ignores numbers, paths and IDs, but distinguishes exit statuses', () => {
  for (const [message, expected] of [
    ['line 12: cannot open /tmp/x 3/a.dat: No such file', 'line N: cannot open … …: No such file'],
    ['Segmentation fault at 0x7ffe12ab (core 0f3a9c1d2e)', 'Segmentation fault at N (core N)'],
    ['took 3.5 s of 1,000', 'took N s of N'],
    ["KeyError: 'run 17'", 'KeyError: …'],
  ] as const)
    assert.deepEqual(causesOf([{ message }]), [expected]);
  assert.equal(causesOf([{ reason: 'exit status 1' }, { reason: 'exit status 2' }]).length, 2);
  assert.equal(causesOf([{ message: 'no licence' }, { message: 'no memory' }]).length, 2);
});

test('failures that differ only in the item name are grouped under one cause', () => {
  const names = ['ann', 'file', 'b', '7', '1000', 's12', 'mols/x/', 'case-7.smt2'];
  const causesFor = (failure: (name: string) => Partial<GroupableFailure>): string[] =>
    causesOf(names.map((name) => ({ name, ...failure(name) })));
  assert.deepEqual(
    causesFor(() => ({ message: 'cannot open a file after 7 tries' })),
    ['cannot open a file after N tries'],
  );
  assert.deepEqual(
    causesFor((name) => ({ message: `cannot align '${name}'` })),
    ['cannot align …'],
  );
  assert.deepEqual(
    causesFor((name) => ({ message: `cannot align ${name} here` })),
    ['cannot align … here'],
  );
  assert.deepEqual(
    causesFor((name) => ({ reason: `has not made out/${name}.png` })),
    ['has not made …'],
  );
  const rows = ['liver', 'lung'].map((it) => ({ values: [it], message: `no ${it}_R1.fq` }));
  assert.deepEqual(causesOf(rows), ['no …_RN.fq']);
});
