/**
 * Returns a proxy for `whole` in which `methods` replace the methods of the same name. All other
 * methods are still called with `whole` as `this`.
 */
export const overriding = <T extends object>(whole: T, methods: Partial<T>): T =>
  new Proxy(whole, {
    get: (target, key) => {
      const own = Reflect.get(methods, key) as unknown;
      if (own !== undefined) return own;
      const value = Reflect.get(target, key, target) as unknown;
      return typeof value === 'function' ? (value.bind(target) as unknown) : value;
    },
  });
