/**
 * The status codes in RPC replies, numbered as in RFC 5531 and RFC 8881. Names omit the prefix
 * NFS4ERR_.
 */

/** The status of a request's session header, or of one of its steps (procedure calls). */
export const STATUS = {
  OK: 0,
  PERM: 1,
  NOENT: 2,
  INVAL: 22,
  NOSPC: 28,
  TOOSMALL: 10005,
  /** The procedure failed, or its state is damaged. No effect was committed. */
  SERVERFAULT: 10006,
  DELAY: 10008,
  CLID_INUSE: 10017,
  STALE_CLIENTID: 10022,
  NOT_SAME: 10027,
  BADXDR: 10036,
  OP_ILLEGAL: 10044,
  BADSESSION: 10052,
  BADSLOT: 10053,
  CONN_NOT_BOUND: 10055,
  SEQ_MISORDERED: 10063,
  SEQUENCE_POS: 10064,
  REQ_TOO_BIG: 10065,
  REP_TOO_BIG: 10066,
  REP_TOO_BIG_TO_CACHE: 10067,
  RETRY_UNCACHED_REP: 10068,
  TOO_MANY_OPS: 10070,
  OP_NOT_IN_SESSION: 10071,
  CLIENTID_BUSY: 10074,
  SEQ_FALSE_RETRY: 10076,
  BAD_HIGH_SLOT: 10077,
  DEADSESSION: 10078,
  NOT_ONLY_OP: 10081,
  BACK_CHAN_BUSY: 10057,
  /**
   * An extension, numbered above the RFC's range: the procedure rejected the call, and its result
   * gives the reason.
   */
  REFUSED_BY_PROCEDURE: 20001,
} as const;

export type RpcStatus = (typeof STATUS)[keyof typeof STATUS];

/** RFC 5531 accept_stat: the outcome of an accepted call. */
export const ACCEPT = {
  SUCCESS: 0,
  PROG_UNAVAIL: 1,
  PROG_MISMATCH: 2,
  PROC_UNAVAIL: 3,
  GARBAGE_ARGS: 4,
  SYSTEM_ERR: 5,
} as const;
export type AcceptStatus = (typeof ACCEPT)[keyof typeof ACCEPT];

/** RFC 5531 reject_stat: why a call was denied. */
export const REJECT = { RPC_MISMATCH: 0, AUTH_ERROR: 1 } as const;

/**
 * RFC 5531 auth_stat. The RFC does not specify which failure gets which code, so flockstep defines
 * that:
 *
 * - BADCRED: the credential is missing, malformed or longer than 400 bytes.
 * - REJECTEDCRED: the credential's flavor is unknown.
 * - BADVERF: the verifier (the call's signature) is wrong.
 * - TOOWEAK: the authenticated caller may not use the mailbox through which the call arrived.
 */
export const AUTH = { OK: 0, BADCRED: 1, REJECTEDCRED: 2, BADVERF: 3, TOOWEAK: 5 } as const;
export type AuthStatus = (typeof AUTH)[keyof typeof AUTH];

/** The name of a status, or its number if this version does not know it. */
const nameIn = (table: Readonly<Record<string, number>>, value: number): string =>
  Object.entries(table).find(([, number]) => number === value)?.[0] ?? String(value);

export const statusName = (status: number): string => nameIn(STATUS, status);
export const acceptName = (status: number): string => nameIn(ACCEPT, status);
export const rejectName = (status: number): string => nameIn(REJECT, status);
export const authName = (status: number): string => nameIn(AUTH, status);
