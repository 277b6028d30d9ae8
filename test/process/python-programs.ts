/**
 * Starts the programs in test/process/python/programs.py as group members in a temporary directory.
 */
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
  // Kill descendants explicitly. Each agent runs in its own session, and a suspended agent cannot
  // notice that its program has exited.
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
