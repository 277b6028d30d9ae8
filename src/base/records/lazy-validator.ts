/**
 * The generated validators are most of the program's code, and a command uses few of them. So each is
 * kept as text, and compiled at its first use. A file of its own could be gone by then, after an upgrade.
 */
import { compileFunction } from 'node:vm';

interface Validator {
  (value: unknown): boolean;
  readonly errors?: readonly { readonly instancePath: string; readonly message?: string }[] | null;
}

/** `code` is a CommonJS module that exports the validator. In a cached bundle it is a function. */
export const lazyValidator = (code: string | ((module: object) => void)): (() => Validator) => {
  const module: { exports?: Validator } = {};
  return () => {
    if (module.exports === undefined) {
      if (typeof code === 'string') compileFunction(code, ['module'])(module);
      else code(module);
    }
    return module.exports as Validator;
  };
};
