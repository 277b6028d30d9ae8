/** What the user, the model and the two ways to run the product tell each other. */

export interface Input {
  /** Real path of the input directory of a file; null for values and for what a command has left. */
  readonly directory: string | null;
  /** Path below the directory, or the values with their columns in a fixed order. */
  readonly name: string;
  readonly content: string;
  /** What the command logs when it starts on this input. Unique within a run. */
  readonly label: string;
  /** The file that the command leaves when it succeeds. */
  readonly child: Input | null;
}

/** A line of `results`. */
export interface Row {
  readonly status: 'done' | 'failed';
  /** The number of the run, then the label. */
  readonly output: string;
  readonly current: boolean;
}

/** What a command line means. */
export interface Request {
  /** Null: no input option. */
  readonly inputs: readonly Input[] | null;
  /** There is an `--input`. */
  readonly namesFiles: boolean;
  /** Real paths. */
  readonly directories: readonly string[];
  readonly output: string;
  /** The words of the command and the version of its script. */
  readonly command: string;
  readonly rerun: 'all' | 'changed' | null;
  readonly retryFailed: boolean;
  readonly feedback: boolean;
  readonly outcomeOf: (input: Input) => Omit<Row, 'current'>;
}

/** What `--dry-run --verbose` says. */
export interface Forecast {
  /** Labels of the commands that would run. */
  readonly due: readonly string[];
  /** How many inputs it names as done, and as failed. */
  readonly done: number;
  readonly failed: number;
}

export interface Interruption {
  readonly kind: 'stop' | 'kill';
  /** So many commands end before it. Those that start later wait for it. */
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
  /** Null: it was killed. */
  readonly status: number | null;
  /** False also where the run ended before the interruption was due. */
  readonly wasInterrupted: boolean;
  /** For the message of a failure. */
  readonly said: string;
}

export interface Product {
  dryRun(invocation: Invocation): Promise<Forecast>;
  run(invocation: Invocation): Promise<Observation>;
  results(invocation: Invocation): Promise<Row[]>;
}
