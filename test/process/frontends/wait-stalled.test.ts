/** Tests that `wait` does not give up on a suspended master before its TTL has expired. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { StatusFollower } from '../../../src/library/api/status/follower.ts';
import { waitForJob } from '../../../src/library/api/status/wait.ts';
import { steeredJob } from '../steering-helpers.ts';

test('wait keeps waiting for a silent master whose TTL has not expired', async (t) => {
  const job = steeredJob(t, 1);
  const master = job.work('master --join --create --input in --member-ttl 1h');
  await job.untilBegun(1);
  master.child.kill('SIGSTOP');

  // `waitForJob` calls `resetQueryBackoff` each time it checks whether the job has ended and
  // decides to keep waiting. Count those decisions, and abort the wait after two.
  const enough = new AbortController();
  let judgements = 0;
  t.mock.method(StatusFollower.prototype, 'resetQueryBackoff', () => {
    judgements += 1;
    if (judgements === 2) enough.abort();
  });
  // The job may appear to be running again for a few seconds, so restart the count whenever a
  // status is reported.
  const onStatus = (): void => {
    judgements = 0;
  };
  try {
    const ended = waitForJob(join(job.path, 'flockstep-out/.flockstep'), {
      signal: enough.signal,
      onStatus,
    });
    await assert.rejects(ended, { name: 'AbortError' });
  } finally {
    master.child.kill('SIGCONT');
  }
  job.allow();
  assert.equal((await master.ended).status, 0);
});
