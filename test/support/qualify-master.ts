/**
 * Runs `flockstep qualify` with a fake client identity, taken from the environment variable CLIENT.
 * Every record marks that identity as synthetic. The arguments are the same as for the CLI.
 */
import { qualify } from '../../src/frontends/cli/commands/qualify.ts';
import { parse } from '../../src/library/options/parse.ts';
import { reportFailure } from '../../src/frontends/terminal/output.ts';

const run = async (): Promise<number> => {
  try {
    const parsed = parse(process.argv.slice(2), process.env);
    if (parsed.kind !== 'command') throw new Error('options only');
    return await qualify(parsed.parsed, (ports) => ({
      ...ports,
      identity: {
        observe: () => ({
          ...ports.identity.observe(),
          client: process.env['CLIENT'] ?? 'nobody',
          synthetic: true,
        }),
      },
    }));
  } catch (error) {
    return reportFailure(error);
  }
};

process.exit(await run());
