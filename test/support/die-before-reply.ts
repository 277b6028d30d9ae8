/** A preload that kills a master just before it publishes its reply to a user's request. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const SLOT_REPLY = /\/replies\/[0-9a-f]{32}\.0\./;

for (const name of ['link', 'linkSync'] as const) {
  const real = fs[name] as (...words: unknown[]) => unknown;
  Reflect.set(fs, name, (...words: unknown[]) => {
    if (SLOT_REPLY.test(String(words[1]))) process.kill(process.pid, 'SIGKILL');
    return real(...words);
  });
}
syncBuiltinESMExports();
