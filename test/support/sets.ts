/**
 * Decides which test files run, and in what order. Each file belongs to one of two sets, `quick` or
 * `ci`. `npm test` runs `quick`. `.ci/run` also runs the part of `ci` that test/gate.ts lists, and
 * `.ci/run --all` runs both sets in full.
 */
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { GATE, OUTSIDE_GATE } from '../gate.ts';
import type { Tag } from './tags.ts';

type TestSet = 'quick' | 'ci';

const QUICK_FOLDERS = /^(unit|tidy)\//;

/** The files that are not in their directory's default set. CI runs the quick set without root. */
export const EXCEPTIONS: Readonly<Record<string, TestSet>> = {
  'calls/journal': 'quick',
  'calls/requester': 'quick',
  'model/masters': 'quick',
  'model/takeover': 'quick',
  'model/transcripts': 'quick',
  'process/frontends/cli': 'quick',
  'process/docs/demonstration': 'quick',
  'process/host/combined-sources': 'quick',
  'process/library/library': 'quick',
  'process/runner/item-cost': 'quick',
  'tidy/packages': 'ci',
  'unit/docs/examples': 'ci',
  'unit/jobs/grid-engine': 'ci',
  'unit/host/lock-kinds': 'ci',
  'unit/runner/quiescence-search': 'ci',
  'unit/base/shell-names': 'ci',
  'unit/base/shell-scripts': 'ci',
  'unit/host/slow-inputs': 'ci',
};

/** This file runs as dist/test/support/sets.js. */
const folder = fileURLToPath(new URL('../../../test', import.meta.url));
const SUFFIX = '.test.ts';

/** The names of all test files, in the form `unit/runner/lease`. */
export const testFiles = (): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(SUFFIX))
    .map((name) => name.slice(0, -SUFFIX.length))
    .toSorted();

const setOf = (file: string): TestSet =>
  EXCEPTIONS[file] ?? (QUICK_FOLDERS.test(file) ? 'quick' : 'ci');

/**
 * The files to run, each with the tags that select its tests. If a file has no tags, all its tests
 * run.
 */
export type Selection = ReadonlyMap<string, readonly Tag[]>;

/** Whether `path`, an entry in test/gate.ts, is this file or a directory that contains it. */
export const covers = (path: string, file: string): boolean =>
  path.endsWith('/') ? file.startsWith(path) && !OUTSIDE_GATE.includes(file) : file === path;

/** Selects test files. Each name is a set, `gate`, a path, or a substring of file names. */
export const select = (names: readonly string[]): Selection => {
  const fits = (name: string, file: string): boolean =>
    ['quick', 'ci', 'gate'].includes(name)
      ? setOf(file) === name
      : `${file}${SUFFIX}`.includes(name.replace(/^(\.\/)?test\//, ''));
  const selection = new Map<string, Tag[]>();
  for (const file of testFiles()) {
    const gate = names.includes('gate') && setOf(file) === 'ci' ? GATE : [];
    const entries = gate.filter(([path]) => covers(path, file));
    const tags = entries.flatMap(([, tag]) => tag ?? []);
    if (names.some((name) => fits(name, file)) || entries.some(([, tag]) => tag === undefined))
      selection.set(file, []);
    else if (tags.length > 0) selection.set(file, [...new Set(tags)]);
  }
  return selection;
};

/** The files that spend minutes waiting for a batch system, a file server or a timeout, longest first. */
export const WAITING: readonly string[] = [
  'soak/histories',
  'process/jobs/slurm-events',
  'process/docs/manual',
  'process/jobs/scenarios-slurm',
  'process/frontends/submit-steering',
  'released/resumed-jobs',
  'rig/rigs',
  'process/python/mpi-mpiexec',
  'process/python/mpi-ending',
  'fault/renewal-files',
  'fault/hung-calls',
  'fault/paused-mounts',
  'fault/error-outages',
  'fault/lost-mounts',
  'process/jobs/scenarios-grid-engine',
  'process/host/afl-campaign',
  'process/library/join',
  'rig/second-client',
  'fault/field-masters',
  'rig/large-group',
];

/**
 * Spreads the files in `WAITING` evenly among the simulations, which never wait and do not depend
 * on the machine's speed. If the waiting files ran together, the CPUs would be idle. All other
 * files come last.
 */
export const inStartingOrder = (files: readonly string[]): string[] => {
  const waiting = WAITING.filter((file) => files.includes(file));
  const simulations = files.filter((file) => file.startsWith('model/'));
  const share = Math.ceil(simulations.length / waiting.length);
  const mixed = waiting.flatMap((file, at) => [
    file,
    ...simulations.slice(at * share, (at + 1) * share),
  ]);
  return [...new Set([...mixed, ...files])];
};
