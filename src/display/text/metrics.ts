/** Renders a job's progress and this process's counters in the Prometheus text format. */
import type { MasterMessage } from '../../base/records/generated/master-message.ts';
import type { JobProgress } from '../../jobs/reader/state.ts';
import { bugCountOf, formatBugTitle } from './campaign.ts';

/**
 * A master's statistics. `masters`, `pending`, `running`, `done` and `failed` describe the whole
 * job. `workers`, `busy` (commands running), `failures` (failed attempts) and `commandMs` describe
 * only this master. `provedAt` is the time of the last successful lock proof in Unix milliseconds,
 * or 0.
 */
export type Figures = Omit<Extract<MasterMessage, { kind: 'figures' }>, 'schema' | 'kind'>;

export const NO_FIGURES: Figures = {
  rank: 0,
  masters: 0,
  pending: 0,
  running: 0,
  done: 0,
  failed: 0,
  workers: 0,
  busy: 0,
  failures: 0,
  commandMs: 0,
  provedAt: 0,
};

export interface MetricsFacts extends JobProgress {
  /** Labels that distinguish the metrics of different runs on the same host. */
  readonly labels: Readonly<Record<string, string>>;
  /** Statistics that are available only within this process. */
  readonly figures: Pick<
    Figures,
    'masters' | 'workers' | 'busy' | 'failures' | 'commandMs' | 'renewals' | 'calls'
  >;
  /** Null if the lock has not been proved. */
  readonly proofAgeSeconds: number | null;
  /** Null while the job runs. */
  readonly exitStatus: number | null;
}

const escapeLabelValue = (value: string): string =>
  value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');

const labelText = (labels: Readonly<Record<string, string>>): string =>
  Object.entries(labels)
    .map(([name, value]) => `${name}="${escapeLabelValue(value)}"`)
    .join(',');

interface Metric {
  /**
   * Following Prometheus convention, the name ends in `_total` if and only if the metric is a
   * counter.
   */
  readonly name: string;
  readonly help: string;
  /** Either one sample, or one per value of an additional label. */
  readonly samples: readonly {
    readonly value: number;
    readonly labels?: Readonly<Record<string, string>>;
  }[];
}

/** A single sample, or none if the value is null, which omits the metric. */
const singleSample = (value: number | null): Metric['samples'] =>
  value === null ? [] : [{ value }];

const samplesByLabel = (
  label: string,
  values: Readonly<Record<string, number>>,
): Metric['samples'] =>
  Object.entries(values).map(([name, value]) => ({ value, labels: { [label]: name } }));

const metricsOf = (facts: MetricsFacts): readonly Metric[] => {
  const { figures, recent, proofAgeSeconds, exitStatus } = facts;
  const { pending, leased, done, committing, failed } = facts.items;
  const items = { pending, running: leased, done: done + committing, failed };
  // Omit the item counts if they are all zero, unless the job has ended successfully. The master
  // may not have read the ledger, in which case the zeros would be wrong.
  const areKnown = exitStatus === 0 || Object.values(items).some((count) => count > 0);
  return [
    {
      name: 'flockstep_items',
      help: 'Number of items in the whole job, by state.',
      samples: areKnown ? samplesByLabel('state', items) : [],
    },
    {
      name: 'flockstep_items_ended_per_second',
      help: 'Items finished per second across the whole job, averaged over the last minute.',
      samples: singleSample(
        recent === null || recent.ms === 0 ? null : (1000 * recent.ended) / recent.ms,
      ),
    },
    {
      name: 'flockstep_masters',
      help: 'Masters working on the job.',
      samples: singleSample(figures.masters),
    },
    {
      name: 'flockstep_workers',
      help: 'Commands that this process can run at once.',
      samples: singleSample(figures.workers),
    },
    {
      name: 'flockstep_workers_busy',
      help: 'Commands that this process is running.',
      samples: singleSample(figures.busy),
    },
    {
      name: 'flockstep_command_failures_total',
      help: 'Number of failed command attempts in this process. Each retry counts separately.',
      samples: singleSample(figures.failures),
    },
    {
      name: 'flockstep_command_seconds_total',
      help: 'Run time of the commands started by this process.',
      samples: singleSample(figures.commandMs / 1000),
    },
    {
      name: 'flockstep_proof_age_seconds',
      help: 'Time since the last successful lock proof. A failed proof does not reset it.',
      samples: singleSample(proofAgeSeconds),
    },
    {
      name: 'flockstep_ended',
      help: '1 once this process has stopped working on the job, for any reason; otherwise 0.',
      samples: singleSample(exitStatus === null ? 0 : 1),
    },
    {
      name: 'flockstep_exit_status',
      help: 'Exit status of this process, once it has finished its part of the job.',
      samples: singleSample(exitStatus),
    },
  ];
};

const roundToMilliseconds = (seconds: number): number => Math.round(seconds * 1000) / 1000;

