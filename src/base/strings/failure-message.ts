/**
 * Finds a failed program's own message. That is the last line of its output, unless the runtime of its
 * language has written a backtrace or a closing line after it.
 */
import { lastLine, withoutColours } from './error-text.ts';

interface Runtime {
  readonly name: string;
  /** Matches the last line. */
  readonly closing: RegExp;
  /** Tried in order. The first pattern that matches wins, and the groups of its last match form the message. */
  readonly messages: readonly RegExp[];
}

const RUNTIMES: readonly Runtime[] = [
  {
    name: 'gfortran',
    closing: /^#\d+ +0x[\da-f]+|^\tat \S+:\d+$|^Error termination\. Backtrace:$/,
    messages: [
      // `error stop 1` says nothing, so the message is what the program wrote before it.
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

/** A message that lies further back is not searched for. */
const SEARCHED_CHARACTERS = 64 * 1024;

/** Whether output with this last line, which may be cut, can have a message further back. */
export const isClosingLine = (line: string): boolean =>
  RUNTIMES.some(({ closing }) => closing.test(line));

/** Null unless a runtime has closed the output, and the message before that is still in `output`. */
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
