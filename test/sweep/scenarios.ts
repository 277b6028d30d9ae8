/** The commands that the sweep runs, each in a small project whose job is `job`. */

export interface Scenario {
  /** A shell script that prepares the project, without faults. */
  readonly setup: string;
  /** The shell command whose file calls fail. */
  readonly command: string;
  /** Its exit status without a fault. The default is 0. */
  readonly status?: number;
  /** Texts that its outcome must contain without a fault, which shows that the scenario works. */
  readonly shows: readonly string[];
  /** The content of a file of the user's, which some file must still have after any fault. */
  readonly precious?: string;
  /** A later edit, which must make the job outdated whatever the command has recorded. */
  readonly laterEdit?: string;
  /** Leaves out the coordination files of every run, which the first two scenarios cover. */
  readonly skipsCoordination?: true;
}

const INPUTS = 'mkdir in; echo alpha >in/p; echo beta >in/q';
const RUN = 'flockstep run --workers 1 --input in --output job';
const RERUN = `${RUN} --rerun changed`;
const BY_HAND = 'edited by hand\n';

/** The output is too long to be kept in the result's record. */
const STORE = `${RERUN} -- sh -ec 'cp {} {out}/v; cp {} {out}/$(cat {}); cat {}; seq 20000'`;
const REPLACED = `${INPUTS}; ${STORE}; flockstep results job --export final; echo omega >in/p; ${STORE}`;
const ONE_FAILED = `${INPUTS}; ${RUN} --max-attempts 1 -- sh -c 'cat {}; grep -q alpha {} || ! echo broken >&2' || true`;

const SCRIPT = `flockstep run --rerun changed --output job --export final -- sh tool.sh {} :::: list`;
const MAKES = `${RERUN} --makes 'res/{/}/v' -- sh -e tool.sh {} 'res/{/}'`;
/** Like many programs, it skips output that exists and ignores an error from close. */
const REDIRECT = `${RERUN} --makes 'res/{/}' -- sh -ec '[ -e res/{/} ] || echo $(cat {}) >res/{/}'`;
const COPY = `${RERUN} --makes 'res/{/}' -- cp {} 'res/{/}'`;
const CLEAN = `${RERUN} --clean --makes 'res/{/}' -- sh -ec 'mkdir -p res/{/}; cat {} >>res/{/}/v'`;
const TOUCHED = `${RUN} --makes 'res/{/}' -- sh -e tool.sh {} 'res/{/}'`;
const FIRST_STEP = `${RERUN.replace('job', 'first')} -- sh -ec 'cp {} {out}/v; cat {}'`;
const GATHER =
  'flockstep run --rerun changed --from first --gather --output job --export final -- ' +
  `sh -ec 'cd {}; cat */v >{out}/sum; cat */stdout'`;

/**
 * The script is outside the project, because Python's own reading of it is not under test. Its
 * function raises EOFError, so that an OSError from flockstep still shows as a stack trace.
 */
const EXECUTOR = `cat >../scale.py <<'END'
import errno, sys, flockstep
def scale(n):
    for _ in range(3):
        try:
            with open("factor") as file:
                return [int(file.read()) * n] * 40000
        except OSError as error:
            failure = error
    raise EOFError(f"read factor: {errno.errorcode[failure.errno]}")
try:
    with flockstep.Executor("job", workers=1, retry_failed=True) as pool:
        print([sum(values) for values in pool.map(scale, map(int, sys.argv[1:]))])
except (flockstep.FlockstepError, EOFError) as error:
    print(error, file=sys.stderr)
    sys.exit(69)
END`;

/** A table of results must fail after this edit, even if a fault hides the edited file. */
const outdatedAfter = (runAndEdit: string): Scenario => ({
  setup: `${INPUTS}; ${runAndEdit}`,
  command: 'flockstep results job --columns input,status --csv',
  status: 1,
  shows: ['p,done', 'q,done'],
});

