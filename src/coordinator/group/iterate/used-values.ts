/**
 * Keeps `iterate` from using rounds that were computed with other code or values, whether they are
 * stored or come from other members [P-382].
 */
import { contentDigest } from '../../../base/records/content.ts';
import type { AgentRequestOf } from '../../wire/messages.ts';
import { changedNames, changeError, type UsedValues } from '../program-changes.ts';
import type { Iteration } from './records.ts';

/**
 * The size limit for the list of variables. The list is sent in a collective's message, and must
 * still fit after its JSON text has been escaped again as a string.
 */
const LIST_BYTES_MAX = 16 * 1024;
/** The names under which the two callbacks appear in the list of variables. */
const STEP_NAME = 'the step function';
const UNTIL_NAME = 'the `until` function';

/** Limits the size of the list by merging all excess values into a single digest. */
const limitListSize = (values: UsedValues): UsedValues => {
  let bytes = 0;
  for (const [index, value] of values.entries()) {
    bytes += Buffer.byteLength(JSON.stringify(value));
    if (bytes <= LIST_BYTES_MAX) continue;
    const digest = contentDigest(Buffer.from(JSON.stringify(values.slice(index))));
    return [...values.slice(0, index), { name: 'another value that the step uses', digest }];
  }
  return values;
};

const isListed = ({ name, digest }: UsedValues[number], list: UsedValues): boolean =>
  list.some((other) => other.name === name && other.digest === digest);

type Description = Pick<AgentRequestOf<'iterate'>, 'used' | 'until' | 'legacyUsed'>;

export class UsedValueCheck {
  /** The values that this member stores and sends to the others. */
  values: UsedValues;
  private readonly legacyValues: UsedValues;
  private readonly isEnabled: boolean;

  constructor(caller: Iteration['caller'], { used = [], until, legacyUsed = [] }: Description) {
    // Track the step function's digest like a variable. This is useful even with `compareCode` on:
    // an edited program may have continued the same computation with `compareCode: false`, in which
    // case some rounds came from a different step function.
    this.values = limitListSize([
      ...(caller === undefined ? [] : [{ name: STEP_NAME, digest: caller.step }]),
      ...(until === undefined ? [] : [{ name: UNTIL_NAME, digest: until }]),
      ...used.map(({ name, digest }) => ({ name, digest })),
    ]);
    this.legacyValues = legacyUsed;
    this.isEnabled = caller?.compareCode === true;
  }

  /**
   * Throws E_OUTDATED if the stored state comes from other values. A changed `until` counts only if
   * it accepts that state, because it might then have accepted an earlier one.
   */
  checkStored({ state, used }: Pick<Iteration, 'state' | 'used'>, isAccepted: boolean): void {
    const names = this.differencesFrom(used).filter((name) => isAccepted || name !== UNTIL_NAME);
    if (state.round > 0 && names.length > 0)
      throw changeError(names, `round ${state.round} was stored`, 'pass a new `version`');
  }

  /** Whether `checkStored` allows this state to be returned as the final one. */
  mayReturn({ state, used }: Pick<Iteration, 'state' | 'used'>): boolean {
    return state.round === 0 || this.differencesFrom(used).length === 0;
  }

  /**
   * The list with which a state that has passed `checkStored` is stored again. It keeps the `until`
   * that led to the state, so that a raised limit can be taken back.
   */
  valuesAfter(stored: UsedValues = []): UsedValues {
    const until = this.isEnabled ? stored.find(({ name }) => name === UNTIL_NAME) : undefined;
    return this.values.map((value) => (value.name === until?.name ? until : value));
  }

  /**
   * Whether the state must be stored again, so that later runs are compared with this program. This
   * is so after an accepted change, or if an earlier release listed fewer values.
   */
  mustRenew({ state, used = [] }: Pick<Iteration, 'state' | 'used'>): boolean {
    return state.round > 0 && !this.valuesAfter(used).every((value) => isListed(value, used));
  }

  /** Compares this member's values with those of rank 0. */
  compareWithLeader(used?: UsedValues): { ofStep: string[]; hasOtherUntil: boolean } {
    const names = this.differencesFrom(used);
    const ofStep = names.filter((name) => name !== UNTIL_NAME);
    return { ofStep, hasOtherUntil: ofStep.length < names.length };
  }

  private differencesFrom(others: UsedValues = []): string[] {
    if (!this.isEnabled) return [];
    const unchanged = this.legacyValues.filter((value) => isListed(value, others));
    const compared = this.values.filter(
      ({ name }) => !unchanged.some((each) => each.name === name),
    );
    return changedNames(compared, others);
  }
}