const renewalMetrics = ({ figures: { renewals } }: MetricsFacts): readonly Metric[] => {
  if (renewals === undefined) return [];
  const { generation, attempts, successes, failures, lastFailure } = renewals;
  return [
    {
      name: 'flockstep_proof_generation',
      help:
        'Sequence number of the most recent lock proof, passed or failed. ' +
        'Restarts from 0 in each new view, such as when a master joins or leaves.',
      samples: singleSample(generation),
    },
    {
      name: 'flockstep_renewal_attempts_total',
      help: 'Completed renewals of the lock proof, successful or not.',
      samples: singleSample(attempts),
    },
    {
      name: 'flockstep_renewal_successes_total',
      help: 'Number of successful lock proof renewals.',
      samples: singleSample(successes),
    },
    {
      name: 'flockstep_renewal_failures_total',
      help: 'Number of lock proof renewals that failed or timed out.',
      samples: singleSample(failures),
    },
    {
      name: 'flockstep_renewal_seconds_total',
      help: 'Total time spent renewing the lock proof.',
      samples: singleSample(roundToMilliseconds(renewals.totalSeconds)),
    },
    {
      name: 'flockstep_renewal_last_duration_seconds',
      help: 'Duration of the last lock proof renewal.',
      samples: singleSample(
        renewals.lastSeconds === 0 ? null : roundToMilliseconds(renewals.lastSeconds),
      ),
    },
    {
      name: 'flockstep_renewal_last_failure_info',
      help: 'The cause of the last failed lock proof renewal.',
      samples: lastFailure === '' ? [] : [{ value: 1, labels: { cause: lastFailure } }],
    },
  ];
};

const callMetrics = ({ figures: { calls } }: MetricsFacts): readonly Metric[] => {
  if (calls === undefined) return [];
  return [
    {
      name: 'flockstep_calls_resent_total',
      help: 'Number of times that this process resent a remote call because no reply arrived.',
      samples: singleSample(calls.resent),
    },
    {
      name: 'flockstep_replies_from_cache_total',
      help: 'Number of times that this process resent a cached reply to a remote call.',
      samples: singleSample(calls.replayed),
    },
    {
      name: 'flockstep_reply_cache_bytes',
      help: 'Size of the replies that this process has cached.',
      samples: singleSample(calls.cachedBytes),
    },
    {
      name: 'flockstep_reply_cache_max_bytes',
      help: 'Maximum possible size of the cache of replies to remote calls.',
      samples: singleSample(calls.cachedBytesMax),
    },
  ];
};

const campaignMetrics = ({ campaign, exitStatus }: MetricsFacts): readonly Metric[] => {
  if (campaign === undefined) return [];
  const { edges, kept, discarded, imported, crashes, hangs, secondsSinceNewEdge } = campaign;
  // Omit the time since the last new edge from the final metrics file. That file is never updated
  // again, so the value would soon be wrong.
  const hasAge = secondsSinceNewEdge !== undefined && exitStatus === null;
  return [
    {
      name: 'flockstep_edges',
      help: 'Edges that the whole job has covered.',
      samples: [{ value: edges }],
    },
    {
      name: 'flockstep_children',
      help: 'Inputs generated across the whole job, by whether they were kept or discarded.',
      samples: samplesByLabel('verdict', { kept, discarded }),
    },
    {
      name: 'flockstep_imports',
      help: 'Inputs that the whole job has imported from fuzzers.',
      samples: [{ value: imported }],
    },
    {
      name: 'flockstep_findings',
      help: 'Number of findings in the whole job, by kind (crash or hang).',
      samples: samplesByLabel('kind', { crash: crashes, hang: hangs }),
    },
    {
      name: 'flockstep_new_edge_age_seconds',
      help: 'Time since any host last reached a new edge.',
      samples: hasAge ? [{ value: secondsSinceNewEdge }] : [],
    },
  ];
};

const bugMetrics = ({ campaign }: MetricsFacts): readonly Metric[] => {
  const open = campaign && bugCountOf(campaign);
  if (campaign === undefined || open === undefined) return [];
  const { fixedBugs = 0, unreproduced = 0, discardedFindings = 0, unexamined = 0 } = campaign;
  const newest = campaign.newestBug;
  return [
    {
      name: 'flockstep_bugs',
      help: 'Number of bugs in the whole job, by state (open or fixed).',
      samples: samplesByLabel('state', { open, fixed: fixedBugs }),
    },
    {
      name: 'flockstep_newest_bug_info',
      help: 'The id and the title of the bug that was found last.',
      samples: newest
        ? [{ value: 1, labels: { id: newest.id, title: formatBugTitle(newest.title) } }]
        : [],
    },
    {
      name: 'flockstep_unreproduced_crashes',
      help: 'Number of crashes in the whole job that could not be reproduced.',
      samples: singleSample(unreproduced),
    },
    {
      name: 'flockstep_discarded_findings',
      help: 'Number of crashes and hangs in the whole job that were discarded because a storage limit was reached.',
      samples: singleSample(discardedFindings),
    },
    {
      name: 'flockstep_unexamined_crashes',
      help: 'Number of crashes in the whole job that were discarded without being rerun for analysis.',
      samples: singleSample(unexamined),
    },
  ];
};

export const formatMetrics = (facts: MetricsFacts): string =>
  [metricsOf, renewalMetrics, callMetrics, campaignMetrics, bugMetrics]
    .flatMap((group) => group(facts))
    .filter(({ samples }) => samples.length > 0)
    .flatMap(({ name, help, samples }) => [
      `# HELP ${name} ${help}`,
      `# TYPE ${name} ${name.endsWith('_total') ? 'counter' : 'gauge'}`,
      ...samples.map(
        ({ value, labels = {} }) =>
          `${name}{${labelText({ ...facts.labels, ...labels })}} ${value}`,
      ),
    ])
    .map((line) => `${line}\n`)
    .join('');
