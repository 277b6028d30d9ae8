/**
 * Starts NFS for the file system tests, on three guest kernels: a server (knfsd on ext4) and two
 * clients.
 */
import { join } from 'node:path';
import { bootGuest, guestClient, type Guest } from '../guests.ts';
import { cut, heal, networkOfGuests } from '../network.ts';
import { run } from '../processes.ts';
import type { Expectation, Rig, RigSpec } from '../rig.ts';

/** The default of nfsd, for both NFSv4 leases and the grace period after a restart. */
const LEASE_SECONDS = 90;
const SERVER = '10.231.0.2';
const EXPORT = '/run/exp';
const SHARED = '/mnt/shared';

const STATD = `
mkdir -p /var/lib/nfs/sm /var/lib/nfs/sm.bak /var/lib/nfs/rpc_pipefs /var/lib/nfs/v4recovery
chown -R statd /var/lib/nfs/sm /var/lib/nfs/sm.bak
echo 1 >/var/lib/nfs/state
rpcbind -w
rpc.statd --no-notify
`;

const EXPORTED = `exportfs -o rw,no_root_squash,fsid=0,no_subtree_check,insecure,sync '*:${EXPORT}'`;

/**
 * A restart starts two grace periods, and the server grants no new locks until both have ended.
 *
 * - nfsd's grace period also delays OPEN, REMOVE and RENAME in NFSv4. It ends early once every
 *   client recorded by nfsdcld has reclaimed its state (`inc_reclaim_complete` in
 *   fs/nfsd/nfs4state.c).
 * - lockd's grace period does not depend on the clients. It defaults to 50 s (fs/lockd/svc.c), so
 *   this script sets it to match nfsd's.
 *
 * On the first start there is nothing to reclaim, so nfsd skips its grace period and this script
 * ends lockd's.
 */
const SERVER_SETUP = `
modprobe nfsd
mkdir -p ${EXPORT}
mount -t ext4 /dev/ubda ${EXPORT}
mount -t nfsd nfsd /proc/fs/nfsd
${STATD}
mount -t rpc_pipefs rpc_pipefs /var/lib/nfs/rpc_pipefs
nfsdcld --pipefsdir /var/lib/nfs/rpc_pipefs
echo ${LEASE_SECONDS} >/proc/fs/nfsd/nfsv4leasetime
echo ${LEASE_SECONDS} >/proc/fs/nfsd/nfsv4gracetime
modprobe lockd
echo ${LEASE_SECONDS} >/proc/sys/fs/nfs/nlm_grace_period
${EXPORTED}
rpc.mountd
rpc.nfsd 4
echo Y >/proc/fs/lockd/nlm_end_grace
`;

const CLIENT_SETUP = `
modprobe nfsv4
modprobe nfsv3
${STATD}
`;

const faultsOf = (directory: string, guests: Record<'srv' | 'a' | 'b', Guest>): Rig['faults'] => ({
  partition: {
    what: 'client a off the bridge',
    begin: async () => cut('ta'),
    heal: async () => heal('ta'),
  },
  'server-restart': {
    what: `nfsd stopped for 2 s, then a grace period of ${LEASE_SECONDS} s`,
    begin: async () => {
      await guests.srv.shell(`rpc.nfsd 0; exportfs -ua; sleep 2; ${EXPORTED}; rpc.nfsd 4`);
    },
    heal: null,
  },
  'server-pause': {
    what: "SIGSTOP to the server's kernel",
    // Signal only the guest's main process. It traces the others, which would not resume if they
    // were stopped too.
    begin: async () => void process.kill(guests.srv.daemon.pid, 'SIGSTOP'),
    heal: async () => void process.kill(guests.srv.daemon.pid, 'SIGCONT'),
  },
  'client-kill': {
    what: 'SIGKILL to the kernel of client a',
    begin: () => guests.a.daemon.stop('SIGKILL'),
    heal: null,
    kills: ['a'],
  },
  'disk-full': {
    what: "the server's disk filled to the last block",
    countsFromBegun: true,
    begin: async () => {
      const block = `dd if=/dev/zero of=${EXPORT}/.filler bs=1M; dd if=/dev/zero bs=4k`;
      await guests.srv.shell(`${block} >>${EXPORT}/.filler; sync; true`);
    },
    heal: async () => {
      await guests.srv.shell(`rm -f ${EXPORT}/.filler; sync`);
    },
  },
  'read-only': {
    what: 'exported read-only',
    begin: async () => {
      await guests.srv.shell(EXPORTED.replace('rw,', 'ro,'));
    },
    heal: async () => {
      await guests.srv.shell(EXPORTED);
    },
  },
});

const up = async (directory: string, version: string, options: string): Promise<Rig> => {
  networkOfGuests(['srv', 'a', 'b']);
  const disk = join(directory, 'disk.img');
  run('truncate', '-s', '256M', disk);
  run('mkfs.ext4', '-q', '-E', 'lazy_itable_init=1,nodiscard', '-m', '0', disk);
  const [srv, a, b] = await Promise.all([
    bootGuest({ directory, name: 'srv', host: 20, setup: SERVER_SETUP, disk }),
    bootGuest({ directory, name: 'a', host: 21, setup: CLIENT_SETUP }),
    bootGuest({ directory, name: 'b', host: 22, setup: CLIENT_SETUP }),
  ]);
  await srv.shell(`ip addr add ${SERVER}/24 dev vec0`);
  const source = `${SERVER}:${version === '3' ? EXPORT : '/'}`;
  const words = `vers=${version}${options === '' ? '' : `,${options}`}`;
  const mount = `mkdir -p ${SHARED} && mount -t nfs -o ${words} ${source} ${SHARED}`;
  await Promise.all([a, b].map((guest) => guest.shell(mount)));
  // Taking a lock waits out any grace period, so that no scenario starts during one.
  await a.shell(`flock ${SHARED}/.grace true && rm ${SHARED}/.grace`);
  const client = (guest: Guest, name: string): Rig['clients'][0] =>
    guestClient(guest, { name, directory: SHARED, local: join(directory, `local-${name}`) });
  return {
    clients: [client(a, 'a'), client(b, 'b')],
    // NFSv3's lock manager (NLM) has no leases, so a dead client's locks remain until it reboots.
    lockLeaseMs: version === '3' ? null : LEASE_SECONDS * 1_000,
    isSlow: true,
    faults: faultsOf(directory, { srv, a, b }),
  };
};

const spec = (
  name: string,
  version: string,
  options = '',
  expected: Expectation = { kind: 'qualifies' },
): RigSpec => ({
  name,
  title: `NFSv${version}${options === '' ? '' : ` ${options}`}, three kernels`,
  expected,
  programs: {
    'linux.uml': 'user-mode-linux',
    'rpc.nfsd': 'nfs-kernel-server',
    'mount.nfs': 'nfs-common',
    rpcbind: 'rpcbind',
    modprobe: 'kmod',
    ethtool: 'ethtool',
  },
  packages: ['user-mode-linux', 'nfs-kernel-server', 'nfs-common'],
  devices: ['/dev/net/tun'],
  up: (directory) => up(directory, version, options),
});

export const nfs42 = spec('nfs4.2', '4.2');
export const nfs41 = spec('nfs4.1', '4.1');
export const nfs3 = spec('nfs3', '3');
export const nfs3NoLock = spec('nfs3-nolock', '3', 'nolock', {
  kind: 'refused',
  status: 65,
  cause: /nolock/,
});
export const nfs3LocalLock = spec('nfs3-local_lock', '3', 'local_lock=flock', {
  kind: 'needs-fcntl',
  cause: /local.lock/,
});
