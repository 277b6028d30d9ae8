/**
 * Defines the gate: the tests that `.ci/run` runs after the quick set (`npm test`) and the linters.
 * `.ci/run --all` also runs the tests that are not listed here.
 *
 * For each new mechanism, add one test with real processes. Leave out its other variants, unless
 * they catch a bug that the rest of the gate misses.
 */
import { MUTANTS } from './mutants/catalogue.ts';
import type { Tag } from './support/tags.ts';

/** A directory with a trailing slash, a whole file, or only the tests of a file that have a tag. */
type Entry = readonly [path: string, tag?: Tag];

const RULES_AND_SIMULATIONS: readonly Entry[] = [['unit/'], ['tidy/'], ['model/'], ['calls/']];

/**
 * Checks that programs written for earlier releases still work, and that their stored jobs still
 * open.
 */
const RELEASES: readonly Entry[] = [['released/']];

/** Checks that the commands and programs in the manual behave as documented. */
const MANUAL: readonly Entry[] = [
  ['process/docs/tutorial'],
  ['process/docs/manual'],
  ['process/docs/how-to'],
  ['process/docs/ordinary-work'],
  ['process/docs/locks'],
  ['process/docs/coming-from'],
  ['process/docs/launch-scripts'],
  ['process/docs/contributing'],
  ['process/docs/api-reference'],
  ['process/docs/python-reference'],
];

/**
 * The tests that `npm run mutants` runs. Including them ensures that the gate catches the same
 * deliberate bugs.
 */
const NEEDED_BY_MUTANTS = MUTANTS.flatMap(({ tests, tag }) =>
  tests.map((file): Entry => (tag === undefined ? [file] : [file, tag])),
);

/**
 * One test with real processes for each mechanism that the manual's tests and the quick set do not
 * cover.
 */
const MECHANISMS: Readonly<Record<string, Entry>> = {
  // External systems
  "V8's code cache": ['process/host/code-cache', '@gate'],
  'a shared file system': ['rig/rigs', '@gate'],
  'a batch system': ['process/jobs/scenarios-slurm', '@gate'],
  'the installed wheel': ['process/pack/wheel', '@gate'],
  'the installed tarball': ['process/pack/installed', '@gate'],
  'an exploration with AFL++': ['process/host/afl-campaign', '@gate'],
  'a rebuilt target': ['process/host/harnesses', '@gate'],

  // The coordinator
  'the refusal of local locks': ['process/host/doctor-qualify', '@gate'],
  'another kind of lock': ['fault/lock-kinds', '@gate'],
  'the lock process': ['fault/lock-process', '@gate'],
  'the lock on a path': ['process/host/path-lock', '@gate'],
  'a command under a lock': ['process/frontends/lock', '@gate'],
  'the lock in JavaScript': ['process/library/with-lock', '@gate'],
  'a lock that breaks': ['fault/renewal-locks', '@gate'],
  'a replaced lock file': ['fault/renewal-files', '@gate'],
  'deaths, stalls and joins': ['process/runner/storm', '@gate'],
  'a wait for a silent master': ['process/display/awaited-master', '@gate'],
  'random histories with real processes': ['soak/histories'],
  'the guard': ['process/frontends/guard'],
  'a failure of any file call': ['sweep/sample'],
  'a file whose state is unknown': ['fault/unknown-files'],
  'a file call that hangs': ['fault/hung-calls'],
  'a paused server': ['fault/paused-mounts'],
  'a file system that answers with errors': ['fault/error-outages'],
  'a mount that is lost': ['fault/lost-mounts'],
  'the permit to run commands': ['process/host/run-permit'],
  'a master of another release': ['process/coordinator/another-release', '@gate'],
  'a group without a ledger': ['process/coordinator/without-ledger'],
  'a crash during a call': ['process/coordinator/calls', '@gate'],

  // Programs
  'a receive with a count': ['process/library/agent', '@gate'],
  'members in TypeScript': ['process/library/join', '@gate'],
  'preloads, fake timers and an extra member': ['process/library/program-surroundings'],
  'a Python member that closes during a call': ['process/python/python-leave'],
  'members in Python': ['process/python/python-group', '@gate'],
  'a program that computes': ['process/coordinator/group-endings', '@gate'],
  iterate: ['process/python/python-group', '@gate'],
  'the ranks of flockstep.mpi': ['process/python/mpi', '@gate'],
  'the start of a rank': ['process/python/mpi-start'],
  'the end of a run of ranks': ['process/python/mpi-ending', '@gate'],
  'ranks beside those of Open MPI': ['process/python/mpi-mpiexec'],
  'mpiexec under Slurm': ['process/host/mpi-commands', '@gate'],
  "an executor's own workers": ['process/python/mpi-executor', '@gate'],
  'the checks of flockstep.mpi': ['process/python/mpi-check', '@gate'],
  'tensors and error handlers': ['process/python/mpi-tensors-handlers', '@gate'],
  'spawned ranks and intercommunicators': ['process/python/mpi-spawn', '@gate'],
  'grids and datatypes': ['process/python/mpi-interface'],
  'windows and files': ['process/python/mpi-windows-files'],
  'a kill while files are saved': ['process/runner/declared-paths', '@gate'],
  'a pickled state': ['process/python/python-executor', '@gate'],
  'the interface to jobs': ['process/library/job-interface', '@gate'],
  'a delay of the fault shim': ['fault/shim-delay'],

  // The job runner
  'stop signals': ['process/frontends/cli-signals', '@gate'],
  'the worker host': ['process/host/workers-lifecycle', '@gate'],
  'the start of a command': ['process/host/workers-starter', '@gate'],
  'devices and --setup': ['process/jobs/resources', '@gate'],
  'pinned processors': ['process/host/processors', '@gate'],
  'memory limits and retries': ['process/runner/retries', '@gate'],
  'declared paths': ['process/runner/declared-paths', '@gate'],
  'secrets and a second user': ['process/jobs/secrets', '@gate'],
  '--touch': ['process/runner/touch', '@gate'],
  '--only': ['process/runner/only'],
  'the verdict on outdated results': ['process/runner/verdict'],
  'random histories of edits': ['process/runner/edit-histories'],
  'suggested commands': ['process/runner/remedies'],
  'helpers, wildcards, prefixes and variables': ['process/runner/changed-files', '@gate'],
  'paths that are not compared': ['process/runner/path-class-property'],
  'recorded paths that may not be read': ['process/runner/denied-paths'],
  'a job without its empty directories': ['process/runner/empty-directories', '@gate'],
  'edited inputs and functions': ['process/jobs/edited-inputs'],
  'watched inputs': ['process/runner/watch', '@gate'],
  'revoked leases': ['process/runner/leases', '@gate'],
  'a full disk': ['fault/run-no-space', '@gate'],
  'an unfit directory': ['process/host/bad-input-directory', '@gate'],
  'the compaction of the ledger': ['process/runner/compaction'],
  'a killed gc': ['process/jobs/gc', '@gate'],

  // Commands that read a job
  '--print': ['process/display/outputs', '@gate'],
  'incomplete results': ['process/jobs/incomplete-results'],
  'logs --follow': ['process/jobs/logs-follow', '@gate'],
  inspect: ['process/frontends/inspect', '@gate'],
  top: ['process/display/terminal-sizes', '@gate'],
  report: ['process/display/report', '@gate'],
  'outdated results in the report': ['process/display/report-states', '@gate'],
  completion: ['process/frontends/completion', '@gate'],
};

