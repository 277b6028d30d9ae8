/**
 * Tests that a collective returns a member's own large value as a private in-memory copy, instead
 * of reading it from a file.
 */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { ValueStore } from '../../src/coordinator/group/value-store.ts';
import { Unpacker } from '../../src/coordinator/wire/values/pack.ts';
import { startCluster, type TestMember } from '../../src/testing/index.ts';

const filled = (value: number): Float64Array => new Float64Array(9_000).fill(value);

const addInPlace = (left: Float64Array, right: Float64Array): Float64Array => {
  for (const [index, each] of right.entries()) left[index] = (left[index] ?? NaN) + each;
  right.fill(NaN);
  return left;
};

test('a member takes its own contribution to a collective from memory, not from the file', async (context) => {
  const cluster = await startCluster({ masters: 2 });
  context.after(() => cluster.close());
  assert.ok(cluster.world !== null);
  const { files } = cluster.world;
  const [a, b] = cluster.members as [TestMember, TestMember];
  const manyArrays = Array.from({ length: 100 }, (_, index) => Buffer.alloc(500, index));
  for (const value of [{ part: filled(1).subarray(1), bytes: Buffer.from('a') }, manyArrays]) {
    const gathered = a.gather(value);
    await cluster.sleep(500);
    const name = files.pristineNames('shared/payloads')?.find((each) => each.endsWith('.value'));
    const path = `shared/payloads/${name}`;
    files.put(path, Buffer.alloc(files.pristine(path)?.length ?? assert.fail('no file')));
    await b.gather(null);
    assert.deepEqual(await gathered, [value, null]);
  }
});

test('rank 0 stores a new iterate state with a SHA-256 checksum and does not read it back from disk', async (context) => {
  const cluster = await startCluster({ masters: 1 });
  context.after(() => cluster.close());
  assert.ok(cluster.world !== null);
  const { files } = cluster.world;
  const [member] = cluster.members as [TestMember];
  const unpacked = context.mock.method(Unpacker.prototype, 'push');
  const returned = filled(1);
  const last = await member.iterate<Float64Array | null>(null, () => returned, {
    until: (state) => state !== null,
  });
  returned.fill(9);
  assert.deepEqual(last, filled(1));
  assert.ok(
    unpacked.mock.calls.every(({ arguments: [part] }) => part.length < returned.byteLength),
  );

  const folder = `shared/epochs/${files.pristineNames('shared/epochs')?.[0]}/iterations`;
  const newest = (suffix: string): Buffer => {
    const name = files
      .pristineNames(folder)
      ?.toSorted()
      .findLast((each) => each.endsWith(suffix));
    return Buffer.from(files.pristine(`${folder}/${name}`) ?? assert.fail(`no ${suffix} file`));
  };
  const record = newest('.json').toString();
  assert.ok(record.includes(`"sha256":"${hash('sha256', newest('.value'))}"`), record);
  assert.doesNotMatch(record, /crc32/);
});

test('a transferred value is checked with a CRC-32', async (context) => {
  const cluster = await startCluster({ masters: 2 });
  context.after(() => cluster.close());
  await cluster.sleep(500);
  const deliver = context.mock.method(ValueStore.prototype, 'deliver');
  const run = async (member: TestMember): Promise<void> => {
    assert.deepEqual(await member.broadcast(filled(1)), filled(1));
    const last = await member.iterate(filled(0), () => filled(2), {
      until: ([first]) => first === 2,
    });
    assert.deepEqual(last, filled(2));
  };
  await Promise.all(cluster.members.map(run));
  const files = deliver.mock.calls
    .map(({ arguments: [value] }) => value)
    .filter((value) => 'file' in value);
  assert.deepEqual(new Set(files.map((value) => 'crc32' in value)), new Set([true]));
});

for (const masters of [2, 3])
  test(`allreduce with ${masters} members is correct even if the program or the reducer mutates its arrays`, async (context) => {
    const cluster = await startCluster({ masters });
    context.after(() => cluster.close());
    // When rank 0 runs this reducer in isolation, it fails, but only after it has mutated its
    // argument.
    const doubleAndAdd = (left: Float64Array, right: Float64Array): Float64Array => {
      left.set(left.map((each) => 2 * each));
      return addInPlace(left, right);
    };
    const reduceOn = async (member: TestMember): Promise<void> => {
      const own = filled(1);
      const results = [member.allreduce(own, addInPlace), member.allreduce(own, doubleAndAdd)];
      own.fill(9);
      assert.deepEqual(await Promise.all(results), [filled(masters), filled(2 ** masters - 1)]);
      assert.deepEqual(own, filled(9));
    };
    await Promise.all(cluster.members.map(reduceOn));
  });
