/** Advice in the form of options. Whoever prints it knows the command line, and completes it. */
export interface Advice {
  readonly purpose: 'rerun' | 'keep';
  /** The options that the user should add to the job's command line. */
  readonly options: readonly string[];
  /** Set if the group has too many items to list. The options then cover only this many. */
  readonly first?: number;
  /** Set if keeping the results means accepting that declared output is missing. */
  readonly acceptsDeletion?: true;
  /** Set if the command must keep the `--only` options of the user's own command line. */
  readonly keepsOnly?: true;
}

/** Advice with the words that introduce its command, such as "to keep them". */
export interface Suggestion extends Advice {
  readonly label: string;
}
