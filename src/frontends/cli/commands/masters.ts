/** Entry point of the `run`, `master` and `explore` commands. */
import type { Parsed } from '../../../library/options/parse.ts';
import { runOrMaster } from '../../run/run.ts';
import { runInAllocation } from '../../submit/in-allocation.ts';

export const runMasters = (parsed: Parsed): Promise<number> =>
  parsed.values.allocation === undefined ? runOrMaster(parsed) : runInAllocation(parsed);
