/**
 * The layout of the coordination directory. All modules build their paths here. An incarnation is
 * the random ID of one master process, and a register is the file in which that master publishes
 * its state.
 */
type SharedPath = string;

export const layout = {
  /** The file that identifies a directory as a coordination directory. */
  marker: 'flockstep.json',
  /** The empty file in a mark, a directory whose name records a fact (base/async/marks.ts). */
  keepFile: '.keep',
  /**
   * The job has a mark with this prefix for each optional format extension (capability) that a
   * release must support in order to read it.
   */
  requiresPrefix: 'requires.',
  /** The private salt for digests of environment variables (host/workers/command/variables.ts). */
  salt: 'salt',
  /** Holds a roster for each run, in which arriving masters announce themselves. */
  rosters: 'roster',
  roster: (run: string): SharedPath => `roster/${run}`,
  rosterRecord: (run: string, incarnation: string): SharedPath =>
    `roster/${run}/${incarnation}.json`,
  registers: 'registers',
  register: (incarnation: string): SharedPath => `registers/${incarnation}.json`,
  /**
   * The directory for a register's successive writes (frames), used when each is stored as a
   * separate file.
   */
  trail: (incarnation: string): SharedPath => `registers/${incarnation}.d`,
  trailFrame: (incarnation: string, sequence: number): SharedPath =>
    `registers/${incarnation}.d/${sequence}.json`,
  views: 'views',
  view: (view: number): SharedPath => `views/${view}.json`,
  /** Holds a record of the first failure in each view that was aborted. */
  aborts: 'aborts',
  abort: (view: number): SharedPath => `aborts/${view}.json`,
  payloads: 'payloads',
  /**
   * Data that is too large for a register. `root` is the incarnation of the master that writes the
   * file, usually the root master. It prevents the name from being reused after that master is
   * evicted.
   */
  payload: (root: string, digest: string): SharedPath => `payloads/${root}.${digest}.json`,
  /**
   * The log of user requests, such as `stop` and `pause` (runner/steering/log.ts). It is outside
   * `epochs/`, because a stop also applies to masters that have no epoch yet.
   */
  requests: 'requests',
  request: (position: number): SharedPath => `requests/${position}.json`,
  /** The stored state of each `flockstep submit` (jobs/batch/submission.ts). */
  submissions: 'submissions',
  submission: (number: number): SharedPath => `submissions/${number}`,
  /** A mark that keeps the number of a removed submission from being used again. */
  retiredSubmission: (number: number): SharedPath => `submissions/${number}.retired`,
  /**
   * The job's command line, for display (library/api/status/command-line.ts). `directory` is the
   * directory of an epoch or of a submission.
   */
  commandLine: (directory: SharedPath): SharedPath => `${directory}/command-line.json`,
  /**
   * Holds a file for each submitted pipeline step that reads this job's results
   * (jobs/batch/later-steps.ts).
   */
  laterSteps: 'submissions/later',
  /** What the ranks under one `flockstep.mpi` master are doing (schemas/mpi-ranks.json). */
  mpiRanks: (master: number): SharedPath => `mpi/${master}.json`,
  /** Temporary files that have not yet been linked to their final names. */
  temporary: 'tmp',
  epochs: 'epochs',
  /** Epochs that `gc --retire` has moved out of `epochs/`, until they are deleted. */
  retired: 'retired',
  retiredEpoch: (epoch: string): SharedPath => `retired/${epoch}`,
  /** The state root: the directory that holds all the state of one epoch. */
  state: (epoch: string): SharedPath => `epochs/${epoch}`,
  job: (epoch: string): SharedPath => `epochs/${epoch}/job.json`,
  /** An empty file that exists once all the job's marks have a `keepFile`. */
  marksKept: (epoch: string): SharedPath => `epochs/${epoch}/marks-kept`,
  /** The job's progress, as the root master of this view sees it. */
  overview: (epoch: string, view: number): SharedPath => `epochs/${epoch}/overview.${view}.json`,
  /**
   * The versions (revisions) of the job's command, called `rounds` on disk. See
   * runner/ledger/rules/revisions.ts.
   */
  revisions: (epoch: string): SharedPath => `epochs/${epoch}/rounds`,
  revision: (epoch: string, revision: number): SharedPath =>
    `epochs/${epoch}/rounds/${revision}.json`,
  /** Marks a revision whose rerun is over, so that later runs do not resume it. */
  revisionEnd: (epoch: string, revision: number): SharedPath =>
    `epochs/${epoch}/rounds/${revision}.ended`,
  /**
   * Prevents a warning from being repeated. If the `--rerun all` of this revision was abandoned,
   * some items still have their old results, and a later run warns that it keeps them. The marker
   * records how many results that warning reported. Another run warns only if it keeps more than
   * `count`.
   */
  revisionKept: (epoch: string, revision: number, count: number): SharedPath =>
    `epochs/${epoch}/rounds/${revision}.kept.${count}`,
  /** An empty file, which says that a changed program is an installed tool (installed-tools.ts). */
  toolMark: (epoch: string, revision: number, nameDigest: string): SharedPath =>
    `epochs/${epoch}/rounds/${revision}.tool.${nameDigest}`,
  /** What a command's patterns matched at its first run (runner/changes/first-matches.ts). */
  firstMatches: (epoch: string, commandDigest: string): SharedPath =>
    `epochs/${epoch}/rounds/matches.${commandDigest}.json`,
  /** Marks a rerun that `--only` restricts. */
  revisionScope: (epoch: string, revision: number, digest: string): SharedPath =>
    `epochs/${epoch}/rounds/${revision}.only.${digest}`,
  /**
   * A mark that tells a run to check each stored attempt for changed dependencies
   * (runner/changes/rerun-decisions.ts). A master creates it before an attempt records any of the
   * following:
   * - the state of the paths that its command names
   * - a program whose content differs from the one recorded in the revision
   * - a change to its input file while the command ran
   */
  dependenciesMark: (epoch: string): SharedPath => `epochs/${epoch}/rounds/versions`,
  /** An empty file that lets a run skip that check, unless `dependenciesMark` exists too. */
  noDependencies: (epoch: string): SharedPath => `epochs/${epoch}/rounds/no-versions`,
  /**
   * A mark whose name records a run's `--accept-exit`, time and memory limits
   * (runner/changes/limit-marks.ts).
   */
  limitsMark: (epoch: string, name: string): SharedPath => `epochs/${epoch}/rounds/limits.${name}`,
  /**
   * Holds markers that help to identify the latest version of an input that a program adds
   * repeatedly under one name. The ledger normally records when each version was added. If the job
   * already has the content, nothing is written to the ledger, so a marker records the time instead
   * (runner/ledger/selection/published-names.ts).
   */
  republished: (epoch: string): SharedPath => `epochs/${epoch}/republished`,
  /** Holds a mark for each selection, and a second one once all its inputs are listed. */
  selections: (epoch: string): SharedPath => `epochs/${epoch}/selections`,
  selection: (epoch: string, selection: number): SharedPath =>
    `epochs/${epoch}/selections/${selection}`,
  selectionListed: (epoch: string, selection: number): SharedPath =>
    `epochs/${epoch}/selections/${selection}.listed`,
  /** Marks a selection in which a master rejected an input. */
  selectionRefused: (epoch: string, selection: number): SharedPath =>
    `epochs/${epoch}/selections/${selection}.refused`,
  /** The order in which the inputs were listed in the most recent selections. */
  orders: (epoch: string): SharedPath => `epochs/${epoch}/orders`,
  /**
   * Records the lists and tables from which the inputs were read, so that edits to them can be
   * detected (host/inputs/stored-lists.ts).
   */
  inputLists: (epoch: string): SharedPath => `epochs/${epoch}/input-lists.json`,
  /**
   * A summary of the last long list of values, so that an unchanged list need not be scanned again
   * (host/inputs/last-list.ts).
   */
  lastList: (epoch: string): SharedPath => `epochs/${epoch}/last-list.json`,
  /** The list of items of each `add`. */
  additions: (epoch: string): SharedPath => `epochs/${epoch}/additions`,
  addition: (epoch: string, digest: string): SharedPath =>
    `epochs/${epoch}/additions/${digest}.json`,
  /** A cache of the sorted results of a large job (jobs/reader/results/stored-listing.ts). */
  listing: (epoch: string): SharedPath => `epochs/${epoch}/derived/listing`,
  /** An index of the stored files that each result refers to (jobs/store/content-index.ts). */
  contentIndex: (epoch: string): SharedPath => `epochs/${epoch}/derived/contents-2`,
  /**
   * Lists the results that a later step needs, but whose files `gc --files` has removed
   * (jobs/store/needed.ts).
   */
  neededResults: (epoch: string): SharedPath => `epochs/${epoch}/derived/needed`,
  /**
   * Protects reused results from `gc --replaced`. If a script goes back to an older version of a
   * Python function and uses its stored results, a mark named after that version is created here.
   */
  reusedVersions: (epoch: string): SharedPath => `epochs/${epoch}/reused`,
  reusedVersion: (epoch: string, version: string): SharedPath =>
    `epochs/${epoch}/reused/${version}`,
  /**
   * The list of files that the job wrote at one `--makes` path
   * (host/inputs/paths/output-records.ts).
   */
  declaredOutput: (epoch: string, key: string): SharedPath =>
    `epochs/${epoch}/made/${key.slice(0, 2)}/${key}.json`,
  /** Records the `--makes` paths at which the user's own files have been backed up. */
  savedPaths: (epoch: string): SharedPath => `epochs/${epoch}/made/saved`,
  /** Notes of the `--makes` paths next to which each item has permanent backups. */
  backedUpPaths: (epoch: string): SharedPath => `epochs/${epoch}/made/kept`,
  /** The records that list a pipeline step's upstream jobs (jobs/reader/step-record.ts). */
  steps: (epoch: string): SharedPath => `epochs/${epoch}/steps`,
  step: (epoch: string, selection: number): SharedPath => `epochs/${epoch}/steps/${selection}`,
  /** The version of each `--with` input that all masters use in this selection. */
  sharedVersions: (epoch: string, selection: number): SharedPath =>
    `epochs/${epoch}/steps/${selection}/with`,
  /**
   * Updated column values for done items that were not rerun, because only unused columns changed
   * (jobs/reader/corrected-values.ts).
   */
  correctedValues: (epoch: string, selection: number): SharedPath =>
    `epochs/${epoch}/steps/${selection}/corrected`,
  /** The records of the job's input directories and table columns. The highest number wins. */
  sources: (epoch: string): SharedPath => `epochs/${epoch}/sources`,
  sourcesRecord: (epoch: string, number: number): SharedPath =>
    `epochs/${epoch}/sources/${number}.json`,
  /**
   * Lock file names, relative to the state root. During a proof, one master holds each
   * `clusterLock`, while every master must still be able to acquire its own `freeLock`. The names
   * include the view number, because a stalled master from an earlier view may hold its lock
   * forever. For the proof that admits a joiner, `view` is a unique label derived from the view
   * number.
   */
  clusterLock: (view: number | string, file: number): string => `cluster.${view}.${file}.lock`,
  freeLock: (view: number | string, rank: number): string => `cluster.${view}.free-${rank}.lock`,
  /** A name that the masters race to create in one generation of a `--lock names` proof. */
  provedName: (view: number | string, generation: bigint, name: string): string =>
    `cluster.${view}.${generation}-${name}.lock`,
  evidences: (epoch: string): SharedPath => `epochs/${epoch}/evidence`,
  /**
   * The stored evidence of one lock proof. `name` includes the view number, because proof
   * generations restart at 0 in each view.
   */
  evidence: (epoch: string, name: string): SharedPath => `epochs/${epoch}/evidence/${name}`,
  /**
   * How long each client took to see the writes of a lock proof. There is one file per proof, with
   * the same name as its evidence record.
   */
  proofDelays: (epoch: string): SharedPath => `epochs/${epoch}/derived/delays`,
  /** Holds the random values that the masters write and read back during a lock proof. */
  litmus: (epoch: string): SharedPath => `epochs/${epoch}/litmus`,
  ledger: (epoch: string): SharedPath => `epochs/${epoch}/ledger`,
  shard: (epoch: string, shard: number): SharedPath => `epochs/${epoch}/ledger/${shard}`,
  /** A segment: a directory of consecutive ledger transactions. Its name is never reused. */
  segment: (epoch: string, shard: number, segment: string): SharedPath =>
    `epochs/${epoch}/ledger/${shard}/${segment}`,
  /** The name to which a segment is moved once a snapshot has replaced it, until it is deleted. */
  retiredSegment: (epoch: string, shard: number, segment: string): SharedPath =>
    `epochs/${epoch}/ledger/${shard}/retired-${segment}`,
  transaction: (
    epoch: string,
    place: { readonly shard: number; readonly segment: string },
    number: number,
  ): SharedPath => `epochs/${epoch}/ledger/${place.shard}/${place.segment}/${number}.json`,
  snapshot: (epoch: string, shard: number, number: number): SharedPath =>
    `epochs/${epoch}/ledger/${shard}/snapshot-${number}.jsonl`,
  /**
   * The deltas (incremental snapshots) of a shard, which are called `summaries` on disk. See
   * runner/ledger/shard/deltas.ts.
   */
  deltas: (epoch: string, shard: number): SharedPath =>
    `epochs/${epoch}/derived/summaries/${shard}`,
  /** A binary snapshot of a large shard. See runner/ledger/shard/images.ts. */
  image: (epoch: string, shard: number, number: number): SharedPath =>
    `epochs/${epoch}/derived/summaries/${shard}/${number}.checkpoint`,
  delta: (
    epoch: string,
    shard: number,
    { since, number }: { readonly since: number; readonly number: number },
  ): SharedPath => `epochs/${epoch}/derived/summaries/${shard}/${since}-${number}.jsonl`,
  /**
   * The completion records (called `endings` on disk), which give the exit status, time and host of
   * each item that finished in one ledger segment. They are saved here before the segment is
   * removed. The file is named after the segment's first transaction.
   */
  endings: (epoch: string, shard: number, first: number): SharedPath =>
    `epochs/${epoch}/ledger/${shard}/endings-${first}.json`,
  /** The coverage log of an exploration (runner/explore/log.ts). */
  coverage: (epoch: string): SharedPath => `epochs/${epoch}/coverage`,
  coverageSegment: (epoch: string, segment: number): SharedPath =>
    `epochs/${epoch}/coverage/${segment}`,
  locks: (epoch: string): SharedPath => `epochs/${epoch}/locks`,
  /**
   * A shard's lock file. The name includes the view number, because a stalled master from an
   * earlier view may hold its lock forever.
   */
  shardLock: (epoch: string, shard: number, view: number): SharedPath =>
    `epochs/${epoch}/locks/${shard}.${view}.lock`,
  logs: (epoch: string): SharedPath => `epochs/${epoch}/logs`,
  log: (epoch: string, incarnation: string): SharedPath =>
    `epochs/${epoch}/logs/${incarnation}.ndjson`,
  /** A master's notable events, for people to read. */
  notes: (epoch: string, incarnation: string): SharedPath =>
    `epochs/${epoch}/logs/${incarnation}.notes`,
  /**
   * A log of the file server outages that a master has observed. Most masters have no such file.
   */
  outageNotes: (epoch: string, incarnation: string): SharedPath =>
    `epochs/${epoch}/logs/${incarnation}.outages`,
  /** The files that coordinate the writers of `--print` and `--joblog`. */
  outputs: (epoch: string): SharedPath => `epochs/${epoch}/outputs`,
  outputMarker: (epoch: string, incarnation: string, flag: 'print' | 'joblog'): SharedPath =>
    `epochs/${epoch}/outputs/${incarnation}.${flag}`,
  joblogLock: (epoch: string, number: number): SharedPath =>
    `epochs/${epoch}/outputs/joblog.${number}.lock`,
  inputs: (epoch: string): SharedPath => `epochs/${epoch}/inputs`,
  input: (epoch: string, id: string): SharedPath =>
    `epochs/${epoch}/inputs/${id.slice(0, 2)}/${id}`,
  /** A stored input that keeps its file name, in a directory of its own. */
  namedInput: (epoch: string, id: string, name: { digest: string; leaf: string }): SharedPath =>
    `epochs/${epoch}/inputs/${id.slice(0, 2)}/${id}-${name.digest}/${name.leaf}`,
  /**
   * What each group member's program is doing, for `status`, `top` and `why`
   * (coordinator/group/state-file.ts).
   */
  memberStates: (epoch: string): SharedPath => `epochs/${epoch}/members`,
  memberState: (epoch: string, id: string, number: number): SharedPath =>
    `epochs/${epoch}/members/${id}.${number}.json`,
  /** The states stored by `iterate` (coordinator/group/iterate/records.ts). */
  iterations: (epoch: string): SharedPath => `epochs/${epoch}/iterations`,
  iteration: (epoch: string, key: string, number: number): SharedPath =>
    `epochs/${epoch}/iterations/${key}.${number}.json`,
  iterationValue: (epoch: string, key: string, file: string): SharedPath =>
    `epochs/${epoch}/iterations/${key}.${file}`,
  /** The programs that compute items and maps (coordinator/group/stored-programs.ts). */
  memberPrograms: (epoch: string): SharedPath => `epochs/${epoch}/programs`,
  memberProgram: (epoch: string, subject: string, number: number): SharedPath =>
    `epochs/${epoch}/programs/${subject}.${number}.json`,
  calls: (epoch: string): SharedPath => `epochs/${epoch}/calls`,
  /**
   * The journal in which an RPC endpoint records the calls that it serves, if that journal is
   * stored in the state root.
   */
  callJournal: (epoch: string, endpoint: string): SharedPath =>
    `epochs/${epoch}/call-journals/${endpoint}`,
  /** The outgoing calls of an endpoint: one journal per peer. */
  callOutboxes: (epoch: string, endpoint: string): SharedPath =>
    `epochs/${epoch}/call-outboxes/${endpoint}`,
  callOutbox: (epoch: string, endpoint: string, peer: string): SharedPath =>
    `epochs/${epoch}/call-outboxes/${endpoint}/${peer}`,
  /** The calls addressed to an endpoint: one directory per caller. */
  callsTo: (epoch: string, replier: string): SharedPath => `epochs/${epoch}/calls/${replier}`,
  mailbox: (epoch: string, replier: string, requester: string): SharedPath =>
    `epochs/${epoch}/calls/${replier}/${requester}`,
} as const;
