/** Extracts what a user acts on from a message: its commands and error codes. */
import type { Step } from './project.ts';
import type { Call, Outcome, Terminal } from './terminal.ts';

export interface Advice {
  /** The calls that rerun items or update an export. */
  readonly toRepair: readonly Call[];
  /** The calls that accept the results as they are. */
  readonly toKeep: readonly Call[];
}

const COMMAND_LINE = /(?:^|:) +((?:cd .* && )?flockstep (?:run|results) .*)$/gm;

const repairs = ({ words }: Call): boolean =>
  words[0] === 'run'
    ? !words.includes('--touch') && !words.includes('--all')
    : words.includes('--current');

export const adviceIn = ({ stderr }: Outcome, terminal: Terminal): Advice => {
  const lines = new Set(Array.from(stderr.matchAll(COMMAND_LINE), ([, line = '']) => line));
  const calls = [...lines].flatMap((line) => terminal.callsIn(line));
  return {
    toRepair: calls.filter(repairs),
    toKeep: calls.filter(({ words }) => words.includes('--touch')),
  };
};

export const errorCodesIn = ({ stderr }: Outcome): string[] => [
  ...new Set(stderr.match(/\bE_[A-Z_]+/g)),
];

/** The step that a call runs or reads. */
export const stepOf = ({ words }: Call): Step =>
  words[words[0] === 'run' ? words.indexOf('--output') + 1 : 1] as Step;
