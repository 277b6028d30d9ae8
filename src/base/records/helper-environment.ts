import type { Environment } from './environment.ts';

/**
 * The environment of a master's helper processes. It omits extra certificates, which take Node
 * longer to load than to start. The helpers open no connections.
 */
export const helperEnvironment = ({
  NODE_EXTRA_CA_CERTS,
  ...given
}: Environment): { readonly given: Environment; readonly withheld: Record<string, string> } => ({
  given,
  withheld: NODE_EXTRA_CA_CERTS === undefined ? {} : { NODE_EXTRA_CA_CERTS },
});
