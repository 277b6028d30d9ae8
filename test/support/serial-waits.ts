/**
 * `node --import=file://…/serial-waits.js` simulates a file server, and counts round trips instead
 * of timing them. Requests for paths under the working directory are held until no other file
 * system call is running, and then start together as one round. A blocking request counts as a
 * separate round.
 *
 * On exit, the number of rounds and the size of the largest are written to the file `waits`.
 * Registers (the masters' state files) are ignored, because the number of times they are polled
 * depends on timing.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { resolve } from 'node:path';
import { isMainThread } from 'node:worker_threads';

type Call = (...words: unknown[]) => unknown;

const REQUESTS =
  'open opendir readdir mkdir rmdir unlink link symlink rename copyFile chmod utimes'.split(' ');
/**
 * These calls are not counted. The next round waits for them, so that it includes their caller's
 * next request.
 */
const OTHERS = 'read write close fsync fstat stat lstat access readlink realpath'.split(' ');

const directory = process.cwd();
const held: (() => void)[] = [];
const counts = { rounds: 0, widest: 0 };
let running = 0;

const isRequest = (name: string, [word]: unknown[]): boolean => {
  const path = resolve(String(word));
  return (
    REQUESTS.includes(name) && path.startsWith(`${directory}/`) && !path.includes('/registers')
  );
};

const startRound = (): void => {
  if (running > 0 || held.length === 0) return;
  counts.rounds += 1;
  counts.widest = Math.max(counts.widest, held.length);
  for (const start of held.splice(0)) start();
};

/** A caller may yield to the event loop once before its next request. */
const scheduleRound = (): void => void setImmediate(() => setImmediate(startRound));

const submit = (isHeld: boolean, call: () => unknown): void => {
  const start = (): void => {
    running += 1;
    call();
  };
  if (!isHeld) return start();
  if (held.push(start) === 1) scheduleRound();
};

const finish = (): void => {
  if (--running === 0) scheduleRound();
};

const intercept = (
  owner: object,
  name: string,
  apply: (real: Call, words: unknown[]) => unknown,
): void => {
  const real = Reflect.get(owner, name) as Call | undefined;
  if (real !== undefined)
    Reflect.set(owner, name, new Proxy(real, { apply: (_, __, words) => apply(real, words) }));
};

for (const name of [...REQUESTS, ...OTHERS]) {
  intercept(fs, `${name}Sync`, (real, words) => {
    if (isRequest(name, words)) counts.rounds += 1;
    return real(...words);
  });
  intercept(fs, name, (real, words) => {
    const callback = words.findLast((word) => typeof word === 'function') as Call | undefined;
    if (callback === undefined) return real(...words);
    const done = (...outcome: unknown[]): void => {
      finish();
      callback(...outcome);
    };
    return submit(isRequest(name, words), () =>
      real(...words.map((word) => (word === callback ? done : word))),
    );
  });
  intercept(fs.promises, name, (real, words) =>
    new Promise((settle) => submit(isRequest(name, words), () => settle(real(...words)))).finally(
      finish,
    ),
  );
}

intercept(fs, 'readFileSync', (real, words) =>
  words[0] === '/proc/self/mountinfo'
    ? String(real(...words)).replaceAll(/ - \S+/g, ' - distant')
    : real(...words),
);

syncBuiltinESMExports();
if (isMainThread)
  process.on('exit', () => fs.writeFileSync(`${directory}/waits`, `${JSON.stringify(counts)}\n`));
