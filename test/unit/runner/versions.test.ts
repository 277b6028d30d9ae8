/**
 * Tests how a master notices changes to a command's program and to watched inputs, and how it finds
 * the files that an item's values refer to.
 */
import assert from 'node:assert/strict';
import { Hash } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setImmediate as turn, setTimeout as sleep } from 'node:timers/promises';
import { Rechecks } from '../../../src/host/inputs/files/rechecks.ts';
import { realDependencies } from '../../../src/host/inputs/paths/dependencies.ts';
import type { Ledger } from '../../../src/runner/ledger/ledger.ts';
import type { NewItem } from '../../../src/runner/ledger/rules/requests.ts';
import type { DependenciesPort } from '../../../src/base/ports/inputs.ts';
import { FlockstepError } from '../../../src/base/errors/errors.ts';
import { contentDigest } from '../../../src/base/records/content.ts';
import { CHANGED_PROGRAM_DIGEST, type Lease } from '../../../src/base/records/items/item.ts';
import { DependencyRecorder } from '../../../src/runner/changes/attempt-dependencies.ts';
import { RewrittenInputs } from '../../../src/runner/scheduler/rewritten-inputs.ts';
import { fixture } from '../support/inputs.ts';
import { FileFinder } from '../../../src/host/inputs/paths/path-recorder.ts';

test('editing and restoring a program during a command counts as a change, but adding a hard link to it does not', async (t) => {
  const path = join(fixture(t).inputs, 'solve');
  const write = (text: string): void => {
    fs.writeFileSync(path, text);
    fs.utimesSync(path, 1000, 1000);
  };
  write('first');
  const port = realDependencies(async () => new Map([['./solve', path]]));
  const during = async (action: () => unknown): Promise<string | undefined> => {
    const programsRun = await port.beginCommand();
    await programsRun();
    await action();
    await port.look();
    return (await programsRun())[0]?.sha256;
  };
  const first = contentDigest(Buffer.from('first'));
  assert.equal(await during(() => fs.linkSync(path, `${path}.link`)), first);
  assert.equal(await during(() => fs.chmodSync(path, 0o700)), first);
  const restore = async (): Promise<void> => {
    const { ctimeMs } = fs.statSync(path);
    write('other');
    for (write('first'); fs.statSync(path).ctimeMs === ctimeMs; write('first')) await sleep(5);
  };
  assert.equal(await during(restore), CHANGED_PROGRAM_DIGEST);
  assert.equal(await during(() => undefined), first);
  assert.equal(await during(() => fs.rmSync(path)), CHANGED_PROGRAM_DIGEST);
});

/** A script that lists the names of its helpers. `afterSearch` runs once each search has read it. */
const scriptWithHelpers = (t: TestContext, afterSearch?: (script: string) => void) => {
  const { inputs } = fixture(t);
  const write = (name: string, text = name): void => fs.writeFileSync(join(inputs, name), text);
  write('script', 'first');
  write('first');
  write('second');
  const port = realDependencies(async () => {
    const names = ['script', ...fs.readFileSync(join(inputs, 'script'), 'utf8').split(' ')];
    afterSearch?.(join(inputs, 'script'));
    const files = names.map((name) => [name, join(inputs, name)] as const);
    return new Map(files.filter(([, file]) => fs.existsSync(file)));
  });
  const names = async (): Promise<string[]> =>
    (await port.currentPrograms()).map(({ name }) => name);
  /** The programs whose version is unknown for a command that runs during `action`. */
  const unknownDuring = async (action?: () => void): Promise<string[]> => {
    await port.look();
    const programsRun = await port.beginCommand();
    action?.();
    await port.look();
    const programs = await programsRun();
    return programs
      .filter(({ sha256 }) => sha256 === CHANGED_PROGRAM_DIGEST)
      .map(({ name }) => name);
  };
  return { inputs, write, names, unknownDuring };
};

