/**
 * Defines the cases that the random group tests must reach, and formats a recorded history for
 * failure messages.
 */
import type { Answer } from './check-pairs.ts';
import { isOrderly } from './checker.ts';
import { endOf, Facts, hasReturned } from './facts.ts';
import { KINDS, type History, type Operation, type Receive, type Tagged } from './history.ts';
import type { Scenario } from './scenario.ts';

/** Counts how often each case occurs in a history. */
export const casesOf = (
  { style, size, rounds }: Scenario,
  history: History,
): Record<string, number> => {
  const { operations, incidents, views } = history;
  const facts = new Facts(history);
  const collectives = facts.all('collective');
  const done = collectives.filter(hasReturned);
  const failed = (reason: string, among: readonly Operation[] = collectives): number =>
    among.filter(({ failure }) => failure?.reason === reason).length;
  const struck = (kind: string): number => incidents.filter((each) => each.kind === kind).length;
  const hasChanged = (member: string, fromAt: number, untilAt: number): boolean =>
    views.some((view) => view.member === member && view.at > fromAt && view.at < untilAt);
  const recoveries = facts
    .all('recover')
    .map(({ result }) => result as Record<string, unknown[]> | undefined);
  const answers = facts
    .all('call')
    .map((call) => ({ call, ...(call.result as Answer | undefined) }));
  const deliveries = facts.all('receive').flatMap((receive) => {
    const send = operations[(receive.result as { data: Tagged } | undefined)?.data.op ?? -1];
    return send === undefined ? [] : [{ send, receive }];
  });
  const roots = (member: string): number => new Set(facts.seen(member).map(([root]) => root)).size;
  const shapeCount = (shape: string): number =>
    done.filter(
      ({ round, kind, members }) =>
        rounds[round ?? -1]?.shape === shape && kind !== 'barrier' && members.length > 2,
    ).length;
  const firsts = collectives.filter(
    (each) => each.round === 0 && facts.all('collective', each.member)[0] === each,
  );
  const hasGrown = (member: string, at: number): boolean =>
    facts.seen(member, at).some((members) => members.length > size);
  const hasSeenFinish = ({ member, ranks, ended }: Receive): boolean =>
    ranks.some((id) => ended?.members.includes(id) === false && facts.hasFinished(id, member));
  return {
    ...Object.fromEntries(
      KINDS.map((kind) => [kind, done.filter((each) => each.kind === kind).length]),
    ),
    ...Object.fromEntries(
      ['arrays', 'medium', 'large'].map((shape) => [`${shape} values`, shapeCount(shape)]),
    ),
    ...Object.fromEntries(
      ['recover', 'repeat', 'wait', 'skip', 'retry'].map((each) => [
        `style ${each}`,
        Number(each === style),
      ]),
    ),
    ...Object.fromEntries(
      ['view', 'deadline', 'cancelled', 'mismatch', 'broken', 'E_USAGE'].map((reason) => [
        `failed by ${reason}`,
        failed(reason),
      ]),
    ),
    ...Object.fromEntries(
      ['killed', 'stalled', 'stalled-beyond-ttl'].map((kind) => [kind, struck(kind)]),
    ),
    'concurrent collectives': done.filter(({ round }) => rounds[round ?? -1]?.isConcurrent).length,
    'members changed between collectives': collectives.filter(
      (each) =>
        each.failure?.reason === 'view' && !hasChanged(each.member, each.began.at, endOf(each)),
    ).length,
    'members changed during a collective': collectives.filter((each) =>
      hasChanged(each.member, each.began.at, endOf(each)),
    ).length,
    'first collectives failed by an unseen newcomer': failed(
      'view',
      firsts.filter(
        ({ member, began }) =>
          hasGrown(member, began.at) && !hasGrown(member, facts.lookedAt(member, began.at)),
      ),
    ),
    'first collectives that expect a newcomer': firsts.filter(
      ({ member, began, failure }) =>
        hasGrown(member, facts.lookedAt(member, began.at)) && failure?.reason !== 'view',
    ).length,
    'collectives under a second root': done.filter(
      (each) => facts.seen(each.member)[0]?.[0] !== each.members[0],
    ).length,
    'members with three roots': views.filter(({ member }) => roots(member) > 2).length,
    'collectives of a newcomer': done.filter(({ round }) => round === null).length,
    'rounds refused by all': collectives.filter(({ flaw }) => flaw === 'unfit-for-all').length,
    'recoveries with gone': recoveries.filter((each) => each?.['gone']?.length).length,
    'recoveries with joined': recoveries.filter((each) => each?.['joined']?.length).length,
    'recoveries with mismatch': failed('mismatch', facts.all('recover')),
    'damaged values noticed': failed('E_RECORD', operations),
    'messages kept over a change': deliveries.filter(({ send, receive }) =>
      hasChanged(receive.member, endOf(send), receive.began.at),
    ).length,
    'messages of a member that is gone': deliveries.filter(
      ({ send, receive }) => !receive.members.includes(send.member),
    ).length,
    'receives from anybody that outlast a finished member': facts
      .all('receive')
      .filter(
        (each) => each.from === null && hasSeenFinish(each) && each.failure?.reason !== 'view',
      ).length,
    'calls replied over a change': answers.filter(
      ({ call, ok }) => ok === true && hasChanged(call.member, call.began.at, endOf(call)),
    ).length,
    'calls of a shifted rank': answers.filter(
      ({ call, status }) => call.isByRank && status === 'VIEW',
    ).length,
    'journal calls': answers.filter(({ result }) => result?.ticket !== undefined).length,
    'orderly histories': Number(isOrderly(history)),
  };
};

const SHOWN = [
  'kind',
  'root',
  'round',
  'flaw',
  'to',
  'from',
  'tag',
  'procedure',
  'isByRank',
  'isLimited',
];
const SHOWN_OF_RESULT = ['op', 'data', 'kind', 'status', 'text', 'members', 'gone', 'id', 'joined'];

/** Formats a history with one line per entry, in order. Members are shown as m0, m1 and so on. */
export const describeHistory = (history: History, violations: readonly string[]): string => {
  const { operations, views, looks, incidents, damaged } = history;
  const resultOf = ({ result, failure }: Operation): string =>
    failure === undefined
      ? JSON.stringify(result ?? null, SHOWN_OF_RESULT)
          .replaceAll(/"data":"[^"]*"/g, '')
          .slice(0, 400)
      : `${failure.reason}: ${failure.text}`;
  const entries = [
    ...views.map((view) => ({ ...view, text: `sees ${view.members.join()}` })),
    ...looks.map((look) => ({ ...look, text: 'looks' })),
    ...incidents.map((incident) => ({ ...incident, text: incident.kind })),
    ...operations.flatMap((each) => {
      const { id, type, member, began, ended } = each;
      const beginning = {
        ...began,
        member,
        text: `begins ${id} ${type} ${JSON.stringify(each, SHOWN)}`,
      };
      return ended
        ? [beginning, { ...ended, member, text: `ends ${id} ${resultOf(each)}` }]
        : [beginning];
    }),
  ];
  const lines = entries
    .toSorted((a, b) => a.at - b.at)
    .map(({ ms, member, text }) => `${ms.toFixed(1)} ${member} ${text}`);
  const ids = [...new Set(views.flatMap(({ members }) => members))];
  const text = [...violations, ...lines, `damaged: ${damaged.join()}`].join('\n');
  return ids.reduce((named, id, index) => named.replaceAll(id, `m${index}`), text);
};
