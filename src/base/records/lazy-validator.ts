/**
 * Compiles schema validators on first use. The generated validators make up most of the program's
 * code, but each command needs only a few. They are embedded as text rather than loaded from
 * separate files, because an upgrade could remove those files while the program is running.
 */
import { compileFunction } from 'node:vm';

interface Validator {
  (value: unknown): boolean;
  readonly errors?: readonly { readonly instancePath: string; readonly message?: string }[] | null;
}

/**
 * `code` is the source of a CommonJS module that exports the validator. In the bundled build that
 * uses V8's code cache, it is that module's body as a function, which needs no compiling here.
 */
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
