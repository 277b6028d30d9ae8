/** Warns if the values that a step uses differ from those of the stored state, or of another member. */
import { contentDigest } from '../../../base/records/content.ts';
import { printable } from '../../../base/strings/words.ts';
import type { Iteration } from './records.ts';

type UsedValues = NonNullable<Iteration['used']>;
type UsedValue = UsedValues[number];

/** With its quotes escaped once more, a list of this size still fits the envelope of a collective. */
const LIST_BYTES_MAX = 16 * 1024;
/** Leaves room for the advice within the length of a notice. */
const CLAUSES_CHARACTERS_MAX = 380;
const STEP = 'the step function';
const NUMBER_OR_BOOLEAN = /^(true|false|nan|[-+]?(inf(inity)?|[\d.]+(e[-+]?\d+)?))$/i;

/** Any other text may be a secret, and stored states are as readable as the job. */
const withSafeText = ({ text, ...value }: UsedValue): UsedValue =>
  text !== undefined && NUMBER_OR_BOOLEAN.test(text) ? { ...value, text } : value;

/** The values beyond the limit are compared as one. */
const bounded = (values: UsedValues): UsedValues => {
  let bytes = 0;
  for (const [index, value] of values.entries()) {
    bytes += Buffer.byteLength(JSON.stringify(value));
    if (bytes <= LIST_BYTES_MAX) continue;
    const digest = contentDigest(Buffer.from(JSON.stringify(values.slice(index))));
    return [...values.slice(0, index), { name: 'a further value that the step uses', digest }];
  }
  return values;
};

const listed = (clauses: readonly string[]): string => {
  const shown = [...clauses];
  while (shown.length > 1 && shown.join('; ').length > CLAUSES_CHARACTERS_MAX) shown.pop();
  const more = clauses.length - shown.length;
  return [...shown, ...(more > 0 ? [`and ${more} more`] : [])].join('; ');
};

interface Wording {
  readonly withTexts: (other: string) => string;
  readonly withoutTexts: string;
  readonly purpose: string;
  /** The line for a step function that may differ, which is no warning. */
  readonly ofOtherStep: string;
}

export class UsedValueCheck {
  /** What this member stores, and tells the others. */
  readonly values: UsedValues;
  private readonly notify: (text: string) => void;
  private readonly mayStepDiffer: boolean;
  /** The names of which no further warning is given. */
  private readonly settled = new Set<string>();

  constructor(caller: Iteration['caller'], values: UsedValues, notify: (text: string) => void) {
    // A program that compares its code may meet rounds of an edited one, which does not.
    const step = caller === undefined ? [] : [{ name: STEP, digest: caller.step }];
    this.values = bounded([...step, ...values.map(withSafeText)]);
    this.notify = notify;
    this.mayStepDiffer = caller?.compareCode === false;
  }

  compareWithStored({ state, used = [] }: Pick<Iteration, 'state' | 'used'>): void {
    if (state.round === 0) return;
    this.compare(used, {
      withTexts: (other) => `was ${other} when this state was stored`,
      withoutTexts: 'has changed since this state was stored',
      purpose: 'to restart from scratch',
      ofOtherStep: 'the step function was edited, and the rounds before the edit are kept',
    });
  }

  compareWithMember(member: string, used: UsedValues = []): void {
    this.compare(used, {
      withTexts: (other) => `${other} on ${member}`,
      withoutTexts: `differs on ${member}`,
      purpose: 'if these members must not compute together',
      ofOtherStep: `${member} takes part with other code in its step function`,
    });
  }

  /** A value that only one side has follows from a difference of code, which has its own entry. */
  private compare(others: UsedValues, wording: Wording): void {
    const byName = new Map(others.map((other) => [other.name, other]));
    const clauses: string[] = [];
    for (const { name, digest, text } of this.values) {
      const other = byName.get(name);
      if (other === undefined || other.digest === digest || this.settled.has(name)) continue;
      this.settled.add(name);
      if (name === STEP && this.mayStepDiffer) {
        this.notify(wording.ofOtherStep);
        continue;
      }
      clauses.push(
        text === undefined || other.text === undefined || text === other.text
          ? `${name} ${wording.withoutTexts}`
          : `${name} is ${text} here, and ${wording.withTexts(other.text)}`,
      );
    }
    if (clauses.length === 0) return;
    const advice = `put ${clauses.length === 1 ? 'it' : 'them'} into \`version\` ${wording.purpose}`;
    this.notify(`warning: ${printable(listed(clauses))}; ${advice}`);
  }
}
