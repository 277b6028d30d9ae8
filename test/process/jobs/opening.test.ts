/**
 * Tests that all commands that read a job agree on which job they find, if any, whatever its state
 * and however its location is specified.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { mkdtempSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { after, before, test, type TestContext } from 'node:test';
import { tmpdir } from 'node:os';
import { readResults } from 'flockstep';
import { layout } from '../../../src/base/records/layout.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { type Ended } from '../cli-helpers.ts';
import { command } from '../../support/command.ts';

/**
 * The item `silent` leaves nothing in the output directory, so it is recorded only in the ledger.
 */
const JOB = ['--', 'sh', '-c', 'test "$0" = silent || echo "$0"', '{}', ':::', 'loud', 'silent'];

interface Reader {
  readonly words: readonly string[];
  readonly after?: readonly string[];
  /** The output expected if the command has read the coordination directory. */
  readonly whole: RegExp;
  readonly readsResultsAlone?: true;
}

const READERS: Readonly<Record<string, Reader>> = {
  status: { words: ['status'], whole: /2 done/ },
  top: { words: ['top'], whole: /2 done/ },
  why: { words: ['why'], whole: /2 done/ },
  wait: { words: ['wait'], whole: /2 done/ },
  verify: { words: ['verify'], whole: /all checks passed.*\nChecked .* 2 items/ },
  leases: { words: ['leases', 'list'], whole: /0 leases/ },
  logs: { words: ['logs'], after: ['loud'], whole: /^loud$/m },
  results: { words: ['results'], whole: /^silent\tdone/m, readsResultsAlone: true },
  report: { words: ['report', '-o', 'page.html'], whole: /2 items/, readsResultsAlone: true },
};

interface Site {
  readonly cwd: string;
  readonly at: (path: string) => string;
  readonly say: (words: readonly string[], environment?: Record<string, string>) => Promise<Ended>;
}

const template = mkdtempSync(join(tmpdir(), 'flockstep-opening-'));
after(() => rmSync(template, { recursive: true, force: true }));
before(async () => {
  const apart = ['--output', 'deep/er/far', '--dir', 'deep/records'];
  for (const place of [['--output', 'out'], apart])
    assert.equal((await command(['run', ...place, ...JOB], { cwd: template })).status, 0);
});

/**
 * Creates a directory with two jobs. `out` contains its own coordination directory, and
 * `deep/er/far` uses `deep/records`.
 */
const makeSite = (t: TestContext): Site => {
  const cwd = temporaryDirectory(t);
  const at = (path: string): string => join(cwd, path);
  const say: Site['say'] = (words, environment = {}) => command(words, { cwd, environment });
  cpSync(template, cwd, { recursive: true });
  return { cwd, at, say };
};

const askAll = (site: Site, place: readonly string[]) =>
  Promise.all(
    Object.entries(READERS).map(async ([name, reader]) => {
      const ended = await site.say([...reader.words, ...place, ...(reader.after ?? [])]);
      const text = ended.stdout + ended.stderr;
      return { name, reader, ...ended, text, what: `${name} ${place.join(' ')}: ${text}` };
    }),
  );

const namesIn = async (options: Parameters<typeof readResults>[0]): Promise<unknown[]> => {
  const names = [];
  for await (const { name } of readResults(options)) names.push(name);
  return names;
};

test('all read-only commands follow symlinks to a job or its parent directories', async (t) => {
  const site = makeSite(t);
  const { at } = site;
  cpSync(at('out'), at('moved'), { recursive: true });
  renameSync(at('moved/.flockstep'), at('moved-records'));
  const links = {
    latest: 'out',
    inner: 'out/.flockstep',
    far: 'deep/er/far',
    records: 'deep/records',
    middle: 'deep/er',
    'moved/.flockstep': '../moved-records',
  };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, at(name));
  for (const place of ['latest', 'inner', 'far', '--dir=records', '--output=middle/far', 'moved'])
    for (const { reader, status, text, what } of await askAll(site, [place])) {
      assert.equal(status, 0, what);
      assert.match(text, reader.whole, what);
    }
  for (const output of ['deep/er/far', 'latest', 'far', 'middle/far', 'moved'])
    assert.deepEqual(await namesIn({ output: at(output) }), ['loud', 'silent'], output);
  assert.deepEqual(await namesIn({ output: at('far'), dir: at('records') }), ['loud', 'silent']);
  const dry = await site.say(['run', '--dry-run', '--output=far', '--dir=records', ...JOB]);
  assert.match(dry.stderr, /2 items: 2 done, 0 would run/);
  const inspected = await site.say(['inspect', `inner/${layout.view(1)}`]);
  assert.equal(inspected.status, 0, inspected.stderr);
});

test('all read-only commands print the same error for a path that has no job', async (t) => {
  const cwd = temporaryDirectory(t);
  const at = (path: string): string => join(cwd, path);
  const site: Site = { cwd, at, say: (words) => command(words, { cwd }) };
  mkdirSync(at('empty'));
  symlinkSync('nowhere', at('dangling'));
  const causes = {
    absent: /absent does not exist/,
    empty: /empty holds no job/,
    dangling: /dangling is a dangling symbolic link/,
  };
  for (const [name, cause] of Object.entries(causes)) {
    for (const place of name === 'empty' ? [name, `--dir=${name}`] : [name]) {
      const answers = await askAll(site, [place]);
      for (const { status, text, what } of answers) {
        assert.deepEqual([status, text], [69, answers[0]?.text], what);
        assert.match(text, cause);
      }
    }
    await assert.rejects(namesIn({ output: at(name) }), { code: 'E_DIRECTORY', message: cause });
  }
});

