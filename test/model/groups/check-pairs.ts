/**
 * Checks rule 3 of checker.ts: messages and calls between two healthy members do not depend on any
 * third member.
 */
import { isDeepStrictEqual } from 'node:util';
import { endOf, hasReturned, isGivenUp, type Facts } from './facts.ts';
import type { Call, Receive, Send, Sight, Tagged } from './history.ts';

interface Message {
  readonly from: number;
  readonly tag: number;
  readonly data: Tagged;
}

export interface Answer {
  readonly kind: 'replied' | 'refused' | 'unknown';
  readonly ok?: boolean;
  readonly status?: string;
  readonly text?: string;
  readonly result?: { readonly value: Tagged; readonly ticket?: number };
}

/** How long a receive may keep waiting after its member has seen the sender leave the view. */
const NOTICE_MS = 1_000;
/** How long a member may take to determine whether a departed member called `leave`. */
const VERDICT_MS = 2_000;
/**
 * How long all members must be waiting before a receive gives up on an answer from a member that
 * has finished.
 */
const ALL_IDLE_MS = 5_000;

const messageOf = (receive: Receive): Message | undefined => receive.result as Message | undefined;

const isFor = ({ member, from, tag, ranks }: Receive, send: Send): boolean =>
  send.to === member &&
  (tag ?? send.tag) === send.tag &&
  (from === null ? ranks.includes(send.member) : from === send.member);

/**
 * Classifies a message as sent before (`old`) or after (`new`) the receiver's last recovery. A
 * communicator created after a recovery receives no old messages. A message sent while either
 * member is recovering may count as either.
 */
const ageOf = (facts: Facts, receive: Receive, send: Send): 'old' | 'new' | 'either' => {
  const own = facts.all('recover', receive.member).filter((each) => endOf(each) < receive.began.at);
  const recovery = own.findLast(hasReturned);
  if (receive.isByFirst || recovery === undefined) return 'new';
  const senders = facts.all('recover', send.member);
  const last = senders.findLast((each) => each.id < send.id);
  const isSettled = last === undefined || (hasReturned(last) && endOf(last) < send.began.at);
  if (send.began.at > endOf(recovery) && isSettled) return 'new';
  const before = own.findLast((each) => each.id < recovery.id && !isGivenUp(each));
  const sinceAt = own.find((each) => each.id > (before?.id ?? -1))?.began.at ?? 0;
  const partner = senders.find((each) => endOf(each) > sinceAt);
  const { members } = recovery.result as { members: string[] };
  return members.includes(send.member) && send.id < (partner?.id ?? 0) ? 'old' : 'either';
};

/** Whether a possible sender has entered a recovery that the receiver has not yet completed. */
const isSenderRecovering = (facts: Facts, receive: Receive): boolean => {
  const { member, from, ranks, began } = receive;
  const own = facts
    .all('recover', member)
    .findLast((each) => hasReturned(each) && endOf(each) < began.at);
  return (from === null ? ranks : [from])
    .flatMap((id) => facts.all('recover', id))
    .some(
      (each) =>
        each !== own && each.began.at < endOf(receive) && endOf(each) > (own?.began.at ?? 0),
    );
};

const checkSend = (facts: Facts, send: Send): void => {
  const { failure, ended, to, isUnfit } = send;
  if (failure !== undefined) {
    const isGone = failure.reason === 'view' && ended?.members.includes(to) === false;
    const isRefused = failure.reason === 'E_USAGE' && isUnfit;
    facts.demand(isGone || isRefused || facts.isExcused(send), send, 'has failed without a cause');
  }
  const receives = facts.all('receive').filter((each) => messageOf(each)?.data.op === send.id);
  facts.demand(receives.length <= 1, send, 'was received twice');
  const { incidents, damaged } = facts.history;
  const at = (kind: string): number | undefined =>
    incidents.find((each) => each.member === to && each.kind === kind)?.at;
  const hasAsked = endOf(send) < (at('draining') ?? 0) && facts.isHealthy(to, at('drained'));
  if (hasReturned(send) && hasAsked && !damaged.includes(send.id))
    facts.demand(receives.length === 1, send, 'has resolved, but was never received');
};

