/**
 * Validates procedure definitions and builds the registry of the procedures that a master serves.
 * The registry cannot change once serving starts.
 *
 * An invalid definition is rejected immediately, with a one-line error that names the procedure.
 * Arguments and results are checked against the compiled schemas.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import { callForeign } from '../../base/errors/expected-failures.ts';
import { tryStringifyJson } from '../../base/strings/json.ts';
import { CONTROL_STEPS } from './rules/replier/control-steps.ts';
import type { CompileSchema } from './schema.ts';
import type { Procedure } from './rules/procedure.ts';

type WithoutChecks<P> = P extends Procedure ? Omit<P, 'checkArguments' | 'checkResult'> : never;

/**
 * The definition of a procedure for `defineProcedure`. Its `name` begins with a lowercase letter,
 * and has up to 64 lowercase letters, digits, dots and hyphens. Names that flockstep uses itself,
 * such as `sequence`, are refused. `arguments` and `result` are JSON Schemas (2020-12) of objects.
 * A run that exceeds the optional `deadlineMs` counts as having thrown. The other fields depend on
 * `effect` (docs/reference/calls.md#effect-classes):
 *
 * - `none` and `outside` need `run(args, { from, mark, signal })`, which resolves to a
 *   `ProcedureOutcome`.
 * - `journal` needs `initialState`, `decide` and `reduce`, like a `JournalProcedure`.
 * - `marked` needs the async functions `prepare`, `apply` and `isApplied`, like a
 *   `MarkedProcedure`.
 */
export type ProcedureSpec = WithoutChecks<Procedure> & {
  readonly arguments: object;
  readonly result: object;
};

export const PROCEDURE_NAME = /^[a-z][a-z0-9.-]{0,63}$/;
/** The prefix of the built-in procedures, which user procedures may not use. */
export const BUILT_IN_PREFIX = 'flockstep.';

/** The functions that each effect class requires. */
const REQUIRED_FUNCTIONS = {
  none: ['run'],
  journal: ['decide', 'reduce'],
  marked: ['prepare', 'apply', 'isApplied'],
  outside: ['run'],
} as const;

const invalidDefinitionError = (name: unknown, why: string): FlockstepError =>
  new FlockstepError('E_USAGE', `cannot define procedure '${String(name)}': ${why}`);

const isJson = (value: unknown): boolean => {
  const text = callForeign(() => JSON.stringify(value)).value;
  return text !== undefined && tryStringifyJson(JSON.parse(text) as object) === text;
};

/** Why `name` is not a valid procedure name, or null. */
const validateProcedureName = (name: unknown): string | null => {
  if (typeof name !== 'string' || !PROCEDURE_NAME.test(name))
    return 'the name must be a lowercase letter followed by up to 63 lowercase letters, digits, dots and hyphens';
  if (CONTROL_STEPS.has(name) || name === 'sequence')
    return 'the name is reserved for a built-in operation';
  return name.startsWith(BUILT_IN_PREFIX)
    ? `names that begin with '${BUILT_IN_PREFIX}' are reserved`
    : null;
};

/** Validates a definition and compiles its schemas. Throws E_USAGE. */
export const compileProcedure = (spec: ProcedureSpec, compile: CompileSchema): Procedure => {
  const { name, effect } = spec;
  const why = validateProcedureName(name);
  if (why !== null) throw invalidDefinitionError(name, why);
  if (!Object.hasOwn(REQUIRED_FUNCTIONS, effect))
    throw invalidDefinitionError(
      name,
      `'effect' must be one of: ${Object.keys(REQUIRED_FUNCTIONS).join(', ')}`,
    );
  for (const key of REQUIRED_FUNCTIONS[effect])
    if (!Object.hasOwn(spec, key) || typeof (spec as object)[key as never] !== 'function')
      throw invalidDefinitionError(name, `effect '${effect}' requires a function named '${key}'`);
  if (effect === 'journal' && !isJson(spec.initialState))
    throw invalidDefinitionError(name, 'initialState must be a JSON value');
  const { arguments: argumentsSchema, result: resultSchema, ...rest } = spec;
  return {
    ...rest,
    checkArguments: compile(
      argumentsSchema,
      `cannot define procedure '${name}': its argument schema`,
    ),
    checkResult: compile(resultSchema, `cannot define procedure '${name}': its result schema`),
  };
};

/** Indexes procedures by name. Throws E_USAGE for a duplicate name. */
export const buildProcedureRegistry = (
  procedures: readonly Procedure[],
): ReadonlyMap<string, Procedure> => {
  const registry = new Map<string, Procedure>();
  for (const procedure of procedures) {
    if (registry.has(procedure.name))
      throw invalidDefinitionError(procedure.name, 'another procedure has the same name');
    registry.set(procedure.name, procedure);
  }
  return registry;
};
