/**
 * Performs the operations of random group programs, and records them in a history for checker.ts.
 */
import type { Communicator, FlockstepError } from '../../../src/index.ts';
import type { SeededRandom, TestCluster, TestMember } from '../../../src/testing/index.ts';
import type { Failure, History, Incident, Moment, Operation, Tagged } from './history.ts';
import type { Limit, Shape } from './scenario.ts';

type Common = 'id' | 'member' | 'began' | 'members' | 'isLimited';
type Fields<O extends Operation> = Omit<O, Common>;
interface Options {
  readonly signal?: AbortSignal;
  readonly deadlineMs?: number;
}

const CANCELLED = new Error('the program has cancelled it');

export const failureOf = (error: unknown): Failure => {
  if (error === CANCELLED) return { reason: 'cancelled', text: CANCELLED.message };
  const { code, details, message } = error as Partial<FlockstepError>;
  const reason = code === 'E_EXCHANGE' ? details?.['reason'] : code;
  return { reason: String(reason), text: String(message) };
};

export const drawValue = (random: SeededRandom, op: number, shape: Shape | 'unfit'): Tagged => {
  const word = random.hex(4);
  const numbers = (length: number): Float64Array =>
    new Float64Array(length).fill(random.unit()).fill(Number.NaN, 0, 1);
  const data = {
    small: () => random.pick([word, null, -1.5, [word, { 'é\n': true }]]),
    arrays: () => ({ floats: numbers(3), more: [Buffer.from(word), BigInt64Array.of(-1n)] }),
    medium: () => word.repeat(2_500),
    large: () => (random.chance(0.5) ? word.repeat(7_000) : numbers(7_000)),
    unfit: () => random.pick([new Date(0), new Map([[1, 2]]), new Set([1]), [Math.abs]]),
  }[shape]();
  return { op, data };
};

export class Recorder {
  readonly history: History = {
    operations: [],
    views: [],
    looks: [],
    incidents: [],
    runs: [],
    damaged: [],
    leftFiles: [],
  };
  /** Null while the first members are starting. */
  cluster: TestCluster | null = null;
  /** Called whenever an operation has begun or ended. */
  readonly listeners = new Set<() => void>();
  private count = 0;

  now(): Moment {
    this.count += 1;
    return { at: this.count, ms: this.cluster?.now ?? 0 };
  }

  async sleep(ms: number): Promise<void> {
    if (ms > 0) await this.cluster?.sleep(ms);
  }

  note(member: string, kind: Incident['kind']): void {
    this.history.incidents.push({ ...this.now(), member, kind });
  }

  /**
   * Returns the membership from recorded events. Reading `member.members` would count as the
   * program having seen it.
   */
  membersOf({ id }: TestMember): readonly string[] {
    return this.history.views.findLast((view) => view.member === id)?.members ?? [];
  }

  /** Reads the membership on behalf of the program, and records the read. */
  look(member: TestMember): readonly string[] {
    return this.noteLook(member, member).members;
  }

  communicator(member: TestMember): Communicator {
    return this.noteLook(member, member.communicator());
  }

  lastLook({ id }: TestMember): readonly string[] {
    return this.history.looks.findLast((look) => look.member === id)?.members ?? [];
  }

  /**
   * Performs and records an operation. Never rejects. `fields` receives the ID with which to tag
   * the operation's values.
   */
  async perform<O extends Operation>(
    member: TestMember,
    limit: Limit | AbortSignal | null,
    fields: (id: number) => Fields<O>,
    act: (operation: O, options: Options) => Promise<unknown>,
  ): Promise<O> {
    const { operations } = this.history;
    const id = operations.length;
    const common = { id, member: member.id, began: this.now(), members: this.membersOf(member) };
    const operation = { ...common, isLimited: limit !== null, ...fields(id) } as O;
    operations.push(operation);
    for (const listener of this.listeners) listener();
    try {
      operation.result = await act(operation, this.optionsOf(limit));
    } catch (error) {
      operation.failure = failureOf(error);
    }
    operation.ended = { ...this.now(), members: this.membersOf(member) };
    for (const listener of this.listeners) listener();
    return operation;
  }

  private noteLook<T extends Pick<Communicator, 'members'>>({ id }: TestMember, read: T): T {
    this.history.looks.push({ ...this.now(), member: id, members: read.members });
    return read;
  }

  private optionsOf(limit: Limit | AbortSignal | null): Options {
    if (limit === null) return {};
    if (limit instanceof AbortSignal) return { signal: limit };
    if (limit.by === 'deadline') return { deadlineMs: limit.ms };
    if (limit.ms === 0) return { signal: AbortSignal.abort(CANCELLED) };
    const controller = new AbortController();
    void this.sleep(limit.ms).then(() => cancel(controller));
    return { signal: controller.signal };
  }
}

export const cancel = (controller: AbortController): void => controller.abort(CANCELLED);
