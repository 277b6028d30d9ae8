/** The kinds of lock, and which of them masters may use together [P-103 to P-105]. */

export const LOCK_KINDS = ['flock', 'fcntl', 'names'] as const;
/**
 * How masters exclude each other: by flock(2), by the record locks of fcntl(2), or by creating
 * names.
 */
export type LockKind = (typeof LOCK_KINDS)[number];

export const LOCK_OPTIONS = ['auto', ...LOCK_KINDS] as const;
/** A kind of lock, or 'auto', which tries flock and then fcntl. */
export type LockOption = (typeof LOCK_OPTIONS)[number];

/** The kinds that the kernel implements, in the order in which `auto` tries them. */
export const KERNEL_KINDS: readonly LockKind[] = ['flock', 'fcntl'];

/** Whether a master that asks for `wanted` can work with one that asks for `other`. */
export const locksAgree = (wanted: LockOption = 'flock', other: LockOption = 'flock'): boolean =>
  wanted === 'auto' || other === 'auto' || wanted === other;

/** The kinds to try in turn, given what each master asks for. Empty if they conflict. */
export const kindsToTry = (requested: readonly LockOption[]): readonly LockKind[] => {
  const named = LOCK_KINDS.filter((kind) => requested.includes(kind));
  if (named.length === 0) return KERNEL_KINDS;
  return named.length === 1 ? named : [];
};

/** Returns a message suffix such as " with flock", or '' if the kind is unknown. */
export const withKind = (kind?: LockKind): string => (kind === undefined ? '' : ` with ${kind}`);
