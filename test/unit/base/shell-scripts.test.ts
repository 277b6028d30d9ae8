/** Placeholders inside the script of a shell, checked against real shells. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import test from 'node:test';
import * as fc from 'fast-check';
import { configurationDigest } from '../../../src/runner/master/configuration.ts';
import {
  commandExpander,
  programVaries,
  usesOut,
  type CommandValues,
} from '../../../src/runner/template/expansion.ts';
import { commandIdentity } from '../../../src/runner/template/template.ts';
import { bytesOfText, textOfBytes } from '../../../src/base/strings/bytes.ts';
import { shellWords } from '../../../src/base/strings/words.ts';
import { golden } from '../../support/golden.ts';
import { amount } from '../../support/long.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { defaults } from '../../model/cluster.ts';

const SEED = amount('FLOCKSTEP_FIRST_SEED', 1, 1);
const RUNS = amount('FLOCKSTEP_SEEDS', 25, 2000);

/** Returns the expanded arguments, or the reason why the path was rejected. */
const expand = (command: string[], path: string, placeholder?: string): string[] | string => {
  const values = { path, id: 'f00d', out: path, scratch: path };
  const expansion = commandExpander({ command, placeholder })(values);
  return 'argv' in expansion ? expansion.argv : expansion.refusal;
};

/** Each kind of placeholder, with an item for which it stands for `text`. */
const KINDS: Record<string, (text: string) => Partial<CommandValues>> = {
  '{}': (path) => ({ path }),
  '{1}': (value) => ({ parameters: [{ name: '1', value }] }),
  '{cell}': (value) => ({ parameters: [{ name: 'cell', value }] }),
  '{cell.}': (value) => ({ parameters: [{ name: 'cell', value: `${value}.txt` }] }),
  '{ref}': (ref) => ({ shared: { ref } }),
  '{rel}': (name) => ({ name, origin: name }),
};

/** Scripts that print their placeholder, for any name. */
const QUOTABLE = [
  '{}',
  "'{}'",
  '"{}"',
  '{out}',
  '"{scratch}"',
  '""{}\'\'',
  '"${none}{}"',
  '2>&1 {}>&1',
  '{} # it\'s "{}',
  '"${none:+\'a\'}"{}',
  '"${none#"}"}{}"',
]
  .map((word) => `printf %s ${word}`)
  .concat(
    ['{}', "'{}'", '"{}"'].flatMap((word) => [
      `x=$(printf %s. ${word}); printf %s "\${x%.}"`,
      `x="$(printf %s "$(printf %s. ${word})")"; printf %s "\${x%.}"`,
      `x="$(case a in b) ;; (c) ;; a) printf %s. ${word};; esac)"; printf %s "\${x%.}"`,
      `x=${word}; : \\' "\\"" $((1 << 2)) a#b; { : "'"; }; ( printf %s "$x" )`,
      `: <<'A' <<-B\nit's\nA\n\t"\n\tB\n# don't\nprintf %s ${word}`,
      `: $(( $(printf %s ${word} | wc -c) + 1 )); printf %s ${word}`,
    ]),
  );

/** Scripts that print their placeholder if the name is not refused. */
const LIMITED = [
  ...['{}', "'{}'", '"{}"'].map((word) => `x="\`printf %s. ${word}\`"; printf %s "\${x%.}"`),
  'x=`printf %s. "{}"`; printf %s "${x%.}"',
  'head -c -1 <<EOF\n{}\nEOF',
  "head -c -1 <<'EOF'\n{}\nEOF",
  'head -c -1 <<EOF\n$(printf %s {})\nEOF',
  'printf %s "${none:-{}}"',
];

const PIECES = [
  ...' \t\n\r\'"`\\$!#&;|<>(){}[]*?~=%-,a1é😀\u0001\u007f\udce9\udcff',
  '$(>ran)',
  '`>ran`',
  ';>ran;',
  '\nEOF\n',
  'EOF',
  '\\\n',
  "'\\''",
  '${x}',
  '{}',
];
const anyName = fc.oneof(
  fc.array(fc.constantFrom(...PIECES), { minLength: 1 }).map((pieces) => pieces.join('')),
  fc.uint8Array({ min: 1, minLength: 1 }).map((bytes) => textOfBytes(Buffer.from(bytes))),
);

