/** Tests the limits on a program's outstanding requests to its agent. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RealClock } from '../../../src/host/process/clock.ts';
import { OPEN_REQUESTS_MAX, OpenRequests } from '../../../src/library/agent/open-requests.ts';
import { OperationWait } from '../../../src/coordinator/wire/wait.ts';

const wait = new OperationWait('a request', new RealClock(), undefined);

const filledWith = (type: string, count: number, characters: number): OpenRequests => {
  const requests = new OpenRequests();
  for (let id = 0; id < count; id += 1) {
    assert.ok(requests.hasRoom && requests.refusalOf(type) === null);
    requests.add({ id, type }, wait, characters);
  }
  return requests;
};

for (const [what, count, characters] of [
  ['many', OPEN_REQUESTS_MAX, 1],
  ['large', 256, 2 * 1024 * 1024],
] as const) {
  test(`with too ${what} pending sends, the agent rejects new messages and calls but keeps reading requests`, () => {
    const requests = filledWith('send', count, characters);
    for (const type of ['send', 'receive', 'call'])
      assert.equal(requests.refusalOf(type)?.code, 'E_BUDGET');
    for (const type of ['exchange', 'recover', 'probe', 'publish'])
      assert.equal(requests.refusalOf(type), null);
    assert.ok(requests.hasRoom);
    requests.remove(0);
    assert.equal(requests.refusalOf('send'), null);
  });

  test(`with too ${what} pending inputs, the agent applies backpressure instead of rejecting them`, () => {
    const requests = filledWith('publish', count, characters);
    assert.deepEqual([requests.hasRoom, requests.refusalOf('publish')], [false, null]);
    requests.remove(0);
    assert.ok(requests.hasRoom);
  });
}
