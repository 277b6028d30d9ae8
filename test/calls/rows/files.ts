/**
 * Conformance tests (../slot-conformance.md) for problems specific to sending calls through files,
 * such as partial writes, stale listings and I/O errors.
 */
import assert from 'node:assert/strict';
import { LINGER_MS } from '../../../src/coordinator/rpc/inbox.ts';
import { ACCEPT, STATUS } from '../../../src/coordinator/rpc/rules/status.ts';
import {
  acceptSays,
  add,
  bodySays,
  headerSays,
  okBody,
  Peer,
  sameBody,
  untouched,
} from '../kit.ts';
import type { FileLevel, Row, RowWorld, ScriptLevel, SeenAnswer } from '../world.ts';
import { isLong } from '../../support/long.ts';

const NO_FILES = { pure: 'the functions are given text; what a file does is a matter of files' };

const filesOf = (world: RowWorld): FileLevel => {
  assert(world.files !== undefined, 'a level with files');
  return world.files;
};

const scriptOf = (world: RowWorld): ScriptLevel => {
  assert(world.script !== undefined, 'a level that can be scripted');
  return world.script;
};

const torn: Row = {
  name: 'FIL-TORN',
  run: async (world) => {
    const session = await new Peer(world).connect();
    const { peer } = session;
    const name = session.name(0, 1);
    const text = session.text(0, 1, [add(1)]);
    // A truncated call is never executed, wherever it is cut.
    for (let length = 0; length < text.length; length += world.files === undefined ? 1 : 97) {
      await untouched(session, () => peer.silence(name, text.slice(0, length)));
      await world.withdraw(peer.endpoint, name);
    }
    // The callee waits for a partly written file to be completed.
    await peer.silence(name, text.slice(0, text.length >> 1));
    if (world.files === undefined) await world.withdraw(peer.endpoint, name);
    await world.advance(world.growMs / 2);
    if (world.files === undefined) await world.post(peer.endpoint, name, text);
    else await world.files.put(peer.endpoint, 'call', `${name}.json`, text);
    await world.advance(world.growMs / 2);
    await world.settle();
    const answer = await world.answerTo(peer.endpoint, name);
    assert(answer !== null);
    okBody(answer);
    assert.equal(await world.effects(peer.digestOf([add(1)])), 1);
    await world.withdraw(peer.endpoint, name);
    // A file that is never completed is refused.
    const half = session.text(0, 2, [add(2)]).slice(0, -9);
    acceptSays(await peer.ask(session.name(0, 2), half), ACCEPT.GARBAGE_ARGS);
    assert.equal(await world.effects(''), 1);
    await session.executes(0, 2, [add(2)]);
  },
};

const names: Row = {
  name: 'FIL-NAMES',
  notAt: NO_FILES,
  run: async (world) => {
    const files = filesOf(world);
    const session = await new Peer(world).connect();
    const { endpoint } = session.peer;
    const name = session.name(0, 1);
    const text = session.text(0, 1, [add(1)]);
    const unfinished = [`.${name}.json`, `${name}.json.tmp`, `${name}.json~`];
    const foreign = [`${name} (conflicted copy).json`, `${name}.JSON`, `${name}.json.1`, 'notes'];
    for (const file of [...unfinished, ...foreign]) await files.put(endpoint, 'call', file, text);
    for (const [index, kind] of files.kinds.entries())
      await files.putOdd(endpoint, 'call', `${session.name(1, index + 1)}.json`, kind);
    await untouched(session, async () => {
      for (let times = 0; times < 3; times += 1) await world.settle();
    });
    assert.equal(await world.effects(''), 0);
    assert.deepEqual(await files.names(endpoint, 'reply'), []);
    assert.deepEqual(await files.names(endpoint, 'refusal'), []);
    // Temporary files are left alone, and unrecognized files are moved away.
    assert.deepEqual((await files.names(endpoint, 'call')).toSorted(), unfinished.toSorted());
    // The file's name does not match its contents.
    const other = await untouched(session, () => session.peer.ask(session.name(0, 3), text));
    acceptSays(other, ACCEPT.GARBAGE_ARGS);
    await session.executes(0, 1, [add(1)]);
  },
};

const returning: Row = {
  name: 'FIL-RETURN',
  run: async (world) => {
    const session = await new Peer(world).connect();
    const gone = await session.peer.connect({}, 'owner-gone');
    const { peer } = session;
    const old = session.text(0, 1, [add(1)]);
    await session.executes(0, 1, [add(1)]);
    await session.executes(0, 2, [add(2)]);
    await gone.executes(0, 1, [add(3)]);
    const end = { session: gone.id, force: false };
    bodySays(await peer.opening('destroy-session', end), STATUS.OK);
    const count = await world.effects('');
    const before = (await world.totals()).refusals;
    for (let times = 0; times < 100; times += 1) {
      for (const [name, text, status] of [
        [session.name(0, 1), old, STATUS.SEQ_MISORDERED],
        [gone.name(0, 1), gone.text(0, 1, [add(3)]), STATUS.BADSESSION],
      ] as const) {
        const answer = await peer.tell(name, text);
        assert(answer !== null);
        headerSays(answer, status);
      }
      assert((await world.totals()).refusals - before <= 2, 'one for each slot');
    }
    assert.equal(await world.effects(''), count);
    if (world.files !== undefined) {
      await world.advance(LINGER_MS + 1);
      await world.settle();
      assert.deepEqual(await world.files.names(peer.endpoint, 'call'), [], 'files are removed');
      assert.equal((await world.totals()).refusals, before, 'and what answered them');
    }
    await session.executes(0, 3, [add(4)]);
  },
};

