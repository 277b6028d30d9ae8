/**
 * Checks that the conformance tests (the rows described in slot-conformance.md) detect deliberate
 * bugs. Each mutant wraps the functions of the replier (callee), and each group of rows has at
 * least one mutant. Storage mutants are in mutants-store.test.ts.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  parseSealedCall,
  RPC_VERSION,
  sealCall,
} from '../../src/coordinator/rpc/rules/envelope.ts';
import { refuseInHeader } from '../../src/coordinator/rpc/rules/replier/answers.ts';
import { endClients } from '../../src/coordinator/rpc/rules/replier/clients.ts';
import {
  FREE_SLOT,
  type SlotRecord,
} from '../../src/coordinator/rpc/rules/replier/slot-decision.ts';
import type {
  AdmissionDecision,
  ReplierRules,
  ReplierState,
  RequestRun,
} from '../../src/coordinator/rpc/rules/replier/state.ts';
import type {
  CallTableChange,
  ClientRecord,
  SessionEntry,
} from '../../src/coordinator/rpc/rules/replier/table.ts';
import { stepRequester } from '../../src/coordinator/rpc/rules/requester/requester.ts';
import { successor, U32_MAX } from '../../src/coordinator/rpc/rules/sequence.ts';
import { STATUS, type RpcStatus } from '../../src/coordinator/rpc/rules/status.ts';
import type { Call } from '../../src/base/records/generated/call.ts';
import {
  isStepSequence,
  type StepSequence,
} from '../../src/base/records/generated/step-sequence.ts';
import { PureWorld, type Functions } from './pure-world.ts';
import { openWorld } from './requester-worlds.ts';
import { rows as requesterRows } from './rows/requester.ts';
import * as replier from './replier-functions.ts';
import { replierRows } from './rows/index.ts';

type Wrapped = Partial<Functions>;

/**
 * A successfully parsed call that is about to be passed to `admit`, the replier's function that
 * decides what to do with each incoming call.
 */
interface Arriving {
  readonly state: ReplierState;
  readonly rules: ReplierRules;
  readonly name: string;
  readonly call: Call;
  readonly nowMs: number;
  /** Calls the real `admit`, optionally overriding fields of the call or the rules. */
  readonly admit: (call?: Partial<Call>, rules?: Partial<ReplierRules>) => AdmissionDecision;
}

interface InSession extends Arriving {
  readonly header: StepSequence;
  readonly entry: SessionEntry;
  readonly running: RequestRun | undefined;
  readonly refuse: (status: RpcStatus) => AdmissionDecision;
  readonly changeSlot: (change: (record: SlotRecord) => Partial<SlotRecord>) => void;
}

/** Runs `hook` before `admit`, or in its place if the hook returns an admission. */
const onCall = (hook: (arriving: Arriving) => AdmissionDecision | void): Wrapped => ({
  admit: (state, arrival, nowMs) => {
    const { name, mail } = arrival;
    const opened = mail.kind === 'text' ? parseSealedCall(mail.text) : null;
    if (opened?.ok !== true) return replier.admit(state, arrival, nowMs);
    const { digest: _, ...fields } = opened.value;
    const admit: Arriving['admit'] = (otherFields, otherRules) => {
      const text = sealCall({ ...fields, ...otherFields });
      const changed = { ...arrival, mail: { kind: 'text' as const, text, bytes: mail.bytes } };
      return replier.admit({ ...state, rules: { ...state.rules, ...otherRules } }, changed, nowMs);
    };
    return hook({ state, rules: state.rules, name, call: opened.value, nowMs, admit }) ?? admit();
  },
});

/** Like `onCall`, for calls of a session that exists. */
const inSession = (hook: (request: InSession) => AdmissionDecision | void): Wrapped =>
  onCall((arriving) => {
    const { state, name, call } = arriving;
    const header: unknown = call.steps[0]?.arguments;
    if (!isStepSequence(header)) return;
    const entry = state.table.sessions.get(header.session);
    if (entry === undefined) return;
    return hook({
      ...arriving,
      header,
      entry,
      running: state.live.get(header.session)?.runs.get(header.slot),
      refuse: (status) => ({
        kind: 'answer',
        answer: refuseInHeader(state, { ...call, name }, header, status),
      }),
      changeSlot: (change) => {
        const record = entry.slots[header.slot];
        if (record !== undefined) entry.slots[header.slot] = { ...record, ...change(record) };
      },
    });
  });

