/**
 * Tests that `flockstep inspect` describes every kind of record, and reports every kind of damage
 * in one line.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, it, test } from 'node:test';
import { inspectSize } from '../../../src/display/text/inspect/inspect.ts';
import { sealRecord } from '../../../src/base/records/envelope.ts';
import { golden } from '../../support/golden.ts';
import {
  callOf,
  EPOCH,
  INCARNATION,
  registerOf,
  replyOf,
  SESSION,
} from '../../support/inspect-records.ts';
import { flockstep, makeFixture } from '../cli-helpers.ts';
import { factsOf, looked, lookedAt, run, type File } from '../inspect-helpers.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const filesBelow = (root: string): string[] =>
  readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));

test('row 49: inspect recognizes and validates every file that a job creates @gate', async (context) => {
  const fixture = makeFixture(context, 2);
  const job = flockstep(context, [
    ...['run', '--input', fixture.input, '--output', fixture.output, '--masters', '2', '--quiet'],
    ...['--', fixture.quick, '{}'],
  ]);
  assert.equal((await job.ended).status, 0);
  const { status, files } = await looked(context, filesBelow(fixture.output));
  assert.deepEqual(
    files.filter(({ exitCode }) => exitCode !== 0),
    [],
  );
  assert.equal(status, 0);
  assert.deepEqual([...new Set(files.map(({ kind }) => kind))].sort(), [
    'command line',
    'empty marker',
    'evidence',
    'first matches',
    'job',
    'lock of a shard',
    'log',
    'mark',
    'notes',
    'register',
    'request of a user',
    'result',
    'roster record',
    'round of a job',
    'sources of a job',
    'transaction',
    'view',
  ]);
});

describe('calls and replies', () => {
  it("inspect shows a call's sender, recipient and procedures", async (context) => {
    const path = join(temporaryDirectory(context), `${SESSION}.3.7.json`);
    writeFileSync(path, callOf());
    const { status, stdout } = await run(context, [path]);
    assert.equal(status, 0);
    golden(context, stdout);
  });

  it('inspect reports a modified call as invalid even if its outer digest was recomputed', async (context) => {
    const path = join(temporaryDirectory(context), `${SESSION}.3.7.json`);
    const text = callOf().replace('"interval":60', '"interval":61');
    const { digest: _digest, ...body } = JSON.parse(text) as { digest: string };
    writeFileSync(path, sealRecord(body));
    const file = await lookedAt(context, path);
    assert.equal(file.exitCode, 1);
    golden(context, file.findings.join());
  });

  it('inspect reports a call stored under the wrong file name as invalid', async (context) => {
    const path = join(temporaryDirectory(context), `${SESSION}.3.8.json`);
    writeFileSync(path, callOf());
    const file = await lookedAt(context, path);
    assert.equal(file.exitCode, 1);
    assert.match(file.findings.join(), /name/);
  });

  it('inspect describes successful replies and each kind of rejection', async (context) => {
    const folder = temporaryDirectory(context);
    const cases: [string, Parameters<typeof replyOf>[0], RegExp][] = [
      ['done', {}, /^rank-0 to rank-1, answered: OK/],
      ['misordered', { headerStatus: 10063 }, /refused: SEQ_MISORDERED/],
      [
        'denied',
        { denied: { status: 1, low: 0, high: 0, authentication: 3 } },
        /AUTH_ERROR, BADVERF/,
      ],
      [
        'versions',
        { denied: { status: 0, low: 2, high: 2, authentication: 0 } },
        /RPC_MISMATCH.*supports RPC version 2\)/,
      ],
      ['garbage', { accepted: { status: 4, low: 0, high: 0 } }, /refused: GARBAGE_ARGS/],
    ];
    const paths = cases.map(([name, change]) => {
      const path = join(folder, `${name}.json`);
      writeFileSync(path, replyOf(change));
      return path;
    });
    const { status, files } = await looked(context, paths);
    assert.equal(status, 0);
    for (const [index, [name, , pattern]] of cases.entries())
      assert.match(files[index]?.headline ?? '', pattern, name);
    assert.match(factsOf(files[0] as File)['result 0'] ?? '', /^renew: OK/);
  });

  it("inspect verifies a call's signature only when --cluster-key is given", async (context) => {
    const folder = temporaryDirectory(context);
    const [right, wrong] = ['right', 'wrong'].map((name) => {
      const path = join(folder, name);
      writeFileSync(path, name.repeat(8), { mode: 0o600 });
      return path;
    }) as [string, string];
    const path = join(folder, 'call.json');
    writeFileSync(path, callOf({}, readFileSync(right)));
    const bare = join(folder, 'bare.json');
    writeFileSync(bare, callOf());
    assert.match(factsOf(await lookedAt(context, path))['verifier'] ?? '', /not checked/);
    assert.equal(factsOf(await lookedAt(context, bare))['verifier'], 'none');
    const withRight = await looked(context, ['--cluster-key', right, path, bare]);
    assert.deepEqual(
      withRight.files.map(({ exitCode }) => exitCode),
      [0, 1],
    );
    const withWrong = await looked(context, ['--cluster-key', wrong, path]);
    assert.match(withWrong.files[0]?.findings.join() ?? '', /verifier/);
    chmodSync(right, 0o640);
    const refused = await run(context, ['--cluster-key', right, path]);
    assert.equal(refused.status, 2);
    assert.match(refused.stderr, /chmod 600/);
  });

  it('inspect reads a record from standard input, even without a trailing newline', async (context) => {
    const { status, stdout } = await run(context, ['-'], callOf().trimEnd());
    assert.equal(status, 0);
    assert.match(stdout, /^-: call: rank-1 asks rank-0/);
    const twice = await run(context, ['-', '-'], '');
    assert.equal(twice.status, 2);
    golden(context, twice.stderr);
  });

  it('jq can read a call record', async (context) => {
    const path = join(temporaryDirectory(context), 'call.json');
    writeFileSync(path, callOf());
    try {
      execFileSync('jq', ['--version']);
    } catch {
      context.skip('jq is not installed');
      return;
    }
    const steps = execFileSync('jq', ['-c', '[.steps[].step]', path], { encoding: 'utf8' });
    assert.equal(steps, '["sequence","renew","vote"]\n');
  });
});

describe('registers', () => {
  it('inspect shows both lines of a register and marks the current one', async (context) => {
    const path = join(temporaryDirectory(context), `${INCARNATION}.json`);
    writeFileSync(path, registerOf(4, 5));
    const { status, stdout } = await run(context, [path]);
    assert.equal(status, 0);
    assert.match(stdout, /copy 1 +update 4\n +heartbeat copy 2 +update 5\b.*latest/);
    golden(context, stdout);
  });

  it('inspect accepts a register with one torn line, but fails if both are torn', async (context) => {
    const folder = temporaryDirectory(context);
    const torn = registerOf(4, 5);
    torn.fill('x', 20, 60);
    const path = join(folder, 'torn.json');
    writeFileSync(path, torn);
    const file = await lookedAt(context, path);
    assert.equal(file.exitCode, 0);
    assert.match(factsOf(file)['line 0'] ?? '', /^damaged/);
    torn.fill('x', 4096 + 200, 4096 + 240);
    writeFileSync(path, torn);
    const lost = await lookedAt(context, path);
    assert.equal(lost.exitCode, 1);
    golden(context, lost.headline);
  });

  it('inspect rejects a register whose frame is on the wrong line or belongs to another master', async (context) => {
    const path = join(temporaryDirectory(context), `${'c'.repeat(32)}.json`);
    writeFileSync(path, registerOf(5, 4));
    const file = await lookedAt(context, path);
    assert.equal(file.exitCode, 1);
    assert.equal(file.findings.length, 2);
  });

  it('inspect lists the messages announced in a register and describes the inline ones', async (context) => {
    const path = join(temporaryDirectory(context), 'rings.json');
    const name = `${SESSION}.3.7`;
    const envelope = JSON.parse(callOf()) as object;
    const entries = [
      { peer: 'rank-0', kind: 'call', name, envelope },
      { peer: 'rank-2', kind: 'reply', name: `${SESSION}.0.1`, envelope: null },
      { peer: 'rank-2' },
    ];
    writeFileSync(path, registerOf(4, 5, entries));
    const file = await lookedAt(context, path);
    assert.equal(file.exitCode, 0);
    const rings = file.facts.filter((one) => one.name === 'rings').map(({ text }) => text);
    assert.equal(rings.length, 3);
    assert.match(rings[0] ?? '', /^rank-0: call 0{31}1\.3\.7: rank-1 asks rank-0 for renew, vote/);
    assert.match(rings[1] ?? '', /^rank-2: reply .*, stored in a separate file$/);
    assert.match(rings[2] ?? '', /malformed/);
  });

  it('inspect accepts a register that has not been written yet', async (context) => {
    const path = join(temporaryDirectory(context), 'blank.json');
    writeFileSync(path, ' '.repeat(8192));
    const file = await lookedAt(context, path);
    assert.equal(file.exitCode, 0);
    golden(context, file.headline);
  });
});

describe('files that inspect cannot interpret', () => {
  const call = callOf();
  const mark = '{"schema":"flockstep-directory-v1"}\n';
  const contents: [string, string, number][] = [
    ['empty', '', 1],
    ['torn', call.slice(0, 300), 1],
    ['bit', call.replace('rank-0', 'rank-2'), 1],
    ['spaces', JSON.stringify(JSON.parse(call), null, 1), 1],
    ['malformed', '{"schema":"flockstep-call-v1"}\n', 1],
    ['version', '{"schema":"flockstep-call-v9"}\n', 69],
    ['other', '{"schema":"flockstep-nothing-v1"}\n', 69],
    ['foreign', '{"schema":"urn:example"}\n', 69],
    ['bare', '{"name":"x"}\n', 69],
    ['array', '[1,2]\n', 69],
    ['text', 'hello\u001b[31m\n', 69],
    ['view', '{"schema":"flockstep-view-v1"', 1],
    // Like `run`, `inspect` accepts only the canonical text of a record, so a duplicate key or a
    // missing newline is an error.
    ['twice', call.replace('{', '{"schema":"flockstep-call-v1",'), 1],
    ['mark', `{"schema":"x",${mark.slice(1)}`, 69],
    ['mark2', `{"schema":"flockstep-directory-v1",${mark.slice(1)}`, 1],
    ['mark3', mark.trimEnd(), 1],
  ];

  it('inspect prints one error line and the appropriate status for each file it cannot interpret', async (context) => {
    const folder = temporaryDirectory(context);
    const paths = contents.map(([name, text]) => {
      const path = join(folder, name);
      writeFileSync(path, text);
      return path;
    });
    const { status, stdout, stderr } = await run(context, paths);
    assert.equal(status, 69);
    assert.equal(stdout, '');
    assert.equal(stderr.split('\n').length, contents.length + 1);
    const { files } = await looked(context, paths);
    for (const [index, [name, , exitCode]] of contents.entries()) {
      golden(context, `${name}: ${files[index]?.headline}`);
      assert.equal(files[index]?.exitCode, exitCode, name);
    }
  });

  it('inspect exits with 69 for missing, special, oversized and unreadable files', async (context) => {
    const folder = temporaryDirectory(context);
    const at = (name: string): string => join(folder, name);
    mkdirSync(at('directory'));
    execFileSync('mkfifo', [at('fifo')]);
    symlinkSync(at('loop'), at('loop'));
    writeFileSync(at('huge'), '');
    truncateSync(at('huge'), 10 * 2 ** 30);
    writeFileSync(at('closed'), 'x');
    chmodSync(at('closed'), 0);
    const names = ['missing', 'directory', 'fifo', 'loop', 'huge', 'huge/below'];
    if (process.getuid?.() !== 0) names.push('closed');
    const { status, files } = await looked(context, names.map(at));
    assert.equal(status, 69);
    for (const [index, name] of names.entries()) {
      if (name === 'closed') assert.match(files[index]?.headline ?? '', /EACCES/);
      else golden(context, files[index]?.headline);
      assert.equal(files[index]?.exitCode, 69, name);
    }
  });

  it('inspect rejects a 200 MB file by size alone, unless its record type can be that large', async (context) => {
    const folder = temporaryDirectory(context);
    const names = { zeros: '', job: '{"schema":"flockstep-job-v1",' };
    const paths = Object.entries(names).map(([name, text]) => {
      const path = join(folder, name);
      writeFileSync(path, text);
      truncateSync(path, 200_000_000);
      return path;
    });
    const { files } = await looked(context, paths);
    assert.deepEqual(
      files.map(({ exitCode, bytes, headline }) => [exitCode, bytes, headline]),
      [
        [
          69,
          200_000_000,
          'is not a flockstep record: too large (200000000 bytes; the limit is 16777216)',
        ],
        [
          1,
          200_000_000,
          'damaged job: the file is too large (200000000 bytes; the limit is 1048576)',
        ],
      ],
    );
    const beginning = Buffer.from('{"schema":"flockstep-log-v1",');
    assert.equal(inspectSize(200_000_000, beginning), null);
  });

  it('inspect continues after a bad file and follows symlinks to records', async (context) => {
    const folder = temporaryDirectory(context);
    writeFileSync(join(folder, 'call.json'), callOf());
    symlinkSync('call.json', join(folder, 'link'));
    const { status, stdout, stderr } = await run(context, [
      join(folder, 'missing'),
      join(folder, 'link'),
    ]);
    assert.equal(status, 69);
    golden(context, stderr);
    assert.match(stdout, /rank-1 asks rank-0/);
  });

  it('inspect rejects invalid arguments with a one-line usage error', async (context) => {
    for (const words of [[], ['--nothing', 'x'], ['']]) {
      const { status, stderr } = await run(context, words);
      assert.equal(status, 2, words.join());
      assert.equal(stderr.split('\n').length, 2);
    }
  });

  it("inspect does not print a record's control characters to the terminal", async (context) => {
    const path = join(temporaryDirectory(context), '1.json');
    const body = { schema: 'flockstep-abort-v1', epoch: EPOCH, view: 1, incarnation: INCARNATION };
    const rest = { rank: 0, failedGeneration: '0', code: 'E_LOCK', text: 'a\u001b[31mb' };
    writeFileSync(path, sealRecord({ ...body, ...rest }));
    const { status, stdout } = await run(context, [path]);
    assert.equal(status, 0);
    assert.match(stdout, /cause +a\?\[31mb\n/);
    assert.match(readFileSync(path, 'utf8'), /\\u001b/);
  });
});

test('inspect describes the origin of a declared output in both record versions', async (context) => {
  const path = join(temporaryDirectory(context), 'record.json');
  const common = { path: 'out.txt', writer: INCARNATION, attempt: 1 };
  const cases = [
    [{ schema: 'flockstep-declared-output-v1', found: 'nothing' }, /was created by this job/],
    [{ schema: 'flockstep-declared-output-v1', found: 'foreign' }, /did not create/],
    [{ schema: 'flockstep-declared-output-v2', origin: 'created' }, /was created by this job/],
    [{ schema: 'flockstep-declared-output-v2', origin: 'foreign' }, /^out.txt existed before/],
    [{ schema: 'flockstep-declared-output-v2', origin: 'unknown' }, /may have existed before/],
  ] as const;
  for (const [fields, headline] of cases) {
    writeFileSync(path, sealRecord({ ...fields, ...common }));
    assert.match((await lookedAt(context, path)).headline, headline);
  }
});
