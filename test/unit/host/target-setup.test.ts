/** Tests the arguments, environment variables and working directory that a target receives. */
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { test } from 'node:test';
import { isUnstarted } from '../../../src/runner/explore/rules/unstarted.ts';
import { withoutWrappers } from '../../../src/host/process/wrappers.ts';
import { campaignHints } from '../../../src/display/text/campaign.ts';
import { noResult } from '../../../src/runner/scheduler/attempt.ts';
import { splitWords } from '../../../src/base/strings/words.ts';
import {
  clearTargetDirectory,
  returnMovedFiles,
  targetDirectory,
} from '../../../src/host/workers/target-directory.ts';
import { withFormerVariables } from '../../../src/host/fuzzing/crashes/former-variables.ts';
import {
  asksForLeaks,
  crashVariables,
  sanitizerVariables,
} from '../../../src/host/fuzzing/crashes/sanitizer-options.ts';
import { temporaryDirectory } from '../../support/fs.ts';

test('splitWords honours quotes but performs no shell expansion', () => {
  for (const [text, words] of [
    [` a\t'b c'  "d 'e'" '' f"g h"i `, ['a', 'b c', "d 'e'", '', 'fg hi']],
    [String.raw`a\ b \'c "d\"e\\" 'f\' "\t"`, ['a b', "'c", 'd"e\\', 'f\\', '\\t']],
    [String.raw`-d \t $HOME * a;b #c`, ['-d', '\\t', '$HOME', '*', 'a;b', '#c']],
    ['', []],
    ["a 'b", null],
    [String.raw`"a\"`, null],
  ] as const)
    assert.deepEqual(splitWords(text), words, text);
});

test('the target is the first program after wrappers such as timeout and env', () => {
  for (const [line, target] of Object.entries({
    'timeout -k 5 90 /bin/cat -v {}': '/bin/cat -v {}',
    '/usr/bin/env -C /bin A=b nice -n 5 cat {}': 'cat {}',
    'setarch linux64 -R cat {}': 'cat {}',
    './objdump -d /bin/cat {}': './objdump -d /bin/cat {}',
    './timeout 1 {}': './timeout 1 {}',
  }))
    assert.equal(withoutWrappers(line.split(' ')).join(' '), target);
});

test('if all inputs have the same coverage, explore suggests checking the --coverage arguments', () => {
  const alike = { edges: 3, kept: 0, discarded: 9, imported: 0, crashes: 0, hangs: 0 };
  assert.match(campaignHints(alike, 1).join(' '), /not be reading its input.*--coverage/);
  assert.deepEqual(campaignHints({ ...alike, kept: 1 }, 1), []);
});

test('an executor that failed to start is distinguished from a target that exited with an error', () => {
  for (const [exitStatus, said, listed, expected] of [
    [127, '', [], true],
    [126, 'timeout: failed to run command', [], true],
    [1, "app: libc.so.6: version `GLIBC_2.34' not found (required by app)", [1], true],
    [0, 'app: error while loading shared libraries: libz3.so', [], true],
    [127, 'app: symbol lookup error: app: undefined symbol: _sym_initialize', [127], true],
    [1, 'bad input', [], false],
    [127, '', [127], false],
    [127, 'This is SymCC running with the QSYM backend', [], false],
  ] as const) {
    const stderrBase64 = Buffer.from(said).toString('base64');
    const result = { ...noResult({ item: '', token: 1 }, 1), exitStatus, stderrBase64 };
    assert.equal(isUnstarted(result, listed), expected, `${exitStatus} ${said}`);
  }
});

/** The options as the runtime of ASan reads them. */
const effective = (variables: Record<string, string>): Record<string, string> =>
  Object.fromEntries(
    ['ASAN', 'LSAN', 'UBSAN']
      .flatMap((name) => variables[`${name}_OPTIONS`]?.split(/[:, ]/) ?? [])
      .map((option) => option.split('=') as [string, string]),
  );

test("default sanitizer options never override the user's, even across variables", () => {
  const ASAN_OPTIONS = 'allocator_may_return_null=0,handle_segv=1 redzone=64:detect_leaks=1';
  const options = effective(sanitizerVariables({ ASAN_OPTIONS }, 'measure'));
  for (const [name, value] of Object.entries(effective({ ASAN_OPTIONS })))
    assert.equal(options[name], value, name);
  assert.equal(options['handle_sigbus'], '0');
});

