/**
 * Defines a rig: a real shared file system with two clients, started entirely on this machine.
 *
 * A rig runs in its own mount, PID and network namespaces (see catalogue.ts). Everything that it
 * starts disappears when its main process exits, so no explicit cleanup is needed.
 */
export interface Ended {
  /** Exit status; null when a signal ended it. */
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The time of the exit, on the observing process's monotonic clock. */
  readonly endedAtMs: number;
}

export interface Running {
  readonly ended: Promise<Ended>;
  readonly isOver: () => boolean;
  /** Sends SIGKILL to this process only, not to its children. */
  readonly kill: () => Promise<void>;
}

/** One client of the file system: a FUSE process, a mount or a guest kernel. */
export interface Client {
  readonly name: string;
  /** The shared file system as programs of this client see it. */
  readonly directory: string;
  /** A directory outside the shared file system that this client and the rig both see. */
  readonly local: string;
  readonly start: (argv: readonly string[]) => Promise<Running>;
  /** Extra options for every master on this client, if the default timeouts are unsuitable. */
  readonly options?: readonly string[];
}

/** A fault that can be injected, and possibly repaired. */
export interface Fault {
  /** A description of the fault, for the saved results. */
  readonly what: string;
  readonly begin: () => Promise<void>;
  /**
   * Set if injecting the fault takes a while. Times are then measured from when `begin` completes.
   */
  readonly countsFromBegun?: true;
  /** Repairs the fault. Null if it cannot be undone. */
  readonly heal: (() => Promise<void>) | null;
  /** The names of the clients that the fault kills permanently. */
  readonly kills?: readonly string[];
}

export const FAULT_NAMES = [
  ...(['partition', 'server-restart', 'server-pause'] as const),
  ...(['disk-full', 'read-only', 'client-kill'] as const),
] as const;
export type FaultName = (typeof FAULT_NAMES)[number];

export interface Rig {
  readonly clients: readonly [Client, Client];
  readonly faults: Partial<Record<FaultName, Fault>>;
  /** How long the server retains the locks of a vanished client, or null if there is no limit. */
  readonly lockLeaseMs: number | null;
  /**
   * How long one client's file operations may hang after another client vanishes. Defaults to 0.
   */
  readonly hangsMs?: number;
  /**
   * Set if the clients are guest kernels, which compete for the host's CPUs. Such rigs get smaller
   * jobs.
   */
  readonly isSlow: boolean;
}

/** The expected outcome of the lock proof on a rig. */
export type Expectation =
  | { readonly kind: 'qualifies' }
  /** The proof fails with flock, so jobs fall back to fcntl. The message must match `cause`. */
  | { readonly kind: 'needs-fcntl'; readonly cause: RegExp }
  /** The proof fails at startup with both flock and fcntl. The message must match `cause`. */
  | { readonly kind: 'refused'; readonly status: 65; readonly cause: RegExp };

export interface RigSpec {
  readonly name: string;
  readonly title: string;
  readonly expected: Expectation;
  /** Maps each required program to the Debian package that provides it. */
  readonly programs: Readonly<Record<string, string>>;
  /** The Debian packages whose versions are saved with the results. */
  readonly packages: readonly string[];
  /** The required character devices. */
  readonly devices: readonly string[];
  /** Starts the rig in `directory`, which must be empty and not shared with another rig. */
  readonly up: (directory: string) => Promise<Rig>;
}

export const sleep = (durationMs: number): Promise<void> =>
  new Promise((wake) => setTimeout(wake, durationMs));

export const waitFor = async (
  condition: () => boolean | Promise<boolean>,
  what: string,
  timeoutMs = 60_000,
): Promise<void> => {
  const deadline = performance.now() + timeoutMs;
  while (!(await condition())) {
    if (performance.now() > deadline) throw new Error(`gave up waiting for ${what}`);
    await sleep(50);
  }
};

/**
 * Runs a command on a client and returns its standard output. Throws unless it exits with status 0.
 */
export const output = async (client: Client, argv: readonly string[]): Promise<string> => {
  const { status, stdout, stderr } = await (await client.start(argv)).ended;
  if (status !== 0) throw new Error(`${argv.join(' ')} on ${client.name}: ${status}: ${stderr}`);
  return stdout;
};
