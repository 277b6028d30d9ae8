/** For `node --import`: the process sees every mount as Lustre with the option localflock. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const { readFileSync } = fs;
fs.readFileSync = ((...given: Parameters<typeof readFileSync>) => {
  const content = readFileSync(...given);
  if (given[0] !== '/proc/self/mountinfo') return content;
  return String(content).replaceAll(/ - .*/g, ' - lustre server:/export rw,localflock');
}) as typeof readFileSync;
syncBuiltinESMExports();
