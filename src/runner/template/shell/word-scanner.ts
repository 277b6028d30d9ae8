/**
 * Reads the words of a script, with their quotes and expansions, by the token rules of POSIX (Shell
 * Command Language, 2.2 and 2.3) and the additions of bash and zsh.
 */
import { LIMITS, quotedBackquotes, type ShellRestriction, type ShellContext } from './quoting.ts';
import {
  ANYTHING,
  EXPANDED,
  PLACEHOLDER_MARK,
  newCommand,
  newWord,
  variablesIn,
} from './syntax.ts';
import type { Command, Site, Word } from './syntax.ts';

export const ENDS_WORD = /[ \t\n;&|<>()]/;
/** A parenthesis directly after one of these words is an operator. */
const BEFORE_OPERATOR = /^(?:[!{]|\[\[|if|then|elif|else|while|until|do|for|in|time|coproc|)$/;
const VARIABLE = /[A-Za-z_]\w*|[\d@*]/y;
/**
 * Matches a placeholder right after a variable name, as in `$x{}`, where the substituted text could
 * become part of the name. `$x:{}` matches too, because zsh reads a letter after the colon as a
 * modifier.
 */
const BEFORE_PLACEHOLDER = /\d*:?(?:\\\n)*\0/y;
const BEFORE_REDIRECTION = /[\d\0]*[<>]/y;
/**
 * Matches the part of a `${…}` that precedes a position in a pattern, as in `${x/{}/y}` or
 * `${x%{}}`. Substituted text may need quotes there, because a slash or a leading percent sign
 * would be read as an operator.
 */
const BEFORE_PATTERN = /^\w+(?:\/\/?[^/]*|%)$/;
/**
 * Captures the parts of a `${…}` that are evaluated as arithmetic: the subscript and the offset.
 */
const EVALUATED_PART = /^[!#]?\w+\[([^\]]*)\](?::([^-=+?].*))?|^!?(?:\w+|[@*]):([^-=+?].*)/s;
/** `${!name}` treats the value of `name` as a variable name, and evaluates any subscript in it. */
const INDIRECT = /^!(\w+\b(?!\[[@*]\])|[@*])/;
/** Matches the start of a `${…}` that expands to a number or to shell-quoted text. */
const GIVES_NO_CODE = /[#?$-]|!\}|\w+@Q\}/y;
/** Matches the start of a `${…}` that expands to the values or keys of one variable. */
const GIVES_VARIABLE = /\w+|[@*]|!\w+(?=\[[@*]\]\})/y;

export abstract class WordScanner {
  /** The occurrences of placeholders, keyed by offset in the script. */
  readonly sites = new Map<number, Site>();
  readonly commands: Command[] = [];
  /** False if a quote or bracket is unmatched, or an expected token is missing. */
  isBalanced = true;
  /** The offset of the first construct that different shells parse differently. */
  ambiguousFrom = Infinity;
  protected readonly script: string;
  protected readonly shell: string;
  /** The offset of the next character to scan. */
  protected at = 0;
  /** The end of the script, or of the backquotes or here-document that are being scanned. */
  protected end: number;
  /** The word that is being built. */
  protected current = newWord();
  /** The restrictions that enclosing backquotes and here-documents impose on substituted text. */
  private enclosing: readonly ShellRestriction[] = [];
  /** The commands already attributed to a word's command or process substitution. */
  private readonly substituted = new Set<Command>();
  /** The offset of a placeholder whose text would extend the preceding variable name. */
  private afterVariable = -1;

  constructor(script: string, shell: string) {
    this.script = script;
    this.shell = shell;
    this.end = script.length;
  }

  /** Scans the commands of a substitution: to the end, or to the closing parenthesis. */
  protected abstract scanSubstitutedCommands(closer: ')' | null): void;

  protected get next(): string {
    return this.at < this.end ? this.script.charAt(this.at) : '';
  }

  /** Consumes `text` if it comes next, and returns whether it did. */
  protected take(text: string): boolean {
    const isNext = this.at + text.length <= this.end && this.script.startsWith(text, this.at);
    if (isNext) this.at += text.length;
    return isNext;
  }

  /** The text that a sticky `pattern` matches here. */
  protected ahead(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.at;
    const text = pattern.exec(this.script)?.[0];
    return text !== undefined && this.at + text.length <= this.end ? text : undefined;
  }

  protected expect(text: string): void {
    if (!this.take(text)) this.isBalanced = false;
  }

  /** Records that different shells parse the script differently from here on. */
  protected markAmbiguous(): void {
    this.ambiguousFrom = Math.min(this.ambiguousFrom, this.at);
  }

  /** The position of the next `character`, or the end. */
  protected find(character: string): number {
    const found = this.script.indexOf(character, this.at);
    return found < 0 ? this.end : Math.min(found, this.end);
  }

  /** Like `find`, but skips each character that follows a backslash. */
  private findUnescaped(character: string): number {
    let at = this.at;
    while (at < this.end && this.script[at] !== character) at += this.script[at] === '\\' ? 2 : 1;
    return Math.min(at, this.end);
  }

  /**
   * Adds one character to the current word. If it is a placeholder, records its context in `sites`.
   */
  protected step(quoting: ShellContext['quoting'], limits: readonly ShellRestriction[] = []): void {
    if (this.next === PLACEHOLDER_MARK) {
      const site = {
        quoting,
        limits: [...this.enclosing, ...limits],
        isRecognised: false,
        followsVariable: this.at === this.afterVariable,
      };
      this.sites.set(this.at, site);
      this.current.sites.push(site);
    }
    this.current.value += this.next;
    this.at += 1;
  }

  protected stepTo(
    end: number,
    quoting: ShellContext['quoting'],
    limits: readonly ShellRestriction[] = [],
  ): void {
    while (this.at < end) this.step(quoting, limits);
  }

  /**
   * Scans a region, such as backquotes or a here-document, whose end the shell locates before
   * parsing its contents.
   */
  protected within(end: number, limit: ShellRestriction, scan: () => void): void {
    const outer = { end: this.end, enclosing: this.enclosing };
    this.end = end;
    this.enclosing = [...outer.enclosing, limit];
    scan();
    this.at = end;
    this.end = outer.end;
    this.enclosing = outer.enclosing;
  }

  /** Runs `scan` and returns the text that it consumes as a word. */
  protected collect(scan: () => void, word = newWord()): Word {
    const { at, current } = this;
    this.current = word;
    scan();
    word.text = this.script.slice(at, this.at).replaceAll('\\\n', '');
    this.current = current;
    return word;
  }

  /** Runs `scan` and adds the text that it consumes to the current word, as a single expansion. */
  private enclose(scan: () => void): Word {
    const part = this.collect(scan);
    this.current.value += EXPANDED;
    this.current.enclosedSites.push(...part.sites, ...part.enclosedSites);
    this.current.variables.push(...part.variables);
    this.current.commands.push(...part.commands);
    return part;
  }

  protected word(): Word {
    const start = this.at;
    return this.collect(() => {
      let braces = 0;
      while (this.at < this.end) {
        if (this.take('<(') || this.take('>(')) this.scanSubstitution(')');
        else if (this.next === '(' && this.beginsGroup(start)) this.group();
        else if (ENDS_WORD.test(this.next)) break;
        else if (!this.scanQuotes([]) && !this.scanExpansion([], false)) {
          if (/[*?[{]/.test(this.next)) this.current.isPattern = true;
          braces += Number(this.next === '{') - Number(this.next === '}');
          const mayBeDescriptor =
            this.next === PLACEHOLDER_MARK && this.ahead(BEFORE_REDIRECTION) !== undefined;
          this.step(mayBeDescriptor ? 'descriptor' : braces > 0 ? 'braces' : 'bare');
        }
      }
    });
  }

  /** Whether the parenthesis here continues the word, as in the pattern `@(a|b)`. */
  private beginsGroup(start: number): boolean {
    const before = this.script.slice(start, this.at);
    if (BEFORE_OPERATOR.test(before) || before.endsWith('=')) return false;
    return this.ahead(/\([ \t]*\)/y) === undefined;
  }

  /**
   * Scans a parenthesized group in a pattern, such as `@(a|b)`. Placeholders in it are restricted,
   * because zsh can execute the contents of such a group.
   */
  protected group(): void {
    const limits = [LIMITS.group];
    this.current.isPattern = true;
    let depth = 0;
    do {
      if (this.at >= this.end) return this.expect(')');
      if (this.scanQuotes(limits) || this.scanExpansion(limits, false)) continue;
      depth += Number(this.next === '(') - Number(this.next === ')');
      this.step('bare', limits);
    } while (depth > 0);
  }

  /** Scans a quoted string, if one begins here. */
  private scanQuotes(limits: readonly ShellRestriction[]): boolean {
    if (this.take('"')) {
      while (this.at < this.end && this.next !== '"')
        if (!this.scanExpansion(limits, true)) this.step('double', limits);
      this.expect('"');
      return true;
    }
    if (this.take("$'")) {
      const end = this.findUnescaped("'");
      // Older versions of dash parse `$'…'` as a dollar sign followed by an ordinary single-quoted
      // string.
      if (end !== this.find("'") && !/(?:ba|z|k)sh$/.test(this.shell)) this.markAmbiguous();
      this.enclose(() => this.stepTo(end, 'none', [...limits, LIMITS.dollarQuotes]));
    } else if (this.take("'")) this.stepTo(this.find("'"), 'single', limits);
    else return false;
    this.expect("'");
    return true;
  }

  /**
   * Scans a backslash escape, a `$` expansion or a backquoted command. Returns false if none starts
   * here. `isQuoted` is true inside double quotes or a here-document, where a backslash escapes
   * only the characters that `escapes` matches.
   */
  protected scanExpansion(
    limits: readonly ShellRestriction[],
    isQuoted: boolean,
    escapes = /[$`"\\]/,
  ): boolean {
    if (this.take('\\\n')) return true;
    if (this.take('\\')) {
      if (isQuoted && !escapes.test(this.next)) this.current.value += '\\';
      this.step('none', [...limits, LIMITS.escaped]);
    } else if (this.take('`')) this.scanBackquotes(isQuoted);
    else if (this.take('$((')) this.scanArithmetic('(', '))');
    else if (this.take('$[')) this.scanArithmetic('[', ']');
    else if (this.take('$(')) this.scanSubstitution(')');
    else if (this.take('${')) this.scanParameterExpansion(limits, isQuoted);
    else if (this.take('$')) this.scanVariable(limits);
    else return false;
    return true;
  }

  /** Scans what follows a `$` that opens no bracket, such as the name in `$name`. */
  private scanVariable(limits: readonly ShellRestriction[]): void {
    const name = this.ahead(VARIABLE);
    this.current.value += EXPANDED;
    if (name !== undefined) {
      this.at += name.length;
      this.current.variables.push(name);
      const gap = this.ahead(BEFORE_PLACEHOLDER);
      if (gap !== undefined) this.afterVariable = this.at + gap.length - 1;
    } else if (this.next === PLACEHOLDER_MARK) this.step('none', [...limits, LIMITS.escaped]);
    else if (/[$?#!-]/.test(this.next)) this.at += 1;
    // zsh has flags before the name, as in $=name.
    else if (/[=~^]/.test(this.next)) this.current.variables.push(ANYTHING);
  }

  private scanSubstitution(closer: ')' | null): void {
    const first = this.commands.length;
    this.scanSubstitutedCommands(closer);
    this.current.value += EXPANDED;
    const own = this.commands.slice(first).filter((command) => !this.substituted.has(command));
    for (const command of own) this.substituted.add(command);
    this.current.commands.push(...own);
    if (closer === null) return;
    const elements = own.flatMap(({ words }) => words).flatMap((word) => word.elements);
    for (const site of elements.flatMap(({ sites }) => sites)) site.forbidsEscapedQuote = true;
  }

  private scanBackquotes(isQuoted: boolean): void {
    const end = this.findUnescaped('`');
    // Inside backquotes, the shell removes the backslashes of these escapes before it parses the
    // command. The scanner does not emulate that, so if any are present, placeholders accept only
    // plain text.
    const escapes = isQuoted ? /\\[\\`$"]/ : /\\[\\`$]/;
    if (escapes.test(this.script.slice(this.at, end)))
      this.enclose(() => this.stepTo(end, 'none', [LIMITS.unknown]));
    else {
      const limit = isQuoted ? quotedBackquotes(this.script) : LIMITS.backquotes;
      this.within(end, limit, () => this.scanSubstitution(null));
    }
    this.expect('`');
  }

  /** Scans an arithmetic expression whose opening brackets have been consumed. */
  protected scanArithmetic(opener: '(' | '[', closer: string): void {
    const expression = this.collect(() => {
      for (let depth = closer.length; depth > 0;) {
        if (this.at >= this.end) return this.expect(closer);
        if (this.scanQuotes([]) || this.scanExpansion([], false)) continue;
        if (this.next === opener) depth += 1;
        if (closer.startsWith(this.next)) depth -= 1;
        this.step('none');
      }
    });
    this.current.value += EXPANDED;
    this.commands.push(newCommand('arithmetic', [expression]));
  }

  /** Scans the rest of a `${…}`. `outer` holds the restrictions of the surrounding text. */
  private scanParameterExpansion(outer: readonly ShellRestriction[], isQuoted: boolean): void {
    const limits = [...outer, LIMITS.parameter];
    const start = this.at;
    const { text, variables, commands } = this.enclose(() => {
      const name = this.ahead(GIVES_VARIABLE)?.replace('!', '') ?? ANYTHING;
      this.current.variables.push(this.ahead(GIVES_NO_CODE) === undefined ? name : '');
      while (this.at < this.end && this.next !== '}') {
        // Inside `${…}`, shells disagree on whether braces nest. If the expansion is within double
        // quotes, they also disagree on whether a single quote is a literal character.
        const rest = this.script.slice(this.at, this.end);
        if (this.next === '{' || (isQuoted && /^'(?![^'}"$`\\]*')/.test(rest)))
          this.markAmbiguous();
        if (this.scanQuotes(limits) || this.scanExpansion(limits, isQuoted)) continue;
        const isPattern = BEFORE_PATTERN.test(this.script.slice(start, this.at));
        this.step(isPattern ? 'pattern' : isQuoted ? 'none' : 'operand', limits);
      }
    });
    this.expect('}');
    // The later analysis examines commands, so represent an expansion's side effect as a synthetic
    // assignment command:
    // - ${name:=…} assigns to `name`, and becomes an assignment to that variable.
    // - ${name@P} and zsh's ${(e)name} evaluate the value as code. They become an assignment to
    //   PS1, because the analysis already treats that variable's value as code.
    const assigned = /@P$|^\(\w*e/.test(text) ? 'PS1' : /^(\w+)(?:\[.*?\])?:?=/.exec(text)?.[1];
    if (assigned !== undefined)
      this.commands.push(
        newCommand('simple', [{ ...newWord(`${assigned}=`), variables, commands }]),
      );
    const evaluated = EVALUATED_PART.exec(text)?.slice(1).join(' ');
    const indirect = INDIRECT.exec(text)?.slice(1) ?? [];
    if (evaluated === undefined && indirect.length === 0) return;
    const read = [...variables.slice(1), ...indirect, ...variablesIn(evaluated ?? '')];
    this.commands.push(newCommand('arithmetic', [{ ...newWord(), variables: read, commands }]));
  }
}
