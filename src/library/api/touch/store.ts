/**
 * Builds and stores a successful attempt for `--touch`, without running the command. `--touch`
 * either accepts an item's outdated result as current, or adopts existing output files as its
 * result.
 */
import { createMark } from '../../../base/async/marks.ts';
import { withRetry } from '../../../base/async/retry-policy.ts';
import { capabilityMark } from '../../../base/records/capabilities.ts';
import type { MasterPorts } from '../../../base/ports/master.ts';
import { contentDigest } from '../../../base/records/content.ts';
import {
  ADOPTED,
  EDITED_OUTPUT,
  type AttemptResult,
  type ComparedPath,
  type ItemState,
  type Lease,
} from '../../../base/records/items/item.ts';
import { DependencyRecorder } from '../../../runner/changes/attempt-dependencies.ts';
import { markDependencies } from '../../../runner/changes/dependency-marks.ts';
import type { NewItem } from '../../../runner/ledger/rules/requests.ts';
import type { ListedJob } from '../../../runner/master/membership.ts';
import type { TouchAction } from './decisions.ts';
import type { EvaluatedJob } from '../preview.ts';

/** Stores one item. Resolves to null on success, and otherwise to the reason for the failure. */
export type TouchStore = (
  item: NewItem,
  state: ItemState,
  touchAction: TouchAction,
) => Promise<string | null>;

const EMPTY_STREAM = { bytes: 0, sha256: contentDigest(new Uint8Array()) };

const inputOfAttempt = ({
  name,
  origin,
  byName,
  content,
  parameters,
}: Lease): Partial<AttemptResult> => ({
  ...(name !== null && { name }),
  ...(origin !== undefined && byName !== true && { origin }),
  ...(content !== undefined && { content }),
  ...(parameters !== undefined && { parameters }),
});

/**
 * Builds the attempt for an adopted item. The schema requires a duration, so it is set to 0, but it
 * is never displayed.
 */
const adoptedAttempt = (lease: Lease): AttemptResult => ({
  exitStatus: null,
  signal: null,
  durationMs: 0,
  stdout: EMPTY_STREAM,
  stderr: EMPTY_STREAM,
  cause: ADOPTED,
  startedAt: Date.now(),
  ...inputOfAttempt(lease),
});

/**
 * Copies the attempt whose result is being accepted. Drops its record of the programs and files
 * that it depended on, because those are the outdated versions. If it ran on an earlier version of
 * the input, the input fields are replaced with those of the current item.
 */
const acceptedAttempt = (
  { result, isOfPredecessor }: NonNullable<TouchAction['earlier']>,
  lease: Lease,
): AttemptResult => {
  const { programs: _a, namedFiles: _b, inputChanged: _c, paths: _d, ...attempt } = result;
  const { content: _e, parameters: _f, watchedNs: _g, ...outcome } = attempt;
  return isOfPredecessor ? { ...outcome, ...inputOfAttempt(lease) } : attempt;
};

export const createTouchStore = (
  job: EvaluatedJob,
  ports: MasterPorts,
  { accept }: ListedJob,
): TouchStore => {
  const { epoch, judgement } = job;
  const recorder =
    ports.versions &&
    new DependencyRecorder(
      { clock: ports.clock, corpus: {} },
      {
        port: ports.versions,
        programs: () => judgement.revisions.at(-1)?.programs ?? [],
        mark: (kind) => markDependencies(ports, epoch, kind),
      },
    );
  // A path in the command is normally recognized as an output because the command creates it. No
  // command runs here, so record a path as created if earlier attempts showed it to be an output.
  const classifyPath = ({ name, place, ...state }: ComparedPath): ComparedPath => ({
    name,
    ...(place !== undefined && { place }),
    ...(judgement.paths.isOutput(name) ? { during: 'created' } : state),
  });
  return async (item, state, { values, made, earlier }) => {
    const { id, parameters } = values;
    const lease: Lease & NewItem = {
      ...item,
      ...(id !== item.item && { content: id }),
      ...(parameters !== undefined && { parameters }),
      token: state.grants + 1,
      attempts: 1,
    };
    const editedUpstreamOutputs = earlier?.result.paths
      ?.filter(({ place }) => place === EDITED_OUTPUT)
      .map(({ name }) => name);
    const collectDependencies = await recorder?.begin(lease, values, editedUpstreamOutputs);
    const paths = (await collectDependencies?.(true))?.paths?.map(classifyPath);
    if (made?.some(({ deleted }) => deleted))
      await withRetry(ports.directory, () =>
        createMark(ports.directory, capabilityMark('deleted-outputs')),
      );
    const attempt = earlier ? acceptedAttempt(earlier, lease) : adoptedAttempt(lease);
    return accept(
      lease,
      { ...attempt, ...(paths && { paths }), ...(made && { made }) },
      earlier?.record ?? null,
    );
  };
};