/**
 * Returns the output of each script. The shell is started through xargs, because Node cannot pass
 * arbitrary bytes as arguments.
 */
const outputsOf = (shell: string, scripts: readonly string[], cwd: string): string[] => {
  const input = bytesOfText(scripts.join("\nprintf '\\0'\n"));
  const { stdout } = spawnSync('xargs', ['-0', ...shell.split(' '), '-c'], { input, cwd });
  return textOfBytes(stdout).split('\0');
};

/** `{rel}` strips the leading directories of some paths, so it cannot stand for every text. */
const kindsFor = (text: string) =>
  Object.entries(KINDS).filter(([placeholder]) => placeholder !== '{rel}' || !text.includes('/'));

/** The scripts that print `text` through each kind of placeholder, unless it is refused there. */
const scriptsPrinting = (text: string, shell: string): string[] =>
  kindsFor(text).flatMap(([placeholder, valuesFor]) =>
    [...QUOTABLE, ...LIMITED].flatMap((script) => {
      const command = [...shell.split(' '), '-c', script.replaceAll('{}', placeholder)];
      const values = { path: 'other', id: 'f00d', out: text, scratch: text, ...valuesFor(text) };
      const expansion = commandExpander({ command })(values);
      assert.ok('argv' in expansion || LIMITED.includes(script), `refused: ${script}`);
      return 'argv' in expansion ? expansion.argv.slice(-1) : [];
    }),
  );

const EXAMPLES = ['a (1).txt', '7', '=ls', 'EOF', '-n\t!', '\n', 'a\nb\n\n', PIECES.join('')];

for (const shell of ['dash', 'bash', 'zsh', 'busybox sh']) {
  const skip = spawnSync('sh', ['-c', `${shell} -c :`]).status !== 0 && `${shell} is missing`;
  const examples = EXAMPLES.map((text): [string] => [text]);
  const parameters = { seed: SEED, numRuns: RUNS + examples.length, examples };

  test(`any text reaches the command unchanged under ${shell}, or is refused`, { skip }, (t) => {
    const cwd = temporaryDirectory(t);
    const property = fc.property(anyName, (text) => {
      const scripts = [...new Set(scriptsPrinting(text, shell))];
      const outputs = outputsOf(shell, scripts, cwd);
      for (const [at, script] of scripts.entries()) assert.equal(outputs[at], text, script);
      assert.deepEqual(readdirSync(cwd), []);
    });
    fc.assert(property, parameters);
  });

  test(`a suggested command means the same under ${shell}`, { skip }, (t) => {
    const cwd = temporaryDirectory(t);
    const property = fc.property(anyName, (text) => {
      const line = shellWords(['printf', '[%s]', text, '', text]);
      assert.deepEqual(outputsOf(shell, [line], cwd), [`[${text}][][${text}]`]);
      if (!text.endsWith('\n')) assert.doesNotMatch(line, /[\p{Cc}\p{Cs}]/u);
    });
    fc.assert(property, parameters);
  });
}

const UNQUOTABLE = [
  'echo `cat {}`',
  'cat <<EOF\n{}\nEOF',
  'echo $(( {} + 1 ))',
  'echo ${x:-{}}',
  "echo $'{}'",
  'echo \\{}',
  'eval "cat {}"',
  'echo "{}',
  'cat {} >& {}.log',
  'f={}; eval "cat $f"',
  'read {}',
  'program=bash; $program -c {}',
  'kill {}',
  'alias e=eval\ne {}',
];
const ALSO_UNQUOTABLE = [
  '(( {} ))',
  'echo $[{}]',
  'let x={}',
  'a[{}]=1',
  '[[ -n a && {} -gt 1 ]]',
  'cat <<{}\n',
  'if :; then trap "rm {}" 0; fi',
  'nice bash -ec "cat {}"',
  'echo `echo \\`cat {}\\``',
  "echo $'\\'' {} \\'",
  'echo "${x:-\'}" {} "\'}"',
  'cat <<E\n\\\nE\n{}\nE',
  'echo $(cat {}',
];

