/** What an NFS mount allows registers to do in a single request [P-340, P-341]. */
import type { MountFacts } from './mount.ts';

/**
 * Older NFSv4 clients may answer an open from their state if the file is open already (`can_open_cached`
 * in Linux). A descriptor that is kept open would then hide writes from the host's other readers.
 */
const NFS4_KERNEL_MAJOR_MIN = 5;

export const supportsDirectReads = ({ type }: MountFacts, kernelRelease: string): boolean =>
  type === 'nfs' ||
  (type === 'nfs4' && Number.parseInt(kernelRelease, 10) >= NFS4_KERNEL_MAJOR_MIN);

/** The most bytes that the client sends in one WRITE, or 0 if the mount is not NFS. */
export const writeRequestBytesOf = ({ type, options }: MountFacts): number =>
  /^nfs4?$/.test(type) ? Number(/(?:^|,)wsize=(\d+)/.exec(options)?.[1] ?? 0) : 0;
