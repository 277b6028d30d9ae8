/**
 * Helpers for a storm (a run with many random faults) with real masters on a real directory. They
 * start and disrupt masters, and read back the views and the witness file, in which each command
 * logs its start and end.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { View } from '../../src/base/records/generated/view.ts';
import { cliArgv, scratchDirectory, start, type Ended } from '../process/targets/support.ts';
import type { Execution, Views } from './storm-judge.ts';

/** Debian's faketime; '' when it is not installed. */
export const faketime: string =
  process.platform === 'linux'
    ? (readdirSync('/usr/lib')
        .map((name) => `/usr/lib/${name}/faketime/libfaketime.so.1`)
        .find((path) => existsSync(path)) ?? '')
    : '';

export interface Member {
  readonly who: string;
  readonly pid: number;
  readonly ended: Promise<Ended>;
  hasEnded: boolean;
  /**
   * Whether the master was killed, asked to leave, or suspended for longer than the TTL, and so
   * cannot be relied on to finish the job.
   */
  isGoing: boolean;
  /** Processes that are stopped now. */
  stopped: readonly number[];
}

export interface Fixture {
  readonly directory: string;
  readonly input: string;
  readonly output: string;
  readonly witness: string;
  readonly items: number;
}

export const makeFixture = (context: TestContext, items: number): Fixture => {
  const scratch = scratchDirectory(context);
  const at = (name: string): string => join(scratch, name);
  const fixture = { directory: at('dir'), input: at('in'), output: at('out') };
  mkdirSync(fixture.input);
  for (let item = 0; item < items; item += 1)
    writeFileSync(join(fixture.input, `${item}`), `${item}\n`);
  return { ...fixture, witness: at('witness'), items };
};

/**
 * The command that the masters run. It counts the views before logging its start, so the logged
 * view is at least the one in which its lease was granted. It skips its sleep once the file
 * WITNESS.hurry exists.
 *
 * An optional fourth argument is {out}, which gets one file at the start and one at the end. The
 * directory is recreated in between, so that its removal would not make the command fail.
 */
export const SCRIPT = [
  // Each master has its own WHO, so naming that variable would outdate the others' results.
  'witness=$1 input=$2 out=$4 who=$(printenv WHO)',
  'set -- "$3"/views/*.json',
  'echo "$who $FLOCKSTEP_ITEM $FLOCKSTEP_TOKEN start $#" >> "$witness"',
  '[ -z "$out" ] || echo first > "$out/first"',
  '[ -e "$witness.hurry" ] || sleep "$ITEM_S"; cat "$input"',
  '[ -z "$out" ] || { mkdir -p "$out"; echo last > "$out/last"; }',
  'echo "$who $FLOCKSTEP_ITEM $FLOCKSTEP_TOKEN end 0" >> "$witness"',
].join('; ');

/** A preloaded module that blocks the event loop for BLOCKED_MS on SIGURG. */
const BLOCK_LOOP = new URL('block-loop.js', import.meta.url).href;

export const startMember = (
  context: TestContext,
  fixture: Fixture,
  about: {
    readonly who: string;
    readonly words: readonly string[];
    readonly environment: Readonly<Record<string, string>>;
    readonly writesOut?: boolean;
  },
): Member => {
  const places = ['--dir', fixture.directory, '--input', fixture.input, '--output', fixture.output];
  const command = ['sh', '-c', SCRIPT, 'sh', fixture.witness, '{}', fixture.directory];
  if (about.writesOut === true) command.push('{out}');
  const words = ['master', ...about.words, ...places, '--create', '--json', '--', ...command];
  const [program = '', ...argv] = cliArgv(words);
  const started = start(context, [program, '--import', BLOCK_LOOP, ...argv], {
    ...about.environment,
    WHO: about.who,
  });
  const member: Member = {
    ...started,
    who: about.who,
    hasEnded: false,
    isGoing: false,
    stopped: [],
  };
  void started.ended.then(() => (member.hasEnded = true));
  return member;
};

const linesOf = (path: string): string[][] =>
  (existsSync(path) ? readFileSync(path, 'utf8') : '')
    .split('\n')
    .slice(0, -1)
    .map((line) => line.split(' '));

/**
 * Counts the executions that have started. `fits` can filter them by master and by the newest view
 * at their start.
 */
export const startsIn = (
  fixture: Fixture,
  fits: (who: string, view: number) => boolean = () => true,
): number =>
  linesOf(fixture.witness).filter(
    ([who = '', , , what, view]) => what === 'start' && fits(who, Number(view)),
  ).length;

