/**
 * Stores the states of one `iterate` computation [P-311, P-312]. Rank 0 writes each state as a
 * record, a JSON file that contains the state or refers to a separate file if it is large.
 *
 * Records are numbered consecutively, and each number can be created only once. A new rank 0 starts
 * by copying the newest record to the next number. Success proves that it has seen the latest
 * state, and also fences off the previous rank 0, whose next write finds its number taken. A
 * state's file is made durable before any record refers to it.
 */
import type { Clock } from '../../../base/ports/clock.ts';
import { readRecord } from '../../../base/async/record-reader.ts';
import { withRetry } from '../../../base/async/retry-policy.ts';
import { capabilityMark } from '../../../base/records/capabilities.ts';
import { sealRecord, isUnknownFormat } from '../../../base/records/envelope.ts';
import { FlockstepError, hasCode } from '../../../base/errors/errors.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { ITERATION } from '../../../base/records/generated/iteration.ts';
import { layout } from '../../../base/records/layout.ts';
import type { Identity } from './identity.ts';
import {
  computationKey,
  listIterations,
  RETAINED_STATES,
  type Iteration,
  type State,
} from './records.ts';
import type { MemberLink } from '../member-link.ts';
import { createMark } from '../../../base/async/marks.ts';

/**
 * How many record files are retained. This exceeds `RETAINED_STATES` because a host's directory
 * listing may be a few rounds stale. The newest record in such a listing should still exist, so
 * that the host can read it and continue from there to the later ones.
 */
const RETAINED_RECORDS = 8;

export type StoredIterationState = Pick<Iteration, 'state' | 'isLast' | 'members' | 'at' | 'used'>;

export interface StoreContext extends Identity, Pick<MemberLink, 'directory' | 'epoch' | 'id'> {
  readonly clock: Clock;
  /** A view in which this member is rank 0. */
  readonly view: number;
  /** The ordinal number of this `iterate` call on this member. It orders records of one view. */
  readonly call: number;
  readonly notify: (text: string) => void;
}

export const stateValueFile = ({ value }: State): string | undefined =>
  value !== undefined && 'file' in value ? value.file : undefined;

const supersededError = (): FlockstepError =>
  new FlockstepError(
    'E_EVICTED',
    'iterate: this member was dropped from the group, and the others have continued ' +
      'the computation without it; restart this member to rejoin them',
  );

export class StateStore {
  /** The stored states, newest first. Empty only if all of them are damaged. */
  stored: readonly StoredIterationState[] = [];
  private readonly context: StoreContext;
  private readonly key: string;
  /** The names of the known state files, which `sweep` removes once they are obsolete. */
  private readonly valueFiles = new Set<string>();
  /** The number of the last record that this member found or tried to create. */
  private recordNumber = 0;
  private hasMarkedCapability = false;

  private constructor(context: StoreContext) {
    this.context = context;
    this.key = computationKey(context.program);
  }

  /**
   * Takes over the store, after which no previous rank 0 can store a state. Throws E_RECORD if all
   * records are damaged.
   */
  static async open(context: StoreContext): Promise<StateStore> {
    const store = new StateStore(context);
    const first = { state: { round: 0 }, isLast: false, members: 0, at: 0 };
    do {
      const [highest = 0] = await store.listRecordNumbers();
      store.recordNumber = Math.max(store.recordNumber, highest);
      store.stored = store.recordNumber === 0 ? [first] : await store.read();
    } while (!(await store.append(store.stored[0] ?? first)));
    return store;
  }

  /**
   * Resolves when the state is durable. Throws E_EVICTED if another rank 0 has taken over. After
   * any other failure, the store must be reopened, because the record may or may not exist.
   */
  async save(stored: StoredIterationState): Promise<void> {
    const file = stateValueFile(stored.state);
    if (file !== undefined) await this.context.directory.makeDurable(this.valuePath(file));
    if (!(await this.append(stored))) {
      this.recordNumber -= 1;
      throw supersededError();
    }
    const earlier = this.stored.filter(({ state }) => state.round < stored.state.round);
    this.stored = [stored, ...earlier].slice(0, RETAINED_STATES);
  }

  /**
   * Appends a copy of the newest record, annotated with the exception that ended the computation.
   */
  async saveFailure(failure: string): Promise<void> {
    const [newest] = this.stored;
    if (newest !== undefined) await this.append(newest, failure);
  }