test('a helper is found if its script gains it just after the first search', async (t) => {
  const { names } = scriptWithHelpers(t, (script) => {
    if (fs.readFileSync(script, 'utf8') === 'first') fs.appendFileSync(script, ' second');
  });
  assert.deepEqual(await names(), ['script', 'first', 'second']);
});

test('helpers are searched for again only after an edit, which may also drop one', async (t) => {
  const searched = t.mock.fn();
  const { write, names } = scriptWithHelpers(t, searched);
  await names();
  searched.mock.resetCalls();
  assert.deepEqual(await names(), ['script', 'first']);
  assert.equal(searched.mock.callCount(), 0);
  write('script', 'second');
  assert.deepEqual(await names(), ['script', 'second']);
});

test('a helper that is saved after the script that gains it is found', async (t) => {
  const { write, names, unknownDuring } = scriptWithHelpers(t);
  await names();
  write('script', 'first late');
  assert.deepEqual(await unknownDuring(() => write('late')), ['late']);
  assert.deepEqual(await unknownDuring(), []);
  assert.deepEqual(await names(), ['script', 'first', 'late']);
});

test('a command that runs while a helper is absent has no known version of it', async (t) => {
  const { inputs, write, names, unknownDuring } = scriptWithHelpers(t);
  await names();
  fs.rmSync(join(inputs, 'first'));
  assert.deepEqual(await unknownDuring(), ['first']);
  write('first');
  assert.deepEqual(await unknownDuring(), []);
});

test('commands go on if a search fails after an edit, but their script counts as unknown', async (t) => {
  let isFailing = false;
  const { write, names, unknownDuring } = scriptWithHelpers(t, () => {
    if (isFailing) throw new FlockstepError('E_STORE', 'cannot examine second');
  });
  await names();
  write('script', 'second');
  isFailing = true;
  assert.deepEqual(await unknownDuring(), ['script']);
  await assert.rejects(names(), { code: 'E_STORE', message: 'cannot examine second' });
  isFailing = false;
  assert.deepEqual(await unknownDuring(), []);
  assert.deepEqual(await names(), ['script', 'second']);
});

/** Long enough to be hashed in chunks. */
const LONG_PROGRAM = '#'.repeat(100_000);

/** A program that gains a `+` at the end of each of its first `edits` reads. */
const programEditedWhileRead = (t: TestContext, edits: number): DependenciesPort => {
  const path = join(fixture(t).inputs, 'solve');
  fs.writeFileSync(path, LONG_PROGRAM);
  const { digest } = Hash.prototype;
  t.mock.method(Hash.prototype, 'digest', function (this: Hash, ...args: unknown[]) {
    if (fs.statSync(path).size < LONG_PROGRAM.length + edits) fs.appendFileSync(path, '+');
    return Reflect.apply(digest, this, args) as string;
  });
  return realDependencies(async () => new Map([['./solve', path]]));
};

test('a program that changes while it is being hashed is read again', async (t) => {
  assert.deepEqual(await programEditedWhileRead(t, 3).currentPrograms(), [
    { name: './solve', sha256: contentDigest(Buffer.from(`${LONG_PROGRAM}+++`)) },
  ]);
});

test('a program that changes during every read is reported, so that it cannot pass for unchanged', async (t) => {
  await assert.rejects(programEditedWhileRead(t, Infinity).currentPrograms(), {
    code: 'E_STORE',
    message: /solve: it keeps changing/,
  });
});

