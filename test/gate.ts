/**
 * The gate: the tests that `.ci/run` runs after the quick set and the linters. `.ci/run --all` also runs
 * those that are not listed here.
 *
 * A new mechanism gets one test with real processes here. Its further variants stay outside, unless they
 * catch a bug that the rest of the gate misses.
 */
import { MUTANTS } from './mutants/catalogue.ts';

/** A folder with a final slash, a whole file, or the tests of a file whose titles match a pattern. */
type Entry = readonly [path: string, ...titles: RegExp[]];

const RULES_AND_SIMULATIONS: readonly Entry[] = [['unit/'], ['tidy/'], ['model/'], ['calls/']];

/** Released programs keep working, and stored jobs open. */
const RELEASES: readonly Entry[] = [['released/']];

/** The commands and programs of the manual do what it shows. */
const MANUAL: readonly Entry[] = [
  ['process/docs/tutorial'],
  ['process/docs/manual'],
  ['process/docs/how-to'],
  ['process/docs/locks'],
  ['process/docs/coming-from'],
  ['process/docs/launch-scripts'],
  ['process/docs/api-reference'],
  ['process/docs/python-reference'],
];

/** `npm run mutants` runs exactly these tests, so the gate catches every mutant that it catches. */
const NEEDED_BY_MUTANTS = MUTANTS.flatMap(({ tests, pattern }) =>
  tests.map((file): Entry => (pattern === undefined ? [file] : [file, pattern])),
);

