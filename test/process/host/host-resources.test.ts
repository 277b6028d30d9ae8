/**
 * Tests the resources that a command gets on its host: its worker number, devices, scratch
 * directory and the results of --setup.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { isFlockstepError } from '../../../src/base/errors/errors.ts';
import type { CommandResult } from '../../../src/base/ports/workers.ts';
import { MemoryKills } from '../../../src/host/workers/command/memory-kills.ts';
import { devicesIn } from '../../../src/host/workers/devices.ts';
import type { ResourceOptions } from '../../../src/host/workers/host-resources.ts';
import { Neighbours } from '../../../src/host/workers/neighbours.ts';
import { HostedWorkerPool } from '../../../src/host/workers/pool.ts';
import { SEED, itemId } from '../workers-helpers.ts';
import { waitUntil } from '../../support/wait.ts';

interface Started {
  readonly pool: HostedWorkerPool;
  readonly ready: Set<number>;
  readonly deaths: unknown[];
  readonly run: (script: string) => Promise<string>;
  readonly results: CommandResult[];
}

/**
 * A temporary directory shared by several worker pools. It is removed after they have shut down.
 */
class Site {
  readonly place = mkdtempSync(join(tmpdir(), 'flockstep-test-'));
  readonly pools: HostedWorkerPool[] = [];
  readonly notices: string[] = [];

  constructor(context: TestContext) {
    context.after(async () => {
      await Promise.all(this.pools.map((pool) => pool.shutdown({ seed: SEED, graceMs: 0 })));
      rmSync(this.place, { recursive: true, force: true });
    });
  }
}

const start = async (
  { place, pools, notices }: Site,
  { size = 1, ...resources }: Partial<ResourceOptions> & { readonly size?: number } = {},
): Promise<Started> => {
  const command = resources.command ?? ['sh'];
  const logPath = join(place, `log-${Math.random()}`, 'log');
  const pool = new HostedWorkerPool({
    size,
    logPath,
    onNotice: (_kind, text) => void notices.push(text),
    resources: { job: 'job', command, neighbours: () => new Neighbours([place]), ...resources },
  });
  pools.push(pool);
  const ready = new Set<number>();
  const deaths: unknown[] = [];
  const results: CommandResult[] = [];
  await pool.start({
    ready: (worker) => void ready.add(worker),
    result: (result) => void results.push(result),
    died: (reason, cause) => void deaths.push(cause ?? reason),
  });
  let token = 0;
  const run = async (script: string): Promise<string> => {
    await waitUntil(() => ready.size > 0, 'a ready worker');
    const worker = [...ready][0] ?? 0;
    ready.delete(worker);
    token += 1;
    const own = token;
    const scratch = pool.scratch();
    const environment = scratch === null ? {} : { FLOCKSTEP_SCRATCH: scratch };
    const argv = ['sh', '-c', script];
    pool.assign(worker, { item: itemId(1), token: own, argv, environment, timeoutMs: 0 });
    const found = (): CommandResult | undefined => results.find((each) => each.token === own);
    await waitUntil(() => found() !== undefined, script);
    return Buffer.from(found()?.stdoutBase64 ?? '', 'base64')
      .toString('utf8')
      .trim();
  };
  return { pool, ready, deaths, run, results };
};

test('FLOCKSTEP_WORKER starts at 1 and is unique across all masters on a host', async (context) => {
  const site = new Site(context);
  const first = await start(site, { size: 2 });
  const second = await start(site);
  const say = 'echo "$FLOCKSTEP_WORKER"';
  const said = [await first.run(say), await first.run(say), await second.run(say)];
  assert.deepEqual(said.toSorted(), ['1', '2', '3']);
});

test('concurrent commands get different GPUs, and a worker waits until one is free', async (context) => {
  const site = new Site(context);
  const all = devicesIn({ CUDA_VISIBLE_DEVICES: '4,5,6' }, { listing: () => '', isAmd: false });
  assert.ok(all !== null);
  const devices = { perItem: 1, all };
  const first = await start(site, { size: 2, devices });
  const second = await start(site, { size: 2, devices });
  const say = 'echo "$CUDA_VISIBLE_DEVICES"';
  const said = await Promise.all([first.run(say), first.run(say), second.run(say)]);
  assert.deepEqual(said.toSorted(), ['4', '5', '6']);
  await waitUntil(() => first.ready.size === 2, 'the first to be idle');
  assert.equal(second.ready.size, 1, 'one worker has none');
  await first.pool.shutdown({ seed: SEED, graceMs: 60_000 });
  await waitUntil(() => second.ready.size === 2, 'devices that were given back');
});