test('a file name that cannot be safely quoted in its context is rejected with a reason', (t) => {
  const name = '`>ran`';
  for (const script of UNQUOTABLE) golden(t, expand(['sh', '-c', script], name) as string);
  for (const script of ALSO_UNQUOTABLE)
    assert.equal(typeof expand(['sh', '-c', script], name), 'string', script);
  for (const script of ['bash -c \'cat "$1"\' sh {}', '[[ $(wc -c <{}) -gt 1 ]]', 'ls {} -lt'])
    assert.ok(Array.isArray(expand(['sh', '-c', script], name)), script);
});

test('typical shell scripts accept file names with spaces and quotes', () => {
  const scripts = [
    'set -euo pipefail; cd {//} && ./tool --in={/} >{out}/log 2>&1 || echo "failed: {}" >&2',
    'eval "$(conda shell.bash hook)"; source {//}/env; module load x; "$HOME/bin/tool" {}',
    'tmp=$(mktemp); trap \'rm -f "$tmp"\' EXIT; ${CC:-cc} -c {} -o "$tmp"',
    'f={}; n=$(stat -c %s "$f"); (( n > 0 )) && echo $(( $(grep -c x {}) / n ))',
    'while IFS= read -r line; do [[ $line == *.@(a|b) ]] && echo {}; done < <(sort {})',
    'if ! [ -s {} ]; then exit 1; elif [[ {} -nt x || {} =~ \\.(gz|xz)$ ]]; then :; fi',
    'mapfile -t lines <{}; read -rp "Remove {}? " answer; printf "done with {}\\n"',
    'time -p tool {} |& tee {out}/log; exec -a name tool {} {,.bak}',
    'function run() { local -r f={}; "$@"; }; for x do run tool {}; done',
    'alias ll="ls -l"\nll {}; compgen -G {}"/*"; flock lock gcc -c {}',
  ];
  for (const script of scripts)
    for (const name of ['a (1).txt', 'it\'s "é"'])
      assert.ok(Array.isArray(expand(['bash', '-c', script], name)), `${script} with ${name}`);
  assert.ok(Array.isArray(expand(['bash', '-c', 'tool >& {/}.log'], 'a (1).txt')));
});

test('a command run through a shell variable accepts any file name unless it acts like eval, sh -c or ssh', () => {
  const scripts = [
    '"$TOOL" {}',
    '${CAT:-cat} {}',
    '$(which cat) {}',
    '"$(command -v cat)" {}',
    '$CC -c {}',
    'P=${P:-cat}; $P {}',
    'trap : 0; eval "$(conda hook)"; $CARGO test {} | sort',
    'ssh "$HOST" "ls $PWD"; eval "$SETUP"; cat {}',
    'exec > >(tee log); cat {}',
  ];
  for (const script of scripts)
    for (const name of ['R&D.txt', 'a;`b`'])
      assert.ok(Array.isArray(expand(['bash', '-c', script], name)), `${script} with ${name}`);
  for (const script of ['$SH -c "cat {}"', '${E:-eval} cat {}', 'a=ssh; b=$a; $b host cat {}'])
    assert.equal(typeof expand(['bash', '-c', script], 'R&D.txt'), 'string', script);
});

