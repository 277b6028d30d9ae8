/** Questions about a history that several rules of the checker ask. */
import type { History, Incident, Operation } from './history.ts';

export type OperationOf<Type> = Extract<Operation, { type: Type }>;

/** The reasons with which a member's own end fails its operations. */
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

  /** Whether nothing that may end the member has happened to it before `at`. */
  isHealthy(member: string, at = Infinity): boolean {
    const { mountRefusedAt = Infinity } = this.history;
    return at <= mountRefusedAt && !this.isDoomed(member, at) && !this.hasJoinedTooLate(member);
  }

  isDoomed(member: string, at = Infinity): boolean {
    return this.history.incidents.some(
      (each) => each.member === member && each.at < at && DOOMS.includes(each.kind),
    );
  }

  /** Whether `witness` must know that the member has called `leave`, once it sees it gone. */
  hasFinished(member: string, witness: string): boolean {
    const { incidents, mountRefusedAt } = this.history;
    const dooms = incidents.filter((each) => each.member === member && DOOMS.includes(each.kind));
    return (
      mountRefusedAt === undefined &&
      dooms[0]?.kind === 'finishing' &&
      this.seen(member, dooms[0].at).at(-1)?.includes(witness) === true
    );
  }

  /** The job stops when all its members leave, also for those that are joining at that moment. */
  private hasJoinedTooLate(member: string): boolean {
    const [first = []] = this.seen(member);
    const others = first.filter((id) => this.seen(id)[0]?.join() !== first.join());
    const metAt = (id: string): number | undefined =>
      this.history.views.find((view) => view.member === id && view.members.includes(member))?.at;
    return others.length > 0 && others.every((id) => this.isDoomed(id, metAt(id)));
  }

  /** Whether the operation has failed for a reason that every kind of operation has. */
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

  /** The moment of the member's last look before `at`. */
  lookedAt(member: string, at: number): number {
    return this.history.looks.findLast((look) => look.member === member && look.at < at)?.at ?? at;
  }

  /** Whether this member has seen another one go between these moments. */
  hasSeenLoss(member: string, fromAt: number, untilAt: number): boolean {
    const before = this.seen(member, fromAt).length;
    const lists = this.seen(member, untilAt).slice(Math.max(0, before - 1));
    return lists.flat().some((id) => lists.at(-1)?.includes(id) === false);
  }
}
