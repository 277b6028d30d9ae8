/** Runs the members of a test cluster in this process, with real files, locks and time. */
import { AsyncResource } from 'node:async_hooks';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { refuseUsage } from '../base/errors/errors.ts';
import { RealClock } from '../host/process/clock.ts';
import { openHost } from '../library/api/master.ts';
import { ITEM_BYTES_MAX_DEFAULT } from '../base/records/limits.ts';
import { handledElsewhere } from '../base/errors/expected-failures.ts';
import {
  addMember,
  enterCluster,
  masterOptionsForRank,
  type ClusterOptions,
  type MemberHost,
  type TestCluster,
  type TestMember,
} from './members.ts';
import { memberFiles } from '../host/fs/member-files.ts';
import { writeWithParents } from '../host/fs/user-files.ts';
import { within } from '../base/async/waiting.ts';

const CLOSE_TIMEOUT_MS = 60_000;

const rejectUnsupported = (what: string): never => {
  refuseUsage(
    `with the \`directory\` option, all members run in this process, so they cannot be ${what}`,
  );
};

const writeInputs = async (input: string, { inputs = {} }: ClusterOptions): Promise<void> => {
  await mkdir(input, { recursive: true });
  for (const [name, content] of Object.entries(inputs)) {
    await mkdir(dirname(join(input, name)), { recursive: true });
    await writeFile(join(input, name), content);
  }
};

export const startInDirectory = async (
  options: ClusterOptions,
  directory: string,
): Promise<TestCluster> => {
  const input = join(directory, 'input');
  await writeInputs(input, options);
  const clock = new RealClock();
  const startedMs = clock.now();
  const channels: { close(): void }[] = [];
  const ends: Promise<unknown>[] = [];
  const start = async (rank: number): Promise<TestMember> => {
    const master = masterOptionsForRank(options, rank);
    // Bind delivery to the current async context. As with a real pipe, a message must not carry its
    // sender's context, such as the locks that the sender holds.
    const deliver = AsyncResource.bind((action: () => void) => void setImmediate(action));
    const host: MemberHost = {
      clock,
      files: memberFiles,
      writeFile: writeWithParents,
      toAgent: deliver,
      toMember: deliver,
      ports: (pool) =>
        openHost(
          {
            dir: join(directory, 'coordination'),
            output: join(directory, 'output'),
            input,
            create: true,
            maxItemBytes: ITEM_BYTES_MAX_DEFAULT,
          },
          master,
          pool,
        ),
      run: (program) => program(),
    };
    const { channel, entered } = enterCluster(host, master, options.memberOf?.(rank) ?? {});
    channels.push(channel);
    ends.push(entered.then((member) => member.ended).catch(handledElsewhere));
    return Object.assign(await entered, {
      kill: () => rejectUnsupported('killed'),
      pause: () => rejectUnsupported('paused'),
    });
  };
  const close = async (): Promise<void> => {
    for (const channel of channels) channel.close();
    await within(clock, CLOSE_TIMEOUT_MS, Promise.all(ends));
  };
  const members = await Promise.all(
    Array.from({ length: options.masters }, (_, rank) => start(rank)),
  ).catch(async (error: unknown) => {
    // Some members may already be running, and the caller gets no cluster to close, so close it
    // here.
    await close();
    throw error;
  });
  return {
    members,
    add: () => addMember(options, members, start),
    world: null,
    get now() {
      return clock.now() - startedMs;
    },
    sleep: (ms) => clock.sleep(ms),
    close,
  };
};
