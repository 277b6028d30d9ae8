/**
 * The command that all test sequences run, `./solve MODE {out} INPUT…`. It exists both as a script
 * for real workers and as equivalent functions.
 *
 * It prints the run number and a label for its input. An input with "bad" before its first "+"
 * fails if the script's version is even. The text after the first "+" in an input file is written
 * to {out}, prefixed with "=".
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, relative, resolve } from 'node:path';

export const SCRIPT = 'solve';

/** The list is short so that contents repeat within and between directories. */
export const CONTENTS = ['one', 'two', 'bad', 'bad2', 'one+x', 'two+y+x', 'three+bad+z'];

export const scriptText = (version: number): string => `#!/bin/sh
version=${version}
out=$2
shift 2
text=$*
label=$text
if [ -f "$1" ]; then
  read -r text <"$1"
  case $text in =*) label=$text ;; *) label="$(realpath --relative-to=. "$1") $text" ;; esac
fi
echo "$label" >>"$SOLVE_LOG"
if [ -n "$SOLVE_AFTER" ] && [ "$(wc -l <"$SOLVE_LOG")" -gt "$SOLVE_AFTER" ]; then
  : >"$SOLVE_LOG.waits"
  while [ -e "$SOLVE_LOG.hold" ]; do sleep 0.2; done
fi
echo "$SOLVE_RUN $label"
case \${text%%+*} in *bad*) [ $((version % 2)) = 1 ] || exit 3 ;; esac
case $text in *+*) echo "=\${text#*+}" >"$out/next" ;; esac
`;

export const versionIn = (cwd: string): number =>
  Number(/version=(\d+)/.exec(readFileSync(resolve(cwd, SCRIPT), 'utf8'))?.[1]);

export const fails = (text: string, version: number): boolean =>
  /^[^+]*bad/.test(text) && version % 2 === 0;

export const leftBy = (text: string): string | null =>
  text.includes('+') ? `=${text.slice(text.indexOf('+') + 1)}` : null;

const descendantsOf = (text: string): string[] => {
  const left = leftBy(text);
  return left === null ? [] : [left, ...descendantsOf(left)];
};

/**
 * The contents that the command can write to {out}, keyed by digest. After a kill, a dry run may
 * refer to such a file before it is published.
 */
const LEFT = new Map(
  CONTENTS.flatMap(descendantsOf).map((text) => [
    createHash('sha256').update(`${text}\n`).digest('hex'),
    text,
  ]),
);

/** The input text and label that the script derives from these arguments. */
export const inputOf = (argv: readonly string[], cwd: string): { text: string; label: string } => {
  const words = argv.slice(3).join(' ');
  const path = resolve(cwd, words);
  if (!existsSync(path)) {
    const text = LEFT.get(basename(path)) ?? words;
    return { text, label: text };
  }
  const text = readFileSync(path, 'utf8').trim();
  return {
    text,
    label: text.startsWith('=') ? text : `${relative(cwd, realpathSync(path))} ${text}`,
  };
};