export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  'first-run': {
    setup: 'mkdir -p in/sub; echo alpha >in/sub/p',
    command: `${RUN} --print -- sh -ec 'mkdir {out}/d; cp {} {out}/d/copy; cat {}; seq 20000'`,
    shows: ['alpha\n1\n', 'stored/sub/p/d/copy: alpha', '\n20000\n'],
  },
  'edited-script': {
    setup: `echo p >list; echo 'echo old $1' >tool.sh; ${SCRIPT}; echo 'echo newer $1' >tool.sh`,
    command: SCRIPT,
    shows: ['final/p/stdout: newer p'],
    laterEdit: `echo 'echo newest $1' >tool.sh`,
  },
  'first-makes': {
    setup: 'mkdir in; echo alpha >in/p',
    command: REDIRECT,
    shows: ['res/p: alpha'],
    laterEdit: 'rm res/p',
    skipsCoordination: true,
  },
  'edited-makes': {
    setup: `mkdir in; echo alpha >in/p; echo 'rm -rf $2; mkdir -p $2; cat $1 >$2/v' >tool.sh
      ${MAKES}; echo edited by hand >res/p/v; echo omega >in/p`,
    command: MAKES,
    shows: ['res/p/v: omega'],
    precious: BY_HAND,
    skipsCoordination: true,
  },
  'purged-makes': {
    setup: `${INPUTS}; ${COPY}; rm res/p; : >res/q`,
    command: COPY,
    shows: ['res/p: alpha', 'res/q: beta'],
    skipsCoordination: true,
  },
  clean: {
    setup: `mkdir in; echo alpha >in/p; ${CLEAN}; echo edited by hand >res/p/notes; echo omega >in/p`,
    command: CLEAN,
    shows: ['res/p/v: omega\n\n'],
    precious: BY_HAND,
    skipsCoordination: true,
  },
  touch: {
    setup: `mkdir in; echo alpha >in/p; echo 'cp $1 $2' >tool.sh; ${TOUCHED}
      echo edited by hand >res/p; echo '# A comment' >>tool.sh`,
    command: TOUCHED.replace('run', 'run --touch'),
    shows: ['res/p: edited by hand'],
    precious: BY_HAND,
    laterEdit: `echo '# Another' >>tool.sh`,
    skipsCoordination: true,
  },
  pipeline: {
    setup: `${INPUTS}; ${FIRST_STEP}; ${GATHER}; echo omega >in/p; ${FIRST_STEP}`,
    command: GATHER,
    shows: ['final/all/sum: omega\nbeta', 'final/all/stdout: omega\nbeta'],
    skipsCoordination: true,
  },
  executor: {
    setup: `${EXECUTOR}\necho 2 >factor; python ../scale.py 1; echo 30 >factor`,
    command: 'python ../scale.py 1 2',
    shows: ['[1200000, 2400000]'],
    laterEdit: 'echo 500 >factor',
    skipsCoordination: true,
  },
  print: {
    setup: REPLACED,
    command: 'flockstep results job --print',
    shows: ['omega\n1\n', '20000\nbeta\n'],
  },
  table: {
    setup: `${INPUTS}; echo 'cat $1' >tool.sh; ${RUN} -- sh tool.sh {}`,
    command: 'flockstep results job --columns input,status,exit --csv >table.csv',
    shows: ['p,done,0', 'q,done,0'],
  },
  'outdated-table': outdatedAfter(
    `echo 'cat $1' >tool.sh; ${RUN} -- sh tool.sh {}; echo 'tac $1' >tool.sh`,
  ),
  'edited-input': {
    ...outdatedAfter(`${RUN} -- cat {}; echo omega >in/p`),
    skipsCoordination: true,
  },
  'edited-data': {
    ...outdatedAfter(`mkdir ref; echo 1 >ref/v; ${RUN} -- grep -r . {} ref; echo 2 >ref/v`),
    skipsCoordination: true,
  },
  'edited-helper': {
    ...outdatedAfter(
      `echo '. ./lib.sh' >tool.sh; echo : >lib.sh; ${RUN} -- sh tool.sh {}; echo true >lib.sh`,
    ),
    skipsCoordination: true,
  },
  'lost-makes': {
    ...outdatedAfter(`${COPY}; rm res/p; : >res/q`),
    skipsCoordination: true,
  },
  'edited-list': {
    setup: 'echo p >list; flockstep run --output job -- echo {} :::: list; echo q >>list',
    command: 'flockstep results job --print',
    status: 1,
    shows: ['p\n'],
    skipsCoordination: true,
  },
  export: {
    setup: `${REPLACED}; echo edited by hand >final/p/v`,
    command: 'flockstep results job --export final',
    shows: ['final/p/v: omega', 'final/p/omega: omega', 'final/q/beta: beta'],
    precious: BY_HAND,
  },
  logs: {
    setup: ONE_FAILED,
    command: 'flockstep logs job --failed',
    shows: ['beta', 'broken'],
  },
  status: {
    setup: ONE_FAILED,
    command: 'flockstep status job',
    shows: ['1 failed'],
  },
  report: {
    setup: `${ONE_FAILED}; flockstep report job; chmod 600 report.html`,
    command: 'flockstep report job',
    shows: ['private report.html: ', 'exit status 1: broken'],
  },
  verify: {
    setup: `${INPUTS}; ${STORE}`,
    command: 'flockstep verify job --contents',
    shows: ['stored/p/v: alpha'],
  },
  // The last run leaves out q, whose result must stay. No grace period protects files this old.
  gc: {
    setup: `${REPLACED}; rm in/q; ${STORE}; find job -exec touch -h -d '2 days ago' {} +`,
    command: 'flockstep gc --yes --replaced job >&2',
    shows: ['stored/p/omega: omega', 'stored/q/beta: beta'],
  },
  // The inner command finds the lock held, whatever its own calls return. Without a deadline, the
  // outer one would wait through a lasting fault for half an hour.
  lock: {
    setup: 'flockstep lock shelf -- true',
    command: `flockstep lock --deadline 45 shelf -- sh -c 'flockstep lock --deadline 0 shelf -- touch overlap 2>/dev/null; echo held'`,
    shows: ['held'],
  },
};
