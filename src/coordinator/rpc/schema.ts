/**
 * Compiles a program's own JSON Schemas at run time. Flockstep's schemas are compiled at build
 * time, so the compiler is loaded only on demand.
 *
 * A schema with an unknown keyword, an implied type or an unresolved reference is rejected with a
 * one-line error. Only own properties satisfy `required`, and validation never modifies a value.
 * The time that a schema's patterns take is not bounded.
 */
import { FlockstepError, boundedText, messageOf } from '../../base/errors/errors.ts';
import type { Validate } from './rules/procedure.ts';

/** Compiles a schema. Throws E_USAGE if it is invalid; `what` names the schema in that error. */
export type CompileSchema = (schema: object, what: string) => Validate;

const schemaError = (what: string, why: string): FlockstepError =>
  new FlockstepError('E_USAGE', boundedText(`${what} ${why}`));

export const loadSchemaCompiler = async (): Promise<CompileSchema> => {
  const { Ajv2020 } = await import('ajv/dist/2020.js');
  const ajv = new Ajv2020({
    strict: true,
    strictTypes: true,
    strictTuples: true,
    strictRequired: true,
    ownProperties: true,
    discriminator: true,
    allErrors: false,
    // Two procedures may have schemas with the same $id.
    addUsedSchema: false,
    logger: false,
  });
  return (schema, what) => {
    if (typeof schema !== 'object' || schema === null || Array.isArray(schema))
      throw schemaError(what, 'must be a JSON Schema object');
    if ('$async' in schema)
      throw schemaError(what, 'is asynchronous ($async), which is not supported');
    let validate: ReturnType<typeof ajv.compile>;
    try {
      validate = ajv.compile(schema);
    } catch (error) {
      throw schemaError(what, `is invalid (${messageOf(error)})`);
    }
    return (value) => {
      if (validate(value)) return '';
      const first = validate.errors?.[0];
      return boundedText(
        `${first?.instancePath || 'the value'} ${first?.message ?? 'does not match the schema'}`,
      );
    };
  };
};