test('sanitizer reports are symbolised and written to stderr regardless of user settings', () => {
  const UBSAN_OPTIONS = 'symbolize=0:log_path=log:handle_abort=0:print_stacktrace=0';
  const options = effective(sanitizerVariables({ UBSAN_OPTIONS }, 'report'));
  assert.deepEqual(
    ['symbolize', 'log_path', 'handle_abort', 'print_stacktrace'].map((name) => options[name]),
    ['1', 'stderr', '1', '1'],
  );
});

test('the sanitizer variables include the options that afl-fuzz requires', () => {
  const variables = sanitizerVariables({ LSAN_OPTIONS: 'suppressions=known' }, 'measure');
  for (const text of Object.values(variables)) assert.match(text, /abort_on_error=1.*symbolize=0/);
  assert.match(variables['MSAN_OPTIONS'] ?? '', /exit_code=86/);
});

test('the last detect_leaks setting wins', () => {
  const ASAN_OPTIONS = 'detect_leaks=true';
  const cases = [{}, { ASAN_OPTIONS }, { ASAN_OPTIONS, LSAN_OPTIONS: 'detect_leaks=0' }];
  assert.deepEqual(cases.map(asksForLeaks), [false, true, false]);
});

test('only the environment variables that affect crashes, such as sanitizer options, are stored for replay', () => {
  const environment = { TOKEN: 'a', AFL_STATSD_HOST: 'b', TSAN_OPTIONS: 'c=1', AFL_PRELOAD: 'd' };
  assert.deepEqual(crashVariables(environment), ['AFL_PRELOAD=d', 'TSAN_OPTIONS=c=1']);
});

test("the target's working directory mirrors the user's files and isolates newly created ones", (t) => {
  const root = temporaryDirectory(t);
  const source = `${root}/a/b`;
  const odd = Buffer.from('/\xff', 'latin1');
  fs.mkdirSync(`${source}/data`, { recursive: true });
  for (const name of ['.hidden', 'data/c', '../../up']) fs.writeFileSync(`${source}/${name}`, name);
  fs.writeFileSync(Buffer.concat([Buffer.from(source), odd]), 'odd');
  const directory = targetDirectory(`${root}/scratch`, source);
  for (const name of ['.hidden', 'data/c', '../../up'])
    assert.equal(fs.readFileSync(`${directory}/${name}`, 'utf8'), name);
  assert.equal(fs.readFileSync(Buffer.concat([Buffer.from(directory), odd]), 'utf8'), 'odd');
  for (const name of ['new', '../new']) {
    fs.writeFileSync(`${directory}/${name}`, '');
    assert.ok(!fs.existsSync(`${source}/${name}`));
  }
  assert.equal(targetDirectory(`${root}/scratch`, source), directory);
  assert.equal(targetDirectory(`${root}/other`, `${root}/unlistable`), '.');
});

test("the target's relative paths still work if a parent directory is too large to mirror", (t) => {
  const root = temporaryDirectory(t);
  fs.mkdirSync(`${root}/big/work`, { recursive: true });
  fs.writeFileSync(`${root}/big/0`, 'text');
  for (let at = 1; at < 10_000; at++) fs.linkSync(`${root}/big/0`, `${root}/big/${at}`);
  const directory = targetDirectory(`${root}/scratch`, `${root}/big/work`);
  assert.equal(fs.readFileSync(`${directory}/../7`, 'utf8'), 'text');
});

test("resetting the target's directory restores links that the target replaced or removed", async (t) => {
  const root = temporaryDirectory(t);
  const [scratch, source] = [temporaryDirectory(t), `${root}/work`];
  const names = ['rewritten', 'removed', 'renamed', 'replaced', '../up'];
  fs.mkdirSync(source);
  for (const name of names) fs.writeFileSync(`${source}/${name}`, name);
  const directory = targetDirectory(scratch, source);
  for (const name of ['rewritten', '../up', 'litter']) {
    fs.writeFileSync(`${directory}/new`, '');
    fs.renameSync(`${directory}/new`, `${directory}/${name}`);
  }
  fs.unlinkSync(`${directory}/removed`);
  fs.renameSync(`${directory}/renamed`, `${directory}/replaced`);
  await clearTargetDirectory(scratch, source);
  for (const name of names) assert.equal(fs.readFileSync(`${directory}/${name}`, 'utf8'), name);
  for (const each of [directory, source]) assert.equal(fs.readdirSync(each).length, 4);
});