const changeClients = (
  { table: { clients } }: ReplierState,
  change: (client: ClientRecord) => Partial<ClientRecord>,
): void => {
  for (const [id, client] of clients) clients.set(id, { ...client, ...change(client) });
};

const hasStep = (call: Call, name: string): boolean => call.steps.some(({ step }) => step === name);

/** Creates a mutant that changes fields of a running request just before `finish` is called. */
const finishingAs = (change: (entry: SessionEntry) => Partial<RequestRun>): Wrapped => ({
  finish: (state, run, nowMs) => {
    const entry = state.table.sessions.get(run.address?.session ?? '');
    return replier.finish(state, Object.assign(run, entry && change(entry)), nowMs);
  },
});

const keepingOnly = (isKept: (run: RequestRun) => boolean): Wrapped => ({
  finish: (state, run, nowMs) => {
    const answer = replier.finish(state, run, nowMs);
    const { address, workDigest } = run;
    if (address === null || isKept(run)) return answer;
    const record = { sequence: address.sequence, state: 'uncached', workDigest, body: '' } as const;
    replier.applyChanges(state.table, [{ kind: 'slot', ...address, record }], state.rules.reduce);
    return answer;
  },
});

const skippingZero = (record: SlotRecord): SlotRecord =>
  record.sequence === U32_MAX ? { ...record, sequence: 0 } : record;

/** For each session, the first header that arrived under each call name. */
const firstHeaders = new WeakMap<SessionEntry, Map<string, string>>();

