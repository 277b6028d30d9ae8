/**
 * Sequence ids are unsigned 32-bit numbers that start at 1 and wrap from 0xFFFFFFFF to 0. Because
 * they wrap, they are compared only for equality.
 */
export const U32_MAX = 0xffff_ffff;

/** A slot's sequence id before its first request. */
export const SEQUENCE_BEFORE_FIRST = 0;

export const successor = (sequence: number): number => (sequence + 1) >>> 0;
