/**
 * Manages the inputs that are not files (lines, table rows and `:::` values) for the simulated user
 * (user.ts), who randomly edits them and passes them on command lines.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SeededRandom } from '../../../src/testing/sim/index.ts';
import type { Input } from './terms.ts';

export type ValuesKind = 'lines' | 'table' | 'combinations';

const WORDS = ['p', 'q', 'r', 's', 't', 'bad1', 'bad2'];
const SIZES = ['1', '2'];

export interface ValuesNaming {
  readonly options: string[];
  readonly inputs: Input[];
  /** The arguments that follow the command. */
  readonly operands: string[];
}

const inputOf = (label: string, name = label): Input => ({
  directory: null,
  name,
  content: '',
  label,
  child: null,
});

export class Values {
  private readonly random: SeededRandom;
  private readonly note: (action: string) => void;
  /** The first value of each line, row or combination. */
  private words: string[];
  private columns = ['key', 'size'];
  private size = '1';

  constructor(random: SeededRandom, note: (action: string) => void) {
    this.random = random;
    this.note = note;
    this.words = WORDS.filter(() => random.chance(0.65));
  }

  /**
   * Adds, removes, edits or reorders words or columns. There are so few that earlier states recur.
   */
  change(): void {
    const { random, words, columns } = this;
    const word = random.pick(WORDS);
    const column = random.pick(['note', 'seed']);
    const toggled = (list: string[], one: string): string[] =>
      list.includes(one)
        ? list.filter((each) => each !== one)
        : list.toSpliced(random.below(list.length + 1), 0, one);
    random.pick([
      () => (this.words = toggled(words, word)),
      () => (this.words = toggled(words, word)),
      () => (this.words = toggled(words.slice(1), word)),
      () => (this.words = words.toReversed()),
      () => (this.size = random.pick(SIZES)),
      () => (this.columns = columns.toReversed()),
      () => (this.columns = [...columns.slice(1), ...columns.slice(0, 1)]),
      () => (this.columns = toggled(columns, column)),
    ])();
  }

  name(kind: ValuesKind, job: string): ValuesNaming {
    if (kind === 'table') return this.table(job);
    if (kind === 'combinations' && this.words.length > 0) return this.combinations();
    const lines = this.words.map((word) => `line-${word}`);
    const options = ['--each-line', this.write(job, 'lines.txt', lines)];
    return { options, inputs: lines.map((line) => inputOf(line)), operands: ['{}'] };
  }

  private table(job: string): ValuesNaming {
    const { columns, size } = this;
    const rows = this.words.map((word): Record<string, string> => ({ key: `row-${word}`, size }));
    const lines = rows.map((row) => columns.map((column) => row[column] ?? column).join(','));
    const labels = rows.map(({ key }) => `${key} ${size}`);
    return {
      options: ['--table', this.write(job, 'table.csv', [columns.join(','), ...lines])],
      inputs: labels.map((label) => inputOf(label, `${label} ${columns.toSorted().join(',')}`)),
      operands: ['{key}', '{size}'],
    };
  }

  private combinations(): ValuesNaming {
    const words = this.words.slice(0, 3);
    const sizes = SIZES.slice(0, Number(this.size));
    return {
      options: [],
      inputs: words.flatMap((word) => sizes.map((size) => inputOf(`${word} ${size}`))),
      operands: ['{1}', '{2}', ':::', ...words, ':::', ...sizes],
    };
  }

  private write(job: string, name: string, lines: readonly string[]): string {
    this.note(`${name} holds: ${lines.join(' ')}`);
    writeFileSync(join(job, name), lines.map((line) => `${line}\n`).join(''));
    return this.random.chance(0.3) ? join(job, name) : name;
  }
}
