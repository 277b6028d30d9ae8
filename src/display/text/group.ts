/** Describes what the members of a group are doing, for `status`, `top` and `why`. */
import { fit, displayWidthOf } from '../../base/strings/columns.ts';
import { durationText, plural, toSentence } from '../../base/strings/words.ts';
import type { Status } from '../../base/records/generated/status.ts';
import { describeLock } from '../../base/records/lock-names.ts';
import { isRound } from '../../base/records/member-state.ts';
import type {
  GroupStatus,
  GroupMemberStatus,
  GroupWaitStatus,
} from '../../jobs/reader/rules/group.ts';
import { groupBy } from '../../base/records/collections.ts';

const NAMES_SHOWN = 6;
const SENTENCES_MAX = 6;
/**
 * The maximum number of "which" clauses in a sentence such as "rank 0 waits for rank 1, which waits
 * for ...". Longer chains are hard to read.
 */
const CHAIN_MAX = 3;
const HOST_COLUMNS_MAX = 24;

const listOf = (names: readonly string[]): string => {
  const isTruncated = names.length > NAMES_SHOWN;
  const shown = isTruncated ? [...names.slice(0, NAMES_SHOWN), 'others'] : names;
  return [shown.slice(0, -1).join(', '), ...shown.slice(-1)].filter(Boolean).join(' and ');
};

/** For example "ranks 0 and 2 to 63". The ranks must be in ascending order. */
export const ranksText = (ranks: readonly number[]): string => {
  const runs: number[][] = [];
  for (const rank of ranks)
    if (runs.at(-1)?.at(-1) === rank - 1) runs.at(-1)?.push(rank);
    else runs.push([rank]);
  const names = runs.flatMap((run) =>
    run.length > 3 ? `${run[0]} to ${run.at(-1)}` : run.map(String),
  );
  return `${ranks.length === 1 ? 'rank' : 'ranks'} ${listOf(names)}`;
};

const ranksWithHostsText = ({ members }: GroupStatus, ranks: readonly number[]): string => {
  const hosts = members.filter(({ rank }) => ranks.includes(rank)).map(({ host }) => host);
  const names = listOf([...new Set(hosts)]);
  return `${ranksText(ranks)}${names === '' ? '' : ` (${names})`}`;
};

const messagesText = ({ count, tag }: { count: number; tag?: number }): string =>
  `${count === 1 ? 'a message' : `${count} messages`}${tag === undefined ? '' : ` with tag ${tag}`}`;

/**
 * Returns the phrase that follows "waits", such as "for a message from rank 2". `whom` is the text
 * for the ranks being waited for.
 */
const describeWaitTarget = (wait: GroupWaitStatus, whom = ranksText(wait.ranks)): string => {
  const { type, name, ranks, count } = wait;
  if (type === 'claim') return 'for an item';
  if (wait.lock !== undefined)
    return `for ${describeLock(wait.lock)}${ranks.length === 0 ? '' : `, held by ${whom}`}`;
  if (isRound(wait)) return `in ${name ?? type}${ranks.length === 0 ? '' : ` for ${whom}`}`;
  const partner = ranks.length === 0 ? 'any rank' : whom;
  if (type === 'send') return `to send ${messagesText(wait)} to ${partner}`;
  if (type !== 'call')
    return `for ${messagesText(type === 'probe' ? { ...wait, count: 1 } : wait)} from ${partner}`;
  const calls = `${count === 1 ? 'a call' : `${count} calls`}${name === undefined ? '' : ` of ${name}`}`;
  return `in ${calls} on ${partner}`;
};

/** Returns the phrase that follows "has", such as "waited 5 s for an item". */
const describeWaitWithDuration = (wait: GroupWaitStatus, whom?: string): string =>
  `${wait.type === 'probe' ? 'polled' : 'waited'} ${durationText(1000 * wait.seconds)} ` +
  describeWaitTarget(wait, whom);

