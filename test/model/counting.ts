/**
 * Counts the file operations of a simulated master, by kind. Operations on registers, the files in
 * which masters publish their state, are counted separately.
 */
import type { SharedDirectory } from '../../src/base/ports/directory.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';

export interface Counts {
  registerWrites: number;
  registerReads: number;
  looks: number;
  changes: number;
}

const LOOKS = new Set(['readFresh', 'listFresh', 'examine']);

export const noCounts = (): Counts => ({
  registerWrites: 0,
  registerReads: 0,
  looks: 0,
  changes: 0,
});

/**
 * Wraps a directory so that `note` receives the name and path of each call. A register write is
 * named `write`.
 */
const observed = (
  inner: SharedDirectory,
  note: (name: string, path: string) => void,
): SharedDirectory =>
  new Proxy(inner, {
    get: (target, name: keyof SharedDirectory) => {
      if (name === 'createRegister')
        return (...words: Parameters<SharedDirectory['createRegister']>) => {
          note(name, words[0]);
          const writer = target.createRegister(...words);
          return {
            write: (line: Uint8Array, sequence: number) => {
              note('write', words[0]);
              writer.write(line, sequence);
            },
            close: () => writer.close(),
          };
        };
      const member = target[name];
      if (typeof member !== 'function' || name === 'hostPath' || name === 'decodeLine')
        return member;
      return (...words: unknown[]) => {
        if (name === 'readTogether')
          for (const { path } of words[0] as { path: string }[]) note('readFresh', path);
        else note(name, String(words[0]));
        return (member as (...all: unknown[]) => unknown).apply(target, words);
      };
    },
  });

const kindOf = (name: string, path: string): keyof Counts => {
  if (name === 'write') return 'registerWrites';
  if (name === 'readFresh' && path.startsWith('registers/')) return 'registerReads';
  return LOOKS.has(name) ? 'looks' : 'changes';
};

/** Wraps a directory to count its calls while `isOn` returns true. */
export const counting = (
  inner: SharedDirectory,
  counts: Counts,
  isOn: () => boolean,
): SharedDirectory =>
  observed(inner, (name, path) => {
    if (isOn()) counts[kindOf(name, path)] += 1;
  });

/** Call counts, keyed by target and operation, such as `ledger readFresh`. */
export type Kinds = Map<string, number>;

const subjectOf = (path: string): string => {
  if (path.startsWith('registers/')) return 'register';
  if (/^epochs\/[^/]+\/ledger\//.test(path)) return 'ledger';
  return 'other';
};

/**
 * Wraps a master's directory and locks to count their calls in `kinds` while `isOn` returns true.
 */
export const byKind = (
  { directory, locks }: Pick<MasterPorts, 'directory' | 'locks'>,
  kinds: Kinds,
  isOn: () => boolean,
): Pick<MasterPorts, 'directory' | 'locks'> => {
  const add = (kind: string): void => {
    if (isOn()) kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
  };
  return {
    directory: observed(directory, (name, path) => {
      if (name === 'write') add('register write');
      else if (name !== 'createRegister') add(`${subjectOf(path)} ${name}`);
    }),
    locks: new Proxy(locks, {
      get: (target, name: keyof typeof locks) => {
        const member = target[name];
        if (name !== 'open') return member;
        return async (...words: Parameters<typeof locks.open>) => {
          add('lock open');
          const descriptor = await target.open(...words);
          return new Proxy(descriptor, {
            get: (inner, key: keyof typeof descriptor) => {
              const part = inner[key];
              if (key !== 'tryExclusive')
                return typeof part === 'function' ? part.bind(inner) : part;
              return () => {
                add('lock tryExclusive');
                return inner.tryExclusive();
              };
            },
          });
        };
      },
    }),
  };
};
