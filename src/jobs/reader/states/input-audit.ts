/**
 * The part of `verify` that checks the records of a job's commands and inputs. `flockstep results`
 * depends on these records.
 */
import { isFlockstepError } from '../../../base/errors/errors.ts';
import type { InspectionFinding } from '../../../base/records/inspection.ts';
import { layout } from '../../../base/records/layout.ts';
import { readOrder } from '../../../host/inputs/stored-order.ts';
import { readAllRevisions } from '../../../runner/ledger/selection/revisions.ts';
import { readSources } from '../../../runner/ledger/selection/source-catalog.ts';
import { readCorrectedValues } from '../corrected-values.ts';
import type { JobReader } from '../open.ts';
import { readStep } from '../step-record.ts';

/** Reports at most one problem for each kind of record: the first damaged one that is read. */
export const auditInputs = async ({
  directory,
  ports,
  view,
}: JobReader): Promise<InspectionFinding[]> => {
  const { epoch } = view;
  const readers: readonly [string, () => Promise<unknown>][] = [
    [layout.revisions(epoch), () => readAllRevisions(ports, epoch)],
    [layout.sources(epoch), () => readSources(ports, epoch)],
    [layout.orders(epoch), () => readOrder({ directory, epoch })],
    [layout.steps(epoch), () => readStep(directory)],
    [layout.steps(epoch), () => readCorrectedValues({ directory, epoch })],
  ];
  const findings: InspectionFinding[] = [];
  for (const [path, read] of readers)
    await read().catch((error: unknown) => {
      if (!isFlockstepError(error) || error.code !== 'E_RECORD') throw error;
      findings.push({ path, text: error.message.replace(`${directory.hostPath(path)}/`, '') });
    });
  return findings;
};
