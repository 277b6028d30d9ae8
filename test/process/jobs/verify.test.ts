/** Tests that `flockstep verify` accepts an intact job and reports each kind of tampering. */
import assert from 'node:assert/strict';
import {
  copyFileSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { before, describe, it, after, type TestContext } from 'node:test';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { openForReading, openCoordinationForReading } from '../../../src/host/fs/open.ts';
import { sealRecord } from '../../../src/base/records/envelope.ts';
import { isVerification } from '../../../src/base/records/generated/verification.ts';
import { auditDirectory } from '../../../src/jobs/reader/audit.ts';
import { golden } from '../../support/golden.ts';
import { flockstep } from '../cli-helpers.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { command } from '../../support/command.ts';

/** A finished job with two views. It is created once, and each test tampers with its own copy. */
interface Job {
  readonly dir: string;
  readonly output: string;
  readonly epoch: string;
  /** Resolves a path relative to the job's epoch directory. */
  readonly state: (path: string) => string;
}

const jobAt = (root: string): Job => {
  const output = join(root, 'out');
  const dir = join(output, '.flockstep');
  const [epoch = ''] = readdirSync(join(dir, 'epochs'));
  return { dir, output, epoch, state: (path) => join(dir, 'epochs', epoch, path) };
};

type Fields = Record<string, unknown>;

/** Modifies a record and recomputes its digest, so that only its content is wrong. */
const rewrite = (path: string, change: (record: Fields) => Fields): void => {
  const { digest: _digest, ...record } = JSON.parse(readFileSync(path, 'utf8')) as Fields;
  writeFileSync(path, sealRecord(change(record)));
};

const resultsIn = ({ output }: Job): string[] =>
  readdirSync(join(output, 'results'))
    .flatMap((folder) =>
      readdirSync(join(output, 'results', folder)).map((name) => join('results', folder, name)),
    )
    .sort();

const firstResult = (job: Job): string => join(job.output, resultsIn(job)[0] ?? '');

/**
 * Finds the first shard with at least four transactions, and returns their directory and the
 * highest number.
 */
const busyShard = (job: Job): { readonly folder: string; readonly highest: number } => {
  for (const shard of readdirSync(job.state('ledger')).sort()) {
    const [segment = ''] = readdirSync(job.state(`ledger/${shard}`));
    const folder = job.state(`ledger/${shard}/${segment}`);
    const transactions = readdirSync(folder).filter((name) => !name.startsWith('.'));
    const highest = Math.max(0, ...transactions.map((name) => Number.parseInt(name, 10)));
    if (highest >= 4) return { folder, highest };
  }
  throw new Error('no shard has four transactions');
};

const TAMPERINGS: readonly (readonly [string, (job: Job) => void, RegExp])[] = [
  [
    'an altered lock proof record',
    ({ state }) => {
      const path = state('evidence/1.0.json');
      writeFileSync(path, readFileSync(path, 'utf8').replace('"clients":1', '"clients":2'));
    },
    /evidence\/1\.0\.json its checksum does not match/,
  ],
  [
    'a lock proof record that is marked as verified with only one client',
    ({ state }) => rewrite(state('evidence/1.0.json'), (record) => ({ ...record, verified: true })),
    /evidence\/1\.0\.json the proof is marked as verified, but lists fewer than two clients/,
  ],
  [
    'a lock proof record for a view that does not exist',
    ({ state }) => {
      renameSync(state('evidence/2.0.json'), state('evidence/9.0.json'));
      rewrite(state('evidence/9.0.json'), (record) => ({ ...record, view: 9 }));
    },
    /evidence\/9\.0\.json this record of a past lock proof cannot be checked, .* views\/9\.json is missing/,
  ],
  [
    'a truncated view',
    ({ dir }) => {
      const path = join(dir, 'views/1.json');
      writeFileSync(path, readFileSync(path).subarray(0, 90));
    },
    /views\/1\.json truncated/,
  ],
  [
    'a missing view record',
    ({ dir }) => rmSync(join(dir, 'views/1.json')),
    /views\/1\.json is missing/,
  ],
  [
    'a view record with the wrong digest for its predecessor',
    ({ dir }) =>
      rewrite(join(dir, 'views/2.json'), (record) => ({ ...record, previous: 'e'.repeat(64) })),
    /views\/2\.json has the wrong checksum for views\/1\.json, so one of the two files is corrupt/,
  ],
  [
    'a new run whose first view includes members of the previous run',
    ({ dir }) => {
      const first = JSON.parse(readFileSync(join(dir, 'views/1.json'), 'utf8')) as Fields;
      rewrite(join(dir, 'views/2.json'), (record) => ({ ...record, members: first['members'] }));
    },
    /views\/2\.json this file is corrupt \(it starts a new run, but lists masters from the previous run\)/,
  ],
  [
    'a gap in the ledger',
    (job) => rmSync(join(busyShard(job).folder, '2.json')),
    /ledger\/\d+\/1-[0-9a-f]+\/2\.json is missing, so later entries/,
  ],
  [
    'a ledger transaction that was altered after the next one was written',
    (job) =>
      rewrite(join(busyShard(job).folder, '2.json'), (record) => ({
        ...record,
        nonce: '0'.repeat(32),
      })),
    /ledger\/\d+\/1-[0-9a-f]+\/3\.json either this file or the previous transaction is corrupt/,
  ],
  [
    'a claim whose lease token is out of sequence',
    (job) => {
      const { folder, highest } = busyShard(job);
      const path = [...Array(highest).keys()]
        .map((index) => join(folder, `${index + 1}.json`))
        .find((each) => readFileSync(each, 'utf8').includes('"kind":"claim"'));
      rewrite(path ?? '', (record) => ({
        ...record,
        operations: (record['operations'] as Fields[]).map((operation) =>
          operation['kind'] === 'claim' ? { ...operation, token: 7 } : operation,
        ),
      }));
    },
    /\(claim\): wrong-token/,
  ],
  [
    'an unrelated file in a ledger shard',
    (job) => writeFileSync(join(busyShard(job).folder, 'notes.txt'), 'x'),
    /notes\.txt is not part of the ledger/,
  ],
  [
    'a ledger with more shards than job.json declares',
    ({ state }) => rewrite(state('job.json'), (record) => ({ ...record, shards: 3 })),
    /ledger\/3 is not a shard of the job/,
  ],
  ['a missing job.json', ({ state }) => rmSync(state('job.json')), /job\.json is missing/],
  [
    'a missing result of a done item',
    (job) => rmSync(firstResult(job)),
    /is missing, so the result of .+ is lost/,
  ],
  [
    'a result that differs from the one recorded in the ledger',
    (job) => rewrite(firstResult(job), (record) => ({ ...record, durationMs: 424_242 })),
    /the result of .+ is stale or was altered/,
  ],
  [
    'a damaged result',
    (job) => writeFileSync(firstResult(job), '{}\n'),
    /results\/.*\.json unknown version/,
  ],
  [
    'a result that belongs to a different job',
    (job) => rewrite(firstResult(job), (record) => ({ ...record, epoch: 'e'.repeat(64) })),
    /is a result of a different job \(epoch e{64}/,
  ],
  [
    'a result whose item is not in the ledger',
    (job) => {
      const item = 'ab'.repeat(32);
      mkdirSync(join(job.output, 'results/ab'), { recursive: true });
      const path = join(job.output, `results/ab/${item}.json`);
      copyFileSync(firstResult(job), path);
      rewrite(path, (record) => ({ ...record, item }));
    },
    /is a stray result for .+, which is not an item of this job/,
  ],
  [
    'a result under the name of another item',
    (job) => {
      const [first = '', second = ''] = resultsIn(job);
      copyFileSync(join(job.output, first), join(job.output, second));
    },
    /should hold the result of .+, but holds that of .+ instead/,
  ],
  [
    'a copy of a result in the wrong directory',
    (job) => {
      const [first = ''] = resultsIn(job);
      mkdirSync(join(job.output, 'results/zz'));
      copyFileSync(join(job.output, first), join(job.output, 'results/zz', first.slice(11)));
    },
    /results\/zz\/[0-9a-f]{64}\.json is not a result/,
  ],
  [
    'a missing output file of a result',
    (job) => {
      const [folder = ''] = readdirSync(join(job.output, 'files'));
      rmSync(join(job.output, 'files', folder), { recursive: true });
    },
    /its file "x" \([0-9a-f]{64}\) is missing/,
  ],
];

describe('verify', () => {
  const origin = mkdtempSync(join(tmpdir(), 'flockstep-verify-'));
  after(() => rmSync(origin, { recursive: true, force: true }));

  const copyFor = (test: TestContext): Job => {
    const root = temporaryDirectory(test);
    cpSync(join(origin, 'out'), join(root, 'out'), { recursive: true });
    return jobAt(root);
  };

  const texts = (job: Job): string[] =>
    auditDirectory({
      directory: openCoordinationForReading(job.dir),
      output: openForReading(job.output),
    }).findings.map(({ path, text }) => `${path} ${text}`);

  before(async () => {
    const input = join(origin, 'in');
    mkdirSync(input);
    const run = async (): Promise<void> => {
      const words = ['run', '--input', input, '--output', join(origin, 'out'), '--shards', '4'];
      const work = ['--', 'sh', '-c', 'cat "$0"; cp "$0" "$1/x"', '{}', '{out}'];
      const ended = await command([...words, '--workers', '1', ...work]);
      assert.equal(ended.status, 0, ended.stderr);
    };
    for (let index = 0; index < 8; index++) writeFileSync(join(input, `${index}`), `${index}\n`);
    await run();
    // Run again with new inputs, to create a second view.
    for (let index = 8; index < 16; index++) writeFileSync(join(input, `${index}`), `${index}\n`);
    await run();
  });

  it('verify finds no problems in an intact job', async (test) => {
    const job = copyFor(test);
    const prior = readdirSync(job.output, { recursive: true }).length;
    const ended = await flockstep(test, ['verify', job.dir, '--output', job.output, '--json'])
      .ended;
    assert.equal(ended.status, 0, ended.stdout + ended.stderr);
    const record: unknown = JSON.parse(ended.stdout);
    assert.ok(isVerification(record));
    const { epoch, views, evidence, verified, items, results, findings } = record;
    assert.deepEqual(
      { epoch, views, evidence, verified, items, results, findings },
      {
        epoch: job.epoch,
        views: 2,
        evidence: 2,
        verified: 0,
        items: 16,
        results: 16,
        findings: [],
      },
    );
    assert.ok(record.transactions >= 8);
    const { stdout } = await command(['verify', job.dir, '--output', job.output]);
    assert.match(
      stdout,
      /all checks passed in job [0-9a-f]{12}\nChecked 2 views, .*16 items, 16 results/,
    );
    assert.equal(readdirSync(job.output, { recursive: true }).length, prior, 'it writes nothing');
  });

  for (const [name, tamper, expected] of TAMPERINGS)
    it(`verify reports ${name}`, (test) => {
      const job = copyFor(test);
      tamper(job);
      const found = texts(job);
      assert.ok(
        found.some((text) => expected.test(text)),
        `${expected}: ${found.join(' | ') || 'nothing'}`,
      );
    });

  it('verify advises keeping the results that a damaged ledger cannot confirm', (test) => {
    for (const pathIn of [
      (job: Job) => job.state('job.json'),
      (job: Job) => join(busyShard(job).folder, '2.json'),
    ]) {
      const job = copyFor(test);
      writeFileSync(pathIn(job), '');
      const results = texts(job).filter((text) => text.startsWith('results/'));
      assert.notEqual(results.length, 0);
      for (const text of results) assert.match(text, /cannot be confirmed .* keep this file$/);
    }
  });

  it('verify exits with 1 and prints one line per problem', async (test) => {
    const job = copyFor(test);
    rmSync(firstResult(job));
    const ended = await command(['verify', job.dir, '--output', job.output]);
    assert.equal(ended.status, 1);
    assert.match(ended.stdout, /1 problem found in job/);
    assert.match(ended.stdout, /\nIf the job was running, verify again .* from a backup.*\n$/);
    assert.match(ended.stdout, /out\/results\/.*: is missing, so the result of .+ is lost/);
    assert.match(ended.stdout, /To remake damaged results instead, verify again with --contents/);
    // Without --output, `verify` does not check the output directory.
    assert.equal((await command(['verify', job.dir])).status, 0);
  });

  it('verify exits with 69 for a path that is not a coordination directory', async (test) => {
    const job = copyFor(test);
    const link = join(job.output, 'link');
    symlinkSync(join(job.output, 'absent'), link);
    rmSync(join(job.output, 'results'), { recursive: true });
    const empty = join(job.output, 'empty');
    mkdirSync(empty);
    for (const dir of [join(job.output, 'absent'), link, empty] as const) {
      const ended = await command(['verify', dir]);
      assert.equal(ended.status, 69, ended.stderr);
      golden(test, ended.stderr);
    }
  });
});
