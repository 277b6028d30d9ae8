/** The host-specific options of a master: its directories, inputs and resources. */
import type { Copies } from '../../host/inputs/copies.ts';
import type { ValuesSpec } from '../../host/inputs/values/load.ts';
import type { Log } from '../../base/ports/log.ts';
import type { StepOptions } from '../../jobs/pipelines/step.ts';
import type { Devices } from '../../host/workers/devices.ts';
import type { PinOptions } from '../../host/workers/pinning.ts';

/** The directories, inputs and resources that `openHost` gives to a master. */
export interface HostOptions {
  /** The coordination directory on this host. Default: `.flockstep` in the output directory. */
  readonly dir?: string;
  /** The output directory on this host. It must be on the same file system as `dir`. */
  readonly output: string;
  /**
   * A directory, a list file, '-' for a list of paths on standard input, or null for none. With
   * several paths, the name of each input begins with its path as given here.
   */
  readonly input: string | readonly string[] | null;
  /** Patterns that select files in input directories. */
  readonly include?: readonly string[];
  /** Patterns for files and directories to skip. */
  readonly exclude?: readonly string[];
  /** Lines of lists end with a NUL character. */
  readonly nullSeparated?: boolean;
  /**
   * All masters of the job run on this host, so listed files need not be copied for other hosts.
   */
  readonly isLocal?: boolean;
  /**
   * Items that consist of values, instead of `input`, as in `{ kind: 'lines', file: 'seeds.txt',
   * endsWithNul: false }`.
   */
  readonly values?: ValuesSpec | null;
  /**
   * Contents to use instead of reading the given input lists and tables, keyed by file name ('-'
   * for standard input). For example, batch jobs use the copies that `submit` stored.
   */
  readonly copies?: Copies;
  /** Scan input directories for new files until the job ends. */
  readonly watch?: boolean;
  /** Create the output directory with its parents, and `dir` if its parent exists. */
  readonly create?: boolean;
  /** Store each result in its own file (default), or append all to a few tables. */
  readonly results?: 'files' | 'table';
  /** Larger inputs are refused. Default: 256 MiB for a file that is copied, otherwise no limit. */
  readonly maxItemBytes?: number | undefined;
  /** Read every input, even if its size and time are unchanged. */
  readonly rehash?: boolean;
  /** An item that leaves more bytes in `{out}` fails. Default: no limit. */
  readonly maxOutBytes?: number;
  /** An item that leaves more files in `{out}` fails. It may be up to a million. Default: 100 000. */
  readonly maxOutFiles?: number;
  /**
   * The time limit for each child process that tests the lock on this host. Default: the outage
   * timeout, or 5 s if there is no outage timeout.
   */
  readonly probeTimeoutMs?: number;
  /** Where the master logs. Default: `silentLog`. */
  readonly log?: Log;
  /** The file that holds the cluster key. Default: no key. */
  readonly clusterKey?: string | null;
  /**
   * Where to store the journal of the procedure calls that this master has answered. 'state' (the
   * default) stores it with the job, so that any host can take over. Any other value is the path of
   * a local directory, which is created if missing.
   */
  readonly callJournal?: string;
  /** The setup of this host, and the resources of each command. */
  readonly equipment?: {
    /** A shell command that runs once on each host before its first item. */
    readonly setup?: string;
    /** The number of CPUs per command, used for variables such as OMP_NUM_THREADS and for `pin`. */
    readonly cpus?: number;
    /** Binds each command to its own CPUs, as `--pin` does. */
    readonly pin?: PinOptions;
    /** The minimum time between two starts of the job's commands on this host. */
    readonly delayMs?: number;
    /**
     * The GPUs. Each command gets `perItem` of the devices in `all`, and `perItem` may be a
     * fraction. If `pooled` is set, the master reserves that many devices, and gives each command
     * as many as its item needs.
     */
    readonly devices?: {
      readonly perItem: number;
      readonly pooled?: number;
      readonly all: Devices;
    };
  };
}

/** Adds the options of a pipeline step, which are available only through the CLI. */
export interface StepHostOptions extends HostOptions {
  readonly step?: StepOptions | undefined;
  /** The inputs are listed for `--touch`. */
  readonly isTouch?: boolean;
}