/** Each mechanism once with real processes, unless the manual or the quick set runs it. */
const MECHANISMS: Readonly<Record<string, Entry>> = {
  // Outside systems
  "V8's code cache": [
    'process/host/code-cache',
    /run from the cache|damaged file|nearly full|later run|TMPDIR/,
  ],
  'a shared file system': ['rig/rigs', /^moosefs/],
  'a batch system': ['process/jobs/scenarios-slurm', /a plain job, which the site suspends/],
  'the installed wheel': ['process/pack/wheel', /^the wheel$/],
  'the installed tarball': ['process/pack/installed', /from a tarball, global/],
  'an exploration with AFL++': ['process/host/afl-campaign', /feed each other/],

  // The coordinator
  'the refusal of local locks': ['process/host/doctor-qualify', /local locks are refused/],
  'another kind of lock': ['fault/lock-kinds', /"local"}: --lock auto/, /finishes with names/],
  'the lock process': ['fault/lock-process', /killed while it holds a lock/],
  'a lock that breaks': ['fault/renewal-locks', /granted every try/],
  'a replaced lock file': ['fault/renewal-files', /replaced by a copy, within a generation/],
  'deaths, stalls and joins': ['process/runner/storm', /a steered storm/],
  'a partition': ['fault/partition-mounts', /joins again once it is healed/],
  'the guard': ['process/frontends/guard'],
  'a file call that hangs': ['fault/hung-calls'],
  'a paused server': ['fault/paused-mounts'],
  'the permit to run commands': ['process/host/run-permit'],
  'a master of another release': ['process/coordinator/another-release', /a master that meets/],
  'a group without a ledger': ['process/coordinator/without-ledger'],
  'a crash during a call': ['process/coordinator/calls', /killed before its reply/],

  // Programs
  'a receive with a count': ['process/library/agent', /with a count/],
  'members in TypeScript': ['process/library/join', /two members share inputs/],
  'preloads, fake timers and an extra member': ['process/library/program-surroundings'],
  'a Python member that closes during a call': ['process/python/python-leave'],
  'members in Python': [
    'process/python/python-group',
    /a death between two collectives/,
    /reads only/,
  ],
  'a program that computes': ['process/coordinator/group-endings', /computes beside/],
  iterate: ['process/python/python-group', /a computation fails, resumes/],
  'the ranks of flockstep.mpi': [
    'process/python/mpi',
    /keeps the semantics/,
    /tasks of a launcher/,
  ],
  'the start of a rank': ['process/python/mpi-start'],
  'the end of a run of ranks': [
    'process/python/mpi-ending',
    /to all|wrapper|in vain|no message stays/,
  ],
  'ranks beside those of Open MPI': ['process/python/mpi-mpiexec'],
  'mpiexec under Slurm': ['process/host/mpi-commands', /mpiexec of --env/],
  "an executor's own workers": ['process/python/mpi-executor', /starts its own/],
  'the checks of flockstep.mpi': [
    'process/python/mpi-check',
    /accepts|_ring|both sides|--env|warns once/,
  ],
  'tensors and error handlers': ['process/python/mpi-tensors-handlers', /in place|at_wait/],
  'grids and datatypes': ['process/python/mpi-interface'],
  'windows and files': ['process/python/mpi-windows-files'],
  'a kill while files are saved': ['process/runner/declared-paths', /a killed master had saved/],
  'a pickled state': ['process/python/python-executor', /checkpoints/],
  'the interface to jobs': ['process/library/job-interface', /the programs of the how-to/],
  'a delay of the fault shim': ['fault/shim-delay'],

  // The job runner
  'stop signals': ['process/frontends/cli-signals', /whole process group/, /INT twice/],
  'the worker host': ['process/host/workers-lifecycle', /killed by KILL/],
  'the start of a command': ['process/host/workers-starter', /a command meets the same/],
  'devices and --setup': ['process/jobs/resources', /set it up once/],
  'pinned processors': ['process/host/processors', /--pin stays within/],
  'memory limits and retries': ['process/runner/retries', /items that need 50 MB/],
  'declared paths': ['process/runner/declared-paths', /a mirror tree stays right/],
  '--touch': ['process/runner/touch', /corrected output/, /accepted script/, /is adopted/],
  '--only': ['process/runner/only'],
  'suggested commands': ['process/runner/remedies'],
  'paths that are not compared': ['process/runner/path-class-property'],
  'edited inputs and functions': ['process/jobs/edited-inputs'],
  'watched inputs': ['process/runner/watch', /new files become items/],
  'revoked leases': ['process/runner/leases', /a lease of a running job/],
  'a full disk': ['fault/run-no-space', /row 24/],
  'an unfit directory': ['process/host/bad-input-directory', /a missing coordination/],
  'the compaction of the ledger': ['process/runner/compaction'],
  'a killed gc': ['process/jobs/gc', /kill -9 in the middle/],

  // Readers
  '--print': ['process/display/outputs', /passes each output on whole/],
  'incomplete results': ['process/jobs/incomplete-results'],
  'logs --follow': ['process/jobs/logs-follow', /an item is followed/],
  inspect: ['process/frontends/inspect', /every file that a job leaves/],
  top: ['process/display/terminal-sizes', /draws a job and takes keys/],
  report: ['process/display/report', /a report is replaced/],
  completion: ['process/frontends/completion', /in bash/],
};

