/**
 * Keeps the modules that NODE_OPTIONS preloads out of flockstep's own child processes, where they could
 * print into a protocol stream, bind a port twice or handle a signal. The child restores the variable
 * once Node has read it, so the user's commands inherit it unchanged.
 *
 * python/flockstep/_preloads.py does the same for the processes that Python starts.
 */

/** The variable that passes the unmodified NODE_OPTIONS to the child. */
const ORIGINAL = 'FLOCKSTEP_ORIGINAL_NODE_OPTIONS';

/**
 * Matches one argument in NODE_OPTIONS. Node splits the variable at spaces outside double quotes,
 * and a backslash escapes only inside them.
 */
const ARGUMENT = /(?:[^ "]|"(?:\\.|[^"\\])*")+/gs;
const PRELOAD = /^(?:-r|--require|--import|--(?:experimental[-_])?loader)(?:=|$)/;
/**
 * Matches the resolver modules of Yarn Plug'n'Play. They stay in NODE_OPTIONS, because Node cannot
 * find any package in such a project without them.
 */
const YARN_RESOLVER = /\.pnp\.(?:c?js|loader\.mjs)"?$/;

export const withoutPreloads = (environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv => {
  const original = environment['NODE_OPTIONS'];
  if (original === undefined) return environment;
  const args = (original.match(ARGUMENT) ?? []).values();
  const remaining: string[] = [];
  for (const argument of args) {
    const isPreload = PRELOAD.test(argument.replace(/"/g, ''));
    const takesNext = isPreload && !argument.includes('=');
    const option = takesNext ? `${argument} ${args.next().value}` : argument;
    if (!isPreload || YARN_RESOLVER.test(option)) remaining.push(option);
  }
  const options = remaining.join(' ');
  if (options === original.trim()) return environment;
  return { ...environment, NODE_OPTIONS: options, [ORIGINAL]: original };
};

export const restorePreloads = (): void => {
  const original = process.env[ORIGINAL];
  if (original === undefined) return;
  process.env['NODE_OPTIONS'] = original;
  delete process.env[ORIGINAL];
};
