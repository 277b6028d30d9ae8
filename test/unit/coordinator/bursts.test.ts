/**
 * Tests how a master reads a peer's register (its state file). It normally reopens the file for
 * each read, but keeps it open during a burst of messages [P-340]. The tests count the reads in a
 * burst, and check that the master goes back to reopening the file. The files are local.
 */
import assert from 'node:assert/strict';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import type { Clock } from '../../../src/base/ports/clock.ts';
import type { DirectFile, SharedDirectory } from '../../../src/base/ports/directory.ts';
import { silentLog } from '../../../src/base/ports/log.ts';
import type { Wakeup } from '../../../src/base/ports/wakeup.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { CALL_ROOM_BYTES, registerCapacityBytes } from '../../../src/base/records/limits.ts';
import { PeerRegister, Peers } from '../../../src/coordinator/members/peers.ts';
import { RegisterMail, sendersByRank } from '../../../src/coordinator/rpc/mail.ts';
import { Partners } from '../../../src/coordinator/rpc/partners.ts';
import { RealDirectory } from '../../../src/host/fs/directory.ts';
import { READ_FLAGS } from '../../../src/host/fs/read.ts';
import { RealDirectFile } from '../../../src/host/fs/registers/direct-file.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { EPOCH, incarnationOf, openRegister } from '../../support/mail-world.ts';
import { overriding } from '../../support/overriding.ts';

const NO_CALLS = { byName: 0, direct: 0, inPool: 0, bytes: 0, burstWrites: 0 };

const countingMount = (context: TestContext, readMs: number) => {
  const real = new RealDirectory(temporaryDirectory(context), { syncRegisters: false });
  mkdirSync(real.hostPath(layout.registers));
  const state = { ...NO_CALLS, nowMs: 0, openFiles: 0, isStale: false };
  const open = (path: string): DirectFile => {
    const file = new RealDirectFile(real.hostPath(path), READ_FLAGS);
    state.openFiles += 1;
    return {
      read: (offset, length) => {
        state.direct += 1;
        state.bytes += length;
        state.nowMs += readMs;
        return state.isStale ? null : file.read(offset, length);
      },
      readInPool: (offset, length) => {
        state.inPool += 1;
        return file.readInPool(offset, length);
      },
      close: () => {
        state.openFiles -= 1;
        file.close();
      },
    };
  };
  const directory = overriding<SharedDirectory>(real, {
    directOpener: () => open,
    readFresh: (...given) => {
      state.byName += 1;
      return real.readFresh(...given);
    },
    createRegister: (...given) => {
      const writer = real.createRegister(...given);
      context.after(() => writer.close());
      return overriding(writer, {
        write: (line, sequence, inBurst) => {
          if (inBurst === true) state.burstWrites += 1;
          writer.write(line, sequence);
        },
      });
    },
  });
  return { state, directory };
};

/**
 * Sets up a root master to which every other member has sent six frames (register writes) with
 * messages.
 */
const busyRoot = async (
  context: TestContext,
  { size = 2, readMs = 0, isNotified = false } = {},
) => {
  const { state, directory } = countingMount(context, readMs);
  const clock = { now: () => state.nowMs } as Clock;
  const wakeup = overriding({} as Wakeup, { notifications: () => (isNotified ? state.nowMs : 0) });
  const ports = { directory, clock, wakeup };
  const capacity = registerCapacityBytes(size, CALL_ROOM_BYTES);
  const own = openRegister(ports, 0, capacity);
  const ranks = Array.from({ length: size - 1 }, (_, index) => index + 1);
  const writers = ranks.map((rank) => openRegister(ports, rank, capacity));
  const peers = new Peers(
    new Map(ranks.map((rank) => [rank, new PeerRegister(directory, clock, incarnationOf(rank))])),
  );
  const partners = new Partners({ ...ports, own }, peers);
  context.after(() => partners.close());
  const mail = new RegisterMail({
    ...ports,
    epoch: EPOCH,
    endpoint: 'rank-0',
    own,
    partners,
    senders: sendersByRank(peers),
    log: silentLog,
    mayAct: () => true,
  });
  const send = (text = 'mail'): void => {
    for (const writer of writers) {
      writer.setCallAnnouncer(() => JSON.stringify([{ text, number: writer.written }]));
      writer.flush();
    }
  };
  /** Polls once, and resolves to whether root has read every member's latest frame. */
  const poll = async (afterMs = 5): Promise<boolean> => {
    state.nowMs += afterMs;
    await partners.readDue(state.nowMs, (register) => register.poll());
    return writers.every(({ written }, index) => peers.frame(index + 1)?.sequence === written);
  };
  for (let frame = 0; frame < 6; frame += 1) {
    send();
    await poll();
  }
  Object.assign(state, NO_CALLS);
  return { state, directory, own, peers, partners, mail, send, poll };
};

