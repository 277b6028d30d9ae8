/**
 * Tests on real clients that the programs in docs/how-to/patterns.md give the same results as their
 * sequential equivalents.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inLongForm } from '../support/long.ts';
import { PATTERNS } from '../support/patterns.ts';
import { missingCloudpickle } from '../support/python.ts';
import { reasonToSkip, RIGS } from './catalogue.ts';
import { launchRig } from './launch.ts';

test('the outputs shown in patterns.md match those of equivalent sequential programs', () => {
  for (const { shown, sequential } of PATTERNS) assert.equal(shown, sequential());
});

const systems = new Set(['moosefs', ...inLongForm('nfs4.2')]);
for (const spec of RIGS.filter(({ name }) => systems.has(name)))
  test(
    `${spec.name}: the farm, halo exchange, ring and polling examples give correct results in both languages`,
    { skip: reasonToSkip(spec) || missingCloudpickle },
    async () => {
      const { status, record } = await launchRig(spec.name, 'patterns');
      assert.equal(status, 0, record?.failed);
    },
  );
