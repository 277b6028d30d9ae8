/** Starts the programs of test/process/python/programs.py as members in a directory of their own. */
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { temporaryDirectory } from '../support/fs.ts';
import { CLI, signalEach, withDescendants } from '../support/processes.ts';
import { PACKAGE_PATH, PYTHON } from '../support/python.ts';
import { repository, start, type Started } from './targets/support.ts';

const PROGRAMS = join(repository, 'test/process/python/programs.py');

export const startPrograms = (
  context: TestContext,
  program: string,
  size: number | null,
  options = {},
) => {
  const running = new Set<number>();
  // An agent has a session of its own, and a stopped one does not notice the end of its program.
  context.after(() => signalEach([...running].flatMap(withDescendants), 'SIGKILL'));
  const root = temporaryDirectory(context);
  const startOne = (place: object): Started => {
    const plan = {
      command: [process.execPath, CLI],
      create: true,
      quiet: true,
      ...place,
      ...options,
    };
    const words = ['env', '-C', root, PYTHON, '-B', PROGRAMS, program, JSON.stringify(plan)];
    return start(context, words, { PYTHONPATH: PACKAGE_PATH });
  };
  const places = size === null ? [{}] : Array.from({ length: size }, (_, rank) => ({ size, rank }));
  const members = places.map(startOne);
  for (const member of members) {
    running.add(member.pid);
    void member.ended.then(() => running.delete(member.pid));
  }
  return { root, output: join(root, 'out'), members };
};
