/**
 * Tests how a master announces its mail (remote calls and their answers) in its register, the small
 * file in which it publishes its state. Covers which mail gets the limited space, and which
 * contents are safe in a frame (one write of the register).
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  ANNOUNCEMENTS_MAX,
  announcementsText,
  chooseAnnouncements,
  readAnnouncements,
  readEnvelope,
  isCanonicalObject,
  type WaitingMail,
} from '../../src/coordinator/rpc/rules/announcements.ts';
import { FRAME } from '../../src/base/records/record-kinds.ts';
import { parseSealedRecord, sealText } from '../../src/base/records/envelope.ts';
import {
  newFrameState,
  decodeLine,
  encodeLine,
  encodeText,
  canonicalFrameText,
  type FrameBody,
} from '../../src/coordinator/members/rules/register.ts';
import { amount } from '../support/long.ts';

fc.configureGlobal({ seed: amount('FLOCKSTEP_FIRST_SEED', 1, 1) });

const nameOf = (index: number): string => `${'ab'.repeat(16)}.${index}.1`;

const mail = (
  index: number,
  { kind = 'call', bytes = 0, hasFile = false }: Partial<WaitingMail> = {},
): WaitingMail => {
  const envelope =
    bytes === 0 ? null : `{"x":"${'y'.repeat(Math.max(0, bytes - '{"x":""}'.length))}"}`;
  const size = envelope === null ? 5_000 : envelope.length;
  return { peer: 'rank-1', kind, name: nameOf(index), envelope, bytes: size, hasFile };
};

const arbitraryMail: fc.Arbitrary<readonly WaitingMail[]> = fc
  .array(
    fc.record({
      kind: fc.constantFrom('call' as const, 'reply' as const, 'refusal' as const),
      bytes: fc.oneof(fc.constant(0), fc.integer({ min: 8, max: 1_500 })),
      hasFile: fc.boolean(),
    }),
    { maxLength: 40 },
  )
  .map((all) => all.map((each, index) => mail(index, each)));

test('a master announces only the RPC messages that fit in its register, and loses none of the rest', () => {
  fc.assert(
    fc.property(arbitraryMail, fc.integer({ min: -500, max: 6_000 }), (waiting, room) => {
      const choice = chooseAnnouncements(waiting, room);
      const entries = choice.announced.map(({ entry }) => entry);
      if (entries.length > 0)
        assert.ok(
          Buffer.byteLength(announcementsText(entries)) <= room,
          `${entries.length} in ${room}`,
        );
      const all = [
        ...choice.announced.map((each) => each.mail),
        ...choice.needsFile,
        ...choice.waiting,
      ];
      assert.deepEqual(new Set(all), new Set(waiting));
      assert.equal(all.length, waiting.length);
      for (const each of choice.needsFile) assert.equal(each.hasFile, false);
      for (const { mail: chosen, entry } of choice.announced)
        assert.ok(
          entry.envelope !== null || chosen.hasFile,
          'nothing is announced that cannot be read',
        );
    }),
  );
});

test('newer messages cannot starve older ones of space in the register', () => {
  fc.assert(
    fc.property(arbitraryMail, arbitraryMail, (first, later) => {
      const room = 400;
      const before = chooseAnnouncements(first, room);
      const kept = [...later].map((each, index) => ({ ...each, name: nameOf(1_000 + index) }));
      const after = chooseAnnouncements([...first, ...kept], room);
      const oldestCall = first.find(({ kind }) => kind === 'call');
      const oldestAnswer = first.find(({ kind }) => kind !== 'call');
      for (const oldest of [oldestCall, oldestAnswer])
        if (oldest !== undefined)
          assert.ok(!after.waiting.includes(oldest), 'the oldest of its kind has its room');
      // If only answers are waiting, an announced answer stays announced when more arrive.
      const answers = first.filter(({ kind }) => kind !== 'call');
      if (answers.length === first.length) {
        const laterAnswers = kept.filter(({ kind }) => kind !== 'call');
        for (const { mail: chosen, entry } of before.announced)
          Object.assign(chosen, { staysInline: entry.envelope !== null });
        const again = chooseAnnouncements([...first, ...laterAnswers], room);
        for (const { mail: chosen } of before.announced)
          assert.ok(again.announced.some((each) => each.mail === chosen));
      }
    }),
  );
});

test('a register full of calls still announces a reply, so two masters cannot deadlock', () => {
  const calls = Array.from({ length: 40 }, (_, index) => mail(index, { hasFile: true }));
  const reply = mail(99, { kind: 'reply', hasFile: true });
  const { announced, waiting } = chooseAnnouncements([...calls, reply], 600);
  assert.ok(announced.some((each) => each.mail === reply));
  assert.ok(announced.some((each) => each.mail === calls[0]));
  assert.ok(waiting.length > 0);
});

test('new RPC messages are sent inline only if enough space remains to announce the messages after them', () => {
  const replies = Array.from({ length: 20 }, (_, index) =>
    mail(index, { kind: 'reply', bytes: 900 }),
  );
  const { announced, needsFile, waiting } = chooseAnnouncements(replies, 5_000);
  assert.deepEqual([announced.length, needsFile.length, waiting.length], [3, 17, 0]);
  const staying = replies.map((each) => ({ ...each, staysInline: true }));
  assert.equal(chooseAnnouncements(staying, 5_000).announced.length, 5);
});

test('a message that is too large to send inline needs its own file', () => {
  const large = mail(0, { bytes: 900 });
  assert.deepEqual(chooseAnnouncements([large], 1_000).needsFile, [large]);
  assert.equal(chooseAnnouncements([large], 2_200).announced.length, 1);
  assert.deepEqual(chooseAnnouncements([large], 50).waiting, [large]);
});

const frame = (calls: unknown): FrameBody => ({
  schema: 'flockstep-frame-v1',
  ...newFrameState({ run: 'r', rank: 0, incarnation: '0'.repeat(32) }),
  epoch: 'e'.repeat(64),
  view: 1,
  heartbeat: 1,
  lifecycle: 'running',
  calls,
  sequence: 1,
});

const through = (calls: unknown): unknown => {
  const line = encodeLine(frame(calls), 65_536);
  assert.ok(line);
  const reading = decodeLine(line);
  assert.equal(reading.kind, 'frame');
  return reading.kind === 'frame' ? reading.frame.calls : null;
};

test('a message sent inline in a register frame is read back byte for byte', () => {
  let inside = 0;
  fc.assert(
    fc.property(fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 4 })), (body) => {
      const text = sealText(body);
      if (!isCanonicalObject(text)) return;
      inside += 1;
      const entry = { peer: 'rank-1', kind: 'call', name: nameOf(0), envelope: text } as const;
      const list = announcementsText([entry, { ...entry, peer: 'rank-2', envelope: null }]);
      assert.equal(JSON.stringify(JSON.parse(list)), list);
      const heard = readAnnouncements(through(JSON.parse(list)), 'rank-1');
      assert.deepEqual(
        heard.entries.map((each) => readEnvelope(each.envelope ?? {}).text),
        [text],
      );
    }),
  );
  assert.ok(inside > 50, `${inside} of 100 travelled inside`);
});

test('a record serialized by sealText is canonical JSON, so it can be sent inline', () => {
  fc.assert(
    fc.property(fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 4 })), (body) => {
      if (Object.hasOwn(body, 'digest')) return;
      assert.ok(isCanonicalObject(sealText(body)));
    }),
  );
});

test('splicing serialized announcements into a frame gives the same bytes as serializing the whole frame', () => {
  fc.assert(
    fc.property(
      fc.array(fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 3 })), { maxLength: 5 }),
      fc.nat(),
      (bodies, sequence) => {
        const envelopes = bodies.filter((body) => !Object.hasOwn(body, 'digest'));
        const entries = envelopes.map((body, index) => ({
          peer: 'rank-1',
          kind: 'call',
          name: nameOf(index),
          envelope: index % 3 === 2 ? null : (JSON.parse(sealText(body)) as object),
        }));
        const spliced = canonicalFrameText(frame(null), sequence, JSON.stringify(entries));
        const whole = { ...frame(entries), sequence };
        assert.equal(spliced, JSON.stringify(whole));
        const line = encodeText(spliced, 65_536, Buffer.alloc(65_536));
        assert.deepEqual(line, encodeLine(whole, 65_536));
      },
    ),
  );
});

test('text that would not survive a round trip is not sent inline', () => {
  for (const text of [
    '',
    'no json',
    '[1]',
    'null',
    '"x"',
    '{"a":1,"a":2}',
    '{"a": 1}',
    '{"a":-0}',
    '{"b":1,"1":2}',
    '{"a":9007199254740993}',
    '{"a":"\\u0061"}',
    `{"a":${'['.repeat(60_000)}${']'.repeat(60_000)}}`,
  ])
    assert.equal(isCanonicalObject(text), false, text.slice(0, 40));
  assert.ok(isCanonicalObject('{"__proto__":{"a":1},"b":"\\ud800"}'));
});

test('malformed announcements are counted and ignored without affecting the valid ones', () => {
  const good = { peer: 'rank-1', kind: 'call', name: nameOf(3), envelope: null };
  const wrong: unknown[] = [
    null,
    7,
    'x',
    [],
    {},
    { ...good, extra: 1 },
    { ...good, kind: 'shout' },
    { ...good, peer: '../x' },
    { ...good, name: '../../../etc/passwd' },
    { ...good, name: `${'A'.repeat(32)}.1.1` },
    { ...good, envelope: 'text' },
    { peer: 'rank-1', kind: 'call', name: nameOf(3) },
  ];
  const heard = readAnnouncements(through([...wrong, good]), 'rank-1');
  assert.equal(heard.malformed, wrong.length);
  assert.deepEqual(heard.entries, [good]);
  for (const calls of ['x', 7, true, {}, { length: 3 }])
    assert.deepEqual(readAnnouncements(through(calls), 'rank-1'), { entries: [], malformed: 1 });
  assert.deepEqual(readAnnouncements(through(null), 'rank-1'), { entries: [], malformed: 0 });
  const many = Array.from({ length: ANNOUNCEMENTS_MAX + 1 }, () => good);
  assert.deepEqual(readAnnouncements(many, 'rank-1'), { entries: [], malformed: 1 });
});

test('an endpoint reads only the announcements addressed to it, without duplicates', () => {
  const entry = { peer: 'rank-1', kind: 'reply', name: nameOf(1), envelope: null };
  const heard = readAnnouncements([entry, entry, { ...entry, peer: 'rank-2' }], 'rank-1');
  assert.deepEqual(heard, { entries: [entry], malformed: 0 });
});

test('rereading a message returns the original text even if the first reader mutated the object', () => {
  const envelope = { values: [1] };
  assert.equal(readEnvelope(envelope).source, envelope);
  envelope.values.push(2);
  assert.deepEqual(readEnvelope(envelope), { text: '{"values":[1]}' });
});

test('a message sent inline in a register frame is still checked against its own schema and digest', () => {
  const reasonFor = (record: object): string => {
    const { text, source } = readEnvelope(through(record) as object);
    const opened = parseSealedRecord(text, FRAME, source);
    return opened.ok ? '' : opened.reason;
  };
  const sealed = (view: number): object => JSON.parse(sealText({ ...frame(null), view })) as object;
  assert.equal(reasonFor(sealed(1)), '');
  assert.match(reasonFor(sealed(-1)), /malformed/);
  assert.match(reasonFor({ ...sealed(1), view: 2 }), /checksum does not match/);
});
