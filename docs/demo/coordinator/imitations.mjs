// Everything that the demonstration imitates. It wraps three ports of a real master.
import { createHash } from 'node:crypto';

/** The demonstration switches these on while the master runs. */
export const faults = {
  /** In this phase of a proof, the master's register shows its message of generation 0 again. */
  replayedPhase: null,
  /** The master's calls and replies do not reach its register. */
  losesMail: false,
  /** The master is granted a lock that another master holds. */
  grantsEveryLock: false,
};

/** Returns `port` with some of its members replaced. */
const replacing = (port, members) =>
  new Proxy(port, {
    get: (target, name) => {
      const member = members[name] ?? target[name];
      return typeof member === 'function' ? member.bind(target) : member;
    },
  });

/** Seals a frame as docs/internals/storage.md describes, and pads it to a register's line. */
const lineOf = (frame, capacity) => {
  const digest = createHash('sha256')
    .update(`flockstep-envelope-v1\0${JSON.stringify(frame)}`)
    .digest('hex');
  const line = Buffer.alloc(capacity, ' ');
  line.write(JSON.stringify({ ...frame, digest }));
  line.write('\n', capacity - 1);
  return line;
};

/** The first message that this master has written in each phase. */
const firstMessages = new Map();

const withFaults = (line) => {
  const { digest: _digest, ...frame } = JSON.parse(Buffer.from(line).toString());
  const phase = frame.contribution?.phase;
  if (!firstMessages.has(phase)) firstMessages.set(phase, frame.contribution);
  if (phase === faults.replayedPhase) frame.contribution = firstMessages.get(phase);
  if (faults.losesMail) frame.calls = null;
  return lineOf(frame, line.length);
};

const faultyDirectory = (directory) =>
  replacing(directory, {
    createRegister: (path, capacity) => {
      const register = directory.createRegister(path, capacity);
      return replacing(register, {
        write: (line, sequence) => register.write(withFaults(line), sequence),
      });
    },
  });

const faultyLock = (lock) =>
  replacing(lock, {
    tryExclusive: async () => {
      const outcome = await lock.tryExclusive();
      return faults.grantsEveryLock && outcome.kind === 'contended'
        ? { kind: 'acquired' }
        : outcome;
    },
  });

const faultyLocks = (locks) =>
  replacing(locks, {
    open: async (path, options) => faultyLock(await locks.open(path, options)),
    anchor: async (path, kind) => {
      const anchor = await locks.anchor(path, kind);
      return replacing(anchor, {
        openLock: async (name) => faultyLock(await anchor.openLock(name)),
      });
    },
  });

/** The masters prove the lock only between different clients, so each claims to be one. */
const identityOf = (identity, host) => ({
  observe: () => ({
    ...identity.observe(),
    synthetic: true,
    client: host,
    host,
    mount: { type: 'imitated', source: 'demonstration', options: '' },
  }),
});

export const imitate = (ports, host) => ({
  ...ports,
  identity: identityOf(ports.identity, host),
  directory: faultyDirectory(ports.directory),
  locks: faultyLocks(ports.locks),
});