/**
 * Picks the most informative of the operations that a member is waiting on: preferably one that
 * involves all members, and a claim or a probe (a poll for messages) only as a last resort.
 */
const mainWaitOf = ({ state, waits }: GroupMemberStatus): GroupWaitStatus | undefined => {
  if (state !== 'waits' && state !== 'computes') return undefined;
  const round = waits.find(isRound);
  return round ?? waits.find(({ type }) => type !== 'claim' && type !== 'probe') ?? waits[0];
};

/**
 * Describes a member's state, without the details of its waits. The phrase follows "rank 1" or, in
 * the plural, "ranks 1 and 2".
 */
const describeState = ({ state, silentSeconds }: GroupMemberStatus, isPlural = false): string => {
  const [has, is] = isPlural ? ['have', 'are'] : ['has', 'is'];
  const since = silentSeconds === undefined ? '' : ` for ${durationText(1000 * silentSeconds)}`;
  return {
    computes: isPlural ? 'compute' : 'computes',
    waits: isPlural ? 'wait' : 'waits',
    stopped: `${is} suspended by a signal`,
    silent: `${has} sent no heartbeat${since}`,
    ended: `${has} ended`,
    unknown: `${is} alive`,
  }[state];
};

/** Builds sentences that trace who is waiting for whom. Each member is described only once. */
class Explanation {
  private readonly group: GroupStatus;
  private readonly remaining: Set<GroupMemberStatus>;

  constructor(group: GroupStatus) {
    this.group = group;
    this.remaining = new Set(group.members);
  }

  sentences(): string[] {
    const sentences: string[] = [];
    while (this.remaining.size > 0 && sentences.length < SENTENCES_MAX)
      sentences.push(toSentence(this.describeLargestSet()));
    if (this.remaining.size > 0)
      sentences.push(
        `${plural(this.remaining.size, 'more member')} ` +
          `${this.remaining.size === 1 ? 'is' : 'are'} not shown; run \`flockstep status\` ` +
          'to see all members.',
      );
    return sentences;
  }

  /**
   * Describes the largest remaining set of members that are doing the same thing. Waiting members
   * take priority.
   */
  private describeLargestSet(): string {
    const sets = groupBy(this.remaining, (member) => {
      const wait = mainWaitOf(member);
      return `${member.state} ${wait === undefined ? '' : describeWaitTarget(wait)}`;
    });
    // Waiting sets are ranked by size, ahead of all others. The extra 0.5 breaks a tie in favour of
    // members that are waiting in a collective.
    const weightOf = ([first, ...others]: readonly GroupMemberStatus[]): number => {
      const wait = first && mainWaitOf(first);
      return wait === undefined ? 0 : others.length + (wait.type === 'collective' ? 1.5 : 1);
    };
    const [members = []] = [...sets.values()].toSorted((a, b) => weightOf(b) - weightOf(a));
    for (const member of members) this.remaining.delete(member);
    const ranks = members.map(({ rank }) => rank);
    const [first] = members as [GroupMemberStatus];
    const isPlural = members.length > 1;
    const waits = members.flatMap((member) => mainWaitOf(member) ?? []);
    const [wait] = waits.toSorted((a, b) => a.seconds - b.seconds);
    if (wait === undefined)
      return `${ranksWithHostsText(this.group, ranks)} ${describeState(first, isPlural)}`;
    const meanwhile = first.state === 'computes' ? `${describeState(first, isPlural)}, and ` : '';
    const waitText = describeWaitWithDuration(wait, this.describeAwaited(wait, 1));
    return `${ranksText(ranks)} ${meanwhile}${isPlural ? 'have' : 'has'} ${waitText}`;
  }

