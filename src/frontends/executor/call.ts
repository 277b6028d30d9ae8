/**
 * A function call that a Python script has submitted to its `Executor`
 * (python/flockstep/_executor/calls.py).
 */
export interface ExecutorCall {
  readonly id: number;
  readonly name: string;
  /**
   * A digest of the function's name, its arguments, and the number of identical calls submitted
   * before this one.
   */
  readonly identity: string;
  /** The digest of the code and the globals that the call uses. */
  readonly version: string;
  /**
   * A digest of the aliasing among the arguments, or ''. For example, it distinguishes `f(a, a)`
   * from `f(a, b)` when `a` and `b` are equal but separate lists.
   */
  readonly shared: string;
  /** A digest of the script's command-line arguments. */
  readonly argv: string;
  /**
   * Whether an earlier executor in this script submitted the same function with different values of
   * the variables that it uses. If so, the call must not reuse a result from another `version`.
   */
  readonly isVariant: boolean;
  /**
   * With `only=`: the script had already read the result of a selected call, so the arguments may
   * derive from it.
   */
  readonly followsSelected?: boolean;
  /** The two command-line arguments from which the worker loads the function and its arguments. */
  readonly function: string;
  readonly arguments: string;
}