const checkArrival = (facts: Facts, receive: Receive, waiting: readonly Send[]): void => {
  const { from, tag, data } = messageOf(receive) as Message;
  const send = facts.history.operations[data.op];
  if (send?.type !== 'send') return facts.demand(false, receive, 'has got what nobody has sent');
  const rank = receive.ranks.indexOf(send.member);
  const isRight =
    isFor({ ...receive, ranks: [send.member] }, send) &&
    tag === send.tag &&
    (rank < 0 ? receive.ranks[from] === undefined : from === rank);
  facts.demand(isRight, receive, `has got message ${send.id}, as from ${from} with tag ${tag}`);
  facts.demand(isDeepStrictEqual(data, send.value), receive, 'has got a changed value');
  facts.demand(
    ageOf(facts, receive, send) !== 'old',
    receive,
    'has got a message from before a recovery',
  );
  const overtaken = waiting.find((each) => each.member === send.member && each.id < send.id);
  facts.demand(overtaken === undefined, receive, `has got ${send.id} before ${overtaken?.id}`);
};

/**
 * Whether a receive from any sender may fail with the reason `view`, which reports a membership
 * change. Another member finishing normally is not a sufficient cause.
 */
const mayHaveNoSender = (facts: Facts, receive: Receive): boolean => {
  const { member, ranks, began, ended } = receive;
  const since = facts.seen(member, endOf(receive)).slice(facts.seen(member, began.at).length - 1);
  const gone = ranks.filter((id) => since.at(-1)?.includes(id) === false);
  const wasSentTo = (id: string): boolean => facts.all('send', member).some(({ to }) => to === id);
  return (
    since.flat().some((id) => !ranks.includes(id)) ||
    gone.some((id) => !facts.hasFinished(id, member)) ||
    (gone.length > 0 && gone.length === ranks.length - 1) ||
    (gone.some(wasSentTo) && (ended?.ms ?? 0) - began.ms >= ALL_IDLE_MS)
  );
};

/** Returns the time by which this view change must end the receive, or Infinity if it need not. */
const dueMsOf = (
  facts: Facts,
  { member, from, ranks }: Receive,
  { members, ms }: Sight,
): number => {
  if (from !== null) return members.includes(from) ? Infinity : ms + NOTICE_MS;
  if (members.some((id) => !ranks.includes(id))) return ms + NOTICE_MS;
  const gone = ranks.filter((id) => !members.includes(id));
  const hasCalledLeave = (id: string): boolean =>
    facts.history.incidents.some((each) => each.member === id && each.kind === 'finishing');
  const isHopeless = !gone.every(hasCalledLeave) || (gone.length > 0 && members.join() === member);
  return isHopeless ? ms + VERDICT_MS + NOTICE_MS : Infinity;
};

/** Checks one receive. Assumes that a member's receives never overlap. */
const checkReceive = (facts: Facts, receive: Receive): void => {
  const { member, from, failure, began, ended } = receive;
  const { damaged, views, incidents } = facts.history;
  if (ended === undefined) return;
  const taken = facts
    .all('receive', member)
    .filter(({ id }) => id < receive.id)
    .map((each) => messageOf(each)?.data.op);
  const sends = facts
    .all('send')
    .filter((send) => isFor(receive, send) && ageOf(facts, receive, send) === 'new');
  const waiting = sends.filter(
    (send) => hasReturned(send) && !taken.includes(send.id) && !damaged.includes(send.id),
  );
  if (failure === undefined) return checkArrival(facts, receive, waiting);
  if (failure.reason === 'E_RECORD') {
    const isDamaged = damaged.some((id) => facts.history.operations[id]?.type === 'send');
    return facts.demand(isDamaged, receive, 'has lost a value');
  }
  const hasChanged =
    from === null ? mayHaveNoSender(facts, receive) : !ended.members.includes(from);
  const isExplained =
    (failure.reason === 'view' && hasChanged) ||
    (failure.reason === 'broken' && isSenderRecovering(facts, receive)) ||
    facts.isExcused(receive);
  facts.demand(isExplained, receive, 'has failed without a cause');
  // Cancelled receives are exempt, because the signal may have been aborted before they started.
  if (failure.reason === 'view' || failure.reason === 'deadline') {
    const missed = waiting.find((send) => endOf(send) < began.at);
    facts.demand(missed === undefined, receive, `has not got message ${missed?.id}`);
  }
  if (
    incidents.some(
      (each) => each.member === member && each.at < ended.at && each.kind !== 'draining',
    )
  )
    return;
  const dues = views
    .filter((view) => view.member === member && view.at > began.at)
    .map((view) => dueMsOf(facts, receive, view));
  facts.demand(ended.ms < Math.min(...dues), receive, 'has outlasted its senders');
};

