/**
 * Stores a job's revisions, the successive versions of its command
 * (runner/ledger/rules/revisions.ts). The root master writes them, and every master reads them.
 */
import { refuseUsage } from '../../../base/errors/errors.ts';
import { droppedVariables } from '../rules/programs.ts';
import { sealRecord } from '../../../base/records/envelope.ts';
import { layout } from '../../../base/records/layout.ts';
import { REVISION, type Revision } from '../../../base/records/record-kinds.ts';
import {
  continuesRevision,
  jobRevisionOf,
  type JobRevision,
  type RevisionRequest,
} from '../rules/revisions.ts';
import { readRecord, listWithRetry, type ReadPorts } from '../../../base/async/record-reader.ts';
import { highestNumber } from '../../../base/records/segment.ts';
import { capabilityMark } from '../../../base/records/capabilities.ts';
import type { ItemScope } from '../rules/scope.ts';
import { createMark } from '../../../base/async/marks.ts';
import { hasLostMarks } from './lost-marks.ts';

/**
 * Returns the digest of the `--only` arguments that restricted this revision's rerun, or undefined
 * if there were none. The digest is stored in the name of an entry, `<revision>.only.<digest>`, and
 * `names` is the listing of the revisions directory.
 */
export const scopeOfRevision = (names: readonly string[], revision: number): string | undefined =>
  names.find((name) => name.startsWith(`${revision}.only.`))?.split('.')[2];

/** The number of the latest revision in a listing of the revisions directory, or 0. */
export const lastRevisionIn = (names: readonly string[]): number =>
  highestNumber(names, /^[1-9][0-9]{0,9}\.json$/);

/**
 * Returns the number of the latest revision, and whether a run with the command and `--rerun` mode
 * in `request` continues that revision instead of starting a new one.
 */
const lastRevision = async (
  ports: ReadPorts,
  epoch: string,
  request: RevisionRequest,
  scope: ItemScope | undefined,
): Promise<{ last: number; isContinued: boolean }> => {
  const names = await listWithRetry(ports.directory, layout.revisions(epoch));
  const last = lastRevisionIn(names);
  if (last === 0) return { last, isContinued: false };
  if (request.rerun !== null && scopeOfRevision(names, last) !== scope?.digest)
    return { last, isContinued: false };
  const record = await readRecord(ports, layout.revision(epoch, last), REVISION);
  // If the mark may have been lost, resuming could skip a whole rerun that the user asked for.
  const hasEnded =
    names.includes(`${last}.ended`) ||
    (request.rerun !== null && (await hasLostMarks(ports.directory, epoch)));
  return { last, isContinued: continuesRevision(record, request, hasEnded) };
};

const readRevisions = async (
  ports: ReadPorts,
  epoch: string,
  last: number,
): Promise<Revision[]> => {
  const revisions: Revision[] = [];
  for (let number = 1; number <= last; number++)
    revisions.push(await readRecord(ports, layout.revision(epoch, number), REVISION));
  return revisions;
};

/**
 * Continues or creates the revision of a run, and returns its number. Only the root master calls
 * this.
 */
export const openRevision = async (
  ports: ReadPorts,
  { epoch, incarnation }: Pick<Revision, 'epoch' | 'incarnation'>,
  request: RevisionRequest,
  scope?: ItemScope,
): Promise<number> => {
  const { directory } = ports;
  await directory.makeContainers([layout.revisions(epoch)]);
  if (request.declared !== undefined) await createMark(directory, capabilityMark('declared-paths'));
  // An older release would add results without their helpers, matches and variables.
  await createMark(directory, capabilityMark('compared-helpers'));
  for (;;) {
    const { last, isContinued } = await lastRevision(ports, epoch, request, scope);
    if (isContinued) return last;
    const revision = last + 1;
    const record = { schema: REVISION.schema, epoch, round: revision, ...request, incarnation };
    const { outcome } = await directory.createOnce(
      layout.revision(epoch, revision),
      sealRecord(record),
    );
    if (outcome !== 'created') continue;
    if (scope !== undefined && request.rerun !== null)
      await createMark(directory, layout.revisionScope(epoch, revision, scope.digest));
    return revision;
  }
};

/** Reads the revisions up to `revision`, and compares the earlier ones with it. */
export const readRevision = async (
  ports: ReadPorts,
  epoch: string,
  revision: number,
): Promise<JobRevision> => jobRevisionOf(await readRevisions(ports, epoch, revision));

/** The revision that `openRevision` would open. Writes nothing. */
export const previewRevision = async (
  ports: ReadPorts,
  epoch: string,
  request: RevisionRequest,
  scope?: ItemScope,
): Promise<JobRevision> => {
  const { last, isContinued } = await lastRevision(ports, epoch, request, scope);
  const revisions = await readRevisions(ports, epoch, last);
  return jobRevisionOf(isContinued ? revisions : [...revisions, request]);
};

/**
 * Records that all of the revision's items have finished, so that a later run with the same
 * `--rerun` starts a new revision.
 */
export const endRevision = (ports: ReadPorts, epoch: string, revision: number): Promise<void> =>
  createMark(ports.directory, layout.revisionEnd(epoch, revision));

const lastRevisionNumber = ({ directory }: ReadPorts, epoch: string): number =>
  lastRevisionIn(directory.listFresh(layout.revisions(epoch)) ?? []);

export const readAllRevisions = (ports: ReadPorts, epoch: string): Promise<Revision[]> =>
  readRevisions(ports, epoch, lastRevisionNumber(ports, epoch));

/**
 * Checks that a run that repeats the last command can still compare what that command had:
 *
 * - Throws E_USAGE if a variable is no longer set. That happens when a suggested command is pasted
 *   into a shell, while the variable is exported by the user's script.
 * - Calls `throwIfDenied` for each program that the request lacks, which would otherwise count as
 *   unchanged.
 */
export const checkRepeatedCommand = async (
  ports: ReadPorts,
  epoch: string,
  { sha256, programs = [], rerun }: RevisionRequest,
  throwIfDenied?: (path: string) => Promise<void>,
): Promise<void> => {
  if (rerun === 'all') return;
  const last = lastRevisionIn(await listWithRetry(ports.directory, layout.revisions(epoch)));
  if (last === 0) return;
  const record = await readRecord(ports, layout.revision(epoch, last), REVISION);
  if (record.sha256 !== sha256) return;
  const recorded = record.programs ?? [];
  const [variable] = droppedVariables(recorded, programs);
  if (variable !== undefined)
    refuseUsage(
      `the command reads ${variable}, which was set in the job's last run but is not set now; ` +
        'export it, or pass --rerun all to recompute the results without it',
    );
  for (const { name } of recorded)
    if (!programs.some((each) => each.name === name)) await throwIfDenied?.(name);
};

/** The latest revision's command, for display. */
export const lastCommand = async (ports: ReadPorts, epoch: string): Promise<string> => {
  const last = lastRevisionNumber(ports, epoch);
  return last === 0
    ? ''
    : (await readRecord(ports, layout.revision(epoch, last), REVISION)).command;
};
