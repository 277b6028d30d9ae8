/** The compiled code beside a script is used where it fits the script, and changes nothing where it does not. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { codeFileOf, compiledCodeOf } from '../../src/cli/precompiled.ts';

const LOADER = new URL('../../src/cli/precompiled.js', import.meta.url).href;
const textSaying = (word: string): string => `(function (module) { module.exports = '${word}'; })`;

const scriptOf = (context: TestContext): URL => {
  const folder = mkdtempSync(join(tmpdir(), 'flockstep-precompiled-'));
  context.after(() => rmSync(folder, { recursive: true }));
  const script = pathToFileURL(join(folder, 'script.js'));
  writeFileSync(script, textSaying('one'));
  writeFileSync(codeFileOf(script), compiledCodeOf(script));
  return script;
};

/** In a process of its own: V8 remembers what this one has compiled. */
const loaded = (script: URL, expression: string, options: readonly string[] = []): string => {
  const program = `import { compileScript, runScript } from ${JSON.stringify(LOADER)};
    const script = new URL(${JSON.stringify(script.href)});
    process.stdout.write(String(${expression}));`;
  const words = [...options, '--input-type=module', '-e', program];
  // Node hands its own setting of coverage on, unless the variable is there.
  const env = { ...process.env, NODE_V8_COVERAGE: '' };
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8', env });
  assert.equal(stderr, '');
  return stdout;
};
const EXPORTS = 'runScript(script, {})';
const IS_REJECTED = 'compileScript(script).cachedDataRejected';

test('the commands are loaded with the code that the build has compiled', () => {
  assert.equal(loaded(new URL('commands.js', LOADER), IS_REJECTED), 'false');
});

test('compiled code holds no path of the machine that has built it', (context) => {
  const script = scriptOf(context);
  const folder = new URL('.', script).pathname;
  assert.ok(!readFileSync(codeFileOf(script)).includes(folder));
});

test('another text of the same length runs as it is written', (context) => {
  const script = scriptOf(context);
  writeFileSync(script, textSaying('two'));
  assert.equal(loaded(script, EXPORTS), 'two');
});

test('code that is damaged, empty or missing is not used', (context) => {
  const script = scriptOf(context);
  const file = codeFileOf(script);
  const damaged = readFileSync(file);
  damaged.write('two', damaged.indexOf('one'));
  for (const code of [damaged, damaged.subarray(0, 0), null]) {
    if (code === null) rmSync(file);
    else writeFileSync(file, code);
    assert.equal(loaded(script, EXPORTS), 'one');
  }
});

test('a Node that refuses the code runs the script', (context) => {
  const said = loaded(scriptOf(context), `[${IS_REJECTED}, ${EXPORTS}]`, ['--no-lazy']);
  assert.equal(said, 'true,one');
});
