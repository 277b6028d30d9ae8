/**
 * A process's environment variables, passed as a value so that tests can simulate any cluster's
 * environment.
 */
export type Environment = Readonly<Record<string, string | undefined>>;

export const withoutVariables = (environment: Environment, ...patterns: RegExp[]): Environment =>
  Object.fromEntries(
    Object.entries(environment).filter(([name]) => !patterns.some((each) => each.test(name))),
  );
