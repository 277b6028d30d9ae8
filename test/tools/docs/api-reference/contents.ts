/** The order of the TypeScript reference. Every export that is not internal must be listed here. */

export interface Section {
  readonly title: string;
  readonly introduction?: string;
  /** Exports, and the methods that get a heading. Other members are listed under their type. */
  readonly names: readonly string[];
}

export interface Page {
  readonly file: string;
  readonly title: string;
  readonly introduction: string;
  readonly sections: readonly Section[];
}

/**
 * Types shown with their doc comment but no definition, because programs only pass them along or
 * their fields are documented elsewhere.
 */
export const WITHOUT_DEFINITION = new Set([
  'ArgumentsOf',
  'ResultOf',
  'ClusterEvent',
  'ErrorCode',
  'JobStatus',
  'MasterPorts',
  'Procedure',
  'ProcedureSpec',
  'Procedures',
  'Qualification',
  'Report',
]);

const GROUP: Page = {
  file: 'api-group.md',
  title: 'TypeScript API: `flockstep/group`',
  introduction: `This module makes a program a member of a [group](groups.md). It loads faster than
[\`flockstep\`](api-jobs.md), which exports the same objects too. In the examples, \`cluster\` is the result
of \`join\`, and \`world\` is the result of \`cluster.communicator()\`.`,
  sections: [
    {
      title: 'Joining and leaving',
      names: ['join', 'JoinOptions', 'Cluster', 'Cluster.leave', 'ClusterEnd'],
    },
    {
      title: 'Collectives',
      introduction:
        'All members must call the same [collectives](groups.md#collectives) in the same order.',
      names: [
        'Cluster.allreduce',
        'Cluster.barrier',
        'Cluster.broadcast',
        'Cluster.scatter',
        'Cluster.gather',
        'Cluster.exchange',
        'WaitOptions',
        'Cluster.recover',
        'Recovery',
      ],
    },
    {
      title: 'Messages',
      names: [
        'Cluster.communicator',
        'Communicator',
        'Communicator.send',
        'Communicator.receive',
        'Communicator.probe',
        'MessageFilter',
        'ReceivedMessage',
      ],
    },
    { title: 'Locks', names: ['Cluster.withLock', 'HeldLock'] },
    {
      title: 'Computations that resume',
      names: [
        'Cluster.map',
        'MapOptions',
        'MapError',
        'Cluster.iterate',
        'IterateOptions',
        'Step',
        'RoundPlace',
        'IterationError',
      ],
    },
    {
      title: 'Items',
      names: [
        'Cluster.work',
        'Cluster.claim',
        'Item',
        'Item.complete',
        'CompletionOptions',
        'Item.fail',
        'Item.release',
        'Cluster.publish',
        'NewInput',
        'Cluster.hold',
        'Cluster.stop',
      ],
    },
    {
      title: 'Calls',
      names: [
        'Cluster.call',
        'Procedures',
        'ServedProcedure',
        'JournalProcedure',
        'MarkedProcedure',
        'Decision',
        'PersistentCall',
        'ArgumentsOf',
        'ResultOf',
      ],
    },
    { title: 'Arrays', names: ['NdArray', 'ElementType', 'NumericArray'] },
    {
      title: 'Handling errors',
      names: [
        'FlockstepError',
        'isFlockstepError',
        'FailureReason',
        'ErrorCode',
        'ERRORS',
        'ErrorEntry',
      ],
    },
    {
      title: 'Events and other types',
      names: ['Cluster.onEvent', 'ClusterEvent', 'MemberOptions', 'LockOption'],
    },
  ],
};

const JOBS: Page = {
  file: 'api-jobs.md',
  title: 'TypeScript API: `flockstep`',
  introduction: `This module works on the same jobs as the command line, and by the same rules. It also exports
all of [\`flockstep/group\`](api-group.md). A function that fails rejects with a
[\`FlockstepError\`](api-group.md#flocksteperror), or with the reason of its abort signal. In the examples,
\`job\` is the result of \`submit\` or \`openJob\`.`,
  sections: [
    {
      title: 'Submitting and opening a job',
      names: ['submit', 'SubmitOptions', 'openJob', 'OpenJobOptions'],
    },
    {
      title: 'Following a job',
      names: [
        'Job',
        'Job.follow',
        'FollowOptions',
        'Job.wait',
        'JobEnd',
        'Job.status',
        'JobStatus',
      ],
    },
    {
      title: 'Steering a job',
      names: [
        'Job.add',
        'JobInputs',
        'Job.cancel',
        'Job.pause',
        'Job.resume',
        'Job.stop',
        'RequestOutcome',
      ],
    },
    {
      title: 'Reading results',
      names: ['readResults', 'ResultsOptions', 'ItemResult', 'EndedResult', 'ResultField'],
    },
    {
      title: 'Running a master',
      names: [
        'runMaster',
        'openHost',
        'HostOptions',
        'MasterOptions',
        'MasterControl',
        'MasterOutcome',
        'RunSummary',
        'MasterPorts',
      ],
    },
    {
      title: 'Making and serving calls',
      names: [
        'CallOptions',
        'CallResult',
        'defineProcedure',
        'ProcedureSpec',
        'ProcedureOutcome',
        'Procedure',
        'CallsControl',
        'Calls',
        'CallOutboxControl',
        'ResumedCallTold',
      ],
    },
    {
      title: 'Reports and events',
      introduction: 'The fields of a report are in [its schema](../../schemas/report.json).',
      names: [
        'isReport',
        'Report',
        'Log',
        'silentLog',
        'MasterCounters',
        'RenewalCounters',
        'CallCounters',
        'Settlement',
        'MasterEvent',
      ],
    },
    {
      title: 'Proving the lock',
      names: [
        'runQualification',
        'openQualificationHost',
        'QualificationOptions',
        'QualificationHostOptions',
        'QualificationOutcome',
        'Qualification',
        'LockKind',
      ],
    },
  ],
};

const LOCK: Page = {
  file: 'api-lock.md',
  title: 'TypeScript API: `flockstep/lock`',
  introduction: `This module takes a [lock on a path](../how-to/locks.md). It also exports
[\`HeldLock\`](api-group.md#heldlock) and the names for [handling errors](api-group.md#handling-errors). It has its own
copy of \`FlockstepError\`, so test errors with \`isFlockstepError\`.`,
  sections: [{ title: 'Taking a lock', names: ['withLock', 'LockOptions'] }],
};

export const PAGES = [GROUP, JOBS, LOCK];
