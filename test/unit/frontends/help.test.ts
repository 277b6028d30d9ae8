/** Tests that help, run summaries and errors fit a terminal of 80 columns and 24 lines. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EXIT_STATUSES } from '../../../src/frontends/terminal/exit-statuses.ts';
import {
  groupFlags,
  FLAGS,
  type FlagName,
  type FlagSpec,
} from '../../../src/library/options/flags.ts';
import { helpFor } from '../../../src/frontends/cli/help/help.ts';
import { COMMANDS } from '../../../src/library/options/table.ts';
import { errorText } from '../../../src/frontends/terminal/output.ts';
import { ERRORS, FlockstepError, type ErrorCode } from '../../../src/base/errors/errors.ts';
import type { Report } from '../../../src/base/records/generated/report.ts';
import { textReport } from '../../../src/display/text/report-text.ts';
import { splitCommandLine } from '../../../src/library/options/arguments.ts';

const COLUMNS = 80;
const LINES = 24;

const fits = (text: string, what: string): void => {
  const lines = text.trimEnd().split('\n');
  const longest = lines.toSorted((a, b) => b.length - a.length)[0] ?? '';
  assert.ok(lines.length <= LINES, `${what} has ${lines.length} lines:\n${text}`);
  assert.ok(longest.length <= COLUMNS, `${what} has ${longest.length} columns: ${longest}`);
};

test("the main help and every command's help fit an 80x24 terminal", () => {
  fits(helpFor({ command: null, isWhole: false }, undefined), 'flockstep --help');
  for (const command of COMMANDS) {
    const text = helpFor({ command, isWhole: false }, undefined);
    fits(text, `flockstep ${command.name} --help`);
    assert.match(text, /^Examples:\n {2}\S/m, command.name);
  }
});

test('short help explains {} and {out}, and describes the commands that end a job or wait for it', () => {
  for (const command of COMMANDS.filter(({ takesCommand }) => takesCommand))
    assert.match(
      helpFor({ command, isWhole: false }, undefined),
      /\{\} is .* \{out\} /,
      command.name,
    );
  const overview = helpFor({ command: null, isWhole: false }, undefined);
  for (const name of ['wait', 'stop', 'cancel'])
    assert.match(overview, new RegExp(`^ {2}${name} +\\S`, 'm'));
});

test('help with --all names every option of every command, in groups', () => {
  for (const command of COMMANDS) {
    const text = helpFor({ command, isWhole: true }, undefined);
    for (const name of command.flags)
      if ((FLAGS[name] as FlagSpec).hidden !== true && name !== command.hides)
        assert.match(
          text,
          new RegExp(`^ {2}(-\\w, )?--${name}( |$)`, 'm'),
          `${command.name} --${name}`,
        );
  }
  const run = helpFor({ command: COMMANDS[0] ?? null, isWhole: true }, 60);
  for (const title of ['Inputs', 'Parameters', 'Results', 'Failures and running again'])
    assert.match(run, new RegExp(`^${title}:$`, 'm'));
  const everything = groupFlags(Object.keys(FLAGS) as FlagName[]).flatMap(({ flags }) => flags);
  assert.equal(new Set(everything).size, everything.length, 'each once');
  const overview = helpFor({ command: null, isWhole: true }, undefined);
  for (const { name } of COMMANDS) assert.match(overview, new RegExp(`^ {2}${name} `, 'm'));
  for (const { code } of EXIT_STATUSES) assert.match(overview, new RegExp(`^ {2}${code} `, 'm'));
});

const helpOf = (line: string): string => {
  const request = splitCommandLine(line.split(' '));
  assert.ok(request.kind === 'help', line);
  return helpFor(request, undefined);
};

test('each option appears under exactly one help subject', () => {
  const optionsIn = (text: string): string[] => text.match(/^ {2}(?:-\w, )?--[\w-]+/gm) ?? [];
  for (const name of ['run', 'explore', 'master', 'submit', 'agent']) {
    const short = helpOf(`${name} --help`);
    const subjects = short.split('Subjects:')[1]?.match(/\w+/g) ?? [];
    const found = subjects.flatMap((subject) => optionsIn(helpOf(`${name} --help ${subject}`)));
    assert.deepEqual(found.toSorted(), optionsIn(helpOf(`${name} --help --all`)).toSorted());
    assert.equal(helpOf(`help ${name} failures`), helpOf(`${name} -h Failures`));
    assert.equal(helpOf(`help ${name} unknown`), short);
  }
});

test('help lists the options that cannot be set through environment variables', () => {
  assert.match(helpOf('run --help --all'), /Each option except [^(]*--export/);
  assert.match(helpOf('results --help --all'), /Each option can also be set/);
});

const REPORT: Report = {
  schema: 'flockstep-report-v1',
  exitCode: 0,
  error: null,
  rank: 0,
  run: 'r',
  view: 1,
  epoch: 'e'.repeat(64),
  resumed: false,
  masters: 500,
  clients: 500,
  verified: true,
  syntheticTopology: false,
  generation: '1',
  transcript: '',
  scope: '',
  items: 1_000_000,
  published: 1_000_000,
  failed: 0,
  remaining: 0,
  failedItems: [],
  refusedInputs: [],
  attempts: 1_000_000,
  staleRefused: 0,
  duplicatesRefused: 0,
  perMaster: [],
  quiescence: null,
  renewals: null,
  elapsedSeconds: 1_000_000,
};

const CONTEXT = { colour: false, output: 'flockstep-out', logsOptions: ['flockstep-out'] };

test('a report that ends with a usage error refers to the help of its command', () => {
  const report: Report = { ...REPORT, exitCode: 2, error: { code: 'E_USAGE', message: 'wrong' } };
  assert.match(
    textReport(report, { ...CONTEXT, commandName: 'explore' }),
    /`flockstep explore --help`/,
  );
  assert.match(textReport(report, CONTEXT), /`flockstep --help`/);
});

test('the final report and every error message fit an 80x24 terminal', () => {
  const long = 'a directory with a long name/'.repeat(9);
  const failedItems = Array.from({ length: 100 }, (_, index) => ({
    item: String(index).padStart(64, 'f'),
    name: `${long}${index}.txt`,
    reason: 'exit status 3',
  }));
  const refusedInputs = failedItems.map(({ name }) => ({ name, reason: 'does not exist' }));
  const said = { message: 'something is wrong '.repeat(9), values: [] };
  const messages = new Map(failedItems.map(({ item }) => [item, said]));
  const failed: Report = { ...REPORT, exitCode: 1, published: 999_000, failed: 1000, failedItems };
  const context = { ...CONTEXT, messages, columns: COLUMNS };
  fits(textReport(REPORT, context), 'the report of a job that is done');
  fits(textReport({ ...failed, refusedInputs }, context), 'the report of failed items');
  const codes = Object.keys(ERRORS) as ErrorCode[];
  for (const code of codes) {
    const { exitCode, cause } = ERRORS[code];
    fits(errorText(new FlockstepError(code, cause), 'run', COLUMNS), code);
    const error = { code, message: `${cause} ${cause}` };
    fits(textReport({ ...failed, exitCode, error }, context), `a report that ends with ${code}`);
  }
  const unnamed = EXIT_STATUSES.filter(
    ({ code }) => !codes.some((name) => ERRORS[name].exitCode === code),
  );
  assert.deepEqual(
    unnamed.map(({ code }) => code),
    [137, 73, 72, 66, 0],
    'statuses without an error',
  );
});
