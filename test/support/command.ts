/**
 * Runs a flockstep command inside the test process, which avoids the cost of starting Node and
 * loading the program.
 *
 * Each command takes over the process's working directory and environment, so commands run one at a
 * time. Use a real process (`flockstep` in process/cli-helpers.ts) for a command that runs in the
 * background, reads standard input, receives a signal, changes its user or needs a preloaded
 * library.
 */
import { Writable } from 'node:stream';
import { cleanEnvironment, type Ended } from './processes.ts';

export interface CommandOptions {
  readonly cwd?: string;
  /** Added to the test's environment. Undefined removes a variable. */
  readonly environment?: Readonly<NodeJS.ProcessEnv>;
  /** Makes standard output and error appear to be terminals of this width. */
  readonly columns?: number;
}

const recorder = (columns: number | undefined) => {
  const chunks: Buffer[] = [];
  const stream = new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      // Copy the chunk, because the writer may reuse its buffer.
      chunks.push(Buffer.from(chunk));
      done();
    },
  });
  return Object.assign(stream, {
    isTTY: columns !== undefined,
    columns: columns ?? 0,
    text: () => Buffer.concat(chunks).toString('utf8'),
  });
};

const setEnvironment = (variables: Readonly<NodeJS.ProcessEnv>): void => {
  for (const name of Object.keys({ ...process.env, ...variables })) {
    const value = variables[name];
    if (value === undefined) delete process.env[name];
    else if (process.env[name] !== value) process.env[name] = value;
  }
};

const runAlone = async (words: readonly string[], options: CommandOptions): Promise<Ended> => {
  const { runCommand } = await import('./bundle.ts');
  const before = { cwd: process.cwd(), environment: { ...process.env } };
  const [stdout, stderr] = [recorder(options.columns), recorder(options.columns)];
  try {
    process.chdir(options.cwd ?? before.cwd);
    setEnvironment({ ...cleanEnvironment, ...options.environment });
    const status = await runCommand(words, { stdout, stderr });
    return { status, stdout: stdout.text(), stderr: stderr.text() };
  } finally {
    setEnvironment(before.environment);
    process.chdir(before.cwd);
  }
};

let previous: Promise<unknown> = Promise.resolve();

export const command = (words: readonly string[], options: CommandOptions = {}): Promise<Ended> => {
  const ended = previous.then(() => runAlone(words, options));
  previous = ended.catch(() => {});
  return ended;
};
