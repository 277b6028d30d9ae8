/** Batch system test scenarios for a pipeline of three `submit` commands and one `wait`. */
import assert from 'node:assert/strict';
import type { User } from './user.ts';
import { isLong } from '../../support/long.ts';

const ALIGN = './solve {} only && cp {} {out}/out.bam && head -c 2000000 /dev/zero >{out}/big';
const CALL = 'echo no | tee {}/big; sed s/^/v/ {}/out.bam | tee -a calls >{out}/vcf';
const MERGE = 'echo $(cat {}/*/vcf) >>merges';

const submitter =
  (user: User, options: string, script: string) =>
  (more = '') =>
    user.run(
      `flockstep submit --batch-system ${user.cluster.system} --time 20m --workers 1 --member-ttl 20 ${options} ${more} -- sh -c '${script}'`,
    );

const stepsOf = (user: User) => ({
  first: submitter(user, '--input cases --output out', ALIGN),
  later: async (): Promise<void> => {
    await submitter(user, '--from out --output called', CALL)();
    await submitter(user, '--from called --gather --output merged', MERGE)();
  },
});

/**
 * Waits for the pipeline and checks its final result. `lost` is the number of batch jobs expected
 * to remain in the queue.
 */
const assertMerged = async (user: User, lost = 0): Promise<void> => {
  await user.run('exec flockstep wait merged');
  await user.run(
    'set -x; [ "$(tail -n 1 merges)" = "$(echo $(sed s/^/v/ cases/*))" ] && [ -z "$(sort calls | uniq -d)" ]',
  );
  await user.untilQueued(lost);
};

/**
 * Runs the pipeline with a node failure. `loseNode` kills a node of the first step, and waits for
 * its replacement. Grid Engine leaves a dead node's batch job in the queue, so on that system the
 * test also keeps a node down until the pipeline has finished.
 */
export const pipelineWithKilledNode = async (
  user: User,
  nodes: number,
  loseNode: (user: User) => Promise<void>,
): Promise<void> => {
  const { first, later } = stepsOf(user);
  await user.run('touch hold');
  const staysDown = user.cluster.system === 'gridengine';
  await first(`--nodes ${staysDown ? 2 : nodes}`);
  await later();
  if (isLong || !staysDown) await loseNode(user);
  if (staysDown) await user.untilWitnessed('starts', 2);
  const { node } = (await user.witnessed('starts'))[0] ?? assert.fail();
  if (staysDown) await user.cluster.kill(node);
  assert.match(
    (await user.run('flockstep why merged')).stdout,
    /is waiting for step "called" \(queued\), step "out/,
  );
  assert.equal((await user.run('find called/allocations merged/allocations -type f')).stdout, '');
  await user.run('rm hold');
  await assertMerged(user, Number(staysDown));
  await user.run('flockstep verify out');
  if (!staysDown || !isLong) return;
  await user.cluster.start(node);
  await user.untilQueued(0);
};

/**
 * Stops, pauses and resubmits the pipeline's first step. Without FLOCKSTEP_TEST_LONG=1, only the
 * stop is tested.
 */
export const steeredPipeline = async (user: User): Promise<void> => {
  const { first, later } = stepsOf(user);
  await first(user.inHold);
  await later();
  await user.run('flockstep stop out; flockstep wait merged || status=$?; [ "$status" = 75 ]');
  await user.untilQueued(0);
  if (!isLong) return;

  await first(user.inHold);
  await later();
  await user.run('flockstep pause out');
  await user.untilQueued(0);
  assert.match((await user.run('flockstep status merged')).stdout, /out \(paused\)/);
  await user.run('touch hold; flockstep resume out');
  await user.untilQueued(3);
  // This replaces the batch job that the second step waits for.
  await first();
  const isGivenBack = async (): Promise<boolean> =>
    (await user.cluster.on('login', 'grep "given back" called/allocations/*')).status === 0;
  await user.until('the second step to give its node back', isGivenBack);
  await user.run('rm hold');
  await assertMerged(user);

  // Remove an input and resubmit, so that the first step has nothing to run.
  await user.run('rm cases/1');
  await first();
  await later();
  await assertMerged(user);
};
