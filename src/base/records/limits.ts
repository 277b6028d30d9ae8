/**
 * The limits of the protocol. Names include their unit. The relations between limits are checked at
 * load time.
 */
import { check } from '../errors/assert.ts';

/** A register line fills whole pages, so that a write never tears a page of the other line. */
export const REGISTER_PAGE_BYTES = 4096;
/**
 * Each write changes the file's length, modulo this. Otherwise an NFSv3 reader could keep its
 * cached content.
 */
export const REGISTER_TAIL_MODULUS = 32;
/**
 * Frame files that are kept, so that a reader which has just listed them can still open the newest.
 */
export const FRAME_FILES_KEPT = 8;
/** The most masters in one view. */
export const MASTERS_MAX = 1024;
/**
 * A register holds a decision for at most this many masters. A larger decision goes into a payload
 * file.
 */
export const MASTERS_INLINE_MAX = 16;
/** The most ranks that root lists, so that its register fits one page for any number of members. */
export const RANKS_NAMED_MAX = 64;
/** The most clients that hold a lock in one renewal of the proof. More clients take turns. */
export const LOCK_HOLDERS_MAX = 64;
/** Each shard costs one position (up to 17 bytes) in every frame. */
export const SHARDS_MAX = 64;

/**
 * The bytes of one register line, for any number of shards. The fixed part of a frame is below 1.6
 * KiB, and a position takes at most 17 bytes. Root's decision repeats one phase payload per master
 * (below 130 bytes without error texts), and so does the previous decision, which some master may
 * not have read yet. Larger decisions go into payload files, so the size is bounded for any number
 * of masters.
 */
export const registerCapacityBytes = (masters: number, callRoomBytes = 0): number => {
  const inlined = Math.min(masters, MASTERS_INLINE_MAX);
  const bytes = 1600 + 17 * SHARDS_MAX + 350 * inlined + callRoomBytes;
  return REGISTER_PAGE_BYTES * Math.ceil(bytes / REGISTER_PAGE_BYTES);
};

/**
 * Register space for calls, if the master's program makes or answers any. A session's 16 small
 * calls (below 900 bytes each) fit in one frame, so none of them needs a file.
 */
export const CALL_ROOM_BYTES = 14 * 1024;

/**
 * The default number of shards: two per master, rounded up to a power of two. That is enough to
 * make contention rare, and few enough that concurrent requests share a transaction.
 */
export const shardsFor = (masters: number): number =>
  Math.min(SHARDS_MAX, 2 ** Math.ceil(Math.log2(Math.max(4, 2 * masters))));

/** The limit for every record that has none of its own. */
export const RECORD_BYTES_MAX = 1024 * 1024;
/** The evidence of one generation takes up to 4 KiB per master. */
export const EVIDENCE_BYTES_MAX = 16 * 1024 * 1024;
/** The evidence records that an epoch keeps, besides its first. */
export const EVIDENCE_KEPT_MAX = 64;
/** 4096 operations of at most 2 KiB each. */
export const TRANSACTION_BYTES_MAX = 8 * 1024 * 1024;
export const TRANSACTION_OPERATIONS_MAX = 4096;
/** Enough for about 12 million done items in a shard, or 2 million open ones. */
export const SNAPSHOT_BYTES_MAX = 1024 * 1024 * 1024;
/** By default, a shard writes at least this many transactions between snapshots. */
export const SNAPSHOT_EVERY_DEFAULT = 1024;
/**
 * After this multiple of that interval a snapshot is written regardless of its cost, which bounds
 * the log.
 */
export const SNAPSHOT_EVERY_FACTOR_MAX = 16;

/** The heartbeat interval of an idle master. */
export const HEARTBEAT_MS = 250;
/** The shortest poll interval of a master that waits for a view. */
export const RENDEZVOUS_POLL_MS = 25;
export const CLUSTER_TIMEOUT_MS_MAX = 3_600_000;
/** A write is late if a reader cannot see it this long after learning of it. */
export const VISIBILITY_DEADLINE_MS = 2_000;
/**
 * How long a file that is known to exist may stay absent or empty. This is three times the slowest
 * measured visibility: 5 s on CephFS, whose clients learn of changes once per tick of the server.
 */
export const VISIBILITY_TIMEOUT_MS = 15_000;
/**
 * How long a name that this client has linked or listed may stay unreadable. Only SMB needs this,
 * for its lease of one second. It is short, because it delays the exit of a master that has lost
 * control.
 */
export const OWN_NAME_TIMEOUT_MS = 2_000;
/** How long an incomplete record may be a write in progress, before it counts as damaged. */
export const DAMAGE_TIMEOUT_MS = 2_000;
export const PROBE_TIMEOUT_MS_DEFAULT = 5_000;

/** The size limit for a copied input or an adopted file. */
export const ITEM_BYTES_MAX_DEFAULT = 256 * 1024 * 1024;
/** A larger input is identified by its size and time, unless its digest is needed. */
export const HASHED_BYTES_MAX = 256 * 1024 * 1024;
/** Files and directories that one execution may leave in {out}. */
export const OUTPUT_FILES_MAX_DEFAULT = 100_000;
/** The most that a user may allow, because one record lists them all (RESULT_BYTES_MAX). */
export const OUTPUT_FILES_MAX = 1_000_000;
/** The bytes kept of each output stream of one execution, in the log and in a file of its own. */
export const STREAM_BYTES_MAX_DEFAULT = 64 * 1024 * 1024;
/** The standard output kept in a published result. The digest always covers the whole stream. */
export const STDOUT_KEPT_BYTES = 64 * 1024;
/** The end of a longer stream that a worker reports, for the last line of a failure. */
export const RESULT_TAIL_BYTES = 4096;
/** The refused inputs that a report lists by name. It counts all of them. */
export const REFUSED_INPUTS_LISTED = 100;

check(registerCapacityBytes(4) === REGISTER_PAGE_BYTES, 'small views use one page');
check(REGISTER_TAIL_MODULUS < REGISTER_PAGE_BYTES, 'tail is below a page');
/** The limit for the record that lists every input directory of a job. */
export const SOURCES_BYTES_MAX = 64 * 1024 * 1024;
/** The limit for the record that lists the items of one `add`. */
export const ADDITION_BYTES_MAX = 256 * 1024 * 1024;
/** An entry of the log of requests. It holds the keys of a million cancelled items. */
export const REQUEST_RECORD_BYTES_MAX = 80 * 1024 * 1024;

/** The longest path and name that Linux accepts: PATH_MAX without its final NUL, and NAME_MAX. */
export const HOST_PATH_BYTES_MAX = 4095;
export const HOST_NAME_BYTES_MAX = 255;

/** A directory that a command names is compared if it has at most this many names below it. */
export const DIRECTORY_NAMES_MAX = 1000;

/**
 * A file call or a gap between heartbeats that lasts this long counts as an outage. It is twice the
 * longest interval between heartbeats.
 */
export const OUTAGE_MS_MIN = 10_000;
export const OUTAGE_TIMEOUT_MS = { least: 1_000, fallback: 30 * 60_000, most: 7 * 86_400_000 };
