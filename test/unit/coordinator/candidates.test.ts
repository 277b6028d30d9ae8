/** Tests how root tracks masters that want to join when their files are temporarily unreadable. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sealRecord } from '../../../src/base/records/envelope.ts';
import { storeError } from '../../../src/base/errors/errors.ts';
import type { View } from '../../../src/base/records/generated/view.ts';
import { layout } from '../../../src/base/records/layout.ts';
import type { SharedDirectory } from '../../../src/base/ports/directory.ts';
import { Candidates } from '../../../src/coordinator/members/candidates.ts';
import type { OwnRegister } from '../../../src/coordinator/members/register.ts';
import { encodeLine, newFrameState } from '../../../src/coordinator/members/rules/register.ts';

const [root, joiner] = ['0'.repeat(31) + '1', '0'.repeat(31) + '2'];
const RUN = 'a-run';
const CAPACITY = 4096;
const TTL_MS = 10_000;
const RECORD = layout.rosterRecord(RUN, joiner);
const REGISTER = layout.register(joiner);

const roster = sealRecord({
  schema: 'flockstep-roster-v1',
  run: RUN,
  incarnation: joiner,
  rank: null,
  size: 1,
  epoch: '',
  clusterKey: '',
  configuration: 'c'.repeat(64),
  capacity: CAPACITY,
  wants: 'join',
  timing: 'd'.repeat(64),
  host: 'h',
  pid: 7,
});

const viewOf = (view: number) =>
  ({ view, run: RUN, members: [{ incarnation: root }] }) as unknown as View;

/**
 * A fake directory as root sees it. Reads of the paths in `failing` fail until the test removes
 * them from that map.
 */
class Scene {
  now = 0;
  readonly files = new Map<string, Uint8Array>([[RECORD, roster]]);
  readonly failing = new Map<string, () => Uint8Array | null>();
  readonly reported: string[] = [];
  reads = 0;
  checkedView: number;
  /** The view in which the joiner says that it is, or 0. */
  memberOfView = 0;
  private sequence = 0;
  readonly candidates: Candidates;

  constructor(view = 1) {
    this.checkedView = view;
    const directory = {
      listFresh: () => {
        this.failing.get('list')?.();
        return [`${joiner}.json`, 'notes.txt'];
      },
      readFresh: (path: string) => {
        if (path === RECORD) this.reads++;
        return this.failing.get(path)?.() ?? this.files.get(path) ?? null;
      },
      remove: async (path: string) => void this.files.delete(path),
      hostPath: (path: string) => path,
    } as unknown as SharedDirectory;
    const log = { warn: (facts: { error?: string }) => this.reported.push(String(facts.error)) };
    const clock = { now: () => this.now };
    const written = { written: 5, current: { incarnation: root } };
    const own = { ...written, update: () => undefined } as unknown as OwnRegister;
    const ports = { directory, clock, log } as unknown as ConstructorParameters<
      typeof Candidates
    >[0];
    this.candidates = new Candidates(ports, own, viewOf(view));
  }

  /** Writes a heartbeat in which the joiner acknowledges root's latest state. */
  private beat(): void {
    const sequence = ++this.sequence;
    const { checkedView, memberOfView: view } = this;
    const payload = { seen: [], heard: [{ incarnation: root, sequence: 9 }], checkedView };
    const contribution = { token: '0'.repeat(64), phase: 'rendezvous', payload, ahead: [] };
    const state = newFrameState({ run: RUN, rank: 0, incarnation: joiner });
    const body = { schema: 'flockstep-frame-v1', ...state, view, contribution, sequence };
    const line = encodeLine(body as never, CAPACITY);
    assert.ok(line !== null);
    this.files.set(REGISTER, Buffer.concat([line, line]));
  }

  /**
   * Polls for `ms`, as the main loop would. Returns whether the joiner counts as live at the end.
   */
  pass(ms: number): boolean {
    let isLive = false;
    for (const endMs = this.now + ms; this.now < endMs; this.now += 250) {
      this.beat();
      isLive = this.candidates.poll(TTL_MS).some(({ live }) => live);
    }
    return isLive;
  }
}

const failOnce = (scene: Scene, path: string): void => {
  scene.failing.set(path, () => {
    scene.failing.delete(path);
    throw storeError('read', path, Object.assign(new Error('EIO'), { code: 'EIO' }));
  });
};

test('a joiner is considered alive once it responds', () => {
  const scene = new Scene();
  assert.equal(scene.pass(2_000), true);
  assert.equal(scene.reads, 1, 'its record is read once');
  assert.deepEqual(scene.reported, []);
});

for (const [what, path] of [
  ["a joiner's record", RECORD],
  ["a joiner's register", REGISTER],
  ['the directory listing of joiners', 'list'],
] as const)
  test(`a single failed read of ${what} does not cause the joiner to be rejected`, () => {
    const scene = new Scene();
    failOnce(scene, path);
    assert.equal(scene.pass(250), false);
    assert.equal(scene.failing.size, 0, 'it was read');
    assert.equal(scene.pass(4_000), true);
  });

test("a joiner's truncated record is retried and reported only once", () => {
  const scene = new Scene();
  scene.failing.set(RECORD, () => roster.subarray(0, 40));
  assert.equal(scene.pass(120_000), false);
  assert.equal(scene.reported.length, 1);
  assert.match(scene.reported[0] ?? '', /truncated/);
  assert.ok(scene.reads >= 6 && scene.reads <= 12, `${scene.reads} reads in two minutes`);
  scene.failing.clear();
  assert.equal(scene.pass(35_000), true);
});

test('P-193: a joiner counts as live only once it has checked every view, and root reads none', () => {
  const scene = new Scene(10_000);
  scene.checkedView = 9_998;
  assert.equal(scene.pass(3_000), false);
  scene.checkedView = 10_000;
  assert.equal(scene.pass(250), true);
});

test('P-171: a former member is never readmitted, and its roster record is removed', () => {
  const scene = new Scene(4);
  scene.memberOfView = 3;
  assert.equal(scene.pass(3_000), false);
  assert.equal(scene.files.has(RECORD), false);
});
