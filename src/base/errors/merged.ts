/**
 * Equals `{ ...base, ...changes }`, for code that runs for each item. Node 20 takes three times as long
 * for a literal that begins with a spread and adds a key, and reads the result more slowly too.
 *
 * It loses a key named `__proto__`, so it must not copy objects whose keys come from users.
 */
export const merged = <T extends object>(base: T, changes: NoInfer<Partial<T>>): T =>
  Object.assign({}, base, changes);
