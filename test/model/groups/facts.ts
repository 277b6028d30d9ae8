/** Queries on the recorded history of a simulated group, shared by the rules in checker.ts. */
import type { History, Incident, Operation } from './history.ts';

export type OperationOf<Type> = Extract<Operation, { type: Type }>;

/** The error codes with which operations fail when their own member terminates. */
export const OWN_END = [
  'E_INTERRUPTED',
  'E_CONTROL',
  'E_EVICTED',
  'E_MEMBER_LOST',
  'E_NOT_QUALIFIED',
];
const DOOMS: readonly Incident['kind'][] = ['killed', 'stalled-beyond-ttl', 'finishing', 'leaving'];

export const endOf = ({ ended }: Operation): number => ended?.at ?? Infinity;

export const hasReturned = ({ ended, failure }: Operation): boolean =>
  ended !== undefined && failure === undefined;

export const isGivenUp = ({ isLimited, failure }: Operation): boolean =>
  isLimited && (failure?.reason === 'deadline' || failure?.reason === 'cancelled');

export class Facts {
  readonly history: History;
  readonly violations: string[] = [];

  constructor(history: History) {
    this.history = history;
  }

  all<Type extends Operation['type']>(type: Type, member?: string): OperationOf<Type>[] {
    return this.history.operations.filter(
      (each): each is OperationOf<Type> =>
        each.type === type && (member ?? each.member) === each.member,
    );
  }

  demand(holds: boolean, { id, type, member, failure }: Operation, what: string): void {
    const failed = failure === undefined ? '' : ` (${failure.reason}: ${failure.text})`;
    if (!holds) this.violations.push(`operation ${id}, a ${type} of ${member}, ${what}${failed}`);
  }

  /** Whether the member was free of potentially fatal incidents before `at`. */
  isHealthy(member: string, at = Infinity): boolean {
    const { mountRefusedAt = Infinity } = this.history;
    return at <= mountRefusedAt && !this.isDoomed(member, at) && !this.hasJoinedTooLate(member);
  }

  isDoomed(member: string, at = Infinity): boolean {
    return this.history.incidents.some(
      (each) => each.member === member && each.at < at && DOOMS.includes(each.kind),
    );
  }

  /**
   * Whether `witness`, once it sees the member gone, must be able to tell that the member called
   * `leave`.
   */
  hasFinished(member: string, witness: string): boolean {
    const { incidents, mountRefusedAt } = this.history;
    const dooms = incidents.filter((each) => each.member === member && DOOMS.includes(each.kind));
    return (
      mountRefusedAt === undefined &&
      dooms[0]?.kind === 'finishing' &&
      this.seen(member, dooms[0].at).at(-1)?.includes(witness) === true
    );
  }

  /**
   * Whether the member joined while all the others were leaving. The job then stops for the joiner
   * too.
   */
  private hasJoinedTooLate(member: string): boolean {
    const [first = []] = this.seen(member);
    const others = first.filter((id) => this.seen(id)[0]?.join() !== first.join());
    const metAt = (id: string): number | undefined =>
      this.history.views.find((view) => view.member === id && view.members.includes(member))?.at;
    return others.length > 0 && others.every((id) => this.isDoomed(id, metAt(id)));
  }

  /**
   * Whether the operation failed for a reason that is valid for any operation: a deadline, a
   * cancellation or its member's termination.
   */
  isExcused(operation: Operation): boolean {
    const { member, failure } = operation;
    const hasEnded = OWN_END.includes(failure?.reason ?? '');
    return isGivenUp(operation) || (hasEnded && !this.isHealthy(member, endOf(operation)));
  }

  /** The lists of members that this member has seen before `at`. */
  seen(member: string, at = Infinity): (readonly string[])[] {
    return this.history.views
      .filter((view) => view.member === member && view.at < at)
      .map(({ members }) => members);
  }

  /** Returns when the member's program last read the membership before `at`. */
  lookedAt(member: string, at: number): number {
    return this.history.looks.findLast((look) => look.member === member && look.at < at)?.at ?? at;
  }

  /** Whether this member saw another member leave the view between these moments. */
  hasSeenLoss(member: string, fromAt: number, untilAt: number): boolean {
    const before = this.seen(member, fromAt).length;
    const lists = this.seen(member, untilAt).slice(Math.max(0, before - 1));
    return lists.flat().some((id) => lists.at(-1)?.includes(id) === false);
  }
}