export const viewRecords = ({ directory }: Fixture): View[] => {
  const folder = join(directory, 'views');
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names
    .filter((name) => name.endsWith('.json'))
    .toSorted((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10))
    .map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as View);
};

/** Processes that were members of some view. */
export const membersOf = (fixture: Fixture): Set<number> =>
  new Set(viewRecords(fixture).flatMap(({ members }) => members.map(({ pid }) => pid)));

export const viewsOf = (fixture: Fixture): Views =>
  viewRecords(fixture).map(({ members }) => members.map(({ incarnation }) => incarnation));

/**
 * Reads the executions from the witness file. Line numbers serve as timestamps: all lines are
 * appended to one file on one host, so no clock is needed.
 */
export const executionsOf = (fixture: Fixture, members: readonly Member[]): Execution[] => {
  const views = viewRecords(fixture);
  const pids = new Map(members.map(({ who, pid }) => [who, pid]));
  // A process that was dropped may have rejoined under a new ID (incarnation).
  const ownerOf = (who: string, view: number): string | undefined =>
    views
      .slice(0, view)
      .flatMap((each) => each.members)
      .findLast(({ pid }) => pid === pids.get(who))?.incarnation;
  const running = new Map<string, Execution & { toMs: number | null }>();
  const executions: Execution[] = [];
  for (const [index, words] of linesOf(fixture.witness).entries()) {
    const [who = '', item = '', token = '', what = '', view = ''] = words;
    const key = `${who} ${item} ${token}`;
    const one = running.get(key);
    if (what === 'end') {
      if (one === undefined) throw new Error(`an end without its start: ${key}`);
      one.toMs = index;
      continue;
    }
    const owner = ownerOf(who, Number(view));
    if (owner === undefined) throw new Error(`${who} ran a command and is in no view`);
    const execution = {
      item,
      token: Number(token),
      owner,
      fromMs: index,
      toMs: null,
      view: Number(view),
    };
    running.set(key, execution);
    executions.push(execution);
  }
  return executions;
};

const parentOf = (pid: number): number => {
  try {
    const status = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return Number(status.slice(status.lastIndexOf(')') + 2).split(' ')[1]);
  } catch {
    return 0;
  }
};

/** The inode numbers of the shard lock files. */
const lockInodes = ({ directory }: Fixture): Set<string> => {
  const inodes = new Set<string>();
  const epochs = join(directory, 'epochs');
  for (const epoch of existsSync(epochs) ? readdirSync(epochs) : []) {
    const folder = join(epochs, epoch, 'locks');
    for (const name of existsSync(folder) ? readdirSync(folder) : []) {
      // The masters remove superseded lock files at any time.
      const status = statSync(join(folder, name), { throwIfNoEntry: false });
      if (status !== undefined) inodes.add(String(status.ino));
    }
  }
  return inodes;
};

/** The processes that hold a shard lock, according to the kernel. */
export const lockHolders = (inodes: ReadonlySet<string>): number[] =>
  readFileSync('/proc/locks', 'utf8')
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter(([, kind, , , , place]) => kind === 'FLOCK' && inodes.has(place?.split(':')[2] ?? ''))
    .map(([, , , , pid]) => Number(pid));

/** The member that owns `pid`, which is either the master itself or its lock helper process. */
export const memberOf = (pid: number, members: readonly Member[]): Member | undefined => {
  for (let each = pid, depth = 0; each > 1 && depth < 4; each = parentOf(each), depth += 1) {
    const found = members.find((member) => member.pid === each);
    if (found !== undefined) return found;
  }
  return undefined;
};

export const signal = (pids: readonly number[], name: NodeJS.Signals): void => {
  for (const pid of pids)
    try {
      process.kill(pid, name);
    } catch {
      // The process has already exited.
    }
};

/**
 * Suspends a member, and its lock helper process, while it holds a shard lock. Returns null if no
 * member was caught holding one before the timeout.
 */
export const stopWithLock = async (
  fixture: Fixture,
  living: () => readonly Member[],
  timeoutMs: number,
): Promise<Member | null> => {
  const untilMs = performance.now() + timeoutMs;
  while (performance.now() < untilMs) {
    const inodes = lockInodes(fixture);
    for (let look = 0; look < 200; look += 1) {
      for (const pid of lockHolders(inodes)) {
        const member = memberOf(pid, living());
        if (member === undefined) continue;
        const pids = [...new Set([pid, member.pid])];
        signal(pids, 'SIGSTOP');
        if (lockHolders(inodes).includes(pid)) {
          member.stopped = pids;
          return member;
        }
        signal(pids, 'SIGCONT');
      }
    }
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  return null;
};
