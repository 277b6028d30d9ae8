/** Counts the NFS requests of two members, each on a client of its own. */
import { join } from 'node:path';
import { LIBRARY } from '../../bench/group-port.ts';
import type { MemberCounts } from './operations-member.ts';
import { output, type Rig } from './rig.ts';

const MEMBER = join(import.meta.dirname, 'operations-member.js');

/** Returns the counts by rank. */
export const countOperations = (rig: Rig): Promise<MemberCounts[]> =>
  Promise.all(
    rig.clients.map(async (client, rank) => {
      const argv = [process.execPath, MEMBER, String(rank), client.directory, LIBRARY];
      return JSON.parse(await output(client, argv)) as MemberCounts;
    }),
  );
