/**
 * Prevents shell injection through placeholders, by deciding which text can safely be substituted
 * for each one in a shell script. Each occurrence of a placeholder (a site) collects restrictions
 * (`limits`) according to how the script uses it. Quoting alone is not enough, because the shell
 * evaluates some words a second time: as code (`eval`), or as arithmetic, where an array subscript
 * such as `a[$(cmd)]` runs a command.
 *
 * Special characters are allowed only in words whose use is recognized here, such as a program's
 * argument, a redirection target or a variable's value. All other words accept only plain text, as
 * does everything after a construct that different shells parse differently.
 *
 * The analysis does not cover what a program or sourced file does with its arguments, or text that
 * reaches the shell through a file.
 */
import * as builtins from './builtins.ts';
import {
  POSITIONAL_PARAMETERS,
  Flow,
  INPUT,
  COMPUTED_VARIABLE,
  givesText,
  outputOf,
  wordReading,
} from './flow.ts';
import { codeAfterOption, readsScriptFromInput, remoteCommandIn } from './invocation.ts';
import { isShell, scriptFilesIn, scriptsIn, startsShell } from './invocation.ts';
import {
  LIMITS,
  duplicationLimit,
  refusingValue,
  type ShellRestriction,
  type ShellContext,
} from './quoting.ts';
import { Scanner } from './scanner.ts';
import { ANYTHING, EXPANDED, PLACEHOLDER_MARK, isLiteral, sitesOf, variablesIn } from './syntax.ts';
import type { Command, Redirection, Site, Word } from './syntax.ts';
import { baseName } from '../../../base/strings/paths.ts';

