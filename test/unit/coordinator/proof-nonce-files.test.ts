import assert from 'node:assert/strict';
import { test } from 'node:test';
import { layout } from '../../../src/base/records/layout.ts';
import { NonceFiles } from '../../../src/coordinator/proof/nonce-files.ts';
import type { ProofInput } from '../../../src/coordinator/proof/prove.ts';
import {
  Client,
  Disk,
  EPOCH,
  LOCK_PATH,
  runGeneration,
  testRandom,
  VirtualClock,
} from '../support/proof-world.ts';
import { isLong } from '../../support/long.ts';

const LITMUS = layout.litmus(EPOCH);

const filesOf = (client: Client) =>
  new NonceFiles({ directory: client.directory, random: testRandom }, EPOCH);

const GENERATIONS = isLong ? 1_000 : 100;

test('nonce files are reused and do not accumulate over repeated proofs', async () => {
  const disk = new Disk();
  const clock = new VirtualClock();
  const keepers = [0, 1].map(() => filesOf(new Client(disk)));
  let lockFile;
  for (let generation = 0; generation < GENERATIONS; generation++) {
    const { results } = await runGeneration({
      masters: ['a', 'b'].map((client, rank) => ({
        client,
        overrides: (input) => ({ ...input, nonceFiles: keepers[rank] ?? assert.fail() }),
      })),
      disk,
      clock,
      generation: BigInt(generation),
    });
    for (const { verified, error } of results) assert.ok(verified, error);
    const names = disk.names(LITMUS);
    assert.equal(names.length, 2);
    assert.ok(names.every((name) => name.endsWith('.file')));
    lockFile ??= disk.files.get(LOCK_PATH);
    assert.equal(disk.files.get(LOCK_PATH), lockFile);
  }
  assert.equal(disk.openDescriptors, 0);
  for (const keeper of keepers) await keeper.close();
  assert.deepEqual(disk.names(LITMUS), []);
});

test('the proof removes nonce files left by dead masters and preserves unrelated files', async () => {
  const disk = new Disk();
  for (let index = 0; index < 50; index++) {
    disk.create(`${LITMUS}/${testRandom.hex(16)}.file`, Buffer.from('old'));
    disk.create(`${LITMUS}/${testRandom.hex(16)}.fresh`, Buffer.from('old'));
  }
  disk.create(`${LITMUS}/.nfs0001`, Buffer.from('kept'));
  disk.create(`${LITMUS}/notes.txt`, Buffer.from('kept'));
  const { results } = await runGeneration({ masters: ['a', 'b'], disk });
  for (const { verified, error } of results) assert.ok(verified, error);
  assert.deepEqual(disk.names(LITMUS), ['.nfs0001', 'notes.txt']);
});

test('a stalled master does not remove nonce files created by a later view', async () => {
  const disk = new Disk();
  const later = `${testRandom.hex(16)}.file`;
  const overrides = (input: ProofInput): ProofInput => ({
    ...input,
    exchange: async (phase, payload) => {
      const result = await input.exchange(phase, payload);
      if (phase === 'prepare') disk.create(`${LITMUS}/${later}`, Buffer.from('new'));
      return result;
    },
  });
  const { results } = await runGeneration({ masters: [{ client: 'a', overrides }, 'b'], disk });
  for (const { verified, error } of results) assert.ok(verified, error);
  assert.deepEqual(disk.names(LITMUS), [later]);
});

test('each proof rewrites the nonce file in place with a new nonce and a different length', async () => {
  const disk = new Disk();
  const files = filesOf(new Client(disk));
  const name = await files.open();
  assert.equal(await files.open(), name);
  const lengths = new Set<number>();
  const nonces = new Set<string>();
  for (let round = 0; round < 10; round++) {
    nonces.add(await files.write());
    lengths.add(disk.files.get(`${LITMUS}/${name}.file`)?.content.length ?? 0);
    await files.removeFreshFile();
  }
  assert.equal(nonces.size, 10);
  assert.equal(lengths.size, 10);
  assert.deepEqual(disk.names(LITMUS), [`${name}.file`]);
});

test('a nonce read accepts only complete, current content from the expected writer', async () => {
  const disk = new Disk();
  const writer = filesOf(new Client(disk));
  const reader = filesOf(new Client(disk));
  const name = await writer.open();
  const old = await writer.write();
  await writer.removeFreshFile();
  const nonce = await writer.write();
  assert.deepEqual(reader.read(name, nonce).problems, { reopen: null, 'fresh-name': null });
  // The file's previous line still holds the old nonce, which must not be accepted.
  assert.deepEqual(reader.read(name, old).problems, {
    reopen: 'content is stale',
    'fresh-name': 'name is not listed',
  });
  const inPlace = disk.files.get(`${LITMUS}/${name}.file`);
  const fresh = disk.files.get(`${LITMUS}/${nonce}.fresh`);
  assert.ok(inPlace && fresh);
  inPlace.content = Uint8Array.from(inPlace.content, () => 0);
  fresh.content = fresh.content.subarray(0, 40);
  const damaged = reader.read(name, nonce).problems;
  assert.equal(damaged.reopen, 'content is damaged');
  assert.match(damaged['fresh-name'] ?? '', /^content is damaged: truncated/);
  disk.files.delete(`${LITMUS}/${name}.file`);
  assert.equal(reader.read(name, nonce).problems.reopen, 'file is absent');
});

test("closing a proof's nonce file while it is still being opened leaves no file behind", async () => {
  const disk = new Disk();
  const files = filesOf(new Client(disk));
  const opening = files.open();
  await files.close();
  await assert.rejects(opening, { code: 'E_STORE' });
  assert.deepEqual(disk.names(LITMUS), []);
});

test('file operations per master in a proof grow at most linearly with the number of clients', async () => {
  const counts = async (clients: readonly string[]): Promise<number[]> => {
    const disk = new Disk();
    const keepers = clients.map(() => filesOf(new Client(disk)));
    const run = (generation: bigint) =>
      runGeneration({
        masters: clients.map((client, rank) => ({
          client,
          overrides: (input) => ({ ...input, nonceFiles: keepers[rank] ?? assert.fail() }),
        })),
        disk,
        generation,
      });
    await run(0n);
    const { results, clients: used } = await run(1n);
    assert.ok(results.every(({ verified }) => verified));
    const phases = 6 + 5 * new Set(clients).size;
    return used.map(({ operations }) => operations / phases);
  };
  const four = await counts(['a', 'b', 'c', 'd']);
  const sixteen = await counts(Array.from({ length: 16 }, (_, index) => `client ${index}`));
  for (const perPhase of [...four, ...sixteen]) assert.ok(perPhase <= 2, `${perPhase} per phase`);
});