test("user files moved by the target are returned to the user's directory without overwriting anything", (t) => {
  const [scratch, source] = [temporaryDirectory(t), temporaryDirectory(t)];
  const moves = { a: 'current', b: 'made/b', c: 'taken' };
  fs.mkdirSync(`${source}/spool`);
  fs.writeFileSync(`${source}/taken`, 'kept');
  for (const name of Object.keys(moves)) {
    fs.writeFileSync(`${source}/spool/${name}`, name);
    fs.utimesSync(`${source}/spool/${name}`, 1, 1);
  }
  const directory = targetDirectory(scratch, source);
  fs.mkdirSync(`${directory}/made`);
  fs.writeFileSync(`${directory}/litter`, '');
  for (const [name, to] of Object.entries(moves))
    fs.renameSync(`${directory}/spool/${name}`, `${directory}/${to}`);
  returnMovedFiles(scratch, source);
  const names = fs.readdirSync(source).toSorted();
  assert.match(names.join(' '), /^current made spool taken taken\.moved-\w+$/);
  assert.deepEqual(
    ['current', 'made/b', 'taken', names[4]].map((name) =>
      fs.readFileSync(`${source}/${name}`, 'utf8'),
    ),
    ['a', 'b', 'kept', 'c'],
  );
  assert.equal(fs.readFileSync(`${directory}/current`, 'utf8'), 'a', 'the target still finds it');
});

test('a moved user file that cannot be returned is saved next to the scratch directory', (t) => {
  const [parent, root] = [temporaryDirectory(t), temporaryDirectory(t)];
  const [scratch, source] = [`${parent}/flockstep-scratch-0123/workspace-1`, `${root}/work`];
  fs.mkdirSync(`${source}/spool`, { recursive: true });
  fs.writeFileSync(`${source}/spool/job`, 'text');
  fs.utimesSync(`${source}/spool/job`, 1, 1);
  const directory = targetDirectory(scratch, source);
  fs.renameSync(`${directory}/spool/job`, `${directory}/job`);
  fs.rmSync(source, { recursive: true });
  fs.writeFileSync(source, 'no directory');
  returnMovedFiles(scratch, source);
  assert.equal(fs.readFileSync(`${parent}/flockstep-moved-job`, 'utf8'), 'text');
});

test('replaying a crash uses its stored sanitizer options, but current library and suppression paths', (t) => {
  const directory = temporaryDirectory(t);
  fs.writeFileSync(`${directory}/known`, '');
  const merged = (former: string[] | undefined, ...variables: string[]) =>
    withFormerVariables({ argv: ['app'], digest: '', hangMs: 1, directory, variables }, former)
      .variables;
  const [leaks, none] = ['ASAN_OPTIONS=detect_leaks=1', 'ASAN_OPTIONS=detect_leaks=0'];
  assert.deepEqual(merged(undefined, none), [none]);
  assert.deepEqual(merged([leaks], none, 'MALLOC_PERTURB_=1'), [leaks]);
  assert.deepEqual(merged([], none), []);
  assert.deepEqual(merged(['LD_LIBRARY_PATH=/old']), ['LD_LIBRARY_PATH=/old']);
  assert.deepEqual(merged(['LD_PRELOAD=/old'], 'LD_PRELOAD=/new'), ['LD_PRELOAD=/new']);
  const [kept, gone] = ['known', '"/a:gone"'].map((path) => `${leaks}:suppressions=${path}`) as [
    string,
    string,
  ];
  assert.deepEqual(merged([kept], gone), [kept]);
  assert.deepEqual(merged([gone], `${none}:suppressions=known`), [kept]);
  assert.deepEqual(merged([gone]), [`${leaks}:`]);
});