for (const shell of ['dash', 'bash', 'zsh']) {
  const skip = spawnSync(shell, ['-c', ':']).status === 0 ? false : `${shell} is missing`;
  test(
    `an unsafe file name is rejected if it could reach eval through a variable that ${shell} sets implicitly`,
    { skip },
    (t) => {
      const uses =
        'mkdir {}; cd {}; cd .; getopts n: o -n "$PWD"; p="(.*)"; [[ {} =~ $p ]]; read <<E\n$PWD\nE\n: {}';
      const script = `${uses.replaceAll('{}', 'marker')}; set`;
      const options = { cwd: temporaryDirectory(t), env: { PATH: process.env['PATH'] } };
      const listed = String(spawnSync(shell, ['-c', script], options).stdout);
      const variables = listed.match(/^\w+(?==.*marker)/gm) ?? [];
      assert.ok(variables.length > 1);
      const accepting = uses.replace('"$PWD"', 'x').replace('<<E\n$PWD\nE', '<<<{}');
      assert.ok(Array.isArray(expand([shell, '-c', accepting], 'a;b')));
      for (const variable of variables) {
        const evaluating = `${accepting}; eval ": $${variable}"`;
        assert.equal(typeof expand([shell, '-c', evaluating], 'a;b'), 'string', variable);
      }
    },
  );
}

test("a file name passed to ssh is quoted for the remote shell, except in ssh's own options", () => {
  assert.deepEqual(expand(['sh', '-c', 'timeout 5 ssh -i {} host -t cat {} <{}'], 'a b'), [
    ...['sh', '-c', String.raw`timeout 5 ssh -i 'a b' host -t cat ''\''a b'\''' <'a b'`],
  ]);
  assert.equal(typeof expand(['sh', '-c', 'ssh host cat {}'], 'a;b'), 'string');
});

test('a file name without metacharacters is still rejected where the shell would treat it specially', () => {
  const cases = [
    ['{} x', 'eval'],
    ['{} x', 'a=b'],
    ['x >&{}', '2'],
    ['a=([2]={})', '\u0001'],
    ['x >&{}', 'a-'],
    ['printf {}', '-v'],
    ['printf "{}"', '5%d'],
    ['cat <<EOF\nE{}\nEOF', 'OF'],
    ['cat <<EOF\nE{}\nEOF', 'é'],
    ['echo "\\{/.}"', '.profile'],
  ] as const;
  for (const [script, name] of cases) {
    assert.equal(typeof expand(['sh', '-c', script], name), 'string', script);
    assert.ok(Array.isArray(expand(['sh', '-c', script], 'plain')), script);
  }
});

test('a plain file name is substituted even at the end of a random, malformed script', () => {
  const tokens = [...PIECES, ...'case in esac [[ ]] =~ << <( $( (( a=( eval function'.split(' ')];
  const scripts = fc.array(fc.constantFrom(...tokens, ' ', ' {} '), { size: 'medium' });
  const property = fc.property(scripts, (parts) => {
    const argv = expand(['bash', '-c', `${parts.join('')} {}`], '/name');
    assert.match(argv[2] ?? '', /\/name/);
  });
  fc.assert(property, { seed: SEED, numRuns: RUNS * 40 });
});

test('a plain file name is substituted without quoting in every context', () => {
  const name = '/in/é-1_a=b.txt';
  for (const script of [...QUOTABLE, ...LIMITED, ...UNQUOTABLE, ...ALSO_UNQUOTABLE]) {
    const expected = script.replaceAll(/\{(out|scratch|)\}/g, name);
    assert.deepEqual(expand(['sh', '-c', script], name), ['sh', '-c', expected]);
  }
});

test('only the script argument of sh -c gets shell quoting, even after options and wrapper commands', () => {
  const starts = [
    '/bin/sh -c',
    'bash -euo pipefail -c',
    'bash -ec',
    'dash -c -e --',
    'bash -co pipefail',
    'bash --norc --rcfile x -O extglob +x -c',
    'zsh -oerrexit -c',
    'zsh -o errexit -c',
    'env A=b timeout -k 1 5 nice -n 3 /usr/bin/bash -lc',
    'apptainer exec image sh -c',
  ];
  for (const words of starts.map((start) => start.split(' ')))
    assert.deepEqual(expand([...words, 'wc {} {/.}', 'sh', '-c', '{}'], 'a b/.c'), [
      ...[...words, "wc 'a b/.c' ''", 'sh', '-c', 'a b/.c'],
    ]);
  assert.deepEqual(expand(['nice', 'sh', '-c', '{}'], 'a b'), ['nice', 'sh', '-c', "'a b'"]);
  for (const start of ['sh', 'sh x.sh -c', 'bash -o noclobber', 'grep bash -c', 'python3 -c'])
    assert.equal(expand([...start.split(' '), '{}'], 'a b').at(-1), 'a b', start);
});

