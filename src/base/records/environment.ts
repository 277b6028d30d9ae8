/** The variables of a process, passed as a value so that tests can supply those of any site. */
export type Environment = Readonly<Record<string, string | undefined>>;

export const withoutVariables = (environment: Environment, ...names: RegExp[]): Environment =>
  Object.fromEntries(
    Object.entries(environment).filter(([name]) => !names.some((each) => each.test(name))),
  );
