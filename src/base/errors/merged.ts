/**
 * A faster `{ ...base, ...changes }`, for code that runs once per item. On Node 20, a literal that
 * starts with a spread and adds a key takes three times as long to build, and is slower to read.
 *
 * This drops a key named `__proto__`, so do not use it on objects whose keys come from users.
 */
export const merged = <T extends object>(base: T, changes: NoInfer<Partial<T>>): T =>
  Object.assign({}, base, changes);
