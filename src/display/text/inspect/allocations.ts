/** Describes the records of `submit`. */
import { isUnnamed } from '../../../base/records/shared-names.ts';
import type {
  AllocationEnd,
  Queue,
  Submission,
  Ticket,
  Wanted,
} from '../../../base/records/record-kinds.ts';
import { plural, shellWords } from '../../../base/strings/words.ts';
import { fact, tally, type Description } from '../../../base/records/inspection.ts';
import type { PipelineStep } from '../../../base/records/generated/pipeline-step.ts';

export const describeSubmission = (submission: Submission): Description => ({
  headline: `number ${submission.number}: ${submission.system} jobs called ${submission.name}`,
  facts: [
    fact('options', shellWords(submission.options)),
    fact('replacements', `at most ${submission.replacementsMax} of each`),
  ],
});

export const describeTicket = ({ number, slot, replaces }: Ticket): Description => ({
  headline: `number ${number}, in slot ${slot}`,
  facts: replaces === 0 ? [] : [fact('replaces', `ticket ${replaces}`)],
});

export const describeWanted = ({ nodes, options }: Wanted): Description => ({
  headline: plural(nodes, 'node'),
  facts: [fact('options', shellWords(options))],
});

export const describeAllocationEnd = (end: AllocationEnd): Description => ({
  headline: `exit status ${end.exitCode}${end.code === '' ? '' : `, ${end.code}`}`,
  facts: [fact('cause', end.text), end.batchJob !== '' && fact('batch job', end.batchJob)],
});

export const describeQueue = ({ jobs }: Queue): Description => ({
  headline: plural(jobs.length, 'batch job'),
  facts: jobs.length === 0 ? [] : [fact('states', tally(jobs.map(({ state }) => state)))],
});

export const describeStep = ({ from, with: shared = [], end }: PipelineStep): Description => ({
  headline: `reads ${plural(from.length, 'job')}`,
  facts: [
    ...from.map(({ name }) => fact('from', name)),
    ...shared.map(({ name, given }) => fact('with', isUnnamed(name) ? given : `${name}=${given}`)),
    ...(end?.problems ?? []).map(({ kind, text }) => fact(kind, text)),
  ],
});