const UNKNOWN_CONTEXT: ShellContext = { quoting: 'none', limits: [LIMITS.unknown] };
/** How deeply scripts may be nested. Each level multiplies the quotes around a path. */
const DEPTH_MAX = 4;
const ASSIGNMENT = /^([A-Za-z_]\w*)(?:\[(.*?)\])?\+?=/s;
const DESCRIPTOR_FILE = /^\/(?:dev\/stdin$|(?:dev|proc\/[^/]+)\/fd\/)/;
/** Matches constructs that can feed any command's output to another command. */
const REDIRECTS_TO_COMMAND = />\(|\bcoproc\b/;
const COMPARES_NUMBERS = /^-(?:eq|ne|lt|le|gt|ge)$/;
const COMPARES_TEXT = /^(?:[=!]?=|=~|[<>]|-nt|-ot|-ef)$/;
const TESTS_TEXT = /^-[a-hknprsuwxzGLNOS]$/;

const valuesOf = (words: readonly Word[]): string[] => words.map(({ value }) => value);

/**
 * Marks the use of these words as recognized, so that their placeholders may hold special
 * characters, subject to `limits`.
 */
const accept = (words: readonly Word[], ...limits: ShellRestriction[]): void => {
  for (const site of words.flatMap(sitesOf)) {
    site.isRecognised = true;
    site.limits.push(...limits);
  }
};

/**
 * Whether the alias definition `name=text` refers to an ordinary program, possibly with plain
 * arguments.
 */
const namesProgram = ({ value }: Word): boolean => {
  const [, text] = /^[\w-]+=([\w./][\w ./=+-]*)$/.exec(value.replace(`=${EXPANDED}/`, '=/')) ?? [];
  const isSpecial = (part: string): boolean =>
    isShell(baseName(part)) || baseName(part) === 'ssh' || builtins.isBuiltin(part, 'zsh');
  return text !== undefined && !text.split(' ').some(isSpecial);
};

/** Analysis state shared by a script and the scripts nested in it. */
interface AnalysisState {
  /** Tracks how text moves through variables and pipes to the places that evaluate it. */
  readonly flow: Flow;
  /** Numeric variables and namerefs, whose assigned values the shell evaluates. */
  readonly numeric: Set<string>;
  /** The variables that are used as arrays. */
  readonly arrays: Set<string>;
  /** The arguments of `declare` and similar builtins, each with its variable name. */
  readonly declared: [string, Word][];
  /** The commands whose name comes from an expansion. `rest` holds their arguments. */
  readonly computedCommands: { name: Word; rest: readonly Word[] }[];
  /** A script defines an alias that could change how the shell parses the rest. */
  hasAlias: boolean;
}

/** Analyzes how one script uses each of its words. */
class ScriptAnalyzer {
  private readonly shell: string;
  private readonly state: AnalysisState;
  /** How many scripts enclose this one. */
  private readonly depth: number;

  constructor(shell: string, state: AnalysisState, depth: number) {
    this.shell = shell;
    this.state = state;
    this.depth = depth;
  }

  /**
   * Returns the context of each placeholder. Restrictions may still be added to these until the
   * outermost script has been analyzed.
   */
  contextsIn(script: string): ShellContext[] {
    const scanner = new Scanner(script, this.shell);
    scanner.scan();
    for (const name of scanner.functions) this.state.flow.functions.add(name);
    if (REDIRECTS_TO_COMMAND.test(script)) this.state.flow.assign(INPUT, [wordReading([ANYTHING])]);
    for (const command of scanner.commands) this.command(command);
    return [...script.matchAll(new RegExp(PLACEHOLDER_MARK, 'g'))].map(({ index }) => {
      const site = scanner.sites.get(index);
      if (site === undefined) return UNKNOWN_CONTEXT;
      if (!scanner.isBalanced || index >= scanner.ambiguousFrom) site.limits.push(LIMITS.unknown);
      if (!site.isRecognised) site.limits.push(LIMITS.unrecognised);
      return site;
    });
  }

  private command(command: Command): void {
    const { kind, words, redirections, isPiped } = command;
    if (isPiped) this.state.flow.assign(INPUT, [outputOf(command)]);
    this.state.flow.assign(ANYTHING, [...words, ...redirections.map(({ target }) => target)]);
    for (const redirection of redirections) this.analyzeRedirection(redirection);
    if (kind === 'case') accept(words);
    else if (kind === 'arithmetic') this.analyzeArithmetic(words);
    else if (kind === 'conditional') this.analyzeConditional(words);
    else {
      const assignmentCount = words.findIndex(({ text }) => !ASSIGNMENT.test(text));
      for (const word of assignmentCount < 0 ? words : words.slice(0, assignmentCount))
        this.analyzeAssignment(word);
      if (assignmentCount >= 0) this.analyzeInvocation(words.slice(assignmentCount), redirections);
    }
  }

  private analyzeRedirection({ operator, target }: Redirection): void {
    const { flow } = this.state;
    if (operator === '<&') return;
    if (givesText({ operator, target })) flow.assign(INPUT, [target]);
    if (operator !== '>&' || this.shell === 'zsh') return accept([target]);
    accept([target], duplicationLimit(target.value.split(PLACEHOLDER_MARK)));
    flow.evaluate(target, LIMITS.duplicatedLater);
  }

  /**
   * Handles words that the shell evaluates as arithmetic, along with the variables that they name.
   */
  private analyzeArithmetic(
    words: readonly Word[],
    limit: ShellRestriction = LIMITS.arithmetic,
  ): void {
    accept(words, limit);
    for (const word of words)
      for (const each of [word, wordReading(variablesIn(word.value))])
        this.state.flow.evaluate(each, LIMITS.subscript);
  }

  /**
   * Handles words that may be variable names, in which a subscript would be evaluated as
   * arithmetic.
   */
  private analyzeVariableNames(words: readonly Word[]): void {
    this.analyzeArithmetic(
      words.filter(({ value, isPattern }) => isPattern || !/^[-+]?\w*$/.test(value)),
      LIMITS.variableName,
    );
  }

  /**
   * Handles words that are normally plain text, but become variable names if a preceding word
   * expands to an option such as -v.
   */
  private restrictAsPossibleName(words: readonly Word[]): void {
    accept(words, LIMITS.subscript);
    for (const word of words) this.state.flow.evaluate(word, LIMITS.subscript);
  }

  /** Handles the words between `[[` and `]]`. */
  private analyzeConditional(words: readonly Word[]): void {
    const tests: Word[][] = [[]];
    for (const word of words)
      if (/^(?:&&|\|\||[()!])$/.test(word.text)) tests.push([]);
      else tests.at(-1)?.push(word);
    for (const test of tests) {
      const [first = '', second = ''] = test.map(({ text }) => text);
      if (test.length === 3 && COMPARES_NUMBERS.test(second)) this.analyzeArithmetic(test);
      else if (test.length === 3 ? COMPARES_TEXT.test(second) : test.length === 1) accept(test);
      else if (test.length === 2 && TESTS_TEXT.test(first)) accept(test);
      else this.analyzeVariableNames(test.slice(1));
    }
  }

  /** `name=value`, `name[subscript]=value` or `name=(elements)`. */
  private analyzeAssignment(word: Word): void {
    const [, name = '', subscript] = ASSIGNMENT.exec(word.value) ?? [];
    if (subscript !== undefined || word.text.endsWith('=')) this.state.arrays.add(name);
    this.state.flow.assign(name, [word, ...word.elements]);
    this.analyzeSubscript(word, /^\w+\[(.*)\]\+?=/s);
    for (const element of word.elements) {
      this.analyzeSubscript(element, /^\[(.*)\]\+?=/s);
      if (element.text.startsWith('[')) accept([element], LIMITS.keyedElement);
    }
  }

  /**
   * Accepts an assignment or array element, and treats its subscript, if any, as arithmetic. `form`
   * captures the subscript.
   */
  private analyzeSubscript(word: Word, form: RegExp): void {
    accept([word]);
    const [, subscript] = form.exec(word.text) ?? [];
    if (subscript === undefined) return;
    const count = subscript.split(PLACEHOLDER_MARK).length - 1;
    for (const site of word.sites.slice(0, count)) site.limits.push(LIMITS.arithmetic);
    const read = [
      ...variablesIn(subscript),
      ...(/\$\{?[\d@*]/.test(subscript) ? [POSITIONAL_PARAMETERS] : []),
    ];
    const commands = /\$\(|`/.test(subscript) ? word.commands : [];
    this.state.flow.evaluate({ ...wordReading(read), commands }, LIMITS.subscript);
  }

  /** Handles a command's name and arguments, without any leading assignments. */
  private analyzeInvocation(words: readonly Word[], redirections: readonly Redirection[]): void {
    const [first, ...rest] = words;
    if (first === undefined) return;
    const name = first.value;
    if (this.state.flow.functions.has(name)) this.analyzeFunctionCall(rest, redirections);
    if (first.text === '[' || (isLiteral(first) && builtins.isBuiltin(name, this.shell)))
      return this.analyzeBuiltin(name, rest, redirections);
    // What looks like a command name may instead name a variable:
    // - In `a[1 + 2]=x`, bash reads one assignment, although the scanner sees several words.
    // - In `{}=x`, the placeholder supplies the name of the assigned variable.
    // - In `{name}>file` or `{name}<file`, the shell stores a file descriptor in the variable
    //   `name`. `mayBeVariable` below covers a placeholder in that position.
    if (/^[\w\0]+\[|^[\w\0]+\+?=/.test(first.text)) return this.analyzeVariableNames(words);
    // Inside eval, the variable name of an assignment may come from an expansion.
    if (ASSIGNMENT.test(name.replaceAll(EXPANDED, '_')))
      this.state.flow.assign(COMPUTED_VARIABLE, [first]);
    const mayBeVariable = first.sites[0]?.quoting === 'descriptor';
    const isPath = name.includes('/');
    if (!isPath && (mayBeVariable || first.isPattern || name.includes(EXPANDED)))
      this.state.computedCommands.push({ name: first, rest });
    const where = 'as the name of a command';
    accept(
      [first],
      refusingValue(where, name.split(PLACEHOLDER_MARK), (value) =>
        builtins.isBuiltin(value, this.shell),
      ),
      refusingValue(where, first.text.split(PLACEHOLDER_MARK), (text) => ASSIGNMENT.test(text)),
    );
    this.analyzeProgram(words, redirections);
  }

  /**
   * Handles a call to a function that the script defines. The function may run its arguments as a
   * command, so `f eval …` is also analyzed as `eval …`.
   */
  private analyzeFunctionCall(words: readonly Word[], redirections: readonly Redirection[]): void {
    this.state.flow.assign(POSITIONAL_PARAMETERS, words);
    if (words[0]?.value === 'eval') this.analyzeInvocation(words, redirections);
  }

  /**
   * Handles an external program. Its arguments are plain data, unless it passes them to another
   * shell, as `sh -c`, `su -c` and `ssh` do.
   */
  private analyzeProgram(words: readonly Word[], redirections: readonly Redirection[]): void {
    accept(words);
    const values = words.map(({ text, value }) =>
      /^"?\$\{?(?:SHELL|BASH)\}?"?$/.test(text) ? 'sh' : value,
    );
    for (const { index, shell } of scriptsIn(values))
      this.analyzeNestedScript(words.slice(index, index + 1), shell);
    for (const index of codeAfterOption(values))
      this.restrictAsPossibleCode(words.slice(index, index + 1));
    const remote = remoteCommandIn(values);
    if (remote !== null) {
      this.restrictAsPossibleCode(words.slice(remote.options, remote.command));
      this.analyzeNestedScript(words.slice(remote.command), 'sh');
    }
    if (remote?.command === words.length || readsScriptFromInput(values))
      this.analyzeScriptFromInput(redirections);
    else for (const index of scriptFilesIn(values)) this.analyzeScriptFile(words[index]);
    if (startsShell(values)) this.passToShell(words, values);
  }

  /**
   * When a command starts a nested shell, any word other than the script may become an argument or
   * variable of that shell.
   */
  private passToShell(words: readonly Word[], values: readonly string[]): void {
    const { flow } = this.state;
    const scripts = scriptsIn(values).map(({ index }) => index);
    const others = words.filter((_, at) => !scripts.includes(at));
    flow.assign(POSITIONAL_PARAMETERS, others);
    for (const word of others.filter((each) => words.indexOf(each) < (scripts[0] ?? Infinity)))
      for (const name of word.value.replaceAll(EXPANDED, '$').match(/[\w$]+(?==)/g) ?? [])
        flow.assign(name.includes('$') ? COMPUTED_VARIABLE : name, [word]);
    if (!values.some((value) => baseName(value) === 'xargs')) return;
    flow.assign(POSITIONAL_PARAMETERS, [wordReading([INPUT])]);
    // With these options, xargs puts its input into the script.
    if (values.some((value) => /^-[0rt]*[Ii]|^--replace/.test(value)))
      this.restrictAsPossibleCode([wordReading([INPUT])]);
  }

  /** Handles words that a shell joins with spaces and runs as a script. */
  private analyzeNestedScript(words: readonly Word[], shell = this.shell): void {
    this.restrictAsPossibleCode(words);
    const sites: readonly Site[] = words.flatMap((word) => word.sites);
    const script = valuesOf(words).join(' ');
    const contexts =
      this.depth < DEPTH_MAX
        ? new ScriptAnalyzer(shell, this.state, this.depth + 1).contextsIn(script)
        : [];
    for (const [at, site] of sites.entries()) site.inner = contexts[at] ?? UNKNOWN_CONTEXT;
    for (const site of words.flatMap((word) => word.enclosedSites)) site.inner = UNKNOWN_CONTEXT;
  }

  /** Restricts words that may be run as code, so that no substituted text can start a command. */
  private restrictAsPossibleCode(words: readonly Word[]): void {
    accept(words, LIMITS.evaluated);
    for (const word of words) this.state.flow.evaluate(word, LIMITS.evaluatedLater);
  }

  /** Handles a command that reads a script from standard input. */
  private analyzeScriptFromInput(redirections: readonly Redirection[]): void {
    const last = redirections.findLast(({ operator }) => operator.startsWith('<'));
    if (last === undefined || last.operator === '<&')
      this.restrictAsPossibleCode([wordReading([INPUT])]);
    else if (last.operator.startsWith('<<')) this.analyzeNestedScript([last.target]);
    else this.analyzeScriptFile(last.target);
  }

  /**
   * Handles the name of a script file. It matters only if it is `<(…)` or a file descriptor,
   * because this script may then supply the code.
   */
  private analyzeScriptFile(word: Word | undefined): void {
    if (word?.text.startsWith('<(') === true) this.restrictAsPossibleCode([word]);
    else if (DESCRIPTOR_FILE.test(word?.value ?? ''))
      this.restrictAsPossibleCode([wordReading([INPUT])]);
  }

  /**
   * Handles a builtin. Words not passed to `accept` remain unrecognized, and so allow only plain
   * text.
   */
  private analyzeBuiltin(name: string, words: Word[], redirections: readonly Redirection[]): void {
    const { flow } = this.state;
    const operands = words[0]?.value === '--' ? words.slice(1) : words;
    if (builtins.TAKE_TEXT.has(name)) {
      accept(words);
      if (/^(?:set|source|\.)$/.test(name)) flow.assign(POSITIONAL_PARAMETERS, words);
      if (name === 'set' && /^[-+]A/.test(words[0]?.value ?? ''))
        flow.assign(COMPUTED_VARIABLE, words);
      if (/^(?:cd|chdir|pushd)$/.test(name))
        for (const variable of builtins.DIRECTORY_VARIABLES) flow.assign(variable, words);
      if (name !== '.' && name !== 'source') return;
      if (/^\/dev\/(?:stdin|fd\/0)$/.test(operands[0]?.value ?? ''))
        this.analyzeScriptFromInput(redirections);
      else this.analyzeScriptFile(operands[0]);
    } else if (builtins.RUN_COMMAND.has(name)) {
      let at = 0;
      while (/^-./.test(words[at]?.value ?? '')) at += words[at]?.value.endsWith('a') ? 2 : 1;
      accept(words.slice(0, at));
      this.analyzeInvocation(words.slice(at), redirections);
    } else if (builtins.DECLARE.has(name)) this.analyzeDeclaration(name, words);
    else if (name === 'eval') this.analyzeNestedScript(operands);
    else if (name === 'trap') this.analyzeNestedScript(operands.slice(0, 1));
    else if (name === 'let') this.analyzeArithmetic(words);
    else if (name === 'test' || name === '[') this.analyzeTest(words);
    else if (name === 'printf') this.analyzePrintf(words);
    else if (name === 'print') this.restrictAsPossibleCode(words);
    // An alias can change how the rest of the script is parsed, unless it merely names a program.
    else if (name === 'alias') this.state.hasAlias ||= !words.every(namesProgram);
    else if (name === 'compgen' && words[0]?.value === '-G') accept(words.slice(1, 2));
    else if (/^(?:read|mapfile|readarray)$/.test(name)) this.analyzeRead(words);
    else if (/^(?:for|select)$/.test(name) && (words[1]?.text ?? 'in') === 'in') {
      accept(words.slice(2));
      if (name === 'select') flow.assign('REPLY', [wordReading([INPUT])]);
      flow.assign(
        words[0]?.value ?? '',
        words[1] ? words.slice(2) : [wordReading([POSITIONAL_PARAMETERS])],
      );
    } else {
      const limit = builtins.TAKE_NUMBERS.has(name) ? LIMITS.subscript : LIMITS.evaluatedLater;
      for (const word of words) flow.evaluate(word, limit);
      if (name === 'nameref') flow.assign(COMPUTED_VARIABLE, [wordReading([ANYTHING])]);
    }
  }

  private analyzeDeclaration(builtin: string, words: readonly Word[]): void {
    const options = valuesOf(words).filter((value) => /^[-+]/.test(value));
    // Options such as -i (integer) and -n (nameref) make the shell evaluate the assigned values, so
    // assume this of every option that is not known to be harmless. `export` is exempt, because its
    // -n only unexports a variable.
    const isNumeric = /[^-+aAglprux]/.test(options.join('')) && builtin !== 'export';
    // Once a nameref is declared, any variable may alias any other.
    if (isNumeric && options.join('').includes('n'))
      this.state.flow.assign(COMPUTED_VARIABLE, [wordReading([ANYTHING])]);
    for (const word of words) {
      const name = /^\w+/.exec(word.value)?.[0] ?? '';
      if (isNumeric) this.state.numeric.add(name);
      if (/a/i.test(options.join(''))) this.state.arrays.add(name);
      // Treat anything but a simple assignment as a computed variable name. For example, in
      // `declare "a[{}]=x"`, the builtin parses the subscript after the quotes are removed, so a
      // `]` in the substituted text would end the subscript.
      if (!/^\w+(?:\[\w+\])?\+?=/.test(word.value)) {
        this.analyzeVariableNames([word]);
        if (!/^[-+]?\w*$/.test(word.value)) this.state.flow.assign(COMPUTED_VARIABLE, [word]);
      } else {
        this.analyzeAssignment(word);
        this.state.declared.push([name, word]);
      }
    }
  }

  /**
   * Handles `test` and `[`. The operand of -v is a variable name, whose subscript is evaluated. The
   * same may apply after any non-literal word, which could expand to -v. zsh and ksh also evaluate
   * the operands of numeric comparisons.
   */
  private analyzeTest(words: readonly Word[]): void {
    for (const [at, word] of words.entries()) {
      const before = words[at - 1];
      const isNumber = [before, words[at + 1]].some((each) =>
        COMPARES_NUMBERS.test(each?.value ?? ''),
      );
      if (/^-[vR]$/.test(before?.value ?? '')) this.analyzeVariableNames([word]);
      else if (isNumber && builtins.isZshOrKsh(this.shell)) this.analyzeArithmetic([word]);
      else if (before !== undefined && !isLiteral(before)) this.restrictAsPossibleName([word]);
      else accept([word]);
    }
  }

  private analyzePrintf(all: readonly Word[]): void {
    const option = all[0]?.value ?? '';
    const optionCount = option === '-v' ? 2 : Number(option.startsWith('-v'));
    const [format, ...words] = all.slice(optionCount + Number(all[optionCount]?.value === '--'));
    if (format === undefined) return;
    const variable = valuesOf(all.slice(0, optionCount)).join('').slice('-v'.length);
    if (/\W/.test(variable)) this.analyzeVariableNames(all.slice(0, optionCount));
    if (optionCount > 0)
      this.state.flow.assign(/^\w+$/.test(variable) ? variable : COMPUTED_VARIABLE, [
        format,
        ...words,
      ]);
    const isOption = (value: string): boolean =>
      value.startsWith('-') &&
      format.value.startsWith(PLACEHOLDER_MARK) &&
      all[optionCount] === format;
    const where = LIMITS.format.where;
    accept(
      [format],
      LIMITS.format,
      refusingValue(where, format.value.split(PLACEHOLDER_MARK), isOption),
    );
    // A format that comes from an expansion may turn out to be an option such as -v. Also, zsh and
    // ksh evaluate the argument of %d as arithmetic.
    const mayExpandToOption = format.value.startsWith(EXPANDED) && all[optionCount] === format;
    const hasNumber = builtins.isZshOrKsh(this.shell) && /%[^%a-z]*[^%sqb\d.-]/.test(format.value);
    if (mayExpandToOption) this.state.flow.evaluate(format, LIMITS.subscript);
    if (mayExpandToOption || hasNumber) this.restrictAsPossibleName(words);
    else accept(words);
  }

  /** Handles `read`, `mapfile` and `readarray`, which assign standard input to variables. */
  private analyzeRead(words: readonly Word[]): void {
    for (const [at, word] of words.entries()) {
      const option = words[at - 1]?.value ?? '';
      if (/^-[ers]*[pdi]$/.test(option) && !builtins.isZshOrKsh(this.shell)) accept([word]);
      else if (/^-\w*C$/.test(option)) this.restrictAsPossibleCode([word, wordReading([INPUT])]);
      else {
        this.analyzeVariableNames([word]);
        if (/^-\w*a\w|^(?!-)\w*\W/.test(word.value) && !/^-\w*[tunN]$/.test(option))
          this.state.flow.assign(COMPUTED_VARIABLE, [wordReading([INPUT])]);
      }
    }
    for (const name of [...valuesOf(words), 'REPLY', 'MAPFILE'])
      this.state.flow.assign(name, [wordReading([INPUT])]);
  }
}

/**
 * Whether any word matches `pattern`. Inserts a space after `:-` first, so that `${x:-eval}`
 * matches as `eval` rather than `-eval`.
 */
const mentions = (words: readonly Word[], pattern: RegExp): boolean =>
  words.some(({ text }) => pattern.test(text.replaceAll(/\$\{\w+:?-/g, '$& ')));

/**
 * For a command with a computed name, such as `$cmd a b`, returns the words that it might evaluate
 * as code. `rest` holds its arguments, and `origins` the words of the script from which the value
 * of `name` may come.
 */
const mayBeEvaluated = (name: Word, origins: Word[], rest: readonly Word[]): readonly Word[] => {
  if (mentions(origins, builtins.EVALUATOR_BY_OPTION)) {
    const hasOperand = rest.some(({ value }) => !value.startsWith('-'));
    return hasOperand ? rest : [...rest, wordReading([INPUT])];
  }
  if (name.value !== EXPANDED || name.text.includes("$'")) return rest;
  // An unquoted name may expand to nothing, so that a later word becomes the command.
  if (!name.text.startsWith('"') && mentions(rest, builtins.EVALUATOR)) return rest;
  // The name may come from an environment variable that names a shell, so treat `-c` arguments as
  // code.
  return rest.filter(
    ({ value }, at) => /^-[a-z]*c$/.test(rest[at - 1]?.value ?? '') && /\s/.test(value),
  );
};

/** Adds the restrictions that depend on how a variable is used elsewhere in the script. */
const limitByVariables = ({
  flow,
  numeric,
  arrays,
  declared,
  computedCommands,
}: AnalysisState): void => {
  const limit = (
    words: readonly Word[],
    directLimit: ShellRestriction,
    indirectLimit = directLimit,
  ): void => {
    for (const site of words.flatMap(sitesOf)) site.limits.push(directLimit);
    for (const word of words) flow.evaluate(word, indirectLimit);
  };
  for (const name of [...numeric, ...builtins.NUMERIC_VARIABLES])
    limit(flow.wordsIn(name), LIMITS.arithmetic, LIMITS.subscript);
  for (const name of builtins.CODE_VARIABLES)
    limit(flow.wordsIn(name), LIMITS.evaluated, LIMITS.evaluatedLater);
  // `declare name='(…)'` expands the text in the parentheses if the variable is an array.
  const isList = (value: string): boolean => /^[^=]*=\(.*\)$/s.test(value);
  for (const [name, word] of declared) {
    if (!arrays.has(name) || word.elements.length > 0) continue;
    const pieces = word.value.replaceAll(EXPANDED, '').split(PLACEHOLDER_MARK);
    const directLimit = isList(pieces.join(''))
      ? LIMITS.unrecognised
      : refusingValue('in the declaration of an array', pieces, isList);
    limit([word], directLimit, LIMITS.evaluatedLater);
  }
  for (const { name, rest } of computedCommands) {
    const origins = [name, ...flow.originsOf(name)];
    if (mentions(origins, /\beval\b/)) flow.evaluate(name, LIMITS.evaluatedLater);
    if (mentions(origins, builtins.EVALUATOR))
      limit(rest, LIMITS.unrecognised, LIMITS.evaluatedLater);
    else limit(mayBeEvaluated(name, origins, rest), LIMITS.unnamedCommand);
  }
};

/** Returns the context of each placeholder (PLACEHOLDER_MARK) in `script`, in order. */
export const contextsIn = (script: string, shell: string): ShellContext[] => {
  const state: AnalysisState = {
    flow: new Flow(),
    numeric: new Set(),
    arrays: new Set(),
    declared: [],
    computedCommands: [],
    hasAlias: false,
  };
  const contexts = new ScriptAnalyzer(shell, state, 0).contextsIn(script);
  limitByVariables(state);
  state.flow.applyLimits();
  if (!state.hasAlias) return contexts;
  return contexts.map((context) => ({ ...context, limits: [...context.limits, LIMITS.aliased] }));
};
