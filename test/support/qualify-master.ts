/**
 * `flockstep qualify` as a client of the test's own making: CLIENT is the identity that is injected, and
 * every record then says so. Words are those of the command line.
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
