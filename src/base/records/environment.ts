/** The variables of a process, passed as a value so that tests can supply those of any site. */
export type Environment = Readonly<Record<string, string | undefined>>;
