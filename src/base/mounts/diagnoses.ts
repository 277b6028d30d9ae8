/**
 * The table of all diagnoses of a directory and its mount, each with one cause and one remedy. It
 * supplies the text for `doctor` and for the message of a failed proof.
 *
 * Every diagnosis that leaves the package has one of these codes. The stated cause may not be the
 * only one, so each diagnosis also carries what was measured.
 *
 * The manual and `doctor` call diagnoses "findings". The code reserves that word for an
 * exploration's crashes and hangs.
 */

/**
 * What a diagnosis means for a job:
 * - unusable: no job can run here;
 * - unfit: no job can run across hosts;
 * - remark: jobs run, with a drawback;
 * - note: for information only.
 */
export const SEVERITIES = ['unusable', 'unfit', 'remark', 'note'] as const;
export type Severity = (typeof SEVERITIES)[number];

export interface DiagnosisEntry {
  readonly severity: Severity;
  readonly cause: string;
  readonly remedy: string;
}

const entry = (severity: Severity, cause: string, remedy: string): DiagnosisEntry => ({
  severity,
  cause,
  remedy,
});

/** Diagnoses from the mount table alone. */
const MOUNT_DIAGNOSES = {
  'nfs-nolock': entry(
    'unfit',
    'NFS is mounted with nolock: locks are local to each client.',
    'Remount on every client without nolock (NFSv3 needs rpcbind and rpc.statd), or with vers=4.2.',
  ),
  'nfs-local-lock': entry(
    'unfit',
    'NFS is mounted with local_lock: flock is local to each client.',
    'Remount on every client with local_lock=none, which is the default.',
  ),
  'nfs-v3': entry(
    'remark',
    "NFSv3 can delay a job: other hosts must wait for a crashed client's locks until " +
      'it reconnects, and may briefly see the old contents of a rewritten file.',
    'Mount with vers=4.1 or 4.2 if possible; otherwise keep rpc.statd running on clients and ' +
      'server, so that locks are freed after a reboot.',
  ),
  'nfs-soft': entry(
    'remark',
    'NFS is mounted with the soft option: if the server is slow, calls fail with EIO instead of waiting.',
    'Mount with the hard option (the default), which is safe because a master gives ' +
      'up on an unresponsive server after --outage-timeout.',
  ),
  'nfs-nocto': entry(
    'remark',
    'NFS is mounted with nocto: the client does not check the server for changes when it opens a file.',
    'Remount without nocto.',
  ),
  'nfs-names-cached': entry(
    'note',
    'This NFS client caches failed file lookups for up to a minute (acdirmax).',
    "No effect on flockstep; if your commands wait for each other's files, mount with " +
      'lookupcache=positive.',
  ),
  'nfs-noac': entry(
    'note',
    'NFS is mounted without attribute caching, which makes every call slower and is not needed here.',
    'Remount without noac and actimeo=0 unless another program needs them.',
  ),
  'smb-nobrl': entry(
    'unfit',
    'SMB is mounted with nobrl: locks are not sent to the server.',
    'Remount on every client without nobrl.',
  ),
  'smb-cache-loose': entry(
    'remark',
    'SMB is mounted with cache=loose: a client may read stale data.',
    'Remount with cache=strict, the default.',
  ),
  'smb-linked-names': entry(
    'remark',
    'This SMB client cannot open a new hard link for about a second (EINVAL), because it still ' +
      'holds an SMB lease on the original name.',
    'Remount on every client with nolease (or closetimeo=0); otherwise storing results is slow and ' +
      'may make a master exit with status 69 or 70.',
  ),
  'smb-version': entry(
    'remark',
    'This mount uses the obsolete SMB 1 protocol, on which flockstep has not been tested.',
    'Mount with vers=3.1.1.',
  ),
  'lustre-localflock': entry(
    'unfit',
    'Lustre is mounted with localflock: flock and fcntl locks are local to each client.',
    'Mount Lustre with -o flock on every client, or use --lock names.',
  ),
  'lustre-no-flock': entry(
    'unfit',
    'Lustre is mounted without flock: lock calls fail with ENOSYS.',
    'Mount Lustre with -o flock on every client, or use --lock names.',
  ),
  'cluster-localflocks': entry(
    'unfit',
    'The cluster file system is mounted with node-local locks (localflocks or lock_nolock).',
    'Mount it without localflocks, with lockproto=lock_dlm (GFS2) or the o2cb stack (OCFS2).',
  ),
  'gpfs-locks': entry(
    'remark',
    'On GPFS (Storage Scale), flock may not exclude other nodes, so flockstep uses fcntl ' +
      'locks here by default.',
    'No change is needed; to test the fcntl locks, run `flockstep qualify --lock fcntl` on ' +
      'two nodes.',
  ),
  'beegfs-locks': entry(
    'remark',
    'BeeGFS keeps flock and fcntl locks on each node unless its clients set tuneUseGlobalFileLocks.',
    'Ask your administrator to set tuneUseGlobalFileLocks = true on every client, or use ' +
      '--lock names.',
  ),
  'moosefs-no-bsd-locks': entry(
    'unfit',
    'MooseFS is mounted with mfsnobsdlocks: flock is local to each client.',
    'Remount on every client without mfsnobsdlocks.',
  ),
  'moosefs-session': entry(
    'note',
    'MooseFS holds the locks of a disconnected client until SESSION_SUSTAIN_TIME expires (one day by default).',
    "Ask your administrator to set SESSION_SUSTAIN_TIME to a few minutes, so that a dead host's locks are freed.",
  ),
  'gluster-cache': entry(
    'note',
    'GlusterFS can take up to a second to show changes to an existing file, and does not ' +
      'block writes from a client that lost its lock.',
    'No effect on flockstep; for other programs, turn off the translators stat-prefetch, quick-read and open-behind.',
  ),
  'ceph-late': entry(
    'note',
    'On CephFS, a change can take up to mds_tick_interval (5 s by default) to become visible.',
    'Ask your administrator to set mds_tick_interval = 0.5 if the masters exchange many messages.',
  ),
  'afs-locks': entry(
    'remark',
    'On AFS, other hosts see changes to a file only after it is closed, so masters may miss ' +
      "each other's heartbeats and fail the lock test.",
    'Prefer another file system for the coordination directory, or test this one with ' +
      '`flockstep qualify`.',
  ),
  overlay: entry(
    'unfit',
    'An overlay file system is local to one host: writes go to its upper directory.',
    'Use a directory on the shared file system itself; in a container, mount it as a volume.',
  ),
  'memory-file-system': entry(
    'unfit',
    "This file system is in this host's memory, so other hosts cannot see it.",
    'Use a directory on a shared file system, unless all masters run on this host.',
  ),
  'local-file-system': entry(
    'unfit',
    'This file system is on a local disk, so other hosts cannot see it.',
    'Use a directory on a shared file system, unless all masters run on this host.',
  ),
  'wsl-drive': entry(
    'unfit',
    'This is a Windows drive in WSL: its locks and renames are local to this machine.',
    'Use the Linux file system for masters on this machine, or mount the share inside WSL as SMB or NFS.',
  ),
  'plan9-locks': entry(
    'remark',
    'On a 9p mount, locks are handled by the host of this virtual machine, which often grants ' +
      'every request.',
    'Mount the shared file system inside the virtual machine, or test this mount with ' +
      '`flockstep qualify`.',
  ),
  'vm-shared-folder': entry(
    'unfit',
    "Locks in a virtual machine's shared folder are not visible to other machines.",
    'Mount the shared file system inside the virtual machine.',
  ),
  'fuse-locks': entry(
    'unfit',
    'This FUSE file system keeps flock local to each mount by default.',
    'Turn lock forwarding on (for bindfs, with --multithreaded ' +
      '--enable-lock-forwarding), or mount the underlying file system.',
  ),
  'unknown-file-system': entry(
    'remark',
    'This file system type is not recognised.',
    'Run `flockstep qualify` on two hosts to test whether locking works between them.',
  ),
  'mount-unknown': entry(
    'remark',
    'The mount options were not checked, because the kernel reports no mount for this ' +
      'directory; the other checks still hold.',
    'To confirm that locking works between hosts, run `flockstep qualify` on two of them.',
  ),
  'mount-read-only': entry(
    'unusable',
    'The file system is mounted read-only.',
    'Remount it read-write (rw), or find out why the kernel or the server made it read-only.',
  ),
  'mount-noexec': entry(
    'note',
    'The file system is mounted noexec.',
    'Keep the job’s programs on another file system; flockstep itself executes nothing from this one.',
  ),
} as const satisfies Record<string, DiagnosisEntry>;

