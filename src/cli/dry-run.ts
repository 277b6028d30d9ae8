/** `--dry-run`: the first commands as they would run, and how many items there are. */
import { previewHost, type HostOptions } from '../host.ts';
import { printable } from '../observe/text.ts';
import { silentLog, type Log } from '../ports/log.ts';
import { expandCommand, shellLine } from '../protocol/command.ts';
import { printData, printWords } from './output.ts';
import type { Settings } from './settings.ts';

const COMMANDS_SHOWN = 10;

/** The exit status is 1 where inputs are refused, as that of the run would be. */
export const dryRun = async (settings: Settings, host: HostOptions): Promise<number> => {
  const { master, quiet } = settings;
  const say = (text: string): Promise<void> => printWords(`flockstep: ${printable(text)}\n`);
  const log: Log = { ...silentLog, info: (_, text) => void (quiet || say(text)) };
  const found = await previewHost({ ...host, log }, master, COMMANDS_SHOWN);
  const { items, first, refused } = found;
  for (const values of first)
    await printData(`${shellLine(expandCommand(master.command, values))}\n`);
  for (const { name, text } of refused) await say(`input refused: ${name}: ${text}`);
  const shown = items > first.length ? `, of which these are the first ${first.length}` : '';
  if (!quiet) await say(`${items} item${items === 1 ? '' : 's'}${shown}; nothing was run`);
  return refused.length === 0 ? 0 : 1;
};