  /**
   * Moves the file of a new state into the store. The file was written to `payloads/`, the
   * directory for values in transit, where `gc` would delete it.
   */
  async adopt(state: State): Promise<void> {
    const file = stateValueFile(state);
    if (file === undefined) return;
    this.valueFiles.add(file);
    await this.context.directory.move(`${layout.payloads}/${file}`, this.valuePath(file));
  }

  /** Discards the stored states whose value is in this file, because it is damaged. */
  forget(file: string): void {
    this.stored = this.stored.filter(({ state }) => stateValueFile(state) !== file);
  }

  /**
   * Removes all state files except those of `current` and the retained states. All members must
   * have read `current` first.
   */
  async sweep(current: State): Promise<void> {
    const retained = [current, ...this.stored.map(({ state }) => state)].map(stateValueFile);
    for (const file of this.valueFiles) {
      if (retained.includes(file)) continue;
      this.valueFiles.delete(file);
      await this.remove(this.valuePath(file));
    }
  }

  /**
   * Writes a record under the next number. Returns false if another member has already used that
   * number or a higher one. `failure` describes the exception that ended the computation.
   */
  private async append(stored: StoredIterationState, failure?: string): Promise<boolean> {
    const { directory, id, view, call, program, caller } = this.context;
    const { state, isLast, members, at, used } = stored;
    const head = { schema: 'flockstep-iteration-v1', program, incarnation: id, view, call };
    if (!this.hasMarkedCapability) {
      await createMark(directory, capabilityMark('described-states'));
      this.hasMarkedCapability = true;
    }
    const description = { requires: ['described-states'], caller, used, failure };
    const bytes = sealRecord({ ...head, ...description, state, isLast, members, at });
    this.recordNumber += 1;
    const path = this.recordPath(this.recordNumber);
    const { outcome } = await directory.createOnce(path, bytes);
    if (outcome !== 'created') return false;
    // Creation also succeeds if the number was used before and its record has been pruned, so check
    // for higher numbers.
    const numbers = await this.listRecordNumbers();
    if (numbers.some((number) => number > this.recordNumber)) {
      await this.remove(path);
      return false;
    }
    for (const number of numbers)
      if (number <= this.recordNumber - RETAINED_RECORDS)
        await this.remove(this.recordPath(number));
    return true;
  }

  /** Reads the newest states from the records numbered up to `this.recordNumber`. */
  private async read(): Promise<StoredIterationState[]> {
    const { directory, view, notify } = this.context;
    const older = (await this.listRecordNumbers()).filter((number) => number < this.recordNumber);
    const found: Iteration[] = [];
    for (const number of [this.recordNumber, ...older]) {
      const record = await this.readUnlessDamaged(number);
      const path = directory.hostPath(this.recordPath(number));
      if (record === null && found.length === 0)
        notify(`the record ${path} is damaged; looking for an earlier stored state`);
      if (record === null) continue;
      if (record.view > view) throw supersededError();
      if (record.state.round < (found.at(-1)?.state.round ?? Infinity)) found.push(record);
      if (found.length === RETAINED_STATES) break;
    }
    if (found.length === 0) throw this.allDamagedError();
    return found;
  }

  allDamagedError(): FlockstepError {
    const files = this.context.directory.hostPath(this.valuePath('*'));
    return new FlockstepError(
      'E_RECORD',
      `every stored state is damaged; restore ${files} from a backup, or remove these files to restart from scratch`,
    );
  }

  private async readUnlessDamaged(number: number): Promise<Iteration | null> {
    try {
      const record = await readRecord(this.context, this.recordPath(number), ITERATION);
      return computationKey(record.program) === this.key ? record : null;
    } catch (error) {
      const isRecordError = hasCode(error, 'E_RECORD');
      if (isRecordError && !isUnknownFormat(String(error.details.reason))) return null;
      throw error;
    }
  }

  /** Resolves to the numbers of the records, the highest first. */
  private async listRecordNumbers(): Promise<readonly number[]> {
    const { directory, epoch } = this.context;
    const listed = await withRetry(directory, () => listIterations(directory, epoch));
    const { numbers = [], values = [] } = listed.get(this.key) ?? {};
    for (const file of values) this.valueFiles.add(file);
    return numbers;
  }

  /** Errors are ignored: a file that remains is found by the next listing and removed then. */
  private remove(path: string): Promise<void> {
    return this.context.directory.remove(path).catch(ignoreFailure);
  }

  private recordPath(number: number): string {
    return layout.iteration(this.context.epoch, this.key, number);
  }

  private valuePath(file: string): string {
    return layout.iterationValue(this.context.epoch, this.key, file);
  }
}
