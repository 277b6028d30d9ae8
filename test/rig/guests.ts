/**
 * Starts guest kernels for the file system tests. Each is a user-mode Linux in its own process
 * group, with read-only access to the host's root directory.
 *
 * The host starts programs in a guest by writing files to a directory that both can see
 * (guest-init.sh), so it can control a guest whose network is down. A program's output is available
 * once it has exited.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { startDaemon, untilReady, type Daemon } from './processes.ts';
import { sleep, waitFor, type Client, type Ended, type Running } from './rig.ts';

/**
 * The repository root, relative to the compiled file dist/test/rig/guests.js. Scripts are not
 * copied to dist, so they are read from the source tree.
 */
const repository = resolve(import.meta.dirname, '../../..');
const sources = join(repository, 'test', 'rig');
const MEMORY = '512M';
/**
 * A program that runs this long may be hung. Print the guests' state at that point, because it is
 * lost when the test ends.
 */
const REPORT_AFTER_MS = 600_000;
const ANSWER_MS = 30_000;
/**
 * Under load, a guest's timer can stop permanently. Sending SIGALRM to the guest's first process
 * restarts it.
 */
const TIMER_NUDGE_MS = 2_000;
const STATE = 'ps -eLo pid,tid,stat,time,wchan:24,args | cut -c-140; ss -tn; ip -s link show vec0';

export interface GuestOptions {
  readonly directory: string;
  readonly name: string;
  /** The last octet of the guest's IP address. */
  readonly host: number;
  /** Shell commands that guest-init.sh runs in the guest. */
  readonly setup: string;
  readonly disk?: string;
}

export interface Guest {
  readonly daemon: Daemon;
  readonly kernel: string;
  /** Runs a shell command to its end. */
  readonly shell: (command: string) => Promise<string>;
  readonly start: (argv: readonly string[]) => Promise<Running>;
}

const quoted = (word: string): string => `'${word.replaceAll("'", String.raw`'\''`)}'`;

/** The guests whose state `reportGuests` has not printed yet. */
const guests: Guest[] = [];

/** Prints the kernel's messages, the threads and the connections of every guest. */
const reportGuests = async (): Promise<void> => {
  for (const { daemon, shell } of guests.splice(0)) {
    const silence = sleep(ANSWER_MS).then(() => 'it does not answer');
    const state = await Promise.race([shell(STATE).catch(String), silence]);
    console.error(`${daemon.name}:\n${daemon.words()}\n${state}`);
  }
};

const callsOf = (directory: string, guest: Daemon): Guest['start'] => {
  let last = 0;
  return async (argv) => {
    last += 1;
    const path = (ending: string): string => join(directory, `${last}.${ending}`);
    const call = { rc: path('rc'), out: path('out'), err: path('err'), pid: path('pid') };
    const kill = path('kill');
    writeFileSync(path('part-sh'), `exec ${argv.map(quoted).join(' ')}\n`);
    renameSync(path('part-sh'), path('sh'));
    let over = false;
    const end = async (): Promise<Ended> => {
      while (!existsSync(call.rc)) {
        if (!guest.isRunning())
          return {
            status: null,
            stdout: '',
            stderr: 'its kernel was killed',
            endedAtMs: performance.now(),
          };
        await sleep(20);
      }
      const endedAtMs = performance.now();
      const status = Number(readFileSync(call.rc, 'utf8'));
      const [stdout, stderr] = [readFileSync(call.out, 'utf8'), readFileSync(call.err, 'utf8')];
      // The shell reports death by a signal, such as SIGKILL, as a status above 128.
      return { status: status > 128 ? null : status, stdout, stderr, endedAtMs };
    };
    const report = setTimeout(() => {
      const stderr = existsSync(call.err) ? readFileSync(call.err, 'utf8') : 'it has not started';
      console.error(`${guest.name} has not finished ${argv.join(' ')}: ${stderr}`);
      void reportGuests();
    }, REPORT_AFTER_MS);
    const ended = end().finally(() => {
      over = true;
      clearTimeout(report);
    });
    ended.catch(() => undefined);
    return {
      ended,
      isOver: () => over,
      kill: async () => {
        await waitFor(() => existsSync(call.pid) && readFileSync(call.pid, 'utf8') !== '', 'a pid');
        writeFileSync(`${kill}.part`, readFileSync(call.pid, 'utf8'));
        renameSync(`${kill}.part`, kill);
      },
    };
  };
};

export const bootGuest = async (options: GuestOptions): Promise<Guest> => {
  const { directory, name, host, setup, disk } = options;
  const setupFile = join(directory, `setup-${name}.sh`);
  writeFileSync(setupFile, setup);
  const calls = join(directory, `calls-${name}`);
  mkdirSync(calls);
  mkdirSync('/lib/modules', { recursive: true });
  const log = join(directory, 'log', name);
  const hidden = ['/tmp/', '/run/', '/mnt/'].some((place) => repository.startsWith(place));
  const argv = [
    'linux.uml',
    ...[`mem=${MEMORY}`, `umid=${name}`, `uml_dir=${join(directory, 'umid')}`],
    ...['root=/dev/root', 'rootfstype=hostfs', 'rootflags=/', 'ro', 'quiet', 'raid6=off'],
    ...['con=null', 'con0=null,fd:1', 'ssl=null'],
    ...(disk === undefined ? [] : [`ubd0=${disk}`]),
    `vec0:transport=tap,ifname=t${name},depth=256,mac=52:54:00:00:00:${host}`,
    `init=${join(sources, 'guest-init.sh')}`,
    ...[`rig_dir=${directory}`, `rig_name=${name}`, `rig_address=10.231.0.${host}/24`],
    ...[`rig_see=${hidden ? repository : ''}`, `rig_setup=${setupFile}`],
  ];
  const daemon = startDaemon(`guest ${name}`, argv, { log });
  const ready = (): RegExpExecArray | null => /^READY \S+ (\S+)/m.exec(readFileSync(log, 'utf8'));
  await untilReady(daemon, () => ready() !== null, `guest ${name} to boot`);
  setInterval(() => {
    if (daemon.isRunning()) process.kill(daemon.pid, 'SIGALRM');
  }, TIMER_NUDGE_MS).unref();
  const start = callsOf(calls, daemon);
  const shell = async (command: string): Promise<string> => {
    const { status, stdout, stderr } = await (await start(['bash', '-c', command])).ended;
    if (status !== 0) throw new Error(`${command} in guest ${name}: ${status}: ${stderr}`);
    return stdout;
  };
  const guest = { daemon, kernel: ready()?.[1] ?? '', shell, start };
  guests.push(guest);
  return guest;
};

export const guestClient = (
  guest: Guest,
  place: { readonly name: string; readonly directory: string; readonly local: string },
): Client => {
  mkdirSync(place.local, { recursive: true });
  return { ...place, start: guest.start };
};
