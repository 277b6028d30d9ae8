/**
 * Tests that `flockstep qualify` names the likely cause when the lock proof fails between two real
 * mounts on one host.
 */
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import {
  isQualification,
  type Qualification,
} from '../../../src/base/records/generated/qualification.ts';
import { GRANTED_TWICE } from '../../support/lock-failures.ts';
import { MountFixture, bindfsMissing } from '../../support/mounts.ts';
import { flockstep } from '../cli-helpers.ts';

describe('qualify between two bindfs mounts', { skip: bindfsMissing }, () => {
  const qualify = async (
    test: TestContext,
  ): Promise<{ status: number | null; record: Qualification }[]> => {
    const fixture = new MountFixture(test);
    mkdirSync(`${fixture.root}/back/q`, { recursive: true });
    const points = ['a', 'b'].map((name) => fixture.bindfs('back', name, []));
    const ends = points.map(
      (point, rank) =>
        flockstep(test, [
          'qualify',
          '--json',
          '--dir',
          `${point}/q`,
          '--size',
          '2',
          '--rank',
          `${rank}`,
        ]).ended,
    );
    return (await Promise.all(ends)).map(({ status, stdout, stderr }) => {
      const record: unknown = JSON.parse(stdout === '' ? 'null' : stdout);
      assert.ok(isQualification(record), stderr);
      return { status, record };
    });
  };

  it('rows 1 and 7: qualify rejects local locks on both bindfs mounts and suggests --enable-lock-forwarding @gate', async (test) => {
    const ends = await qualify(test);
    for (const { status, record } of ends) {
      assert.deepEqual([status, record.verified], [65, false]);
      assert.match(record.error?.message ?? '', GRANTED_TWICE);
      assert.match(record.error?.message ?? '', /likely cause: .*--enable-lock-forwarding/);
    }
    assert.equal(ends[0]?.record.error?.message, ends[1]?.record.error?.message);
  });
});
