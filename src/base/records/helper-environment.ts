import type { Environment } from './environment.ts';

/**
 * Splits an environment into the variables for a master's helper processes (`given`) and the rest
 * (`withheld`), which a helper must restore for the user's commands. NODE_EXTRA_CA_CERTS is
 * withheld, because loading the certificates takes longer than the rest of Node's startup and the
 * helpers open no network connections.
 */
export const helperEnvironment = ({
  NODE_EXTRA_CA_CERTS,
  ...given
}: Environment): { readonly given: Environment; readonly withheld: Record<string, string> } => ({
  given,
  withheld: NODE_EXTRA_CA_CERTS === undefined ? {} : { NODE_EXTRA_CA_CERTS },
});
