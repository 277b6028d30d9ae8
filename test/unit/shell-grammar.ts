/** A grammar for generating shell scripts with placeholders, each with its expected output. */
import * as fc from 'fast-check';

/** Stands for the substituted file name in a script's expected output. */
export const NAME = '\0';

/**
 * Which file names a script must accept: every name (`all`), names with spaces and quotes
 * (`ordinary`), only plain names (`plain`), or none in particular (`some`).
 */
export const TAKES = { all: 2, ordinary: 1, plain: 0, some: -1 } as const;

export interface Script {
  readonly text: string;
  readonly prints: string;
  readonly takes: number;
}

/**
 * Each entry has a shell word, its value, and optionally its `TAKES` level. The script sets `p` to
 * `p_`.
 */
const WORDS: readonly (readonly [string, string, number?])[] = [
  ['{}', NAME],
  ['"{}"', NAME],
  ["'{}'", NAME],
  ['x{}.y', `x${NAME}.y`],
  ['"a {}"\\ \'{} b\'', `a ${NAME} ${NAME} b`],
  ['"it\'s {}"', `it's ${NAME}`],
  ['\'"{}"\'', `"${NAME}"`],
  ['"\\"{}\\\\"', `"${NAME}\\`],
  ['$p{}', `p_${NAME}`],
  ['"$p{}"', `p_${NAME}`],
  ['"$p{}$p{}"', `p_${NAME}p_${NAME}`],
  ['"${p}{}"', `p_${NAME}`],
  ['"${none:+"}"}{}"', NAME],
  ['$((1 << 1)){}', `2${NAME}`],
  ['"$(printf %s. {})"', `${NAME}.`],
  ['"$(case a in (b) ;; a) printf %s. "{}";; esac)"', `${NAME}.`],
  ['"`printf %s. {}`"', `${NAME}.`, TAKES.ordinary],
  ['${none:-{}}', NAME, TAKES.plain],
  ['"${none:-$p{}}"', `p_${NAME}`, TAKES.plain],
];

const SHOW = "printf '<%s>'";

/** Statements that print the word W once, in angle brackets, whatever the name. */
const PLAIN = [
  `${SHOW} W`,
  `2>&1 v=1 command ${SHOW} W </dev/null`,
  `env ${SHOW} W # it's "{}\n:`,
  `v=W; ${SHOW} "$v"`,
  `v=W; n=$((1 + 2)); eval ':'; ${SHOW} "$v"`,
  `export v=W; printenv v >/dev/null; ${SHOW} "$v"`,
  `show() { ${SHOW} "$@"; }; show W`,
  `keep() { local v=W; ${SHOW} "$v"; }; keep`,
  `set -- W; ${SHOW} "$@"`,
  `for v in W; do ${SHOW} "$v"; done`,
  `v=W; case W in "$v") ${SHOW} "$v";; esac`,
  `v=W; case "$v" in ''|W) ${SHOW} "$v";; *) esac`,
  `v=W; [ x"$v" = xW ] && test -n W && ${SHOW} "$v"`,
  `: >o_W; : >>o_W <o_W; for v in o_*; do ${SHOW} "\${v#o_}"; done; rm o_*`,
  `sh -c 'printf "<%s>" "$1"' sh W`,
  `[ "$(printf %s W | wc -c)" -gt 0 ] && ${SHOW} W`,
  `tool=env; $tool ${SHOW} W`,
  `\${none:-env} ${SHOW} W`,
  `"$(command -v env)" ${SHOW} W`,
  `env v=W sh -c 'printf "<%s>" "$v"'`,
  `export v=W; eval 'printf "<%s>" "$v"'`,
];
const PLAIN_IN_BASH = [
  `a=(x W\n[5]=y); ${SHOW} "\${a[1]}"`,
  `a[1]=W; ${SHOW} "\${a[1]}"`,
  `declare -r r=W 2>/dev/null; ${SHOW} W`,
  `v=W; [[ -n W && ( $v == W || ! -e W ) ]] && ${SHOW} "$v"`,
  `v=W; [[ $v =~ ^(a|b)?W$ ]]; ${SHOW} "$v"`,
  `printf -v v %s W; ${SHOW} "$v"`,
  `IFS= read -r -d '' v <<<W; ${SHOW} "\${v%?}"`,
  `cat <(${SHOW} W)`,
  `function show { ${SHOW} "$@"; }; show W`,
  `: &>o_W; for v in o_*; do ${SHOW} "\${v#o_}"; done; rm o_*`,
  `eval "printf '<%s>' $(printf %q W)"`,
];
/** Statements that also print the word, but for which hostile names may be rejected. */
const LIMITED = [`\${none:-printf} '<%s>' W`];
const LIMITED_IN_BASH = [`a=(); a+=([2]=W); ${SHOW} "\${a[@]}"`, `set -- {W,x}; ${SHOW} "$1"`];