/** `fails` lists the rows that must fail with the mutant. Other rows may fail too. */
const MUTANTS: readonly { bug: string; wrapped: Wrapped; fails: readonly string[] }[] = [
  {
    bug: 'a later RPC version is accepted',
    wrapped: onCall(({ call, admit }) =>
      admit({ rpcVersion: Math.min(call.rpcVersion, RPC_VERSION) }),
    ),
    fails: ['ENV-RPCVERS'],
  },
  {
    bug: 'a reply that arrives as a call is answered as a malformed call instead of being ignored',
    wrapped: {
      admit: (state, arrival, nowMs) => {
        const admission = replier.admit(state, arrival, nowMs);
        if (admission.kind !== 'noise') return admission;
        const mail = { kind: 'text', text: 'null', bytes: 4 } as const;
        return replier.admit(state, { ...arrival, mail }, nowMs);
      },
    },
    fails: ['ENV-DIRECTION'],
  },
  {
    bug: 'the reply does not repeat the xid',
    wrapped: onCall(({ admit }) => admit({ xid: 0 })),
    fails: ['ENV-ECHO', 'ENV-XID-OPAQUE', 'ENV-XID-RETRY'],
  },
  {
    bug: 'a restarted caller loses its old client record before the new one is confirmed',
    wrapped: onCall(({ state, call }) => {
      if (!hasStep(call, 'exchange-id')) return;
      const { owner, verifier } = call.steps[0]!.arguments as Partial<ClientRecord>;
      for (const client of state.table.clients.values())
        if (client.owner === owner && client.verifier !== verifier)
          replier.applyChanges(
            state.table,
            endClients(state, [client]).changes,
            state.rules.reduce,
          );
    }),
    fails: ['EID-RESTART'],
  },
  {
    bug: 'the groups of principals are not compared',
    wrapped: onCall(({ state, rules, call, admit }) => {
      const caller = rules.authenticate(call, call.from);
      if (!caller.ok) return;
      const { groups } = caller.principal;
      const before = new Map(state.table.clients);
      changeClients(state, ({ principal }) => ({ principal: { ...principal, groups } }));
      const admission = admit();
      changeClients(state, (client) => ({
        principal: (before.get(client.clientId) ?? client).principal,
      }));
      return admission;
    }),
    fails: ['EID-PRINCIPAL'],
  },
  {
    bug: 'creating a session does not advance the sequence number for session creation',
    wrapped: onCall(({ state, admit }) => {
      const before = new Map(state.table.clients);
      const admission = admit();
      changeClients(state, (client) => ({
        creation: (before.get(client.clientId) ?? client).creation,
      }));
      return admission;
    }),
    fails: ['CSS-REPLAY', 'CSS-REPLAY-FAIL', 'CSS-ATOMIC'],
  },
  {
    bug: 'a DELAY reply to session creation consumes its sequence number',
    wrapped: onCall(({ state, call, admit }) => {
      const admission = admit();
      if (state.isDelaying && hasStep(call, 'create-session'))
        changeClients(state, ({ creation }) => ({
          creation: { ...creation, sequence: successor(creation.sequence) },
        }));
      return admission;
    }),
    fails: ['CSS-TRANSIENT'],
  },
  {
    bug: 'any sequence number except the last one used is accepted as a new request',
    wrapped: inSession(({ header, changeSlot }) =>
      changeSlot(({ sequence }) =>
        sequence === header.sequence ? {} : { sequence: (header.sequence - 1) >>> 0 },
      ),
    ),
    fails: ['SEQ-FIRST', 'SEQ-MISORDERED', 'SEQ-ERR-NOT-KEPT', 'WRP-SLOT'],
  },
  {
    bug: 'the slot is checked before the size of the request',
    wrapped: inSession(({ header, entry, refuse }) =>
      header.slot >= entry.slots.length ? refuse(STATUS.BADSLOT) : undefined,
    ),
    fails: ['SEQ-CHECK-ORDER'],
  },
  {
    bug: 'sequence numbers wrap from 0xFFFFFFFF to 1 instead of 0',
    wrapped: onCall(({ state, call }) => {
      const isRetry = Reflect.get(call.steps[0]!.arguments, 'sequence') === U32_MAX;
      if (isRetry) return;
      changeClients(state, ({ creation }) => ({ creation: skippingZero(creation) }));
      for (const { slots } of state.table.sessions.values())
        Object.assign(slots, slots.map(skippingZero));
    }),
    fails: ['WRP-SLOT', 'WRP-CSS'],
  },
  {
    bug: 'only successful replies are cached',
    wrapped: keepingOnly(({ results }) => results.every(({ status }) => status === STATUS.OK)),
    fails: ['RTY-FAILED', 'RTY-MULTI'],
  },
  {
    bug: 'only replies with cacheThis are cached',
    wrapped: keepingOnly(({ cacheThis }) => cacheThis),
    fails: ['RTY-SOLO', 'RTY-UNCACHED'],
  },
  {
    bug: 'a running request is forgotten',
    wrapped: inSession(({ state, header }) => {
      state.live.get(header.session)?.runs.delete(header.slot);
    }),
    fails: ['INP-OTHER'],
  },
  {
    bug: 'a retry of a running request is rejected with SEQ_MISORDERED',
    wrapped: inSession(({ running, call, refuse }) =>
      running?.workDigest === call.workDigest ? refuse(STATUS.SEQ_MISORDERED) : undefined,
    ),
    fails: ['INP-SAME', 'FLS-RUNNING'],
  },
  {
    bug: 'a request that threw keeps its slot',
    wrapped: { abandon: () => [] },
    fails: ['INP-NOT-STUCK'],
  },
  {
    bug: 'a retry is not compared with the original request',
    wrapped: inSession(({ header, running, call: { workDigest }, changeSlot }) => {
      if (running !== undefined) Object.assign(running, { workDigest });
      changeSlot(({ sequence }) => (sequence === header.sequence ? { workDigest } : {}));
    }),
    fails: ['FLS-ARGS', 'FLS-PRINCIPAL', 'FLS-RUNNING', 'FLS-WRONG-FILE'],
  },
  {
    bug: 'a retry that differs only in its header is rejected as a different request',
    wrapped: inSession(({ name, header, entry, refuse }) => {
      const text = JSON.stringify(header);
      const seen = firstHeaders.get(entry) ?? new Map<string, string>();
      if ((seen.get(name) ?? text) !== text) return refuse(STATUS.SEQ_FALSE_RETRY);
      firstHeaders.set(entry, seen.set(name, text));
      return undefined;
    }),
    fails: ['FLS-SAME-WORK'],
  },
  {
    bug: 'the limit on steps is off by one',
    wrapped: inSession(({ call, entry, refuse }) =>
      call.steps.length > entry.record.limits.operationsMax
        ? refuse(STATUS.TOO_MANY_OPS)
        : undefined,
    ),
    fails: ['LIM-OPS'],
  },
  {
    bug: 'the size limit on results is not enforced',
    wrapped: {
      feed: (state, run, step, outcome) =>
        replier.feed(state, Object.assign(run, { bytes: -Infinity }), step, outcome),
    },
    fails: ['LIM-MIDWAY', 'LIM-EDGE'],
  },
  {
    bug: 'a slot table resize counts as acknowledged without checking the resize generation',
    wrapped: finishingAs(({ record }) => ({ acknowledgedGeneration: record.resizeGeneration })),
    fails: ['RSZ-NOT-EARLY'],
  },
  {
    bug: 'a slot table resize counts as acknowledged without checking the highest slot in use',
    wrapped: finishingAs(() => ({ highest: 0 })),
    fails: ['RSZ-NOT-EARLY'],
  },
  {
    bug: 'a slot removed by a resize restarts at sequence number 1',
    wrapped: {
      finish: (state, run, nowMs) => {
        const answer = replier.finish(state, run, nowMs);
        if (answer === null) return null;
        const resets = answer.changes
          .filter((change) => change.kind === 'slot' && change.record.state === 'free')
          .map((change) => ({ ...change, record: FREE_SLOT }) as CallTableChange);
        replier.applyChanges(state.table, resets, state.rules.reduce);
        return { ...answer, changes: [...answer.changes, ...resets] };
      },
    },
    fails: ['RSZ-ACK', 'RSZ-REGROW'],
  },
  {
    bug: 'a refused request renews the lease',
    wrapped: inSession(({ state, entry, nowMs }) => {
      state.leases.set(entry.record.clientId, nowMs);
    }),
    fails: ['LSE-RENEW'],
  },
  {
    bug: 'a lease expires while a request runs',
    wrapped: {
      expire: (state, nowMs) => replier.expire({ ...state, live: new Map() }, nowMs),
    },
    fails: ['LSE-RUNNING'],
  },
  {
    bug: 'server downtime counts towards the expiry of client leases',
    wrapped: {
      stateAfterRestart: (recovered, rules) => replier.stateAfterRestart(recovered, rules, 0),
    },
    fails: ['LSE-CLOCK'],
  },
  {
    bug: 'a session is destroyed while a request runs',
    wrapped: onCall(({ state, call }) => {
      if (hasStep(call, 'destroy-session'))
        for (const { runs } of state.live.values()) runs.clear();
    }),
    fails: ['DST-RUNNING'],
  },
  {
    bug: 'a session destroys itself before the last step',
    wrapped: {
      nextStep: (state, run, nowMs) => {
        const index = run.steps.findIndex(({ step }) => step === 'destroy-session');
        if (index !== -1) Object.assign(run, { steps: run.steps.slice(0, index + 1) });
        return replier.nextStep(state, run, nowMs);
      },
    },
    fails: ['DST-LAST'],
  },
  {
    bug: 'session ids are reused',
    wrapped: onCall(({ state, admit }) => {
      state.table.sessionsMade = state.table.sessions.size;
      return admit({}, { random: () => '0'.repeat(16) });
    }),
    fails: ['DST-LATE'],
  },
];

