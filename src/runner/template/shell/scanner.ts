/**
 * Divides a shell script into commands, words and redirections, and finds the quoting in effect at
 * each placeholder. `contexts.ts` decides what a placeholder may hold there.
 */
import { hereDocumentLimit } from './quoting.ts';
import { PLACEHOLDER_MARK, newCommand, newWord } from './syntax.ts';
import type { Command, Landmark, Word } from './syntax.ts';
import { ENDS_WORD, WordScanner } from './word-scanner.ts';

/** Reserved words, and options of `time`, after which a command begins. */
const BEFORE_COMMAND = /^(?:[!{}]|if|then|elif|else|fi|while|until|do|done|time|-p|--|coproc)$/;
const REDIRECTION = /(?:\d+|\{\w+\})?(?:<<<|<<-?|<[&>]|>[&>|]|[<>](?!\())|&>>?/y;
const DELIMITER = /(?:'[^'\n]*'|"[^"\\\n]*"|\\.|[^\s;&|<>()'"\\])+/y;
/**
 * Matches a backslash-newline in the middle of an operator or expansion, such as between `$` and
 * `(`. The shell joins the two halves, but this scanner does not, so it treats the rest of the
 * script as ambiguous.
 */
const SPLIT_TOKEN = /\$\w*\\\n[\w({['"]|\$\\\n|[<>]\\\n[<>&(|]|\(\\\n\(/;
/** Matches the NAME in `coproc NAME { …; }`, which is a name only before a compound command. */
const COMPOUND_AFTER_NAME = /\w+[ \t]+(?=[{(]\s|(?:if|while|until|for|case|\[\[)\s)/y;
const COMPOUND_BEFORE_PIPE = /(?<=(?:[)}]|\b(?:done|fi|esac))\s*(?:2>&1\s*)?\|)/y;
const LINE = /(?<=^|\n)[^\n]*/g;

interface HereDocument {
  readonly delimiter: string;
  /** The delimiter was quoted, so the shell expands nothing in the body. */
  readonly isQuoted: boolean;
  readonly stripsTabs: boolean;
  readonly body: Word;
}

export class Scanner extends WordScanner {
  /** The functions that the script defines. */
  readonly functions = new Set<string>();
  readonly landmarks: Landmark[] = [];
  /** For a command in a subshell, the index of the first command after that subshell. */
  readonly subshellEnds = new Map<Command, number>();
  /** Here-documents whose text begins on the next line. */
  private pendingDocuments: HereDocument[] = [];

  scan(): void {
    this.ambiguousFrom = SPLIT_TOKEN.exec(this.script)?.index ?? Infinity;
    this.scanCommandList(null);
  }

  protected scanSubstitutedCommands(closer: ')' | null): void {
    const { pendingDocuments } = this;
    this.pendingDocuments = [];
    this.scanSubshell(closer);
    if (this.pendingDocuments.length > 0) this.markAmbiguous();
    this.pendingDocuments = pendingDocuments;
  }

  private scanSubshell(closer: ')' | null): void {
    const first = this.commands.length;
    this.scanCommandList(closer);
    for (const command of this.commands.slice(first))
      if (!this.subshellEnds.has(command)) this.subshellEnds.set(command, this.commands.length);
  }

  /** Scans commands: to the end, to a closing parenthesis, or to the end of a branch of `case`. */
  private scanCommandList(closer: ')' | ';;' | null): void {
    const first = this.commands.length;
    for (this.skipLines(); this.at < this.end; this.skipLines()) {
      if (closer === ';;' && this.ahead(/;[;&|]|esac(?![^\s;&|<>()])/y) !== undefined) return;
      if (this.take(')')) {
        this.isBalanced &&= closer === ')';
        return;
      }
      if (this.take('((')) this.collect(() => this.scanArithmetic('(', '))'));
      else if (this.take('(')) this.scanSubshell(')');
      else if (this.take('||') || this.take(';')) continue;
      else if (this.take('|')) this.markPiped(first);
      else if (this.ahead(/&(?!>)/y) === undefined) this.scanCommand();
      else this.at += 1;
    }
    if (closer !== null) this.isBalanced = false;
  }

  /**
   * Marks the command before a pipe as piped. If that is a compound command, conservatively marks
   * all commands from index `first`.
   */
  private markPiped(first: number): void {
    COMPOUND_BEFORE_PIPE.lastIndex = this.at;
    const isCompound = COMPOUND_BEFORE_PIPE.test(this.script);
    for (const command of this.commands.slice(isCompound ? first : -1)) command.isPiped = true;
  }

  private skipBlanks(): void {
    while (this.take(' ') || this.take('\t') || this.take('\\\n'));
    if (this.next !== '#') return;
    const { sites } = this.collect(() => this.stepTo(this.find('\n'), 'comment'));
    for (const site of sites) site.isRecognised = true;
  }

  /** Skips blanks, comments and newlines, and scans the here-documents that follow a newline. */
  private skipLines(): void {
    for (this.skipBlanks(); this.take('\n'); this.skipBlanks())
      for (const each of this.pendingDocuments.splice(0)) this.scanHereDocument(each);
  }

  private get isAtWord(): boolean {
    return (
      this.at < this.end && (!ENDS_WORD.test(this.next) || this.ahead(/[<>]\(/y) !== undefined)
    );
  }

  private scanCommand(): void {
    const command = newCommand('simple');
    const { words, redirections } = command;
    const start = this.at;
    for (; ; this.skipBlanks()) {
      if (this.scanRedirection(command)) continue;
      if (!this.isAtWord) break;
      // dash parses `&>` as `&` followed by `>`, so it would start a new command here.
      if (redirections.at(-1)?.operator.startsWith('&') === true && !/(?:ba|z)sh$/.test(this.shell))
        this.markAmbiguous();
      const word = this.word();
      if (words.length + redirections.length === 0 && this.scanReservedWord(word.text)) return;
      if (word.text === 'do' && words.length === 2 && /^(?:for|select)$/.test(words[0]?.text ?? ''))
        break;
      if (word.text.endsWith('=') && this.take('(')) this.elements(word);
      words.push(word);
    }
    if (words.length === 1 && this.ahead(/\([ \t]*\)/y) !== undefined)
      this.addFunction(words[0]?.value ?? '', start);
    this.commands.push(command);
  }

  private addLandmark(kind: string, start: number, names: readonly string[] = []): void {
    this.landmarks.push({ kind, start, end: this.at, names });
  }

  private addFunction(name: string, start: number): void {
    this.functions.add(name);
    this.addLandmark('function', start, [name]);
  }

  /**
   * Scans the construct that a reserved word introduces. Returns false if `text` is not a reserved
   * word.
   */
  private scanReservedWord(text: string): boolean {
    const start = this.at - text.length;
    if (text === '[[') this.scanConditional();
    else if (text === 'case') this.scanCase();
    else if (text === 'function') {
      this.skipBlanks();
      this.addFunction(this.word().value, start);
    } else if (text === 'coproc') {
      this.skipBlanks();
      this.at += this.ahead(COMPOUND_AFTER_NAME)?.length ?? 0;
    } else if (BEFORE_COMMAND.test(text)) this.addLandmark(text, start);
    else return false;
    return true;
  }

  /** Scans the elements of an array assignment, `name=(…)`, after the opening parenthesis. */
  private elements({ elements }: Word): void {
    for (this.skipLines(); this.isAtWord; this.skipLines()) elements.push(this.word());
    this.expect(')');
    // If more text follows the closing parenthesis, bash assigns a string instead of an array.
    if (this.isAtWord) this.markAmbiguous();
  }

  /** Scans the rest of a `[[ … ]]` command. */
  private scanConditional(): void {
    const words: Word[] = [];
    for (this.skipLines(); this.at < this.end; this.skipLines()) {
      const isRegex = words.at(-1)?.text === '=~';
      const operator = isRegex ? undefined : this.ahead(/&&|\|\||[()]|[<>](?!\()/y);
      this.at += operator?.length ?? 0;
      const word =
        operator !== undefined ? newWord(operator) : isRegex ? this.scanRegex() : this.word();
      if (word.text === ']]') return void this.commands.push(newCommand('conditional', words));
      if (word.text === '') break;
      words.push(word);
    }
    this.isBalanced = false;
  }

  /** Scans the regular expression after `=~`, in which parentheses and `|` are part of the word. */
  private scanRegex(): Word {
    const first = this.sites.size;
    const word = this.collect(() => {
      while (this.isAtWord || /[(|]/.test(this.next))
        if (this.next === '(') this.group();
        else if (this.next === '|') this.step('bare');
        else this.current.enclosedSites.push(...this.word().sites);
    });
    for (const site of [...this.sites.values()].slice(first))
      if (site.quoting === 'bare' && word.enclosedSites.includes(site)) site.quoting = 'regex';
    return word;
  }

  /** Scans the rest of a `case` command. */
  private scanCase(): void {
    this.addLandmark('case', this.at);
    this.skipBlanks();
    const words = [this.word()];
    this.skipLines();
    this.expect('in');
    for (this.skipLines(); this.isBalanced; this.skipLines()) {
      if (this.ahead(/esac(?![^\s;&|<>()])/y) !== undefined) break;
      const [start, firstPattern] = [this.at, words.length];
      this.take('(');
      do {
        this.skipBlanks();
        words.push(this.word());
        this.skipBlanks();
      } while (this.take('|'));
      this.expect(')');
      const patterns = words.slice(firstPattern).map(({ value }) => value);
      this.addLandmark('pattern', start, [words[0]?.text ?? '', ...patterns]);
      this.scanCommandList(';;');
      this.addLandmark(';;', this.at);
      this.at += this.ahead(/;;&?|;[&|]/y)?.length ?? 0;
    }
    this.addLandmark('esac', this.at);
    this.expect('esac');
    this.commands.push(newCommand('case', words));
  }

  /** Scans a redirection and adds it to the command. Returns false if none starts here. */
  private scanRedirection({ redirections }: Command): boolean {
    const text = this.ahead(REDIRECTION);
    if (text === undefined) return false;
    this.at += text.length;
    while (this.take(' ') || this.take('\t') || this.take('\\\n'));
    const operator = text.replace(/^[^<>&]+/, '');
    if (operator !== '<<' && operator !== '<<-') {
      redirections.push({ operator, target: this.word() });
      return true;
    }
    const word = this.ahead(DELIMITER) ?? '';
    if (/^$|[$`]/.test(word) || word.includes(PLACEHOLDER_MARK)) this.markAmbiguous();
    this.at += word.length;
    if (this.isAtWord) this.markAmbiguous();
    const delimiter = word.replaceAll(/'([^']*)'|"([^"]*)"|\\(.)/g, '$1$2$3');
    const body = newWord();
    const stripsTabs = operator === '<<-';
    this.pendingDocuments.push({ delimiter, isQuoted: delimiter !== word, stripsTabs, body });
    redirections.push({ operator: '<<', target: body });
    return true;
  }

  private scanHereDocument({ delimiter, isQuoted, stripsTabs, body }: HereDocument): void {
    const strip = (line: string): string => (stripsTabs ? line.replace(/^\t+/, '') : line);
    const lines: string[] = [];
    for (const [line] of this.script.slice(this.at, this.end).matchAll(LINE)) {
      if (strip(line) === delimiter) break;
      lines.push(line);
    }
    const end = Math.min(
      this.end,
      lines.reduce((at, line) => at + line.length + 1, this.at),
    );
    const linesWithPlaceholders = lines
      .map(strip)
      .filter((line) => line.includes(PLACEHOLDER_MARK));
    const pieces = linesWithPlaceholders.map((line) => line.split(PLACEHOLDER_MARK));
    this.within(end, hereDocumentLimit(delimiter, pieces, /^(?:d?a)?sh$/.test(this.shell)), () =>
      this.collect(() => {
        if (isQuoted) this.stepTo(end, 'none');
        while (this.at < end) if (!this.scanExpansion([], true, /[$`\\]/)) this.step('none');
      }, body),
    );
    // Shells differ in whether a continued line can be the delimiter.
    if (!isQuoted && lines.at(-1)?.endsWith('\\') === true) this.markAmbiguous();
    this.at = this.find('\n');
  }
}
