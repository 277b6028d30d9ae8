/**
 * Performs complete runs with real masters, either under the fault shim (a preloaded library that
 * injects errors) or with a separate mount for each master.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { allEnded } from '../process/bad-input-helpers.ts';
import { flockstep, type Ended, type Fixture, type Running } from '../process/cli-helpers.ts';

export interface RunWords {
  readonly masters?: number;
  /**
   * For each rank, the parent of `dir` and `out`, if the masters reach it by different paths.
   * Defaults to the fixture's directory.
   */
  readonly places?: readonly string[];
  readonly environment?: Record<string, string>;
  /** Environment variables for each rank, in addition to `environment`. */
  readonly environments?: readonly Record<string, string>[];
  readonly more?: readonly string[];
  readonly command?: readonly string[];
}

/** Long enough for masters that are slowed down by faults on a busy machine. */
const LONG_TIMEOUTS = ['--member-ttl', '60', '--cluster-timeout', '60', '--timeout', '60'];

/** Starts the masters of one run and does not wait. */
export const startRun = (
  context: TestContext,
  fixture: Fixture,
  words: RunWords = {},
): Running[] => {
  const { masters = 2, places = [], environment = {} } = words;
  return Array.from({ length: masters }, (_, rank) => {
    const place = places[rank] ?? fixture.path;
    return flockstep(
      context,
      [
        ...['master', '--size', `${masters}`, '--rank', `${rank}`, '--run-id', 'one'],
        ...['--input', fixture.input, '--output', join(place, 'out'), '--dir', join(place, 'dir')],
        ...['--workers', '1', '--quiet', '--json', ...LONG_TIMEOUTS, ...(words.more ?? [])],
        ...['--', ...(words.command ?? [fixture.quick, '{}'])],
      ],
      { environment: { ...environment, ...words.environments?.[rank] } },
    );
  });
};

/**
 * Creates the directories, runs the masters to completion, and returns their outcomes by rank. Rank
 * 0 prints the report.
 */
export const runToEnd = (
  context: TestContext,
  fixture: Fixture,
  words: RunWords = {},
): Promise<Ended[]> => {
  const place = words.places?.[0] ?? fixture.path;
  for (const name of ['dir', 'out']) mkdirSync(join(place, name), { recursive: true, mode: 0o700 });
  return allEnded(startRun(context, fixture, words));
};
