/**
 * Tests which lines from an agent's client are valid requests, and the reasons given for rejecting
 * others.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseRequest } from '../../../src/coordinator/wire/messages.ts';
import { isAgentMessage } from '../../../src/base/records/generated/agent-message.ts';
import { JSON_DEPTH_MAX, repeatedKey } from '../../../src/base/strings/wire-text.ts';
import { golden } from '../../support/golden.ts';
import { amount } from '../../support/long.ts';

const reason = (line: string | null): string => {
  const parsed = parseRequest(line);
  return parsed.ok ? '' : parsed.reason;
};

test('agent requests need not be canonical JSON', () => {
  for (const line of [
    '{"type":"claim","count":1}',
    ' { "count" : 1 , "type" : "claim" } ',
    '{"type":"claim","count":1e0}',
    '{"type":"publish","id":1,"name":"\\u00e9","content":"\\u00e9"}',
    '{"type":"send","id":1,"to":0,"tag":0,"data":{"a":[{"a":1},{"a":1}],"b":"a:"}}',
  ])
    assert.equal(reason(line), '', line);
});

test('an invalid request is rejected with its cause', (t) => {
  const cases = [
    null,
    '',
    'null',
    '{}',
    '{"type":1}',
    '{"type":"constructor"}',
    '{"type":"hello"}',
    '{"type":"hello","v":"1"}',
    '{"type":"claim"}',
    '{"type":"claim","count":1.5}',
    '{"type":"complete","item":"x","token":1}',
    '{"type":"complete","type":"claim","count":1}',
    '{"type":"send","id":1,"to":0,"tag":0,"data":{"a":1, "\\u0061" :2}}',
    `{"type":"send","data":${'['.repeat(JSON_DEPTH_MAX)}`,
    '{"type":"send","data":"\\ud800"}',
    '{"type":"send","__proto__":1}',
  ];
  for (const line of cases) golden(t, reason(line));
});

test('0 is a valid ID in agent requests and replies', (t) => {
  for (const line of [
    '{"type":"publish","id":0,"name":null,"content":""}',
    '{"type":"call","id":0,"peer":0,"procedure":"add","arguments":{}}',
    '{"type":"exchange","id":0,"kind":"sum","payload":1}',
    '{"type":"send","id":0,"to":0,"tag":0,"data":1}',
    '{"type":"receive","id":0}',
    '{"type":"probe","id":0}',
    '{"type":"cancel","id":0}',
  ])
    assert.equal(reason(line), '', line);
  golden(t, reason('{"type":"probe","id":-1}'));
  assert.ok(isAgentMessage({ type: 'published', id: 0, item: 'a'.repeat(64), added: true }));
  assert.ok(isAgentMessage({ type: 'refused', id: 0, code: 'E_USAGE', text: 'no' }));
});

test('a request field over 1 MiB is rejected with a suggested alternative', (t) => {
  const long = 'x'.repeat(2 ** 20);
  const base64 = Buffer.from(long).toString('base64');
  const publish = { type: 'publish', id: 1, name: 'n' };
  const complete = { type: 'complete', item: 'a'.repeat(64), token: 1 };
  const said = (request: object): string => reason(JSON.stringify(request));
  for (const request of [
    { ...publish, content: long },
    { ...publish, contentBase64: base64 },
    { ...complete, stdout: long },
    { ...complete, stdoutBase64: base64 },
  ])
    assert.equal(said(request), '');
  assert.equal(
    said({ ...publish, content: `${long}x` }),
    "publish: the field 'content' is longer than 1 MiB; pass a file path instead",
  );
  golden(t, said({ ...publish, contentBase64: `${base64}xxxx` }));
  golden(t, said({ ...complete, stdout: `${long}x` }));
  golden(t, said({ ...complete, stdoutBase64: `${base64}xxxx` }));
  golden(t, reason(null));
});

test('repeatedKey reports a key only if it appears twice in the same JSON object', () => {
  fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 4 }), fc.string(), (value, key) => {
      const text = JSON.stringify(value, null, 1);
      if (text.includes('\\ud')) return;
      assert.equal(repeatedKey(text), null);
      const name = JSON.stringify(key);
      if (name.includes('\\ud')) return;
      assert.equal(
        repeatedKey(`[${text},{${name}:${text},"${'x'.repeat(40)}":0,${name} :1}]`),
        key,
      );
    }),
    { seed: amount('FLOCKSTEP_FIRST_SEED', 1, 1), numRuns: 300 },
  );
});

test('an escaped surrogate pair is accepted, but a lone surrogate is rejected', () => {
  const isAccepted = (name: string): boolean =>
    parseRequest(`{"type":"publish","id":1,"name":"${name}","content":""}`).ok;
  assert.deepEqual(['\\ud83d\\ude00', '\\ud83d', '\\\\ud83d\\ude00'].map(isAccepted), [
    true,
    false,
    false,
  ]);
});