/** Statements that evaluate the word W as code. Their output is ignored. */
const HAZARDS = [
  ': $((W))',
  ': $((1 + $(echo W)))',
  'v=W; : $((v))',
  'v=W; u=$v; : $(($u + 1))',
  'eval : W',
  'eval "$(echo : W)"',
  'v=W; eval ": $v"',
  'f() { eval ": $1"; }; f W',
  'run() { "$@"; }; run eval : W',
  'echo : W | sh',
  '{ echo : W; } | sh -s',
  'alias e=eval\ne : W',
  "alias e=': 'W\ne",
  'trap ": "W 0',
  '"$(echo eval)" : W',

  'set -- W; eval ": $*"',
  'for v in W; do sh -c ": $v"; done',
  '$none eval : W',
  'e=eval; $e : W',
  'o=-e; sh $o -c ": "W',
  'flock . -c ": "W',
  'PS4=W; set -x; :',
  '$SHELL -c ": "W',
  'echo W | while read -r v; do eval ": $v"; done',
  'set -- -n W; getopts n: o; eval ": $OPTARG"',
  `env v=W sh -c 'eval ": $v"'`,
  `sh -c 'eval ": $1"' sh W`,
  'f() { echo : W; }; eval "$(f)"',
  'f() { echo : W; }; f | sh',
  'export v=W; eval ": $(printenv v)"',
  `v=W; c='eval : $v'; eval "$c"`,
  'c="eval : "W; $c',
  'u=W; n=v; export "$n=$u"; eval ": $v"',
  'u=W; n=v; eval "$n=\\$u"; eval ": $v"',
  'echo : W | sh /dev/fd/0',
  'echo : W | { eval "$(cat)"; }',
  's=sh; echo : W | $s',
  's=sh; $s -c ": "W',
  `printf '%s\\0' W | xargs -0 -I@ sh -c ': @'`,
];
const HAZARDS_IN_BASH = [
  '((W))',
  ': $[W]',
  'let W',
  'builtin let v=W',
  'for ((v = W; 0; )); do :; done',
  '[[ W -eq 1 ]]',
  '[[ -n x && ! ( 1 -lt W ) ]]',
  '[[ -v W ]]',
  'test -v W',
  '[ ! -v W ]',
  'o=-v; [ $o W ]',
  'v=W; [[ v -gt 1 ]]',
  'v=W; [[ -v $v ]]',
  'v=W; : ${!v}',
  'v=W; : ${v@P}',
  'a[W]=1',
  'a[1 + W]=1',
  'a=([W]=1)',
  'a=(1); : ${a[W]}',
  'v=W; a[v]=1',
  'v=W; : ${p:v}',
  'v=W; a=(1); : "${a[$v]}"',
  'a=(W); : $((a))',
  'a=(1); unset W',
  'a=(1); v=W; unset "$v"',
  'declare W',
  'declare W=1',
  'declare -i n=W',
  'declare -i n; n=W',
  'typeset -n r=W; : $r',
  'declare -a a=W',
  'a=(); declare a=W',
  'declare -a a="("W")"',
  'declare "a["W"]=1"',
  'f() { local -i n=$1; }; f W',
  'export -a a=W',
  'readonly -a a=W',
  'RANDOM=W',
  'OPTIND=W',
  'declare -i n; for n in W; do :; done',
  'declare -i n; read n <<<W',
  'BASH_ENV=W bash -c :',
  'printf -v W x',
  'printf -vW x',
  'printf W x',
  'command printf -v a[W] x',
  'read W <<<x',
  'read -r x W <<<x',
  'mapfile -c 1 -C ": "W <<<x',
  'compgen -W W',
  ': & wait -n -p W',

  ': >&W',
  ': 1>& W',
  ': >\\\n&W',
  'v=W; : >&"$v"',
  ': >&"$(echo W)"',
  'printf -v v %s W; ((v))',
  'source <(echo : W)',
  '. /dev/stdin <<<": "W',
  'bash <<<": "W',
  'bash < <(echo : W)',
  '{eval,:} W',
  "$'\\x65val' : W",
  'coproc eval : W; wait',
  'jobs -x eval : W',
  '{fd}>/dev/null eval : W',
  ': "${v:=$(echo W)}"; ((v))',
  'time -p eval : W',
  '[[ W =~ .* ]]; ((BASH_REMATCH))',
  'set -- -n W; getopts n: o; ((OPTARG))',
  ': W; (($_))',
  'read <<<W; ((REPLY))',
  'mapfile <<<W; ((MAPFILE))',
  'read -raa <<<W; ((a))',
  'select v in a; do ((REPLY)); break; done <<<W',
  'v=W; u=v; ((u))',
  'set -- W; : ${!1}',
  'v=W; u=v; eval ": ${!u}"',
  'v=W; : ${!v:-x}',
  'v=W; a=(1); : ${a[0]:v}',
  'v=W; declare -n r=v; eval ": $r"',
  'u=W; declare -n r=v; r=$u; eval ": $v"',
  'n=v; printf -v "$n" %s W; ((v))',
  'n=v; read "$n" <<<W; ((v))',
  'e=printf; $e -v W x',
  'bash -e <(echo : W)',
  'env bash -o pipefail <(echo : W)',
  'exec 3<<<": "W; sh <&3',
  // The pipe to cat makes the script wait for the shell in the process substitution.
  '{ echo : W > >(sh); } | cat',
  '{ echo : W | tee >(sh); } | cat',
];

