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
 * The size limit for the list of variables. The list is sent in a collective's message, and must
 * still fit after its JSON text has been escaped again as a string.
 */
const LIST_BYTES_MAX = 16 * 1024;
/**
 * The length limit for the list of differences in a warning. Warnings have a maximum length, and
 * the advice that follows the list must fit too.
 */
const CLAUSES_CHARACTERS_MAX = 380;
/** The name under which the step function itself appears in the list of variables. */
const STEP_ENTRY_NAME = 'the step function';
const NUMBER_OR_BOOLEAN = /^(true|false|nan|[-+]?(inf(inity)?|[\d.]+(e[-+]?\d+)?))$/i;

/**
 * Keeps a value's text only if it is a number or boolean. Other text may be a secret, and anyone
 * who can read the job can read stored states.
 */
const withSafeText = ({ text, ...value }: UsedValue): UsedValue =>
  text !== undefined && NUMBER_OR_BOOLEAN.test(text) ? { ...value, text } : value;

/** Limits the size of the list by merging all excess values into a single digest. */
const limitListSize = (values: UsedValues): UsedValues => {
  let bytes = 0;
  for (const [index, value] of values.entries()) {
    bytes += Buffer.byteLength(JSON.stringify(value));
    if (bytes <= LIST_BYTES_MAX) continue;
    const digest = contentDigest(Buffer.from(JSON.stringify(values.slice(index))));
    return [...values.slice(0, index), { name: 'a further value that the step uses', digest }];
  }
  return values;
};

const joinClauses = (clauses: readonly string[]): string => {
  const shown = [...clauses];
  while (shown.length > 1 && shown.join('; ').length > CLAUSES_CHARACTERS_MAX) shown.pop();
  const more = clauses.length - shown.length;
  return [...shown, ...(more > 0 ? [`and ${more} more`] : [])].join('; ');
};

/** The phrases of a warning, which depend on what the values are compared with. */
interface Wording {
  /** Describes the other value, if both values can be shown. */
  readonly withTexts: (other: string) => string;
  /** Says that the value differs, if the values cannot be shown. */
  readonly withoutTexts: string;
  /** Completes the advice "include this value in `version`". */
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
  private readonly reportedNames = new Set<string>();

  constructor(caller: Iteration['caller'], values: UsedValues, notify: (text: string) => void) {
    // Track the step function's digest like a variable. This is useful even with `compareCode` on:
    // an edited program may have continued the same computation with `compareCode: false`, in which
    // case some rounds came from a different step function.
    const step = caller === undefined ? [] : [{ name: STEP_ENTRY_NAME, digest: caller.step }];
    this.values = limitListSize([...step, ...values.map(withSafeText)]);
    this.notify = notify;
    this.mayStepDiffer = caller?.compareCode === false;
  }

  compareWithStored({ state, used = [] }: Pick<Iteration, 'state' | 'used'>): void {
    if (state.round === 0) return;
    this.compare(used, {
      withTexts: (other) => `now, but was ${other} when round ${state.round} was stored`,
      withoutTexts: `has changed since round ${state.round} was stored`,
      purpose: 'the stored state is used anyway. To restart from scratch',
      ofOtherStep: 'the step function was edited; the rounds before the edit are kept',
    });
  }

  compareWithMember(member: string, used: UsedValues = []): void {
    this.compare(used, {
      withTexts: (other) => `here, but ${other} on ${member}`,
      withoutTexts: `differs on ${member}`,
      purpose: 'to prevent members with different values from computing together',
      ofOtherStep:
        `${member} is running a different step function than this member; ` +
        'both continue, because code comparison is turned off',
    });
  }

  /**
   * Warns about variables whose values differ from those in `others`. A variable that appears in
   * only one of the two lists is skipped. It results from a code change, which is already reported
   * as a difference in the step function.
   */
  private compare(others: UsedValues, wording: Wording): void {
    const byName = new Map(others.map((other) => [other.name, other]));
    const clauses: string[] = [];
    let isOnlyStep = true;
    for (const { name, digest, text } of this.values) {
      const other = byName.get(name);
      if (other === undefined || other.digest === digest || this.reportedNames.has(name)) continue;
      this.reportedNames.add(name);
      if (name === STEP_ENTRY_NAME && this.mayStepDiffer) {
        this.notify(wording.ofOtherStep);
        continue;
      }
      if (name !== STEP_ENTRY_NAME) isOnlyStep = false;
      clauses.push(
        text === undefined || other.text === undefined || text === other.text
          ? `${name} ${wording.withoutTexts}`
          : `${name} is ${text} ${wording.withTexts(other.text)}`,
      );
    }
    if (clauses.length === 0) return;
    const values = clauses.length === 1 ? 'this value' : 'these values';
    const action = isOnlyStep ? 'change' : `include ${values} in`;
    const advice = `${wording.purpose}, ${action} \`version\``;
    this.notify(`warning: ${printable(joinClauses(clauses))}; ${advice}`);
  }
}