test('a directory whose masters never opened the job is reported as having no job, not as damaged', async (t) => {
  const site = makeSite(t);
  const dir = site.at('out/.flockstep');
  const [epoch = ''] = readdirSync(join(dir, layout.epochs));
  for (const path of [
    layout.job(epoch),
    layout.selections(epoch),
    layout.ledger(epoch),
    layout.logs(epoch),
    '../results',
  ])
    rmSync(join(dir, path), { recursive: true });
  // Two commands still work: `why` explains the state that the masters left, and `verify` checks
  // their view and proof.
  const others: Readonly<Record<string, number>> = { why: 1, verify: 0 };
  for (const { name, status, text, what } of await askAll(site, ['out'])) {
    assert.equal(status, others[name] ?? 69, what);
    if (status === 69) assert.match(text, /no job.*E_DIRECTORY/, what);
  }
  await assert.rejects(namesIn({ output: site.at('out') }), { code: 'E_DIRECTORY' });
  const dry = await site.say(['run', '--dry-run', '--output=out', ...JOB]);
  assert.match(dry.stderr, /2 items; nothing was run/);
});

test('only the results remain readable after gc --retire or deletion of the coordination directory', async (t) => {
  const site = makeSite(t);
  assert.equal((await site.say(['gc', 'out', '--yes', '--retire'])).status, 0);
  rmSync(site.at('deep/records'), { recursive: true });
  for (const place of ['out', 'deep/er/far']) {
    for (const { name, reader, status, what } of await askAll(site, [place])) {
      // `why` cannot distinguish a retired job from one whose masters have not formed a view yet.
      const refusal = name === 'why' && place === 'out' ? 1 : 69;
      assert.equal(status, reader.readsResultsAlone ? 0 : refusal, what);
    }
    assert.deepEqual(await namesIn({ output: site.at(place) }), ['loud']);
  }
});

test('logs selects the same job as other commands, even if the view records are missing', async (t) => {
  const site = makeSite(t);
  const dir = site.at('out/.flockstep');
  const [epoch = ''] = readdirSync(join(dir, layout.epochs));
  mkdirSync(join(dir, layout.logs('0'.repeat(64))), { recursive: true });
  assert.match((await site.say(['logs', 'out', 'loud'])).stdout, /^loud$/m);
  rmSync(join(dir, layout.state('0'.repeat(64))), { recursive: true });
  rmSync(join(dir, layout.views), { recursive: true });
  const { stdout } = await site.say(['logs', 'out', 'loud', '--json']);
  assert.equal((JSON.parse(stdout) as { epoch: string }).epoch, epoch);
});

test('a directory argument overrides the environment, and a warning is printed if --dir overrides it', async (t) => {
  const { say } = makeSite(t);
  const epochOf = ({ stdout }: Ended): unknown => (JSON.parse(stdout) as { epoch: string }).epoch;
  const own = epochOf(await say(['status', 'out', '--json']));
  const other = { FLOCKSTEP_DIR: 'deep/records', FLOCKSTEP_OUTPUT: 'deep/er/far' };
  for (const name of ['status', 'why', 'verify', 'gc']) {
    const ended = await say([name, 'out', '--json'], other);
    assert.deepEqual([ended.status, epochOf(ended), ended.stderr], [0, own, ''], name);
  }
  assert.notEqual(epochOf(await say(['status', '--json'], other)), own);
  const both = await say(['status', 'out', '--dir', 'deep/records', '--json']);
  assert.notEqual(epochOf(both), own);
  assert.match(both.stderr, /^flockstep: warning: the argument 'out' is ignored, [^\n]*\n$/);
  const same = await say(['verify', 'deep/er/far', '--dir', 'deep/records']);
  assert.match(same.stdout, /2 results\n/);
  assert.equal(same.stderr, '');
});

const skip = process.getuid?.() === 0 ? false : 'needs root, to be two users';

test('another user can read a job as far as its file permissions allow', { skip }, (t) => {
  const { cwd, at } = makeSite(t);
  chmodSync(cwd, 0o755);
  const asUser = resolve(import.meta.dirname, '../../support/as-user.js');
  const ask = ({ words, after: operands = [] }: Reader) =>
    spawnSync(process.execPath, [asUser, '54321', ...words, 'out', ...operands], {
      cwd,
      encoding: 'utf8',
    });
  // Skip `why` and `report`. They load files from this checkout, which the other user may be unable
  // to read.
  const readers = Object.entries(READERS).filter(([name]) => name !== 'why' && name !== 'report');
  for (const [name, reader] of readers) {
    const { stdout, stderr } = ask(reader);
    assert.match(stdout + stderr, reader.whole, name);
  }
  chmodSync(at('out/.flockstep'), 0o700);
  for (const [name, reader] of readers) {
    const { status, stderr } = ask(reader);
    assert.equal(status, reader.readsResultsAlone ? 0 : 69, name);
    assert.match(stderr, /this user may not access .*\.flockstep/, name);
  }
});
