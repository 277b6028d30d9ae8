/**
 * The runner's own report, with the slowest files before its summary. If FLOCKSTEP_TEST_SKIPS names a
 * file of reasons, a test or suite that is skipped for any other reason fails the run.
 */
import { readFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { spec, type TestEvent } from 'node:test/reporters';
import { fileURLToPath } from 'node:url';
import { amount } from './long.ts';

const SLOWEST_SHOWN = amount('FLOCKSTEP_TEST_SLOWEST', 20, 20);

const compiled = fileURLToPath(new URL('..', import.meta.url));
const nameOf = (file = ''): string => relative(compiled, file).replace(/\.test\.js$/, '');

interface Cost {
  readonly name: string;
  readonly processorS: number;
  readonly wallS: number;
}

/** Of the descendants that have ended and were waited for (proc(5): cutime, cstime). */
const processorSeconds = (): number => {
  const [, afterName = ''] = readFileSync('/proc/self/stat', 'utf8').split(') ');
  const fields = afterName.split(' ');
  return (Number(fields[13]) + Number(fields[14])) / 100;
};

const tableOf = (costs: readonly Cost[]): string[] => {
  const slowest = costs.toSorted((a, b) => b.wallS - a.wallS).slice(0, SLOWEST_SHOWN);
  const total = { name: 'the whole run', processorS: processorSeconds(), wallS: process.uptime() };
  const cell = (seconds: number): string => seconds.toFixed(1).padStart(11);
  return [
    '     wall s processor s  slowest files',
    ...[...slowest, total].map((it) => `${cell(it.wallS)} ${cell(it.processorS)}  ${it.name}`),
  ];
};

async function* withCosts(events: AsyncIterable<TestEvent>): AsyncGenerator<TestEvent> {
  const costs: Cost[] = [];
  let before = processorSeconds();
  for await (const event of events) {
    // The runner reports each file as a test with the file's name, once its process has ended.
    if (event.type === 'test:complete' && resolve(event.data.name) === event.data.file) {
      const { file, details } = event.data;
      const now = processorSeconds();
      costs.push({
        name: nameOf(file),
        processorS: now - before,
        wallS: details.duration_ms / 1000,
      });
      before = now;
    }
    // The plan of the whole run comes last, just before the summary.
    if (event.type === 'test:plan' && event.data.nesting === 0)
      for (const message of tableOf(costs))
        yield { type: 'test:diagnostic', data: { nesting: 0, message } };
    yield event;
  }
}

export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const list = process.env['FLOCKSTEP_TEST_SKIPS'];
  const expected = list === undefined ? null : readFileSync(list, 'utf8').split('\n');
  const unexpected: string[] = [];
  const noteSkip = (event: TestEvent): TestEvent => {
    if (expected !== null && event.type === 'test:pass') {
      const { skip = false, file, name } = event.data;
      if (skip !== false && !expected.includes(String(skip)))
        unexpected.push(`✖ unexpected skip in ${nameOf(file)}: ${name} # ${skip}\n`);
    }
    return event;
  };
  yield* Readable.from(withCosts(events)).map(noteSkip).compose(new spec());
  if (unexpected.length > 0) process.exitCode = 1;
  yield* unexpected;
}