  /**
   * Names the ranks being waited for. If there is only one, adds a clause on what that member is
   * doing. The member may be waiting in turn, so the clauses can form a chain: "rank 1, which waits
   * for a message from rank 2, which is busy computing". `depth` is the position of this call's
   * clause in the chain, counted from 1.
   */
  private describeAwaited({ ranks }: GroupWaitStatus, depth: number): string {
    const [member, ...others] = [...this.remaining].filter(({ rank }) => ranks.includes(rank));
    if (member === undefined) return ranksText(ranks);
    const name = ranksWithHostsText(this.group, ranks);
    if (ranks.length > 1 || others.length > 0 || depth > CHAIN_MAX) return name;
    this.remaining.delete(member);
    const wait = mainWaitOf(member);
    const isComputing = member.state === 'computes';
    if (wait === undefined)
      return `${name}, which ${isComputing ? 'is busy computing' : describeState(member)}`;
    const meanwhile = isComputing ? 'is computing and also ' : '';
    const target = describeWaitTarget(wait, this.describeAwaited(wait, depth + 1));
    return `${name}, which ${meanwhile}${wait.type === 'probe' ? 'polls' : 'waits'} ${target}`;
  }
}

/**
 * Points out messages that were delivered but never received, which often indicates a wrong tag or
 * destination.
 */
const unreceivedSentences = ({ members }: GroupStatus): string[] =>
  members
    .filter(({ state, unreceived }) => state === 'waits' && unreceived.length > 0)
    .slice(0, 2)
    .map(({ rank, unreceived }) => {
      const texts = unreceived.map(
        (each) =>
          `${messagesText(each)} from ${each.rank === null ? 'a former member' : `rank ${each.rank}`}`,
      );
      return (
        `The inbox of rank ${rank} holds ${listOf(texts)} that its program has not asked ` +
        'for; check the tag and source.'
      );
    });

/**
 * Returns a phrase for each lock that the member holds, giving its name and for how long. Callers
 * put "has held" before it.
 */
const heldLockTexts = ({ locks = [] }: GroupMemberStatus): string[] =>
  locks.map(({ name, seconds }) => `${describeLock(name)} for ${durationText(1000 * seconds)}`);

const holderSentences = ({ members }: GroupStatus): string[] => {
  const sentences = members.flatMap((member) =>
    heldLockTexts(member).map((text) => `Rank ${member.rank} has held ${text}.`),
  );
  if (sentences.length <= SENTENCES_MAX) return sentences;
  return [
    ...sentences.slice(0, SENTENCES_MAX),
    'Run `flockstep status --json` to see the other locks.',
  ];
};

const describeCycle = (cycle: readonly number[]): string => {
  const [first] = cycle;
  if (cycle.length === 1)
    return `rank ${first} is waiting for a message, reply or lock from itself`;
  const ranks = ranksText(cycle.toSorted((a, b) => a - b));
  return `${ranks} wait for each other${cycle.length > 2 ? ' in a cycle' : ''}`;
};

/** Describes in a few sentences which members are waiting for which. */
export const groupText = (group: GroupStatus): string =>
  [
    ...(group.deadlock === undefined
      ? []
      : [`Probable deadlock: ${describeCycle(group.deadlock)}.`]),
    ...new Explanation(group).sentences(),
    ...holderSentences(group),
    ...unreceivedSentences(group),
  ].join(' ');

/**
 * Describes which programs of an interrupted group had not finished, and what they were waiting
 * for.
 */
export const interruptionText = (group: GroupStatus): string => {
  const ranks = [...new Set(group.members.map(({ rank }) => rank))];
  const which = ranks.length === 0 ? 'its programs' : ranksWithHostsText(group, ranks);
  const head = `The group was interrupted: no member is alive, and ${which} had not finished.`;
  return `${head} ${lastWaitsText(group)}`.trimEnd();
};