/** Diagnoses from probes in the directory. */
const PROBE_DIAGNOSES = {
  'directory-absent': entry(
    'unusable',
    'The directory does not exist, or is not a directory.',
    'Check the path, and that the file system is mounted on this host.',
  ),
  'directory-closed': entry(
    'unusable',
    'You lack read, write or execute permission on the directory.',
    'Change its mode or owner, or use a directory of your own.',
  ),
  'root-squashed': entry(
    'unusable',
    'The server does not let root write here (root_squash).',
    'Run as the user who owns the directory, or have the export changed to no_root_squash.',
  ),
  'directory-refused': entry(
    'remark',
    'This directory cannot serve as a coordination directory.',
    'Follow the advice in brackets, or choose another directory that you own (mode ' +
      '700 or 755).',
  ),
  'owner-mapped': entry(
    'unusable',
    'New files here do not belong to the user who creates them.',
    'Mount the file system as your own user (SMB: set uid= and gid=; NFS: disable all_squash ' +
      'and match the server’s user IDs).',
  ),
  'modes-ignored': entry(
    'note',
    'This file system ignores the permissions requested for new files.',
    "No effect on flockstep, but anyone who can mount the share can read the job's files.",
  ),
  'operation-refused': entry(
    'unusable',
    'A file operation that flockstep requires does not work on this file system.',
    'Use a file system that supports fsync on files and directories, renaming over an existing file, and hard links.',
  ),
  'exclusive-create': entry(
    'unusable',
    'This file system does not enforce exclusive creation: link() or O_EXCL did not ' +
      'refuse a file that already existed.',
    'Use another file system: flockstep depends on exclusive creation.',
  ),
  'no-space': entry(
    'unusable',
    'The file system is full, or a quota is exhausted.',
    'Free up disk space or inodes, or have the quota raised.',
  ),
  'space-low': entry(
    'remark',
    'Little space is left on this file system.',
    'Free up space before starting a long job; if the disk fills up, the job stops and must be ' +
      'resumed.',
  ),
  'inodes-low': entry(
    'remark',
    'Few inodes are left on this file system.',
    'Remove files, or have the inode quota raised; each item with output needs at least one inode.',
  ),
  'write-back': entry(
    'unusable',
    'A write was accepted, but then failed on sync or close.',
    'Check your quota and the health of the server’s disk.',
  ),
  'lock-hangs': entry(
    'unusable',
    'A lock call does not return: the lock service is not responding.',
    'For NFSv3, start rpc.statd and rpcbind on client and server, and let lockd through the ' +
      'firewall; for FUSE, restart the daemon.',
  ),
  'lock-no-service': entry(
    'unusable',
    'No locks are available (ENOLCK): the lock service is missing, or its table is full.',
    'For NFSv3, start rpc.statd and rpcbind on client and server; mounting with nolock only ' +
      'hides the problem.',
  ),
  'lock-unsupported': entry(
    'unusable',
    'This mount does not support flock (ENOSYS, EOPNOTSUPP).',
    'Enable flock in the mount options (on Lustre, with -o flock), or use --lock ' +
      'names; in a virtual machine, mount the shared file system itself instead of a ' +
      '9p share.',
  ),
  'lock-failed': entry(
    'unusable',
    'Locking a file failed with an unexpected error.',
    'Check the kernel log (dmesg) and the server’s lock service, then remount and try again.',
  ),
  'lock-granted-twice': entry(
    'unfit',
    'Two processes on this host held the same lock at the same time.',
    'Do not use this mount: it grants every lock request.',
  ),
  'lock-refused-free': entry(
    'unfit',
    'A test file could not be locked, although no process on this host holds its lock.',
    'Remount, or restart the lock service: either all locks are refused, or a crashed client holds this one.',
  ),
  'lock-not-released': entry(
    'unfit',
    'A lock was not freed when its file was closed.',
    'Remount, and update the file system’s client if the problem persists.',
  ),
  'lock-not-kept': entry(
    'unfit',
    'When a process locked the same file a second time, it lost the lock or could no ' +
      'longer write to the file.',
    'Remount; if the problem persists, use another file system, because this one drops locks that are in use.',
  ),
  'lock-asked-once': entry(
    'note',
    'A process that holds a lock cannot lock the same file again, but can still write to the ' +
      'file (typical of SMB).',
    'No effect on flockstep, which requests each lock once.',
  ),
  'lock-kept-here': entry(
    'unfit',
    "Locks on this mount are handled by this host's kernel alone, so they do not exclude " +
      'other hosts.',
    'Turn lock forwarding on (bindfs: --multithreaded --enable-lock-forwarding; MooseFS: ' +
      'without mfsnobsdlocks), or mount the underlying file system.',
  ),
  'lock-read-only': entry(
    'note',
    'On this mount, a file must be open for writing to be locked (typical of NFSv4 and SMB).',
    'No effect on flockstep, but scripts that use flock(1) must open the file for writing.',
  ),
  'lock-unproven': entry(
    'note',
    'The lock works on this host; proving that it works between hosts requires a second host.',
    'Run `flockstep qualify --create --dir DIR --size 2` on two hosts.',
  ),
  'inode-changes': entry(
    'unfit',
    'The inode number of a file changes while the file exists.',
    'Mount with stable inode numbers (SMB: serverino; mergerfs: inodecalc=path-hash; FUSE: use_ino or noforget).',
  ),
  'link-count': entry(
    'note',
    'This file system reports incorrect hard link counts.',
    'No effect on flockstep, but tools that rely on hard link counts for locking do not work ' +
      'here.',
  ),
  'times-coarse': entry(
    'note',
    'File times have a resolution of a second or worse.',
    'No effect on flockstep, but `make` and `rsync` may miss changes.',
  ),
  'clock-skew': entry(
    'note',
    'The clock of this host differs from the timestamps of new files.',
    'No effect on flockstep; for other tools, synchronise the client and server clocks with NTP.',
  ),
  'watch-unavailable': entry(
    'note',
    'File change notifications are unavailable here; masters poll instead.',
    'If this host has reached its inotify limits, raise fs.inotify.max_user_watches and ' +
      'max_user_instances.',
  ),
  'rename-over-open': entry(
    'note',
    'An open file cannot be replaced by a rename (SMB).',
    'No effect on flockstep, but your commands may fail with EACCES if they rename over an ' +
      'open file.',
  ),
  'listing-late': entry(
    'remark',
    'Directory listings update slowly, or not at all, after a file is created or removed.',
    "Reduce the mount's caching of directory entries, or use another file system.",
  ),
  'register-late': entry(
    'unfit',
    'After a file was overwritten, its new contents could not be read back in time, so ' +
      "masters would miss each other's updates.",
    "Reduce the mount's caching of data and attributes, or use another file system.",
  ),
  'does-not-answer': entry(
    'unusable',
    'The file system is not responding.',
    'Check that its server and the network are up; then remount (umount -l, mount).',
  ),
  'left-behind': entry(
    'remark',
    'The temporary test directory could not be removed.',
    'Remove the reported path once the file system works again.',
  ),
} as const satisfies Record<string, DiagnosisEntry>;