/** Further files with variants that catch a plausible bug in a mechanism. */
const REGRESSIONS: readonly Entry[] = [
  ['fault/fs-probes', '@gate'],
  ['process/coordinator/hung-groups', '@gate'],
  ['process/display/onlookers', '@gate'],
  ['process/display/runtime-messages', '@gate'],
  ['process/display/status-line'],
  ['process/display/stored-output', '@gate'],
  ['process/frontends/stop-scope'],
  ['process/frontends/submit', '@gate'],
  ['process/frontends/submit-steering', '@gate'],
  ['process/frontends/unwritable-output', '@gate'],
  ['process/frontends/wait-stalled'],
  ['process/jobs/serial-waits'],
  ['process/host/blocking-calls', '@gate'],
  ['process/host/command-text', '@gate'],
  ['process/host/crash-examination', '@gate'],
  ['process/host/descendants', '@gate'],
  ['process/host/doctor', '@gate'],
  ['process/host/input-ways', '@gate'],
  ['process/host/large-inodes', '@gate'],
  ['process/host/long-output', '@gate'],
  ['process/host/path-class-property', '@gate'],
  ['process/host/workers-on-demand', '@gate'],
  ['process/host/workers-output', '@gate'],
  ['process/jobs/batch-systems', '@gate'],
  ['process/jobs/corrected-columns', '@gate'],
  ['process/jobs/edited-output'],
  ['process/jobs/export', '@gate'],
  ['process/jobs/loss-search', '@gate'],
  ['process/jobs/pipeline', '@gate'],
  ['process/runner/unchanged-list'],
  ['process/jobs/pipeline-sources', '@gate'],
  ['process/jobs/whole-pipeline', '@gate'],
  ['process/jobs/slurm-warning', '@gate'],
  ['process/jobs/start-marks'],
  ['process/jobs/store', '@gate'],
  ['process/jobs/verify-advice'],
  ['process/library/agent-programs', '@gate'],
  ['process/library/dry-run-counts'],
  ['process/library/map', '@gate'],
  ['process/library/member-threads', '@gate'],
  ['process/python/python-duplicate-names', '@gate'],
  ['process/python/python-resume', '@gate'],
  ['process/runner/delay', '@gate'],
  ['process/runner/explore-command', '@gate'],
  ['process/runner/lost-pipe'],
  ['process/runner/passed-groups'],
  ['process/runner/selection', '@gate'],
  ['process/runner/steering', '@gate'],
];

export const GATE: readonly Entry[] = [
  ...RULES_AND_SIMULATIONS,
  ...RELEASES,
  ...MANUAL,
  ...NEEDED_BY_MUTANTS,
  ...Object.values(MECHANISMS),
  ...REGRESSIONS,
];

/** Files in the directories above that are excluded from the gate. */
export const OUTSIDE_GATE: readonly string[] = [
  // These test a harness, not the product.
  'calls/mutants',
  'calls/mutants-store',
  'model/storm-mutants',
  // `calls/pure` and `calls/folder` run the same conformance tests without child processes.
  'calls/processes',
];