/** A statement with its own placeholders, its expected output, and optionally its `TAKES` level. */
type Whole = readonly [string, string, number?];
const WHOLE: readonly Whole[] = [
  ['cat <<EOF\n{}\nEOF\n:', `${NAME}\n`],
  ['cat <<-EOF\n\t$p{} "{}"\n\tEOF\n:', `p_${NAME} "${NAME}"\n`],
  ['cat <<EOF\nE{}\nEOF\n:', `E${NAME}\n`, TAKES.some],
  ["cat <<'EOF'\n$p{}\nEOF\n:", `$p${NAME}\n`],
  [`cat <<EOF\n$(${SHOW} {})\nEOF\n:`, `<${NAME}>\n`],
  [`sh <<EOF\n${SHOW} {} "{}"\nEOF\n:`, `<${NAME}><${NAME}>`],
  ['printf "<{}>"', `<${NAME}>`, TAKES.some],
  [`v=x{}; ${SHOW} "\${v%{}}"`, '<x>', TAKES.plain],
  [`${SHOW} {}>&1`, `<${NAME}>`, TAKES.all],
];
const WHOLE_IN_BASH: readonly Whole[] = [
  [`: >&o_{}; for v in o_*; do ${SHOW} "$v"; done; rm o_*`, `<o_${NAME}>`, TAKES.plain],
  ['[[ {} =~ ^{}$ ]] && echo same', 'same\n', TAKES.all],
];

/** Constructs that run the statements S once. */
const AROUND = [
  '{ S; }',
  '( S )',
  'if :; then S; fi',
  'if false; then :; else S; fi',
  '! { S; }',
  'for i in 1; do S; done',
  'while :; do S; break; done',
  'case a in b) ;; a) S;; esac',
  'g() { S; }; g',
  '{ S; } | cat',
  ': "\'" \\" && { S; }',
  ": <<'A'\nit's\nA\nS",
  'o=$( S\necho .); printf %s "${o%.}"',
];
const AROUND_IN_BASH = ['for ((i = 0; i < 1; i++)); do S; done', 'case a in a) :;& b) S;; esac'];

/** Commands that run the text T as a script. */
const EVALUATORS = [
  'eval T',
  '\\eval T',
  '"ev"al T',
  'ev\\\nal T',
  'command eval T',
  'v=1 eval T',
  '3>&1 eval T',
  '</dev/null command -p eval T',
  '(trap T 0)',
  '(trap -- T EXIT)',
  'SHELL -c T',
  'env v=1 SHELL -c T name',
  '(exec SHELL -c T)',
];
const EVALUATORS_IN_BASH = ['builtin eval -- T', 'SHELL <<<T', 'source /dev/stdin <<<T'];