/** Diagnoses from a second mount of the same directory. */
const PEER_DIAGNOSES = {
  'peer-other-directory': entry(
    'unusable',
    'The second directory does not show files created in the first one.',
    'Specify two paths to the same directory, each through a different mount.',
  ),
  'peer-same-client': entry(
    'remark',
    'Both directories use the same client: one mount, or two mounts that share caches and locks.',
    'Mount the file system again as a separate client (NFS 3: nosharecache; NFS 4: from another network ' +
      'namespace; SMB: nosharesock; FUSE: a second daemon), or use two hosts.',
  ),
  'peer-lock-not-exclusive': entry(
    'unfit',
    'Both mounts held the same lock at the same time.',
    'Remount on every client without options that keep locks local (such as nolock, ' +
      'local_lock, nobrl or localflock); if none is set, use --lock names or another ' +
      'file system.',
  ),
  'peer-lock-not-released': entry(
    'unfit',
    'A lock that one mount had released could not be taken through the other.',
    "Check the server's lock service, and whether a client crashed or disconnected while it held the lock.",
  ),
  'peer-data-stale': entry(
    'unfit',
    'One mount wrote to a file and released the lock, but the other mount then took the lock ' +
      'and still read the old data.',
    "Reduce the mount's caching of data and attributes, or use another file system.",
  ),
  'peer-blind': entry(
    'unfit',
    'Neither a new file nor a change to an existing file reached the other mount in time.',
    "Reduce the mount's caching of data, attributes and directory entries, or use another file system.",
  ),
  'peer-in-place-late': entry(
    'remark',
    'Changes to an existing file are slow to reach the other mount.',
    "Reduce the mount's caching of data and attributes, because the delay slows communication between masters.",
  ),
  'peer-listing-late': entry(
    'note',
    'New files are slow to appear on the other mount.',
    'No effect on flockstep, whose masters can communicate by overwriting existing files; ' +
      'your own commands may have to wait longer for new files.',
  ),
  'peer-names-cached': entry(
    'note',
    'The other mount caches failed file lookups.',
    'No effect on flockstep; if your commands wait for files to appear, shorten the mount’s lookup cache timeout.',
  ),
} as const satisfies Record<string, DiagnosisEntry>;

export const DIAGNOSES = { ...MOUNT_DIAGNOSES, ...PROBE_DIAGNOSES, ...PEER_DIAGNOSES } as const;

export type DiagnosisCode = keyof typeof DIAGNOSES;

export interface Diagnosis {
  readonly code: DiagnosisCode;
  /** What was observed: an option, an errno or a measurement. */
  readonly detail: string;
}

export const severityOf = (code: DiagnosisCode): Severity => DIAGNOSES[code].severity;

/** The exit status of `doctor` for its worst diagnosis. */
export const STATUS_OF_SEVERITY: Readonly<Record<Severity, 0 | 1 | 65 | 69>> = {
  unusable: 69,
  unfit: 65,
  remark: 1,
  note: 0,
};

/**
 * The most serious severity among the diagnoses, or 'note' if there are none. Pass `severityFor` to
 * override the severities in the table.
 */
export const worstSeverity = (
  diagnoses: readonly Diagnosis[],
  severityFor = severityOf,
): Severity =>
  SEVERITIES.find((severity) => diagnoses.some(({ code }) => severityFor(code) === severity)) ??
  'note';
