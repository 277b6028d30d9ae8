/** Tests the bounded history of lock proof records (evidence), and its audit. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { storeError } from '../../../src/base/errors/errors.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { EVIDENCE_KEPT_MAX } from '../../../src/base/records/limits.ts';
import type { SharedDirectory } from '../../../src/base/ports/directory.ts';
import {
  EvidenceStore,
  auditEvidence,
  exchangeFacts,
} from '../../../src/coordinator/proof/evidence.ts';
import type { ProofResult } from '../../../src/coordinator/proof/rules/result.ts';
import { failsWith } from '../../support/fs.ts';
import { golden, goldenError } from '../../support/golden.ts';
import { Bus, Client, Disk, EPOCH, VirtualClock, runGeneration } from '../support/proof-world.ts';

const resultOf = async (generation: bigint): Promise<ProofResult> => {
  const { results } = await runGeneration({ masters: ['a', 'b'], generation });
  const [result] = results;
  assert.ok(result?.verified);
  return result;
};

const keeperOf = (directory: SharedDirectory, view = 1, writer = 0): EvidenceStore =>
  new EvidenceStore(directory, { epoch: EPOCH, view, writer, facts: new Map() });

const FOLDER = layout.evidences(EPOCH);

test('only the first and the latest 64 proof evidence records are retained', async () => {
  const disk = new Disk();
  const { directory } = new Client(disk);
  const keeper = keeperOf(directory);
  for (let generation = 0n; generation < 150n; generation++)
    assert.equal(await keeper.store(await resultOf(generation)), 'created');
  const kept = Array.from(
    { length: EVIDENCE_KEPT_MAX },
    (_, index) => `1.${150 - 64 + index}.json`,
  );
  assert.deepEqual(disk.names(FOLDER).sort(), ['1.0.json', ...kept].sort());
  const { records, findings } = auditEvidence(directory, EPOCH);
  assert.deepEqual(findings, []);
  assert.equal(records.length, 65);
  assert.deepEqual([records[0]?.generation, records.at(-1)?.generation], ['0', '149']);
  // The job's next run continues the same history, but numbers its proofs (generations) from 0
  // again.
  const next = keeperOf(directory, 2);
  for (let generation = 0n; generation < 10n; generation++)
    assert.equal(await next.store(await resultOf(generation)), 'created');
  const names = disk.names(FOLDER);
  assert.equal(names.length, 65);
  assert.ok(names.includes('1.0.json') && names.includes('1.149.json'));
  assert.ok(names.includes('2.9.json') && !names.includes('1.95.json'));
  assert.deepEqual(auditEvidence(directory, EPOCH).findings, []);
});

test("a generation's evidence record is never overwritten", async () => {
  const disk = new Disk();
  const { directory } = new Client(disk);
  const result = await resultOf(0n);
  assert.equal(await keeperOf(directory, 1, 0).store(result), 'created');
  assert.equal(await keeperOf(directory, 1, 1).store({ ...result, elapsedMs: 1e9 }), 'exists');
  assert.equal(auditEvidence(directory, EPOCH).records[0]?.writer, 0);
});

test('failed removals of old evidence records are retried a limited number of times', async () => {
  const disk = new Disk();
  const { directory } = new Client(disk);
  let isBroken = true;
  const remove: SharedDirectory['remove'] = async (path) => {
    if (isBroken) throw storeError('remove', path, { code: 'EIO' });
    await directory.remove(path);
  };
  const keeper = keeperOf({ ...directory, remove });
  let generation = 0n;
  const next = async () => keeper.store(await resultOf(generation++));
  for (let count = 0; count < 100; count++) await next();
  assert.equal(disk.names(FOLDER).length, 100);
  isBroken = false;
  await next();
  assert.equal(disk.names(FOLDER).length, 65);
  isBroken = true;
  await assert.rejects(
    async () => {
      for (let count = 0; count < 100; count++) await next();
    },
    failsWith('E_STORE', /EIO/),
  );
  assert.ok(disk.names(FOLDER).length < 140);
});

test('the audit reports damaged, forged and missing evidence records', async (t) => {
  const disk = new Disk();
  const { directory } = new Client(disk);
  assert.throws(
    () => auditEvidence({ ...directory, listFresh: () => null }, EPOCH),
    goldenError(t, 'E_DIRECTORY'),
  );
  const keeper = keeperOf(directory);
  for (let generation = 0n; generation < 6n; generation++)
    await keeper.store(await resultOf(generation));
  const fileOf = (name: string) => {
    const file = disk.files.get(layout.evidence(EPOCH, name));
    assert.ok(file !== undefined);
    return file;
  };
  const edited = Buffer.from(fileOf('1.1.json').content)
    .toString()
    .replace('"rounds":2', '"rounds":3');
  fileOf('1.1.json').content = Buffer.from(edited);
  fileOf('1.2.json').content = fileOf('1.2.json').content.subarray(0, 100);
  fileOf('1.3.json').content = fileOf('1.5.json').content;
  disk.files.delete(layout.evidence(EPOCH, '1.4.json'));
  disk.create(`${FOLDER}/notes.txt`, Buffer.from('x'));
  const texts = auditEvidence(directory, EPOCH).findings.map(({ path, text }) => `${path} ${text}`);
  assert.deepEqual(
    texts.map((text) => /.*(1\.\d)\.json/.exec(text)?.[1]),
    ['1.1', '1.2', '1.3', '1.3', '1.5'],
  );
  golden(t, texts.join('\n'));
});

test("masters exchange host details, and a malformed message loses only its sender's details", async () => {
  const clock = new VirtualClock();
  const bus = new Bus([0, 1], clock, clock.now() + 1000);
  bus.tamper = (_phase, rank, word) => (rank === 1 ? { ...word, extra: true } : word);
  const identity = (host: string) => ({
    client: host,
    synthetic: false,
    host,
    pid: 1,
    kernel: 'k',
    mount: { type: 't', source: 's', options: 'o' },
  });
  const [root, peer] = await clock.drive(
    Promise.all([
      exchangeFacts(bus.exchangeOf(0, 't'), { rank: 0, identity: identity('h0') }),
      exchangeFacts(bus.exchangeOf(1, 't'), { rank: 1, identity: identity('h1') }),
    ]),
  );
  assert.deepEqual([...root.keys()], [0]);
  assert.deepEqual([peer.get(0)?.host, peer.get(1)?.host], ['h0', 'h1']);
});
