/**
 * Extracts the error message from a failed program's output. This is normally the last line, but
 * some language runtimes follow the message with a backtrace or a generic closing line, such as R's
 * "Execution halted".
 */
import { lastLine, withoutColours } from './error-text.ts';

interface Runtime {
  readonly name: string;
  /** Matches the last line that this runtime prints after an error. */
  readonly closing: RegExp;
  /**
   * Patterns for the error message, of which the first to match is used. If it matches several
   * times, the last occurrence counts. Its capture groups are joined to form the message.
   */
  readonly messages: readonly RegExp[];
}

const RUNTIMES: readonly Runtime[] = [
  {
    name: 'gfortran',
    closing: /^#\d+ +0x[\da-f]+|^\tat \S+:\d+$|^Error termination\. Backtrace:$/,
    messages: [
      // `error stop 1` is uninformative, so use the line that the program printed before it.
      /^(?!Note: The following)(.+)\n(?:Note: The following.*\n)?ERROR STOP[ \d]*\n+Error termination\. Backtrace:$/gm,
      /^(.+)\n+(?:Error termination\. Backtrace|Backtrace for this error):$/gm,
    ],
  },
  {
    name: 'R',
    closing: /^Execution halted$/,
    messages: [/^(Error\b.*:) ?\n[ !]*(.+)|^(Error\b.*)/gm],
  },
  {
    name: 'Java',
    closing: /^\t+(?:at [\w$@/]+\.|\.\.\. \d+ (?:more|common frames omitted)$)/,
    messages: [
      /^(?:Caused by: |Exception in thread ".*?" )(.+)|^([\w$.]+\.[\w$]+(?:Exception|Error)\b.*)/gm,
    ],
  },
  {
    name: 'Rust',
    closing: /^note: .*`RUST_BACKTRACE=|^ +\d+: +0x[\da-f]+ - /,
    // Before Rust 1.73, the message was in quotes on the first line.
    messages: [/^thread '.* panicked at (?:'(.*)|.*:\n(.+))|^(memory allocation of .*)/gm],
  },
  {
    name: 'Node',
    closing: /^Node\.js v\d+\.\d+\.\d+/,
    messages: [/^[ \t]*\^+\n+(.+)/gm, /^(\w*Error\b.*)/gm],
  },
  {
    name: 'Python, after a signal',
    closing: /^ {2}File ".*", line \d+ in \S+$|^Extension modules: |^ {2}Binary file "/,
    messages: [/^(Fatal Python error: .*)/gm],
  },
  {
    name: 'Python, after a group of exceptions',
    closing: /^ +\+-{36}$/,
    messages: [/^ +\| ([\w.]+(?:: .*)?)$/gm],
  },
];

/** Only this many characters at the end of the output are searched. */
const SEARCHED_CHARACTERS = 64 * 1024;

/**
 * Whether this last line (possibly truncated) is a runtime's closing line, so that the real message
 * may precede it.
 */
export const isClosingLine = (line: string): boolean =>
  RUNTIMES.some(({ closing }) => closing.test(line));

/**
 * Returns the message that precedes a runtime's backtrace or closing line, or null if `output` does
 * not contain both.
 */
export const messageBeforeBacktrace = (output: string): string | null => {
  const text = withoutColours(output.slice(-SEARCHED_CHARACTERS)).trimEnd();
  const last = lastLine(text, Infinity);
  for (const { closing, messages } of RUNTIMES)
    for (const message of closing.test(last) ? messages : []) {
      const parts: (string | undefined)[] = [...text.matchAll(message)].at(-1)?.slice(1) ?? [];
      const found = parts.filter((part) => part !== undefined).join(' ');
      if (found.trim() !== '') return lastLine(found.trim());
    }
  return null;
};
