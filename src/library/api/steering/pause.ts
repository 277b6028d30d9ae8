/** Implements `pause` and `resume`. */
import { storePause } from '../../../runner/steering/store.ts';
import { requestNodesForWork, releaseNodesForPause } from './nodes.ts';
import { NO_MASTER_STARTED, findQueuedJob } from './queued.ts';
import {
  rejectOlderMasters,
  confirm,
  NO_MASTER,
  buildSteeringAnswer,
  type SteeringAnswer,
  jobNotStartedError,
  type Steerable,
} from './request.ts';

interface Situation {
  /** The requested state: true for `pause`, and false for `resume`. */
  readonly paused: boolean;
  /** False if the job was already in that state. */
  readonly changed: boolean;
  /** Whether any master is alive. */
  readonly isLive: boolean;
  readonly isQueued: boolean;
  /**
   * Whether the job has batch jobs from `submit`, which are released on pause and requested again
   * on resume.
   */
  readonly hasNodes: boolean;
}

const describeOutcome = ({ paused, changed, isLive, isQueued, hasNodes }: Situation): string => {
  if (!isLive && hasNodes && paused && changed)
    return 'the job is paused: no nodes will be requested until you run `flockstep resume`';
  if (!isLive && hasNodes)
    return describeOutcome({ paused, changed, isLive: true, isQueued, hasNodes });
  const allocationsText = paused
    ? 'the job is paused: its queued batch jobs will not start commands ' +
      'until you run `flockstep resume`'
    : `${NO_MASTER_STARTED}; the queued batch jobs will run commands as soon as they start`;
  if (!isLive && isQueued) return allocationsText;
  if (!isLive && paused)
    return `${NO_MASTER}; the next run will not start commands until you run \`flockstep resume\``;
  if (!isLive)
    return `${NO_MASTER}; the job is not paused${changed ? ' any more' : ''} and will continue when you run it again`;
  if (!paused) return changed ? 'the job is resumed' : 'the job was not paused';
  return changed
    ? 'the job is paused: running commands will finish, but no new ones will start until you run `flockstep resume`'
    : 'the job was already paused';
};

export const setPaused = async (steerable: Steerable, paused: boolean): Promise<SteeringAnswer> => {
  const queued = await findQueuedJob(steerable.directory);
  const epoch = steerable.job?.view.epoch ?? queued?.epoch;
  if (epoch === undefined) throw jobNotStartedError(steerable);
  await rejectOlderMasters(steerable);
  const { record, before } = await storePause(steerable.ports, epoch, paused);
  const confirmation = await confirm(steerable, record);
  const { isLive, unconfirmed, trouble } = confirmation;
  const changed = before.paused !== paused;
  const { directory } = steerable;
  const nodes = await (paused
    ? releaseNodesForPause(directory)
    : requestNodesForWork(directory, isLive));
  const line = describeOutcome({
    paused,
    changed,
    isLive,
    isQueued: queued !== null,
    hasNodes: nodes !== null,
  });
  const { lines = [], isPartial = false, fields = {} } = nodes ?? {};
  return buildSteeringAnswer(
    paused ? 'pause' : 'resume',
    { record, confirmation, isPartial, changed, unconfirmed, ...fields },
    [...(trouble === null ? [line] : []), ...lines],
  );
};
