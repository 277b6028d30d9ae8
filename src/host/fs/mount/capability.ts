/**
 * What the local probes found out about the two roots of a job.
 *
 * Paths, devices and file system ids are valid only on this host. They are compared only here, and
 * are no part of any agreement among masters.
 */
import { closeSync, constants, fstatSync, statfsSync } from 'node:fs';
import { storeError } from '../../../base/errors/errors.ts';
import type { FileIdentity } from '../../../base/ports/locks.ts';
import { identityOf } from '../file-stamp.ts';
import type { LocalFacts } from './facts.ts';
import { deviceText } from './identity.ts';
import { mountOf, type MountFacts } from './mount.ts';
import { openFresh } from '../read.ts';
import type { LocalOperation } from '../../../base/ports/identity.ts';

/** Identifies the file system of a directory. */
export interface RootIdentity {
  /** st_dev as "major:minor". */
  readonly device: string;
  /** The statfs type number, the source and the mounted directory. Node does not expose f_fsid. */
  readonly filesystemId: string;
}

export interface CapabilitySnapshot {
  readonly schema: 'flockstep-capabilities-v1';
  /** Real paths on this host. */
  readonly stateRoot: string;
  readonly publicationRoot: string;
  readonly state: RootIdentity;
  readonly publication: RootIdentity;
  readonly mount: MountFacts;
  /** Guessed from the name of the file system type, for diagnosis only. */
  readonly distributed: boolean;
  readonly probeScope: 'same-host-subprocess-v1';
  /** Always true, because a failed probe throws instead of returning a snapshot. */
  readonly operations: Readonly<Record<LocalOperation, true>>;
  readonly facts: LocalFacts;
  readonly elapsedMs: number;
}

const ROOT_FLAGS = constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW;

/** Opens the directory anew, so that a root that was replaced or remounted is seen. */
export const rootIdentity = (path: string): RootIdentity => {
  const descriptor = openFresh(path, ROOT_FLAGS);
  try {
    const device = deviceText(fstatSync(descriptor, { bigint: true }).dev);
    const mount = mountOf(path);
    const magic = statfsSync(path).type.toString(16);
    return { device, filesystemId: `${magic}:${mount.source}:${mount.root}` };
  } finally {
    closeSync(descriptor);
  }
};

/** The (st_dev, st_ino) of the directory now at `path`. Comparable only on this client. */
export const directoryIdentity = async (path: string): Promise<FileIdentity> => {
  try {
    const descriptor = openFresh(path, ROOT_FLAGS);
    try {
      return identityOf(fstatSync(descriptor, { bigint: true }));
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    throw storeError('open directory', path, error);
  }
};
