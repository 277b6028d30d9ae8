/**
 * Helpers for testing `flockstep why`: they start a job's masters individually, and query `why`
 * about them.
 */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { isWhy, type Why } from '../../src/base/records/generated/why.ts';
import { flockstep, waitUntil, type Fixture, type Running } from '../process/cli-helpers.ts';
import { command } from './command.ts';

export interface WhyJob {
  readonly masters?: number;
  /** How many of the masters are actually started. Defaults to all. */
  readonly started?: number;
  readonly more?: readonly string[];
  readonly command: readonly string[];
  /** Environment variables for each rank. */
  readonly environments?: readonly Record<string, string>[];
  /** The host name for each rank. Defaults to this host. */
  readonly hosts?: readonly string[];
}

const startedIn = new WeakMap<TestContext, Running[]>();

/** Defines a test, and kills the masters that it started before its directory is removed. */
export const staged = (what: string, body: (context: TestContext) => Promise<void>): void =>
  void test(what, async (context) => {
    startedIn.set(context, []);
    try {
      await body(context);
    } finally {
      const started = startedIn.get(context) ?? [];
      for (const { child } of started) child.kill('SIGKILL');
      await Promise.all(started.map(({ ended }) => ended));
    }
  });

export const dirOf = ({ path }: Fixture): string => join(path, 'dir');

export const startJob = (context: TestContext, fixture: Fixture, job: WhyJob): Running[] => {
  const { masters = 2, started = masters, more = [], environments = [], hosts = [] } = job;
  const running = Array.from({ length: started }, (_, rank) =>
    flockstep(
      context,
      [
        ...['master', '--create', '--size', `${masters}`, '--rank', `${rank}`, '--run-id', 'one'],
        ...['--input', fixture.input, '--output', fixture.output, '--dir', dirOf(fixture)],
        ...['--workers', '1', '--quiet', '--progress', 'none', ...more, '--', ...job.command],
      ],
      {
        environment: { ...environments[rank], WHO: `${rank}` },
        ...(hosts[rank] === undefined ? {} : { host: hosts[rank] }),
      },
    ),
  );
  startedIn.get(context)?.push(...running);
  return running;
};

/** Runs `why --json`, and returns its validated output. */
export const whyOf = async (
  context: TestContext,
  dir: string,
  environment?: Record<string, string>,
): Promise<Why> => {
  const words = ['why', dir, '--json'];
  const ended = await (environment === undefined
    ? command(words)
    : flockstep(context, words, { environment }).ended);
  assert.notEqual(ended.stdout, '', ended.stderr);
  const record: unknown = JSON.parse(ended.stdout);
  assert.ok(isWhy(record), ended.stdout);
  assert.equal(ended.status, record.exitCode);
  context.diagnostic(record.causes.map(({ cause, text }) => `${cause}: ${text}`).join(' | '));
  return record;
};

/**
 * Repeats `why` until it reports `cause` as the main cause. Returns its last answer, also on
 * timeout.
 */
export const whyOnce = async (context: TestContext, dir: string, cause: string): Promise<Why> => {
  const untilMs = performance.now() + 60_000;
  for (;;) {
    const record = await whyOf(context, dir);
    if (record.causes[0]?.cause === cause || performance.now() > untilMs) return record;
    await sleep(2_000);
  }
};

/**
 * A command that logs its master's rank, sleeps briefly and prints its input. On the root master,
 * it hangs.
 */
export const busy = ({ path }: Fixture): string[] => {
  const script = `who=$(printenv WHO); echo "begin $who" >>"${join(path, 'marks')}"; [ $who = 0 ] && sleep 3600; sleep 0.5; cat "$1"`;
  return ['sh', '-c', script, 'sh', '{}'];
};

/** Waits until both masters have started a command. */
export const areBoth = (fixture: Fixture): Promise<void> =>
  waitUntil(
    () => ['begin 0', 'begin 1'].every((mark) => fixture.executions().includes(mark)),
    'both masters to be at work',
  );

/** Waits until `count` commands have started. */
export const haveBegun = (fixture: Fixture, count: number): Promise<void> =>
  waitUntil(
    () => fixture.executions().filter((line) => line.startsWith('begin')).length >= count,
    `${count} commands to begin`,
  );

export const pidOf = ({ child }: Running): number => {
  assert.ok(child.pid !== undefined);
  return child.pid;
};

/** The lock files that masters use for ledger transactions. */
export const lockFilesIn = (dir: string): string[] =>
  readdirSync(join(dir, 'epochs')).flatMap((epoch) => {
    const locks = join(dir, 'epochs', epoch, 'locks');
    return readdirSync(locks).map((name) => join(locks, name));
  });
