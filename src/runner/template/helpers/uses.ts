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
  /** Absent for an imported file, which sees the arguments of the importing program. */
  readonly args?: readonly string[];
  /** For an imported Python module, the search path that it inherits. */
  readonly modulePath?: readonly string[];
}

/** A program without a file, as in `python -c CODE` or a here-document. */
export interface InlineCode {
  readonly language: Language;
  readonly source: string;
  /** The directory in which it runs. */
  readonly directory: string;
}

/** A directory that a script adds to a search path. */
export interface SearchedDirectory {
  readonly variable: 'PATH' | 'PYTHONPATH';
  readonly path: string;
}

export interface ScriptUses {
  readonly uses?: readonly Use[];
  readonly inline?: readonly InlineCode[];
  readonly searched?: readonly SearchedDirectory[];
  /** The files that the script writes. An entry without a slash is a name in any directory. */
  readonly written?: readonly string[];
}

export interface Script {
  readonly source: string;
  /** The directory that contains the script's file. */
  readonly directory: string;
  readonly isMain: boolean;
  /** The script's arguments, which may select one of its branches. */
  readonly args: readonly string[];
}

export const mergeUses = (all: readonly ScriptUses[]): ScriptUses => ({
  uses: all.flatMap(({ uses = [] }) => uses),
  inline: all.flatMap(({ inline = [] }) => inline),
  searched: all.flatMap(({ searched = [] }) => searched),
  written: all.flatMap(({ written = [] }) => written),
});