const runRow = async (name: string, wrapped: Wrapped): Promise<void> => {
  const row = replierRows.find((each) => each.name === name);
  if (row === undefined) throw new Error(`there is no row ${name}`);
  await row.run(new PureWorld({ ...replier, ...wrapped }, row.options));
};

for (const { bug, wrapped, fails } of MUTANTS)
  test(`conformance cases ${fails.join(', ')} detect an injected bug: ${bug}`, async () => {
    // Ordinary calls must still work. A mutant that broke every call would prove nothing about the
    // listed rows.
    await runRow('SEQ-NEXT', wrapped);
    for (const name of fails)
      await assert.rejects(runRow(name, wrapped), assert.AssertionError, `${name} passes`);
  });

test('every group of conformance cases is tested against at least one injected bug', () => {
  const groupsOf = (names: readonly string[]) => new Set(names.map((name) => name.slice(0, 3)));
  const covered = [...MUTANTS.flatMap(({ fails }) => fails), 'RST', 'FIL', 'BND'];
  assert.deepEqual(groupsOf(covered), groupsOf(replierRows.map(({ name }) => name)));
});

test('CLI-TIMEOUT, CLI-ALLBAD: the conformance cases detect a requester that reuses a slot after a timeout', async () => {
  const reusing: typeof stepRequester = (config, state, event, now) => {
    const step = stepRequester(config, state, event, now);
    const { session } = step.state;
    if (session === null) return step;
    const slots = session.slots.map((slot) =>
      slot.out?.abandoned === true ? { ...slot, out: null } : slot,
    );
    return { ...step, state: { ...step.state, session: { ...session, slots } } };
  };
  const failed: string[] = [];
  for (const row of requesterRows)
    await row
      .run(openWorld('pure', { ...row.wish, step: reusing }))
      .catch(() => failed.push(row.name));
  assert.ok(failed.includes('CLI-TIMEOUT') && failed.includes('CLI-ALLBAD'), failed.join());
});
