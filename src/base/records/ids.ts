/** The formats of identifiers. None is derived from a host name, pid or time. */

/**
 * 32 bytes as 64 lowercase hex characters. Used for epochs, digests, item IDs and the tokens in
 * lock proof messages.
 */
export type Hex256 = string;
/** 16 random bytes as 32 lowercase hex characters, which identify one master process. */
export type Incarnation = string;

export const isHex256 = (value: unknown): value is Hex256 =>
  typeof value === 'string' && /^[0-9a-f]{64}$/.test(value);

export const isIncarnation = (value: unknown): value is Incarnation =>
  typeof value === 'string' && /^[0-9a-f]{32}$/.test(value);

export const isRunId = (value: unknown): value is string =>
  typeof value === 'string' && /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/.test(value);

/**
 * Whether `value` is a canonical decimal, as in the file name of a transaction, view or sequence
 * number.
 */
export const isNumberName = (value: string): boolean => /^(0|[1-9][0-9]{0,15})$/.test(value);
