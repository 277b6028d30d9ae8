/** Defines how `inspect` describes the records that `submit` writes. */
import { isUnnamed } from '../../../base/records/shared-names.ts';
import {
  SUBMISSION,
  ALLOCATION_END,
  TICKET,
  WANTED,
  QUEUE,
} from '../../../base/records/record-kinds.ts';
import { plural, shellWords } from '../../../base/strings/words.ts';
import { fact, tally } from '../../../base/records/inspection.ts';
import { PIPELINE_STEP } from '../../../base/records/generated/pipeline-step.ts';
import { RECORD_BYTES_MAX } from '../../../base/records/limits.ts';
import { sealedRecordRow, type InspectorRow } from './rows.ts';

export const ALLOCATION_ROWS: readonly InspectorRow[] = [
  sealedRecordRow('submission', SUBMISSION, RECORD_BYTES_MAX, (submission) => ({
    headline:
      `the job was submitted to ${submission.system} as "${submission.name}" ` +
      `(submission ${submission.number})`,
    facts: [
      fact('options', shellWords(submission.options)),
      fact(
        'replacements',
        `each node's batch job may be replaced up to ${plural(submission.replacementsMax, 'time')}`,
      ),
    ],
  })),
  sealedRecordRow('end of an allocation', ALLOCATION_END, RECORD_BYTES_MAX, (end) => ({
    headline: `ended with exit status ${end.exitCode}${end.code === '' ? '' : ` [${end.code}]`}`,
    facts: [fact('cause', end.text), end.batchJob !== '' && fact('batch job', end.batchJob)],
  })),
  sealedRecordRow(
    'ticket of a batch job',
    TICKET,
    RECORD_BYTES_MAX,
    ({ number, slot, replaces }) => ({
      headline: `records the request for batch job number ${number} of this submission`,
      facts:
        replaces === 0
          ? []
          : [
              fact(
                'replaces',
                `batch job number ${replaces} of this submission` +
                  (slot === replaces ? '' : ` (the original was number ${slot})`),
              ),
            ],
    }),
  ),
  sealedRecordRow('nodes wanted', WANTED, RECORD_BYTES_MAX, ({ nodes, options }) => ({
    headline: `a later \`flockstep submit\` asked for ${plural(nodes, 'node')}`,
    facts: [fact('options', shellWords(options))],
  })),
  sealedRecordRow('step of a pipeline', PIPELINE_STEP, RECORD_BYTES_MAX, (record) => {
    const { from, with: shared = [], end } = record;
    return {
      headline: `this job reads the results of ${plural(from.length, 'earlier job')}`,
      facts: [
        ...from.map(({ name }) => fact('from', name)),
        ...shared.map(({ name, given }) =>
          fact('with', isUnnamed(name) ? given : `${name}=${given}`),
        ),
        ...(end?.problems ?? []).map(({ kind, text }) => fact(kind, text)),
      ],
    };
  }),
  sealedRecordRow('queue', QUEUE, RECORD_BYTES_MAX, ({ jobs }) => ({
    headline: `the scheduler last listed ${plural(jobs.length, 'batch job')} for this submission`,
    facts: jobs.length === 0 ? [] : [fact('states', tally(jobs.map(({ state }) => state)))],
  })),
];
