/** A call as the script describes it (python/flockstep/_executor/calls.py). */
export interface Call {
  readonly id: number;
  readonly name: string;
  /** The digest of the function's name, the arguments, and how many equal calls came before. */
  readonly identity: string;
  /** The digest of the code and the globals that the call uses. */
  readonly version: string;
  /** A digest of which containers in the arguments are one object, or ''. */
  readonly shared: string;
  /** A digest of the script's options. */
  readonly argv: string;
  /** An earlier executor of this script has submitted the same code with other values. */
  readonly isVariant: boolean;
  /** The two words that the worker gets. */
  readonly function: string;
  readonly arguments: string;
}
