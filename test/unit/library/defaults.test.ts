/**
 * Tests that the library and the CLI have the same defaults, so that their masters can share a job.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '../../../src/library/options/parse.ts';
import { settingsOf } from '../../../src/library/options/settings.ts';
import { masterOptionsOf, qualificationOptionsOf } from '../../../src/library/api/defaults.ts';
import { configurationDigest } from '../../../src/runner/master/configuration.ts';
import { FLAGS, type FlagSpec } from '../../../src/library/options/flags.ts';
import { MASTER_DEFAULTS, type MasterOptions } from '../../../src/runner/master/options.ts';

const HOST = { directory: '/', processors: 3, randomRun: 'x' };

const fromCommandLine = (...flags: string[]) => {
  const words = ['master', '--size', '1', '--input', 'in', ...flags, '--', 'cat', '{}'];
  const result = parse(words, {});
  assert.ok(result.kind === 'command');
  return settingsOf(result.parsed, { kind: 'none', run: null }, HOST).master;
};

test('library options default to the same values as on the command line', () => {
  const master = fromCommandLine();
  const options = masterOptionsOf({ command: ['cat', '{}'], workers: 3 });
  const same = Object.keys(options).map((name) => [name, master[name as keyof typeof master]]);
  assert.deepEqual(options, Object.fromEntries(same));
  assert.equal(configurationDigest(options), configurationDigest(master));
});

test('library options override the defaults, and undefined counts as omitted', () => {
  const options = masterOptionsOf({ command: ['cat'], size: 2, timeoutMs: undefined });
  assert.deepEqual([options.size, options.timeoutMs], [2, 0]);
  const { size, memberTtlMs } = fromCommandLine();
  const qualification = qualificationOptionsOf({ renewals: 2 });
  assert.deepEqual(
    [qualification.size, qualification.memberTtlMs, qualification.renewals],
    [size, memberTtlMs, 2],
  );
});

test('each default shown in help is valid and matches the actual default', () => {
  const defaults: Partial<MasterOptions> = MASTER_DEFAULTS;
  for (const [name, { option, fallback, value }] of Object.entries<FlagSpec>(FLAGS))
    if (option !== undefined && fallback !== undefined)
      assert.deepEqual(value?.read(fallback), defaults[option], `--${name}`);
});

test('each flag changes only its corresponding master option', () => {
  const epoch = 'e'.repeat(64);
  const changes: Record<string, Partial<MasterOptions>> = {
    '--feedback': { feedback: true },
    '--watch --watch-idle 7': { watchIdleMs: 7000 },
    '--once-per-content': { oncePerContent: true },
    '-I %': { placeholder: '%' },
    '--workdir {out}': { workdir: '{out}', here: '/' },
    '--makes out/{/}': { makes: ['out/{/}'], input: 'in', inputPrefixes: [], items: 'files' },
    '--makes o/{/} --clean': {
      makes: ['o/{/}'],
      clean: true,
      input: 'in',
      inputPrefixes: [],
      items: 'files',
    },
    '--max-output 7k': { outputBytesMax: 7168 },
    '--max-attempts 7': { maxAttempts: 7 },
    '--retry-on 7,memory': { retryOn: [7, 'memory'] },
    '--retry-delay 7s,1m': { retryDelaysMs: [7000, 60_000] },
    '--timeout 7,8': { timeoutMs: 7000, laterTimeoutsMs: [8000] },
    '--memory-per-item 7k,8k --enforce-memory': {
      memoryPerItemBytes: [7168, 8192],
      enforceMemory: true,
    },
    '--accept-exit 7': { acceptExit: [7] },
    '--max-failures 7%': { maxFailures: { percent: 7 } },
    [`--epoch ${epoch}`]: { epoch },
    '--fail-fast': { failFast: true },
    '--max-interruptions 0': { maxInterruptions: 0 },
    '--shutdown-grace 7': { shutdownGraceMs: 7000, killGraceMs: 7000 },
    '--join-timeout 7': { joinTimeoutMs: 7000 },
    '--member-ttl 7': { memberTtlMs: 7000 },
    '--lock names': { lock: 'names' },
    '--cluster-timeout 7': { clusterTimeoutMs: 7000 },
    '--renew-interval 0': { renewIntervalMs: 0 },
    '--renew-jitter 0': { renewJitter: 0 },
    '--renew-whole': { renewWhole: true },
    '--carrier both': { carrier: 'both' },
    '--shards 7': { shards: 7 },
    '--snapshot-every 7': { snapshotEvery: 7 },
    '--pin': {},
  };
  const plain = fromCommandLine();
  for (const [line, change] of Object.entries(changes))
    assert.deepEqual(fromCommandLine(...line.split(' ')), { ...plain, ...change }, line);
});
