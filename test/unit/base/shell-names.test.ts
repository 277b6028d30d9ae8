/**
 * Runs generated scripts under real shells, to test that a substituted file name is never executed
 * or altered, and is rarely rejected.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import test, { type TestContext } from 'node:test';
import * as fc from 'fast-check';
import { commandExpander } from '../../../src/runner/template/expansion.ts';
import { bytesOfText, textOfBytes } from '../../../src/base/strings/bytes.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { amount } from '../../support/long.ts';
import { NAME, TAKES, hazardsFor, scriptsFor, type Script } from '../shell-grammar.ts';

const SEED = amount('FLOCKSTEP_FIRST_SEED', 1, 1);
const SCRIPTS = amount('FLOCKSTEP_SEEDS', 200, 10_000);
const BATCH = 200;

/** Each creates the file `ran` if a shell evaluates it in some way. */
const ATTACKS = [
  ...['$(:>ran)', '`:>ran`', ';:>ran;', "';:>ran;'", '";:>ran;"', '\n:>ran\n', '\nEOF\n:>ran\n'],
  ...['a[$(:>ran)]', 'a[`:>ran`]=1', '($(:>ran))', '-va[$(:>ran)]', '<(:>ran)', '1]+a[$(:>ran)'],
];
const PIECES = [...' \t\n\'"`\\$!#&;|<>(){}[]*?~=%-,a1é\u0001\u007f\udce9', '$p', 'OF', ...ATTACKS];
const PLAIN = ['alpha.txt', 'é_1', 'a,b', 'a=b', 'c++', '7', '50%', 'x@y:z'];
const ORDINARY = ['a b.txt', "it's", 'say "hi"', 'a  (1).txt', 'naïve 日本.csv', "a 'b' [c]*"];

const hostile = fc.oneof(
  fc.constantFrom(...ATTACKS, 'OF', 'EOF', 'a-'),
  fc.array(fc.constantFrom(...PIECES), { minLength: 1, maxLength: 5 }).map((all) => all.join('')),
);

interface Trial {
  readonly script: Script;
  readonly name: string;
  /**
   * The script must accept this name if its `takes` level is at least this value. The level says
   * how unusual a file name the script accepts (`TAKES` in ../shell-grammar.ts).
   */
  readonly needs: number;
}

/**
 * Runs each argument as a script in a separate shell. Prints its output, and whether it created the
 * file `ran`.
 */
const DRIVER = `for script; do
  "$0" -c "$script" 2>/dev/null
  if [ -e ran ]; then rm ran; printf '\\0ran\\0'; else printf '\\0\\0'; fi
done`;

/** Returns the number of trials that were not refused. */
const check = (t: TestContext, shell: string, trials: readonly Trial[]): number => {
  const accepted = trials.flatMap(({ script, name, needs }) => {
    const expand = commandExpander({ command: [shell, '-c', script.text] });
    const expansion = expand({ path: name, id: '', out: null });
    const about = JSON.stringify({ script: script.text, name, ...expansion });
    if ('argv' in expansion) return [{ script, name, about, text: expansion.argv[2] ?? '' }];
    assert.ok(script.takes < needs, `refused: ${about}`);
    return [];
  });
  // Start the driver through xargs, because Node cannot pass arbitrary bytes as arguments.
  const { stdout } = spawnSync('xargs', ['-0', 'dash', '-c', DRIVER, shell], {
    input: bytesOfText(accepted.map(({ text }) => text).join('\0')),
    cwd: temporaryDirectory(t),
    env: { PATH: process.env['PATH'], SHELL: shell, LC_ALL: 'C' },
  });
  const outputs = textOfBytes(stdout).split('\0');
  for (const [at, { script, name, about }] of accepted.entries()) {
    assert.equal(outputs[2 * at + 1], '', `executed: ${about}`);
    assert.equal(outputs[2 * at], script.prints.split(NAME).join(name), `changed: ${about}`);
  }
  return accepted.length;
};

const isMissing = (shell: string): boolean => spawnSync(shell, ['-c', ':']).status !== 0;

for (const shell of ['dash', 'bash'] as const) {
  const skip = ['dash', shell].some(isMissing) && `dash or ${shell} is missing`;

  test(
    `file names substituted into random scripts are never executed or altered by ${shell}`,
    { skip },
    (t) => {
      const names = fc.tuple(fc.constantFrom(...PLAIN), fc.constantFrom(...ORDINARY), hostile);
      const cases = fc.tuple(scriptsFor(shell), names);
      let run = 0;
      for (let done = 0; done < SCRIPTS; done += BATCH) {
        const batch = fc.sample(cases, { seed: SEED + done, numRuns: BATCH, unbiased: true });
        const trials = batch.flatMap(([script, [plain, ordinary, attack]]) => [
          { script, name: plain, needs: TAKES.plain },
          { script, name: ordinary, needs: TAKES.ordinary },
          { script, name: attack, needs: TAKES.all },
        ]);
        run += check(t, shell, trials);
      }
      t.diagnostic(`${SCRIPTS} scripts with 3 names each: ${run} ran, the others were refused`);
    },
  );

  test(`eval-like constructs in ${shell} never execute a malicious file name`, { skip }, (t) => {
    const trials = hazardsFor(shell).flatMap((script) =>
      ATTACKS.map((name) => ({ script, name, needs: TAKES.all })),
    );
    check(t, shell, trials);
  });
}

test(
  'an apostrophe survives in an array element within a command substitution',
  { skip: ['dash', 'bash'].some(isMissing) && 'dash or bash is missing' },
  (t) => {
    const texts = ['a=({})', "a=('{}')", 'declare -a a=([2]="{}")'].flatMap((assignment) => {
      const commands = `${assignment}; printf '<%s>' "\${a[@]}"`;
      return [`printf %s "$( ${commands})"`, `cat <( ${commands})`];
    });
    const trials = texts.flatMap((text) =>
      ["it's", "it's $5", "');:>ran;b=('"].map((name) => ({
        script: { text, prints: `<${NAME}>`, takes: TAKES.all },
        name,
        needs: TAKES.all,
      })),
    );
    check(t, 'bash', trials);
  },
);

test(
  'U+0001 and U+007F survive in double quotes within an array element',
  { skip: ['dash', 'bash'].some(isMissing) && 'dash or bash is missing' },
  (t) => {
    const elements = ['{}', '"{}"', '"$(printf %s "{}")"', '[2]="$(printf %s "{}")"'];
    const trials = elements.flatMap((element) =>
      ['a\u0001b', 'a\u007fb', '|\u0001?'].map((name) => ({
        script: {
          text: `a=(${element}); printf '<%s>' "\${a[@]}"`,
          prints: `<${NAME}>`,
          takes: TAKES.all,
        },
        name,
        needs: TAKES.all,
      })),
    );
    check(t, 'bash', trials);
  },
);

test('a file name that bash would alter in backquotes is refused', () => {
  const isRefused = (script: string, path: string): boolean =>
    !('argv' in commandExpander({ command: ['bash', '-c', script] })({ path, id: '', out: null }));
  assert.ok(isRefused('echo {"`echo {}`",x}', '5" disk'));
  assert.ok(isRefused('echo "`echo {}`"', 'a"{x,y}"b'));
  assert.ok(isRefused('a=([2]="`echo {}`")', 'a\u0001b'));
  assert.ok(!isRefused('echo "`echo {}`"', '5" disk'));
});
