/** What the source text of a script shows about the other files that it uses. */

export type Language = 'shell' | 'python' | 'r' | 'julia' | 'javascript';

/** A reference to a file that may be a helper. */
export interface Use {
  /** The paths to try, in order. The first that is a file is the one that the script uses. */
  readonly candidates: readonly string[];
  /**
   * Set if the file is loaded as source code. Otherwise it is merely a word of a command, and is a
   * helper only if it turns out to be a program.
   */
  readonly language?: Language;
  /** The candidate is a program name, to be looked up in PATH. */
  readonly isSearched?: boolean;
  /** The file runs as a program of its own, instead of being imported or sourced. */
  readonly isMain?: boolean;
  /** The words of the command that runs the file. */
  readonly words?: readonly string[];
  /** For an imported Python module, the search path that it inherits. */
  readonly modulePath?: readonly string[];
}

export interface ScriptUses {
  readonly uses: readonly Use[];
  /** The files that the script writes. An entry without a slash is a name in any directory. */
  readonly written: readonly string[];
}

export interface Script {
  readonly source: string;
  /** The directory that contains the script's file. */
  readonly directory: string;
  readonly isMain: boolean;
  /** The words of the commands that lead to the script, which may select one of its branches. */
  readonly words: ReadonlySet<string>;
}

export const mergeUses = (all: readonly ScriptUses[]): ScriptUses => ({
  uses: all.flatMap(({ uses }) => uses),
  written: all.flatMap(({ written }) => written),
});
