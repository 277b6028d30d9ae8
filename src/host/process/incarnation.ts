/**
 * Creates incarnations, the ids of masters, and decides whether a master's pid means anything to
 * this process [P-172].
 *
 * A pid identifies a process only within one PID namespace of one boot of a kernel. Containers may
 * share a host name but not their pids, and so may two hosts. An incarnation therefore ends with a
 * tag: a hash of its random part, the boot id and the PID namespace. Every record that has a
 * master's pid also has its incarnation, so no other file must be read.
 */
import { createHash, randomBytes } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { errnoOf } from '../../base/errors/errors.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import type { MemberProcess } from '../../base/ports/identity.ts';

export const BOOT_ID_PATH = '/proc/sys/kernel/random/boot_id';
const RANDOM_DIGITS = 24;
const TAG_DIGITS = 8;

let ownPidScope: string | undefined;

/**
 * Identifies the set of processes that this one can address by pid. The kernel reuses a namespace's
 * inode number only once all its processes have ended. If the scope is unknown, the result is
 * random, so that no other process shares it.
 */
const pidScope = (): string =>
  (ownPidScope ??=
    unlessFailing(
      () => `${readFileSync(BOOT_ID_PATH, 'utf8').trim()} ${readlinkSync('/proc/self/ns/pid')}`,
    ) ?? randomBytes(16).toString('hex'));

const withTag = (randomPart: string): string =>
  randomPart +
  createHash('sha256').update(`${randomPart} ${pidScope()}`).digest('hex').slice(0, TAG_DIGITS);

export const newIncarnation = (): string => withTag(randomBytes(RANDOM_DIGITS / 2).toString('hex'));

/**
 * True if the member's pid can be looked up from here. Always false for a master of 0.5.0 or
 * earlier, whose incarnation has no tag.
 */
export const sharesPids = ({ host, incarnation }: MemberProcess): boolean =>
  host === hostname() && incarnation === withTag(incarnation.slice(0, RANDOM_DIGITS));

/** Asks the kernel, because /proc may hide processes or belong to another PID namespace. */
const isPidUnused = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return errnoOf(error) === 'ESRCH';
  }
};

/** True only if the member's process has certainly ended. A reused pid makes this false. */
export const isKnownDead = (member: MemberProcess): boolean =>
  sharesPids(member) && isPidUnused(member.pid);
