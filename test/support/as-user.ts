/**
 * Runs a flockstep command as another user, who does not need read access to this checkout. Usage:
 * node as-user.js UID WORD…
 */
import { answer } from './bundle.ts';

const [id = '', ...words] = process.argv.slice(2);
process.setgroups?.([]);
process.setgid?.(Number(id));
process.setuid?.(Number(id));
await answer(words);