const listing: Row = {
  name: 'FIL-LISTING',
  notAt: NO_FILES,
  run: async (world) => {
    const script = scriptOf(world);
    const session = await new Peer(world).connect();
    const { peer } = session;
    // The listing shows calls that do not exist.
    script.ghost(peer.endpoint, session.name(0, 1));
    script.ghost('tool-7', session.name(1, 1));
    await untouched(session, async () => {
      for (let times = 0; times < 3; times += 1) {
        await world.settle();
        await world.advance(world.growMs);
      }
      await world.settle();
    });
    assert.deepEqual((await world.totals()).refusals, 0);
    // The listing omits a call that exists.
    const name = session.name(2, 1);
    script.show(name, 0);
    await peer.silence(name, session.text(2, 1, [add(1)]));
    script.show(name, null);
    await world.settle();
    const answer = await world.answerTo(peer.endpoint, name);
    assert(answer !== null);
    // An answered call that disappears from the listing and reappears is not executed again.
    for (const times of [0, 2, 0, 1]) {
      script.show(name, times);
      await world.settle();
    }
    const again = await world.answerTo(peer.endpoint, name);
    assert(again !== null);
    sameBody(answer, again);
    await world.withdraw(peer.endpoint, name);
    // One listing shows the same call twice.
    script.show(session.name(2, 2), 2);
    await session.executes(2, 2, [add(2)]);
    await session.executes(0, 1, [add(3)]);
    assert.equal(await world.effects(''), 3);
  },
};

const json: Row = {
  name: 'FIL-JSON',
  run: async (world) => {
    const session = await new Peer(world).connect();
    const { peer } = session;
    const right = session.text(0, 1, [add(1)]);
    const texts = [
      right.replace('"xid":', '"xid":7,"xid":'),
      right.replace('"by":1', '"by":1,"by":2'),
      `\ufeff${right}`,
      `${right}x`,
      `${right}${right}`,
      `${right}\0`,
      right.replace('host-a', 'host-\ud800'),
      right.replace('host-a', String.raw`host-\ud800`),
      `${'['.repeat(10_000)}${']'.repeat(10_000)}`,
      `${'{"a":'.repeat(10_000)}1${'}'.repeat(10_000)}`,
      right.replace('{"by":1}', '{"__proto__":{"by":1}}'),
      right.replace('{"by":1}', '{"by":1,"__proto__":{}}'),
      'null',
      '[]',
      '""',
      '{}',
      ' ',
    ];
    for (const text of texts) {
      assert.notEqual(text, right);
      acceptSays(
        await untouched(session, () => peer.ask(session.name(0, 1), text)),
        ACCEPT.GARBAGE_ARGS,
      );
    }
    assert.equal(({} as { by?: number }).by, undefined, 'no prototype was touched');
    await session.executes(0, 1, [add(1)]);
  },
};

const replyLost: Row = {
  name: 'FIL-REPLY-LOST',
  notAt: NO_FILES,
  run: async (world) => {
    const files = filesOf(world);
    const session = await new Peer(world).connect();
    const { peer } = session;
    const name = session.name(0, 1);
    const text = session.text(0, 1, [add(1)]);
    const answer = await peer.tell(name, text);
    assert(answer !== null);
    // The reply is lost, and the caller posts the call again.
    await files.remove(peer.endpoint, 'reply', `${name}.json`);
    assert.equal(await world.answerTo(peer.endpoint, name), null);
    sameBody(answer, (await peer.tell(name, text)) as SeenAnswer);
    // The reply is lost, and the caller simply leaves the call in place.
    await files.remove(peer.endpoint, 'reply', `${name}.json`);
    await world.advance(35_000);
    await world.settle();
    const again = await world.answerTo(peer.endpoint, name);
    assert(again !== null, 'published again');
    sameBody(answer, again);
    assert.equal(await world.effects(''), 1);
    await world.withdraw(peer.endpoint, name);
    // The call is removed before the callee sees it.
    await world.post(peer.endpoint, session.name(0, 2), session.text(0, 2, [add(2)]));
    await files.remove(peer.endpoint, 'call', `${session.name(0, 2)}.json`);
    await world.settle();
    assert.equal(await world.answerTo(peer.endpoint, session.name(0, 2)), null);
    await session.executes(0, 2, [add(2)]);
  },
};

