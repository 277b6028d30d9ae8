/** `node --import` this: the process runs with the mutant that its environment names. */
import fs from 'node:fs';
import { register, syncBuiltinESMExports } from 'node:module';
import { MUTANT_VARIABLE, edited, mutants } from './mutants.ts';

const mutant = mutants.find(({ name }) => name === process.env[MUTANT_VARIABLE]);
if (mutant === undefined) throw new Error(`${MUTANT_VARIABLE} names no mutant`);
register('./mutant-hooks.js', import.meta.url, { data: mutant.edits });

// All commands are one script, which is read and not imported (src/cli/precompiled.ts).
const { readFileSync } = fs;
fs.readFileSync = ((...words: Parameters<typeof readFileSync>) => {
  const [path] = words;
  const found = readFileSync(...words);
  if (!(path instanceof URL) || !path.href.endsWith('/dist/src/cli/commands.js')) return found;
  const text = found.toString();
  const own = mutant.edits.filter(({ file }) =>
    text.includes(`\n// ${file.slice('src/'.length)}\n`),
  );
  return typeof found === 'string' ? edited(text, own) : Buffer.from(edited(text, own));
}) as typeof readFileSync;
syncBuiltinESMExports();
