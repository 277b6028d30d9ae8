/** The program's end of the connection to its agent. */
export interface AgentChannel {
  /**
   * Sends one line, given without its newline. Lines sent after the agent has exited are dropped.
   * `signal` is the abort signal of the request that the line carries.
   */
  send(line: string, signal?: AbortSignal): void;
  /**
   * Registers a listener for each line from the agent, and one that is called once with the reason
   * when the connection ends. Must be called before the first `send`.
   */
  listen(onLine: (line: string) => void, onEnd: (why: string) => void): void;
  /**
   * Calls `listener` if the program exits while it is connected. The listener receives the cause of
   * the program's failure (null if there is none) and its exit status, and may still send lines.
   */
  onProgramExit?(listener: (failure: string | Error | null, status: number) => void): void;
  /**
   * Calls `listener` once, when the program has nothing left to do. `awaitsAgent` returns whether
   * the program is waiting for a message from the agent.
   */
  onProgramIdle?(awaitsAgent: () => boolean, listener: () => void): void;
  /** Warns the user about a failure that no operation has reported to the program. */
  warn?(text: string): void;
  /** Prints an informational line for the user. */
  tell?(text: string): void;
  /**
   * Describes the running program. Absent for a member of a test cluster, which is not a separate
   * program.
   */
  mainProgram?(): MainProgram;
  /** Closes the connection, which makes the agent end. */
  close(): void;
}

export interface MainProgram {
  /** The command-line arguments. */
  readonly words: readonly string[];
  /** The text of the main file. Null if there is none, as under `node -e`. */
  readonly source: string | null;
  /** The user's files that it imports, directly or not. */
  readonly modules?: readonly { readonly name: string; readonly source: string }[];
  /** Reads an environment variable. One that the login or the scheduler provides counts as unset. */
  readonly variable?: (name: string) => string | undefined;
}

/**
 * File access by host path. The program's client library uses it to read an item's content, to
 * write into the item's `out` directory, and to transfer large values.
 */
export interface ItemFiles {
  read(path: string): Promise<Uint8Array>;
  write(path: string, bytes: Uint8Array): Promise<void>;
  /** Yields a file in chunks, each valid until the next is requested. If absent, `read` is used. */
  readParts?(path: string): AsyncIterable<Uint8Array>;
  /**
   * Creates a file from chunks, fetching the next chunk while the current one is being written. If
   * absent, `write` is used.
   */
  writeParts?(path: string, parts: Iterable<Uint8Array>): Promise<void>;
}
