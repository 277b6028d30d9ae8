/**
 * The test runner's standard report, with CPU times added before the summary. If
 * FLOCKSTEP_TEST_SKIPS names a file of allowed reasons, the run fails when a test or suite is
 * skipped for any other reason. It then also fails when a tag in test/gate.ts selects no test.
 */
import { readFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { spec, type TestEvent } from 'node:test/reporters';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { withSourcePositions } from '../../src/host/process/stack-traces.ts';
import { costTables, descendantSeconds, machineSeconds, type Cost } from './costs.ts';
import type { Selection } from './sets.ts';

const compiled = fileURLToPath(new URL('..', import.meta.url));
const nameOf = (file = ''): string => relative(compiled, file).replace(/\.test\.js$/, '');

async function* withCosts(events: AsyncIterable<TestEvent>): AsyncGenerator<TestEvent> {
  const costs: Cost[] = [];
  const machineBefore = machineSeconds();
  let before = descendantSeconds();
  for await (const event of events) {
    // The runner reports each file as a test with the file's name, once its process has ended.
    if (event.type === 'test:complete' && resolve(event.data.name) === event.data.file) {
      const { file, details } = event.data;
      const now = descendantSeconds();
      costs.push({
        name: nameOf(file),
        processorS: now - before,
        wallS: details.duration_ms / 1000,
      });
      before = now;
    }
    // The `test:plan` event for the whole run comes last, just before the summary.
    if (event.type === 'test:plan' && event.data.nesting === 0) {
      const wallS = process.uptime();
      const totals = [
        { name: 'all files', processorS: descendantSeconds(), wallS },
        { name: 'the whole machine', processorS: machineSeconds() - machineBefore, wallS },
      ];
      for (const message of costTables(costs, totals))
        yield { type: 'test:diagnostic', data: { nesting: 0, message } };
    }
    yield event;
  }
}

/**
 * Maps the positions in failures to the TypeScript source. `--enable-source-maps` would slow down
 * every test.
 */
const inSource = (event: TestEvent): TestEvent => {
  if (event.type === 'test:stderr')
    return { ...event, data: { ...event.data, message: withSourcePositions(event.data.message) } };
  if (event.type !== 'test:fail') return event;
  const { data } = event;
  const errors = new Set<unknown>([data.details.error]);
  for (const error of errors) {
    if (!(error instanceof Error)) continue;
    Object.defineProperty(error, 'stack', { value: withSourcePositions(error.stack ?? '') });
    errors.add(error.cause);
  }
  const position = `${pathToFileURL(data.file ?? '').href}:${data.line}:${data.column}`;
  const [, file, line, column] = /^(.*\.ts):(\d+):(\d+)$/.exec(withSourcePositions(position)) ?? [];
  if (file === undefined) return event;
  return { ...event, data: { ...data, file, line: Number(line), column: Number(column) } };
};

interface Reported {
  readonly name: string;
  /** The module that defines the test, which may be a helper of the test file. */
  readonly file?: string | undefined;
  readonly skip?: string | boolean | undefined;
}

const unexpectedSkips = (tests: readonly Reported[], reasons: readonly string[]): string[] =>
  tests
    .filter(({ skip = false }) => skip !== false && !reasons.includes(String(skip)))
    .map(({ file, name, skip }) => `✖ unexpected skip in ${nameOf(file)}: ${name} # ${skip}\n`);

/**
 * Reports tags that select no test. Without this check, a file that lost its tags would silently
 * drop out of the tests that test/gate.ts selects.
 */
export const unusedTags = (tests: readonly Reported[], selection: Selection): string[] =>
  [...selection].flatMap(([testFile, tags]) => {
    const candidates = tests.filter(
      ({ file = '', skip = false }) =>
        skip === false && (nameOf(file) === testFile || !file.endsWith('.test.js')),
    );
    return tags
      .filter((tag) => !candidates.some(({ name }) => name.includes(tag)))
      .map((tag) => `✖ no test that has run in ${testFile} has the tag ${tag}\n`);
  });

export default async function* report(
  events: AsyncIterable<TestEvent>,
  { selection = new Map() }: { readonly selection?: Selection },
): AsyncGenerator<string> {
  const tests: Reported[] = [];
  const note = (event: TestEvent): TestEvent => {
    if (event.type === 'test:pass' || event.type === 'test:fail') tests.push(event.data);
    return event;
  };
  yield* Readable.from(withCosts(events)).map(note).map(inSource).compose(new spec());
  const list = process.env['FLOCKSTEP_TEST_SKIPS'];
  if (list === undefined) return;
  const reasons = readFileSync(list, 'utf8').split('\n');
  const failures = [...unexpectedSkips(tests, reasons), ...unusedTags(tests, selection)];
  if (failures.length > 0) process.exitCode = 1;
  yield* failures;
}
