/** The client's end of the connection to its agent. */
export interface AgentChannel {
  /**
   * Sends one line, given without its newline. Lines sent after the agent has ended are dropped.
   * `signal` is what can cancel the line's request.
   */
  send(line: string, signal?: AbortSignal): void;
  /**
   * Registers a listener for each line from the agent, and one that is called once with the reason
   * when the connection ends. Must be called before the first `send`.
   */
  listen(onLine: (line: string) => void, onEnd: (why: string) => void): void;
  /**
   * Calls `listener` if the program exits while it is connected, with its failure or null, and its exit
   * status. The listener may still send lines.
   */
  onProgramExit?(listener: (failure: string | Error | null, status: number) => void): void;
  /**
   * Calls `listener` once, when the program has nothing left to do. `awaitsAgent` says whether it waits for
   * a message of the agent.
   */
  onProgramIdle?(awaitsAgent: () => boolean, listener: () => void): void;
  /** Tells the user of a failure that no operation has reported to the program. */
  warn?(text: string): void;
  /** Prints a line for the user that is no warning. */
  tell?(text: string): void;
  /** Absent for a member of a test cluster, which is no program of its own. */
  mainProgram?(): MainProgram;
  /** Closes the connection, which makes the agent end. */
  close(): void;
}

export interface MainProgram {
  /** The arguments. */
  readonly words: readonly string[];
  /** The text of the main file. Null if there is none, as under `node -e`. */
  readonly source: string | null;
}

/**
 * File access by host path, which the client uses to read an item's content and to write into its
 * `out`, and for the files of large values.
 */
export interface ItemFiles {
  read(path: string): Promise<Uint8Array>;
  write(path: string, bytes: Uint8Array): Promise<void>;
  /** Yields a file in parts, each valid until the next is asked for. Default: `read`. */
  readParts?(path: string): AsyncIterable<Uint8Array>;
  /** Creates a file, taking the next part while it writes one. Default: `write`. */
  writeParts?(path: string, parts: Iterable<Uint8Array>): Promise<void>;
}
