/**
 * The types shared by the simulated user, the reference model and the two ways of running flockstep
 * (command-line.ts and in-process.ts).
 */

export interface Input {
  /**
   * The real path of a file's input directory, or null for values and for files that a command
   * created.
   */
  readonly directory: string | null;
  /** Path below the directory, or the values with their columns in a fixed order. */
  readonly name: string;
  readonly content: string;
  /** What the command logs when it starts on this input. Unique within a run. */
  readonly label: string;
  /** The output file that the command creates when it succeeds. */
  readonly child: Input | null;
}

/** A line of `results`. */
export interface Row {
  readonly status: 'done' | 'failed';
  /** The run number, followed by the input's label. */
  readonly output: string;
  readonly current: boolean;
}

/** The meaning of a command line, in the form that the model takes. */
export interface Request {
  /** Null if the command line has no input option. */
  readonly inputs: readonly Input[] | null;
  /** Whether the command line has `--input`. */
  readonly namesFiles: boolean;
  /** The real paths of the input directories. */
  readonly directories: readonly string[];
  readonly output: string;
  /** The words of the command and the version of its script. */
  readonly command: string;
  readonly rerun: 'all' | 'changed' | null;
  readonly retryFailed: boolean;
  readonly feedback: boolean;
  readonly outcomeOf: (input: Input) => Omit<Row, 'current'>;
}

/** What `--dry-run --verbose` reports. */
export interface Forecast {
  /** Labels of the commands that would run. */
  readonly due: readonly string[];
  /** The numbers of inputs reported as done and as failed. */
  readonly done: number;
  readonly failed: number;
}

export interface Interruption {
  readonly kind: 'stop' | 'kill';
  /**
   * The number of commands that finish before the interruption. Later commands block until it
   * happens.
   */
  readonly after: number;
}

export interface Invocation {
  /** Counts from 1 in each sequence. */
  readonly run: number;
  readonly cwd: string;
  readonly output: string;
  readonly options: readonly string[];
  /** What follows `--`. */
  readonly command: readonly string[];
  readonly interruption: Interruption | null;
}

export interface Observation {
  /** Labels of the commands that started, in order. */
  readonly started: readonly string[];
  /** The exit status, or null if the run was killed. */
  readonly status: number | null;
  /** False if no interruption was planned, or if the run finished before it was due. */
  readonly wasInterrupted: boolean;
  /** The run's messages, to be shown if the test fails. */
  readonly said: string;
}

export interface Product {
  dryRun(invocation: Invocation): Promise<Forecast>;
  run(invocation: Invocation): Promise<Observation>;
  results(invocation: Invocation): Promise<Row[]>;
}
