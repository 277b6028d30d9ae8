/** Finds the program that a command gives to an interpreter. */
import { baseName } from '../../../base/strings/paths.ts';
import { programIn } from '../shell/invocation.ts';
import { EXPANDED } from '../shell/syntax.ts';
import type { Language } from './uses.ts';

interface Interpreter {
  readonly language: Language;
  readonly name: RegExp;
  /** The option whose value is code. */
  readonly code: RegExp;
  /** The other options that take the next word as their value. */
  readonly valued?: RegExp;
}

const PYTHON: Interpreter = {
  language: 'python',
  name: /^(?:python[\d.]*|pypy3?)$/,
  code: /^-[a-zA-Z]*c$/,
  valued: /^-[WX]$/,
};

const INTERPRETERS: readonly Interpreter[] = [
  PYTHON,
  { language: 'shell', name: /^(?:ba|da|z|k)?sh$/, code: /^-[a-z]*c[a-z]*$/, valued: /^-\w*o$/i },
  { language: 'r', name: /^R(?:script)?$/, code: /^-e$/ },
  { language: 'julia', name: /^julia$/, code: /^-e$/, valued: /^-[tp]$/ },
  { language: 'javascript', name: /^node$/, code: /^-e$/ },
];

const MODULE_OPTION = /^-[a-zA-Z]*m$/;

export interface Interpreted {
  readonly language: Language;
  /** What the word at index `at` is. With `input`, the program comes from standard input. */
  readonly kind: 'file' | 'code' | 'module' | 'input';
  readonly at: number;
}

const operandOf = (
  words: readonly string[],
  start: number,
  { language, code, valued }: Interpreter,
): Interpreted => {
  for (let at = start + 1; at < words.length && words[at] !== '-'; at += 1) {
    const word = words[at] ?? '';
    if (!word.startsWith('-')) return { language, kind: 'file', at };
    if (code.test(word)) return { language, kind: 'code', at: at + 1 };
    if (language === 'python' && MODULE_OPTION.test(word))
      return { language, kind: 'module', at: at + 1 };
    if (valued?.test(word) === true) at += 1;
  }
  return { language, kind: 'input', at: words.length };
};

export const interpretedIn = (words: readonly string[]): Interpreted | null => {
  for (const interpreter of INTERPRETERS) {
    const start = programIn(words, interpreter.name);
    if (start >= 0) return operandOf(words, start, interpreter);
  }
  // The word may be a mere argument of an unknown program, or not Python at all, so only the
  // options that name code are trusted, as in `conda run python -m fit` or `"$PYTHON" -m fit`.
  const start = words.findIndex((word) => PYTHON.name.test(baseName(word)) || word === EXPANDED);
  const found = start < 0 ? null : operandOf(words, start, PYTHON);
  return found?.kind === 'module' || found?.kind === 'code' ? found : null;
};