test('braces after a dollar sign are not treated as placeholders', () => {
  const command = ['sh', '-c', 'echo ${id} ${out} ${scratch} ${}', '${out}'];
  assert.deepEqual(expand(command, 'a'), [...command, 'a']);
  assert.equal(usesOut({ command }), false);
});

test('a custom placeholder expands to the input path and disables brace placeholders', () => {
  const script = 'f=%; echo "%" ${f%.c} {} {out}';
  assert.deepEqual(expand(['sh', '-c', script, '%', '{/}'], 'a b', '%'), [
    ...['sh', '-c', 'f=\'a b\'; echo "a b" ${f%.c} {} {out}', 'a b', '{/}'],
  ]);
  assert.deepEqual(expand(['p', '{}{id}', '${}'], 'a', '{}'), ['p', 'a{id}', '${}']);
  assert.deepEqual(expand(['p', '{}'], 'a', '%'), ['p', '{}', 'a']);
  assert.equal(programVaries({ command: ['{}'], placeholder: '%' }), false);
  assert.equal(programVaries({ command: ['./%'], placeholder: '%' }), true);
  assert.equal(usesOut({ command: ['p', '{out}'], placeholder: '%' }), false);
  assert.equal(usesOut({ command: ['sh', '-c', 'ls $FLOCKSTEP_OUT'], placeholder: '%' }), true);
});

test("a custom placeholder is part of the command's identity", () => {
  const command = ['p', '%'];
  assert.deepEqual(commandIdentity({ command }), command);
  const digests = [{}, { placeholder: '%' }, { placeholder: '@' }].map((chosen) =>
    configurationDigest({ ...defaults, command, ...chosen }),
  );
  assert.equal(new Set(digests).size, 3);
});

const expandValues = (command: string[], values: readonly string[]): string => {
  const parameters = values.map((value, at) => ({ name: `${at + 1}`, value }));
  const expansion = commandExpander({ command })({ path: '', id: '', out: '', parameters });
  return 'argv' in expansion ? (expansion.argv.at(-1) ?? '') : expansion.refusal;
};

test('each value is one word of a script, unless it is the whole script', () => {
  for (const [script, expected] of [
    ['sort {2} "{1}" >{1/.}', `sort '-n -r' "d/day one.txt" >'day one'`],
    ['sort {}', "sort 'd/day one.txt' '-n -r'"],
    ['{2}', '-n -r'],
  ] as const)
    assert.equal(expandValues(['sh', '-c', script], ['d/day one.txt', '-n -r']), expected);
  assert.match(expandValues(['sh', '-c', 'eval cat {}'], ['a&b']), /^not run: /);
});

test('a script for a shell with unknown quoting takes only plain text', () => {
  for (const start of ['tcsh -f -c', 'nice fish -c', 'su ann -c', 'flock lock -c']) {
    const scriptFor = (script: string, value: string): string =>
      expandValues([...start.split(' '), script], [value]);
    assert.equal(scriptFor('cat {}', 'in/é-1.txt'), 'cat in/é-1.txt');
    for (const value of ['scan[1]', 'a b', ''])
      assert.match(scriptFor('cat {}', value), /^not run/);
    assert.equal(scriptFor('{}', 'cat scan*'), 'cat scan*');
  }
});

test('arbitrary bytes round-trip through text and JSON', () => {
  const property = fc.property(fc.uint8Array(), fc.string({ unit: 'grapheme' }), (raw, text) => {
    const bytes = Buffer.concat([raw, Buffer.from(`${text}\u{10080}`), raw]);
    const sent = JSON.parse(JSON.stringify(textOfBytes(bytes))) as string;
    assert.deepEqual(bytesOfText(sent), bytes);
  });
  fc.assert(property, { seed: SEED });
});