test('with fractional GPUs, masters share devices and each command gets the least loaded one', async (context) => {
  const site = new Site(context);
  const all = devicesIn({ CUDA_VISIBLE_DEVICES: '4,5' }, { listing: () => '', isAmd: false });
  assert.ok(all !== null);
  const first = await start(site, { size: 3, devices: { perItem: 0.5, all } });
  const second = await start(site, { size: 2, devices: { perItem: 0.5, all } });
  const whole = await start(site, { devices: { perItem: 1, all } });
  const say = 'echo "$CUDA_VISIBLE_DEVICES"';
  await waitUntil(() => first.ready.size === 3 && second.ready.size === 1, 'four workers');
  // Workers 1 and 3 have reserved the same device.
  first.ready.delete(2);
  const go = join(site.place, 'go');
  const held = first.run(`${say}; until [ -e '${go}' ]; do sleep 0.05; done`);
  await waitUntil(() => first.ready.size === 1, 'the first command');
  assert.deepEqual([await first.run(say), await second.run(say)], ['5', '5']);
  writeFileSync(go, '');
  assert.equal(await held, '4');
  assert.equal(whole.ready.size, 0);
});

test('each execution has a fresh scratch directory, which is gone afterwards', async (context) => {
  const site = new Site(context);
  const { run, pool } = await start(site, { command: ['sh', '{scratch}'] });
  const say =
    'ls "$FLOCKSTEP_SCRATCH"; echo x >"$FLOCKSTEP_SCRATCH/x"; echo "$FLOCKSTEP_SCRATCH"; kill -9 $$';
  const paths = [await run(say), await run(say)];
  assert.notEqual(paths[0], paths[1]);
  await waitUntil(() => !paths.some(existsSync), 'scratch directories to go');
  await pool.shutdown({ seed: SEED, graceMs: 60_000 });
  assert.ok(!existsSync(join(paths[0] ?? '', '..')));
});

test('the scratch directory is in the TMPDIR that --setup exports, and a missing TMPDIR is reported', async (context) => {
  const site = new Site(context);
  const scratchAfter = async (setup: string): Promise<string> =>
    (await start(site, { command: ['sh', '{scratch}'], setup })).run('echo "$FLOCKSTEP_SCRATCH"');
  assert.ok((await scratchAfter(`export TMPDIR="${site.place}"`)).startsWith(`${site.place}/`));
  assert.equal(site.notices.length, 0);
  await scratchAfter(`export TMPDIR="${site.place}/missing"`);
  assert.match(site.notices.join(), /TMPDIR .*missing.* is not a directory/);
});

test('no scratch directory is provided unless the command asks for one', async (context) => {
  const { pool } = await start(new Site(context));
  assert.equal(pool.scratch(), null);
});

test('--setup runs once for all masters of a host, before any command', async (context) => {
  const site = new Site(context);
  const { place } = site;
  const setup = `sleep 0.3; echo . >>"${place}/runs"; echo data >"$FLOCKSTEP_SCRATCH/data"`;
  const both = await Promise.all([start(site, { setup }), start(site, { setup })]);
  const said = await Promise.all(both.map(({ run }) => run('cat "$FLOCKSTEP_HOST_SCRATCH/data"')));
  assert.deepEqual(said, ['data', 'data']);
  assert.equal(readFileSync(join(place, 'runs'), 'utf8'), '.\n');
  for (const { pool } of both) await pool.shutdown({ seed: SEED, graceMs: 60_000 });
  assert.deepEqual(readdirSync(join(place, `flockstep-${process.getuid?.()}`)), ['guard']);
});

test('a failed --setup is reported with its exit status and last lines of output', async (context) => {
  const setup = 'echo one >&2; echo no such image >&2; exit 4';
  const { deaths, ready } = await start(new Site(context), { setup });
  await waitUntil(() => deaths.length > 0, 'the failure');
  const [error] = deaths;
  assert.ok(isFlockstepError(error) && error.code === 'E_SETUP');
  assert.match(error.message, /exit status 4\); its last output was: one \/ no such image$/);
  assert.equal(ready.size, 0);
});

test('a running --setup script is terminated when its master shuts down', async (context) => {
  const { pool, deaths } = await start(new Site(context), { setup: 'sleep 600' });
  const { clean } = await pool.shutdown({ seed: SEED, graceMs: 60_000 });
  assert.deepEqual([clean, deaths], [true, []]);
});

test('a command that flockstep terminates counts as stopped, not failed, regardless of its exit status', async (context) => {
  const site = new Site(context);
  const { pool, run, results } = await start(site);
  const begun = join(site.place, 'begun');
  const running = run(`trap "exit 3" TERM; : >${begun}; while :; do sleep 0.05; done`);
  await waitUntil(() => existsSync(begun), 'the trap');
  pool.killAll();
  await running;
  assert.deepEqual([results[0]?.exitStatus, results[0]?.isStopped], [3, true]);
});

test("out-of-memory kills are detected from the cgroup's memory.events file", (context) => {
  const file = join(new Site(context).place, 'memory.events');
  const count = (kills: number): void => writeFileSync(file, `max 0\noom 1\noom_kill ${kills}\n`);
  count(3);
  const kills = new MemoryKills([join(file, 'none'), file]);
  assert.equal(kills.isRecent, false);
  count(4);
  assert.equal(kills.isRecent, true);
  assert.equal(kills.isRecent, true, 'two that were ended together are told of one by one');
});