/** Further variants, each of which catches a plausible bug in its mechanism. */
const REGRESSIONS: readonly Entry[] = [
  ['fault/fs-probes', /lists a directory again/],
  ['fault/lock-kinds', /group without items/],
  ['process/coordinator/group-endings', /caught signals/],
  ['process/coordinator/hung-groups', /forgotten barrier/],
  ['process/display/onlookers', /stops early/],
  ['process/display/runtime-messages', /^Node/, /^status and the report/],
  ['process/display/status-line'],
  ['process/display/stored-output', /resumed run names/, /which output it lacks/, /accepted limit/],
  ['process/frontends/stop-scope'],
  ['process/frontends/submit', /dead node/, /their own ends still count/, /programs of the setup/],
  ['process/frontends/submit-steering', /added work is left/],
  ['process/frontends/unwritable-output', /job log that is cut/],
  ['process/frontends/wait-stalled'],
  ['process/jobs/serial-waits'],
  [
    'process/host/blocking-calls',
    /local type/,
    /no blocking call/,
    /later inputs/,
    /named file that is being recalled/,
    /thread pool/,
  ],
  [
    'process/host/code-cache',
    /truncated, renamed/,
    /others can read/,
    /another user/,
    /another bundle/,
  ],
  ['process/host/command-text', /odd names as text/, /names a file/],
  ['process/host/crash-examination', /behind a wrapper/],
  ['process/host/descendants', /threads: a cancelled command/],
  ['process/host/doctor', /asked to stop/],
  ['process/host/input-ways', /both ways/],
  ['process/host/large-inodes', /submit queues/],
  ['process/host/long-output', /the command removes/, /takes its space once/],
  ['process/host/mpi-commands', /under run and under mpirun/, /on Slurm/, /default binding/],
  ['process/host/path-class-property', /seed 3$/, /seed 0$/],
  [
    'process/host/workers-on-demand',
    /starts no worker host/,
    /started early/,
    /has no worker to wait for/,
  ],
  ['process/host/workers-output', /given back/],
  [
    'process/jobs/batch-systems',
    /only in a variable that its line names/,
    /delivers TERM first/,
    /HUP to a run/,
    /ALRM/,
    /grace and --masters/,
  ],
  ['process/jobs/corrected-columns', /a script of the step/, /output has changed/, /passes on/],
  ['process/jobs/edited-output'],
  ['process/jobs/export', /setgid/],
  ['process/jobs/loss-search', /deleted record/, /cut table/, /without an index/],
  ['process/jobs/pipeline', /cut standard output/, /refused input counts/],
  ['process/runner/unchanged-list'],
  ['process/jobs/pipeline-sources', /unchanged input files/, /prepared once/],
  ['process/jobs/slurm-warning', /preemption/],
  ['process/jobs/start-marks'],
  [
    'process/jobs/store',
    /lost for every reader/,
    /names a file that was changed/,
    /only they are remade/,
    /higher --max-output/,
    /new time/,
  ],
  ['process/jobs/verify-advice'],
  ['process/library/agent', /client of lines alone/],
  ['process/library/agent-programs', /torchrun of their command/],
  ['process/library/dry-run-counts'],
  ['process/library/map', /an earlier result/],
  ['process/library/member-threads', /sizes its own pool/, /join names/],
  ['process/python/mpi-ending', /to all/],
  ['process/python/mpi-executor', /shares the other ranks/],
  ['process/python/python-duplicate-names', /changed places/],
  [
    'process/python/python-executor',
    /initializer sets up|initializer_sets_up/,
    /PlainLoop/,
    /unchanged in an archive/,
    /named once/,
    /stored once/,
    /classes of one name/,
  ],
  ['process/python/python-group', /released single file/],
  ['process/python/python-resume', /reads the ledger once/, /with nodes/],
  [
    'process/runner/changed-files',
    /an edited program of the setup/,
    /without running the setup/,
    /side by side/,
  ],
  ['process/runner/declared-paths', /declared later/, /its earlier item is missing/],
  ['process/runner/delay', /two masters/],
  ['process/runner/explore-command', /after a second signal/, /rewrites its input/],
  ['process/runner/passed-groups'],
  ['process/runner/selection', /failure counts only while/],
  ['process/runner/steering', /every command on a live job/],
];

export const GATE: readonly Entry[] = [
  ...RULES_AND_SIMULATIONS,
  ...RELEASES,
  ...MANUAL,
  ...NEEDED_BY_MUTANTS,
  ...Object.values(MECHANISMS),
  ...REGRESSIONS,
];

/** The files that the gate leaves out of the folders above. */
export const OUTSIDE_GATE: readonly string[] = [
  // These test a harness, not the product.
  'calls/mutants',
  'calls/mutants-store',
  'model/storm-mutants',
  // `calls/pure` and `calls/folder` run the same table without processes.
  'calls/processes',
];