test('during a burst of messages, a master reads each peer update with one small read and replies with one write', async (context) => {
  const { state, own, mail, send, poll } = await busyRoot(context, { size: 4 });
  for (let round = 0; round < 40; round += 1) {
    send();
    assert.ok(await poll());
    mail.announce();
    await Promise.resolve();
  }
  own.flush();
  assert.deepEqual([state.direct, state.byName, state.burstWrites], [3 * 40, 0, 40]);
  assert.ok(state.bytes < state.direct * 1500, `${state.bytes} bytes`);
});

test('a master that leaves or fails writes its last frame normally, bypassing the fast path for bursts of messages', async (context) => {
  for (const lifecycle of ['left', 'failed'] as const) {
    const { state, own, mail } = await busyRoot(context);
    mail.announce();
    own.flush();
    assert.equal(state.burstWrites, 1);
    mail.announce();
    own.publish({ lifecycle });
    assert.equal(state.burstWrites, 1, lifecycle);
  }
});

test('polling an unchanged register during a burst reads only a few bytes', async (context) => {
  const { state, send, poll } = await busyRoot(context);
  for (let count = 0; count < 80; count += 1) await poll();
  send();
  assert.ok(await poll());
  assert.deepEqual([state.direct, state.byName], [82, 0]);
  assert.ok(state.bytes < 10_000, `${state.bytes} bytes`);
});

test("a master that falls behind a peer's register sees the newest frame within two quick polls, or one poll after a pause", async (context) => {
  const { state, send, poll } = await busyRoot(context);
  for (const frames of [2, 3, 4, 5]) {
    for (let frame = 0; frame < frames; frame += 1) send();
    await poll();
    assert.ok(await poll());
    for (let frame = 0; frame < frames; frame += 1) send();
    assert.ok(await poll(250));
  }
  assert.equal(state.byName, 0);
});

test("a master closes a silent peer's state file and polls it by path, without resetting the peer's timeout @mutants", async (context) => {
  const { state, peers, partners, poll } = await busyRoot(context);
  await poll(250);
  await poll(250);
  assert.deepEqual([state.direct, state.byName, state.openFiles], [1, 1, 0]);
  assert.equal(peers.get(1).silentForMs(state.nowMs), 500);
  assert.equal(partners.hasLongBurst(), false);
});

test("a master reopens a peer's register if reading the open file fails or the frame is oversized", async (context) => {
  for (const isStale of [true, false]) {
    const { state, send, poll } = await busyRoot(context);
    state.isStale = isStale;
    send(isStale ? 'mail' : '} '.repeat(3000));
    assert.ok(await poll());
    assert.deepEqual([state.direct, state.byName, state.openFiles], [1, 1, 0]);
  }
});

test("a master reports a peer's register as damaged if it is replaced while the peer keeps writing to the old file", async (context) => {
  const { directory, peers, send, poll } = await busyRoot(context);
  const path = directory.hostPath(peers.get(1).file.path);
  writeFileSync(`${path}.new`, 'another file');
  renameSync(`${path}.new`, path);
  for (let count = 0; count < 10; count += 1) {
    send();
    await poll(200);
  }
  assert.throws(() => peers.get(1).throwIfDamaged(), { code: 'E_RECORD' });
});

test("a master reads its peers' open registers concurrently when reads are slow, and closes them all on shutdown", async (context) => {
  const { state, partners, send, poll } = await busyRoot(context, { size: 16, readMs: 2 });
  send();
  assert.ok(await poll());
  assert.deepEqual([state.direct, state.inPool, state.openFiles], [1, 14, 15]);
  partners.close();
  await poll();
  assert.equal(state.openFiles, 0);
});

test('registers are not held open in a large view or for a writer on the same client', async (context) => {
  for (const options of [{ size: 17 }, { isNotified: true }]) {
    const { state, partners } = await busyRoot(context, options);
    assert.deepEqual([state.openFiles, partners.hasLongBurst()], [0, false]);
  }
});