test('short commands that finish together trigger a single check for changed files', async () => {
  let looks = 0;
  let wake = (): void => undefined;
  const clock = { now: () => 0, sleep: () => new Promise<void>((resolve) => (wake = resolve)) };
  const port: DependenciesPort = {
    look: async () => void (looks += 1),
    currentPrograms: async () => [],
    beginCommand: async () => async () => [],
    beginFiles: async () => {
      let atEnd = '';
      return {
        end: () => (atEnd = `${looks}`),
        paths: async () => [{ name: 'a', file: { bytes: looks, modifiedNs: atEnd } }],
      };
    },
    compare: () => ({ differing: async () => [], absolute: (name) => name }),
    faultOfMade: () => Promise.resolve(null),
    namesFile: () => false,
  };
  let marks = 0;
  const recorder = new DependencyRecorder(
    { clock, corpus: {} },
    {
      port,
      programs: () => [],
      mark: async () => void (marks += 1),
    },
  );
  const end = async (mayWait: boolean) =>
    (await recorder.begin({} as Lease, { path: '' }))(mayWait);
  const ends = Array.from({ length: 100 }, () => end(true));
  await turn();
  wake();
  const seen = (await Promise.all(ends)).map(({ paths }) => paths?.[0]?.file?.bytes);
  assert.equal(
    (await ends[0])?.paths?.[0]?.file?.modifiedNs,
    '1',
    'files are seen before the wait',
  );
  assert.deepEqual([new Set(seen), looks, marks], [new Set([2]), 2, 1]);
  assert.equal((await end(false)).paths?.[0]?.file?.bytes, 3);
});

test("FileFinder's cached directory listing never hides an existing or newly created file", async (t) => {
  const before = process.cwd();
  process.chdir(fixture(t).inputs);
  try {
    fs.mkdirSync('sub');
    for (const name of ['é.dat', 'sub/b']) fs.writeFileSync(name, name);
    const finder = new FileFinder();
    const named = async (...values: string[]): Promise<string[]> => {
      finder.expire();
      const found = await Promise.all(values.map((value) => finder.exists(value)));
      return values.filter((_, at) => found[at]);
    };
    for (let round = 0; round < 2; round++) {
      for (let value = 0; value < 50; value++) assert.deepEqual(await named(`${value}`), []);
      // Wait for more than one tick of the file system's clock, after which the directory's listing
      // may be cached.
      await sleep(30);
    }
    const real = ['é.dat', 'sub/b', './é.dat', join(process.cwd(), 'sub/b')];
    assert.deepEqual(await named(...real, '', 'é.dat/x', 'x'.repeat(5000)), real);
    fs.writeFileSync('7', '');
    assert.deepEqual(await named('7'), ['7']);
  } finally {
    process.chdir(before);
  }
});

test('each poll rechecks the newest watched files and rotates through the rest', () => {
  const rechecks = new Rechecks<{ name: string }>();
  for (let index = 0; index < 1000; index++) rechecks.add({ name: `${index}` });
  const polls = Array.from({ length: 16 }, () => rechecks.due().map(({ name }) => name));
  assert.ok(polls.every((names) => names.length <= 128 && names.includes('999')));
  assert.equal(new Set(polls.flat()).size, 1000);
});

test('--watch stops rerunning a file that its own command keeps modifying, but follows external edits', async () => {
  const admitted = async (foundAfterMs: number, changedAfterMs: number): Promise<string> => {
    let nowMs = 0;
    let text = '';
    const selector = { keyOf: ({ item }: NewItem) => item, stateOf: () => ({ phase: 'done' }) };
    const rewritten = new RewrittenInputs({
      ledger: { selector, owners: { masters: 1 } } as unknown as Ledger,
      clock: { now: () => nowMs, wall: () => nowMs },
      warn: () => (text += '!'),
    });
    for (let change = 1; change <= 5; change++) {
      const watchedNs = `${(nowMs + changedAfterMs) * 1e6}`;
      nowMs += foundAfterMs;
      if (rewritten.admits({ item: `${change}`, name: 'a', watchedNs } as NewItem)) text += change;
      await rewritten.follow();
    }
    return text;
  };
  assert.equal(await admitted(2000, 500), '123!5');
  assert.equal(await admitted(100_000, 0), '123!5');
  assert.equal(await admitted(100_000, 98_000), '12345');
});