/**
 * Whether a call by rank may be refused because the ranks have shifted. This is allowed only until
 * a refusal has informed the caller of the latest lost member.
 */
const mayRankHaveShifted = (facts: Facts, call: Call): boolean => {
  const telling = facts
    .all('call', call.member)
    .filter((each) => each.isByRank && (each.result as Answer | undefined)?.status === 'VIEW')
    .findLast((each) => endOf(each) < call.began.at);
  return call.isByRank && facts.hasSeenLoss(call.member, telling?.ended?.at ?? 0, endOf(call));
};

const hasRankChanged = (facts: Facts, member: string): boolean =>
  new Set(facts.seen(member).map((members) => members.indexOf(member))).size > 1;

const checkCall = (facts: Facts, call: Call): void => {
  const { id, member, to, value, failure, isUnfit, isLimited } = call;
  const runs = facts.history.runs.filter((run) => run.value.op === id);
  facts.demand(runs.length <= 1, call, 'has run twice');
  for (const run of runs) {
    facts.demand(run.member === to, call, `was meant for ${to}, and has run on ${run.member}`);
    const isAsSent = run.caller === member && isDeepStrictEqual(run.value, value);
    facts.demand(isAsSent, call, 'has run with a changed caller or value');
  }
  if (failure !== undefined) {
    const isRefused = failure.reason === 'E_USAGE' && isUnfit && runs.length === 0;
    return facts.demand(isRefused || facts.isExcused(call), call, 'has failed without a cause');
  }
  const answer = call.result as Answer | undefined;
  if (answer === undefined) return;
  if (answer.ok === true) {
    const isRight = runs.length === 1 && isDeepStrictEqual(answer.result?.value, value);
    return facts.demand(isRight, call, 'has a reply that no run has given');
  }
  if (answer.kind === 'refused') facts.demand(runs.length === 0, call, 'has run, but was refused');
  const isExplained =
    (isLimited && answer.kind !== 'replied') ||
    (answer.status === 'VIEW' && mayRankHaveShifted(facts, call)) ||
    (answer.status === 'VIEW' && call.procedure === 'ticket' && hasRankChanged(facts, to)) ||
    facts.history.damaged.includes(id) ||
    ![member, to].every((each) => facts.isHealthy(each, endOf(call)));
  const outcome = `${answer.kind} ${answer.status ?? ''} (${answer.text})`;
  facts.demand(isExplained, call, `between healthy members has ended as ${outcome}`);
};

/**
 * Checks that the `ticket` procedure never returns a number twice. The state of a `journal`
 * procedure belongs to a rank, so this skips calls by rank to members whose rank has changed.
 */
const checkTickets = (facts: Facts): void => {
  const given = new Set<string>();
  for (const call of facts.all('call')) {
    const ticket = (call.result as Answer | undefined)?.result?.ticket;
    if (ticket === undefined || (call.isByRank && hasRankChanged(facts, call.to))) continue;
    facts.demand(!given.has(`${call.to} ${ticket}`), call, `has got ticket ${ticket} again`);
    given.add(`${call.to} ${ticket}`);
  }
};

export const checkPairs = (facts: Facts): void => {
  for (const send of facts.all('send')) checkSend(facts, send);
  for (const receive of facts.all('receive')) checkReceive(facts, receive);
  for (const call of facts.all('call')) checkCall(facts, call);
  checkTickets(facts);
};