const replyName: Row = {
  name: 'FIL-REPLY-NAME',
  notAt: NO_FILES,
  run: async (world) => {
    const files = filesOf(world);
    const session = await new Peer(world).connect();
    const { peer } = session;
    const name = session.name(0, 1);
    const text = session.text(0, 1, [add(1)]);
    const answer = await peer.tell(name, text);
    assert(answer !== null);
    const file = await files.read(peer.endpoint, 'reply', `${name}.json`);
    assert(file !== null);
    await world.withdraw(peer.endpoint, name);
    // The reply file already exists with the same contents.
    await files.put(peer.endpoint, 'reply', `${name}.json`, file);
    sameBody(answer, await peer.ask(name, text));
    assert.equal(await files.alarms(), 0);
    // The reply file already exists with different contents. The callee reports the conflict, and
    // leaves the file unchanged.
    const next = session.name(0, 2);
    await files.put(peer.endpoint, 'reply', `${next}.json`, 'somebody else');
    await world.post(peer.endpoint, next, session.text(0, 2, [add(2)]));
    await world.settle();
    assert((await files.alarms()) > 0, 'an alarm');
    assert.equal(await files.read(peer.endpoint, 'reply', `${next}.json`), 'somebody else');
    assert.equal(await world.effects(''), 2);
    await files.remove(peer.endpoint, 'reply', `${next}.json`);
    await world.advance(6_000);
    await world.settle();
    const late = await world.answerTo(peer.endpoint, next);
    assert(late !== null);
    okBody(late);
    await world.withdraw(peer.endpoint, next);
    // A refusal and a reply for the same slot use different files.
    const refused = await peer.tell(session.name(0, 4), session.text(0, 4, [add(9)]));
    assert(refused !== null);
    headerSays(refused, STATUS.SEQ_MISORDERED);
    await session.executes(0, 3, [add(3)]);
    await world.withdraw(peer.endpoint, session.name(0, 4));
    await session.executes(0, 4, [add(4)]);
  },
};

const OPERATIONS = {
  journal: ['append', 'sync', 'write', 'rename', 'sync-name', 'remove', 'link', 'make-directory'],
  mail: ['write', 'link', 'verify'],
} as const;

const noSpace: Row = {
  name: 'FIL-NOSPACE',
  notAt: NO_FILES,
  run: async (world) => {
    const script = scriptOf(world);
    const session = await new Peer(world).connect();
    const { peer } = session;
    const hit = new Set<string>();
    let sequence = 0;
    const mend = async (name: string): Promise<SeenAnswer> => {
      for (let times = 0; times < 40; times += 1) {
        await world.advance(500);
        await world.settle();
        const answer = await world.answerTo(peer.endpoint, name);
        if (answer !== null) return answer;
      }
      return assert.fail(`no answer to ${name} once all is well`);
    };
    const attempt = async (times: number, label: string): Promise<void> => {
      sequence += 1;
      const name = session.name(0, sequence);
      const work = [add(sequence)];
      const text = session.text(0, sequence, work);
      const early = await peer.tell(name, text);
      if (early !== null) okBody(early);
      if (times === Infinity) {
        await world.advance(3_000);
        await world.settle();
        const answer = await world.answerTo(peer.endpoint, name);
        if (answer !== null) okBody(answer);
      }
      script.heal();
      const answer = await mend(name);
      okBody(answer);
      assert.equal(await world.effects(peer.digestOf(work)), 1, `once: ${label}`);
      // A reply that the caller has received must survive a restart.
      if (sequence % 5 === 0) await world.restart();
      await world.withdraw(peer.endpoint, name);
      sameBody(answer, await session.ask(0, sequence, work));
      assert.equal(await world.effects(peer.digestOf(work)), 1, `still once: ${label}`);
    };
    // Attempts are slow on a real disk, so use a rotating subset of the errnos and failure counts
    // there.
    const every = isLong ? 2 : 4;
    const some = <T>(all: readonly T[], first: number): readonly T[] =>
      world.level === 'processes' ? all.filter((_, index) => index % every === first % every) : all;
    for (const where of ['journal', 'mail'] as const)
      for (const [index, operation] of OPERATIONS[where].entries())
        for (const errno of some(['ENOSPC', 'EIO', 'EROFS', 'ESTALE'], index))
          for (const [nth, effect] of (['before', 'after'] as const).entries())
            for (const times of some([2, 1, 3, Infinity], 1 + index + 2 * nth)) {
              const label = `${where} ${operation} ${errno} ${effect} ${times}`;
              // These operations occur only when the journal is reopened, which a failed append
              // forces.
              if (where === 'journal' && !['append', 'sync'].includes(operation))
                script.fail({ operation: 'append', errno, effect: 'before', where, times: 1 });
              script.fail({ operation, errno, effect, where, times });
              const before = script.failures();
              await attempt(times, label);
              if (script.failures() > before) hit.add(`${where} ${operation}`);
            }
    await session.executes(1, 1, [add(1_000_000)]);
    assert.deepEqual(
      [...hit],
      (['journal', 'mail'] as const).flatMap((where) =>
        OPERATIONS[where].map((operation) => `${where} ${operation}`),
      ),
      'each of them has failed',
    );
  },
};

export const rows: readonly Row[] = [
  torn,
  names,
  returning,
  listing,
  json,
  replyLost,
  replyName,
  noSpace,
];