const QUOTERS: readonly ((text: string) => string)[] = [
  (text) => `'${text.replaceAll("'", String.raw`'\''`)}'`,
  (text) => `"${text.replaceAll(/[$`"\\]/g, String.raw`\$&`)}"`,
];

const filled = (form: string, letter: 'W' | 'S' | 'T', text: string): string =>
  form.replaceAll(new RegExp(`(?<![A-Z]|[ ]-|^%)${letter}(?![A-Z\\d])`, 'g'), () => text);

const statementsOf = (isBash: boolean): fc.Arbitrary<Script>[] => {
  const either = (all: string[], bash: string[]) =>
    fc.constantFrom(...all, ...(isBash ? bash : []));
  const words = fc.constantFrom(...WORDS);
  const showing = (forms: fc.Arbitrary<string>, most: number): fc.Arbitrary<Script> =>
    fc.tuple(forms, words).map(([form, [word, value, takes = TAKES.all]]) => ({
      text: filled(form, 'W', word),
      prints: `<${value}>`,
      takes: Math.min(most, takes),
    }));
  const hazards = fc.tuple(either(HAZARDS, HAZARDS_IN_BASH), words).map(([form, [word]]) => ({
    text: `( ${filled(form, 'W', word)}\n) >/dev/null`,
    prints: '',
    // A number after >& names a descriptor, and % is special in a format.
    takes: /& ?W|^printf W/.test(form) ? TAKES.some : TAKES.plain,
  }));
  const wholes = fc
    .constantFrom(...WHOLE, ...(isBash ? WHOLE_IN_BASH : []))
    .map(([text, prints, takes = TAKES.ordinary]) => ({ text, prints, takes }));
  const plain = showing(either(PLAIN, PLAIN_IN_BASH), TAKES.all);
  const limited = showing(either(LIMITED, LIMITED_IN_BASH), TAKES.ordinary);
  return [plain, plain, plain, hazards, hazards, hazards, limited, wholes, wholes];
};

const nested = (shell: string, depth: number): fc.Arbitrary<Script> => {
  const isBash = shell === 'bash';
  const statement = fc.oneof(...statementsOf(isBash));
  if (depth === 0) return statement;
  const inner = nested(shell, depth - 1);
  const around = fc
    .tuple(fc.constantFrom(...AROUND, ...(isBash ? AROUND_IN_BASH : [])), inner)
    // bash 5.2 loses semicolons in a command substitution that has a here-document.
    .filter(([form, { text }]) => !(isBash && form.includes('$(') && /<<[-'E]/.test(text)))
    .map(([form, script]) => ({ ...script, text: filled(form, 'S', script.text) }));
  const evaluators = fc.constantFrom(...EVALUATORS, ...(isBash ? EVALUATORS_IN_BASH : []));
  const evaluated = fc
    .tuple(evaluators, fc.constantFrom(...QUOTERS), inner)
    .map(([form, quote, { text, prints, takes }]) => ({
      text: filled(form.replace('SHELL', shell), 'T', quote(text)),
      prints,
      takes: Math.min(takes, TAKES.ordinary),
    }));
  const sequence = fc.tuple(inner, fc.constantFrom('; ', '\n'), inner).map(([a, between, b]) => ({
    text: `${a.text}${between}${b.text}`,
    prints: a.prints + b.prints,
    takes: Math.min(a.takes, b.takes),
  }));
  return fc.oneof(statement, statement, around, around, evaluated, sequence);
};

export const scriptsFor = (shell: 'dash' | 'bash'): fc.Arbitrary<Script> =>
  nested(shell, 3).map((script) => ({ ...script, text: `export p=p_; ${script.text}` }));

/**
 * Every statement that evaluates a word, in two variants: the word is the placeholder itself, or a
 * command substitution that prints it.
 */
export const hazardsFor = (shell: 'dash' | 'bash'): Script[] =>
  [...HAZARDS, ...(shell === 'bash' ? HAZARDS_IN_BASH : [])].flatMap((form) =>
    ['{}', '"$(printf %s {})"'].map((word) => ({
      text: `p=p_; exec >/dev/null; ${filled(form, 'W', word)}`,
      prints: '',
      takes: TAKES.plain,
    })),
  );
