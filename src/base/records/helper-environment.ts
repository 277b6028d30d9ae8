import type { Environment } from './environment.ts';

/**
 * The environment for a master's helper processes. It omits NODE_EXTRA_CA_CERTS, because loading
 * the certificates takes longer than the rest of Node's startup and the helpers open no network
 * connections.
 */
export const helperEnvironment = ({
  NODE_EXTRA_CA_CERTS,
  ...given
}: Environment): { readonly given: Environment; readonly withheld: Record<string, string> } => ({
  given,
  withheld: NODE_EXTRA_CA_CERTS === undefined ? {} : { NODE_EXTRA_CA_CERTS },
});