/** Describes what the members were waiting for when the group stopped; '' if none was waiting. */
const lastWaitsText = ({ members }: GroupStatus): string => {
  const sets = new Map<string, number[]>();
  for (const member of members) {
    const wait = mainWaitOf({ ...member, state: 'waits' });
    const target = wait && describeWaitTarget(wait);
    if (target !== undefined) sets.set(target, [...(sets.get(target) ?? []), member.rank]);
  }
  const texts = Array.from(
    sets,
    ([target, ranks]) =>
      `${ranksText(ranks)} ${ranks.length === 1 ? 'was' : 'were'} waiting ${target}`,
  );
  return texts.length === 0
    ? ''
    : `When the group stopped, ${texts.slice(0, SENTENCES_MAX).join('; ')}.`;
};

/** For example "3 members: 2 waiting, 1 computing". */
export const groupHeadline = ({ members, deadlock }: GroupStatus): string => {
  const words: Readonly<Record<GroupMemberStatus['state'], string>> = {
    waits: 'waiting',
    computes: 'computing',
    stopped: 'suspended',
    silent: 'silent',
    ended: 'ended',
    unknown: 'alive',
  };
  const counts = Object.entries(words).flatMap(([state, word]) => {
    const { length } = members.filter((member) => member.state === state);
    return length === 0 ? [] : `${length} ${word}`;
  });
  const cycle = deadlock === undefined ? '' : `; probable deadlock: ${describeCycle(deadlock)}`;
  return `${plural(members.length, 'member')}: ${counts.join(', ')}${cycle}`;
};

/** For example "round 12 with 3 members; the state of round 11 was stored 2 s ago". */
export const iterationText = (iteration: NonNullable<Status['iteration']>): string => {
  const { round, members, storedRound, storedSecondsAgo, finished } = iteration;
  const which = finished
    ? `the final state (round ${storedRound})`
    : `the state of round ${storedRound}`;
  const stored =
    storedSecondsAgo === undefined
      ? 'no state is stored yet'
      : `${which} was stored ${durationText(1000 * storedSecondsAgo)} ago`;
  if (round !== undefined)
    return `running round ${round} with ${plural(members, 'member')}; ${stored}`;
  return storedSecondsAgo === undefined
    ? stored
    : `${stored} by a group of ${plural(members, 'member')}`;
};

const activityOf = (member: GroupMemberStatus): string => {
  const holding = member.locks === undefined ? [] : [`has held ${listOf(heldLockTexts(member))}`];
  if (mainWaitOf(member) === undefined) return [describeState(member), ...holding].join('; ');
  const waits = member.waits.map((wait) => `has ${describeWaitWithDuration(wait)}`);
  return [...(member.state === 'computes' ? ['computes'] : []), ...holding, ...waits].join('; ');
};

/**
 * Renders a table with one row per member, and at most `rowsMax` rows below the header. If some
 * must be omitted, lock holders and members that are not waiting take priority, because the others
 * are waiting for them.
 */
export const memberLines = ({ members }: GroupStatus, rowsMax: number): string[] => {
  const isTruncated = members.length > rowsMax;
  const shown = members
    .toSorted((a, b) => Number(a.state === 'waits') - Number(b.state === 'waits'))
    .toSorted((a, b) => Number(a.locks === undefined) - Number(b.locks === undefined))
    .slice(0, isTruncated ? Math.max(0, rowsMax - 1) : rowsMax)
    .toSorted((a, b) => a.rank - b.rank);
  const hosts = ['host', ...shown.map(({ host }) => host)];
  const width = Math.min(HOST_COLUMNS_MAX, Math.max(...hosts.map(displayWidthOf)));
  const lineOf = (rank: string, host: string, activity: string): string =>
    `${rank.padStart('rank'.length)}  ${fit(host, width)}  ${activity}`;
  return [
    lineOf('rank', 'host', 'program'),
    ...shown.map((member) => lineOf(`${member.rank}`, member.host, activityOf(member))),
    ...(isTruncated ? [`and ${plural(members.length - shown.length, 'more member')}`] : []),
  ];
};
