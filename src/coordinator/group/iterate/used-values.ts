/**
 * Warns if the variables that an `iterate` step uses have different values than when the state was
 * stored, or than on another member.
 */
import { contentDigest } from '../../../base/records/content.ts';
import { printable } from '../../../base/strings/words.ts';
import type { Iteration } from './records.ts';

type UsedValues = NonNullable<Iteration['used']>;
type UsedValue = UsedValues[number];

/**
 * A list of this size fits in a collective's envelope even after a second round of JSON escaping.
 */
const LIST_BYTES_MAX = 16 * 1024;
/** Leaves room for the advice within the length of a notice. */
const CLAUSES_CHARACTERS_MAX = 380;
const STEP = 'the step function';
const NUMBER_OR_BOOLEAN = /^(true|false|nan|[-+]?(inf(inity)?|[\d.]+(e[-+]?\d+)?))$/i;

/**
 * Keeps a value's text only if it is a number or boolean. Other text may be a secret, and anyone
 * who can read the job can read stored states.
 */
const withSafeText = ({ text, ...value }: UsedValue): UsedValue =>
  text !== undefined && NUMBER_OR_BOOLEAN.test(text) ? { ...value, text } : value;

/** Limits the size of the list by merging all excess values into a single digest. */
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
  /**
   * The notice shown instead of a warning when the step function differs and `compareCode: false`
   * allows it.
   */
  readonly ofOtherStep: string;
}

export class UsedValueCheck {
  /** The values that this member stores and sends to the others. */
  readonly values: UsedValues;
  private readonly notify: (text: string) => void;
  private readonly mayStepDiffer: boolean;
  /**
   * The names of the variables whose difference has already been reported. Each is reported only
   * once.
   */
  private readonly settled = new Set<string>();

  constructor(caller: Iteration['caller'], values: UsedValues, notify: (text: string) => void) {
    // Include the step's digest even if this program compares code, because an edited program with
    // `compareCode: false` may have computed some of the rounds.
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
      ofOtherStep: 'the step function was edited; the rounds before the edit are kept',
    });
  }

  compareWithMember(member: string, used: UsedValues = []): void {
    this.compare(used, {
      withTexts: (other) => `${other} on ${member}`,
      withoutTexts: `differs on ${member}`,
      purpose: 'if these members must not compute together',
      ofOtherStep: `${member} is running a different step function`,
    });
  }

  /**
   * Skips values that only one side has. They result from a code change, which the step function's
   * own entry reports.
   */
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
          : `${name} is ${text} here, but ${wording.withTexts(other.text)}`,
      );
    }
    if (clauses.length === 0) return;
    const advice = `put ${clauses.length === 1 ? 'it' : 'them'} into \`version\` ${wording.purpose}`;
    this.notify(`warning: ${printable(listed(clauses))}; ${advice}`);
  }
}
