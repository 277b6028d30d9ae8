/**
 * Parses the strace log of a process tree into an ordered list of file system calls ("acts"). Each
 * records what it changed under one directory, including the data, or what it made durable.
 *
 * A call takes effect when it returns. A sync covers only the calls that had returned when it
 * started, so each act also records its start in `began`.
 */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';

export type Change =
  | { readonly kind: 'create'; readonly path: string; readonly mode: number }
  /** A file was opened for writing. This determines where later writes without an offset go. */
  | {
      readonly kind: 'open';
      readonly path: string;
      readonly appends: boolean;
      /** Each write is durable when it returns. */
      readonly isSynced: boolean;
    }
  | {
      readonly kind: 'write';
      readonly path: string;
      /** Null means the current file position. */
      readonly offset: number | null;
      readonly bytes: Buffer;
    }
  | { readonly kind: 'resize' | 'grow'; readonly path: string; readonly size: number }
  /** The next `size` bytes of `path` were copied to `target`. */
  | { readonly kind: 'copy'; readonly path: string; readonly target: string; readonly size: number }
  | { readonly kind: 'mkdir'; readonly path: string; readonly mode: number }
  | { readonly kind: 'chmod'; readonly path: string; readonly mode: number }
  | { readonly kind: 'rename' | 'link'; readonly path: string; readonly target: string }
  | { readonly kind: 'unlink' | 'rmdir' | 'sync'; readonly path: string }
  /** The fault shim (a preloaded library that injects errors) made an fsync fail. */
  | { readonly kind: 'failed-sync'; readonly path: string };

export interface Act {
  /** The number of acts that had completed when this call started. */
  readonly began: number;
  /** A readable description: the call and its paths, relative to the recorded directory. */
  readonly text: string;
  readonly changes: readonly Change[];
}

/**
 * The system calls to trace. The list includes modifying calls that the parser does not support, so
 * that they cause an error instead of going unnoticed.
 */
const CALLS = [
  'open',
  'openat',
  'creat',
  'write',
  'pwrite64',
  'writev',
  'pwritev',
  'pwritev2',
  'truncate',
  'ftruncate',
  'rename',
  'renameat',
  'renameat2',
  'link',
  'linkat',
  'unlink',
  'unlinkat',
  'mkdir',
  'mkdirat',
  'rmdir',
  'chmod',
  'fchmod',
  'fchmodat',
  'fsync',
  'fdatasync',
  'syncfs',
  'sync',
  'openat2',
  'fallocate',
  'copy_file_range',
  'sendfile',
  'splice',
  'symlink',
  'symlinkat',
];

/** The strace command to put in front of a program's command line. */
export const tracer = (log: string): string[] => [
  ...['strace', '-f', '--seccomp-bpf', '-qq', '-xx', '-y', '-s', '4000000'],
  ...['-e', `trace=${CALLS.join(',')}`, '-e', 'signal=none', '-o', log],
];

/** Whether strace is installed and permitted to run here. */
export const isTraceable = (): boolean => {
  const [program = '', ...words] = tracer('/dev/null');
  return spawnSync(program, [...words, 'true']).status === 0;
};

const unhex = (text: string): Buffer => Buffer.from(text.replaceAll('\\x', ''), 'hex');

interface Word {
  /** The bytes of a string argument. */
  readonly bytes?: Buffer;
  /** The path of a file descriptor argument. */
  readonly path?: string;
  /** The number of a file descriptor, or the text of any other argument that is not a string. */
  readonly text: string;
}

/**
 * Splits a call's arguments into a flat list of strings, file descriptors with their paths, and
 * other words.
 */
const wordsOf = (text: string): Word[] => {
  const words: Word[] = [];
  for (let at = 0; at < text.length;) {
    const character = text[at] ?? '';
    if (character === '"') {
      const end = text.indexOf('"', at + 1);
      words.push({ text: '', bytes: unhex(text.slice(at + 1, end)) });
      at = end + 1;
    } else if (/[\w-]/.test(character)) {
      const [word = ''] = /^[\w|-]+/.exec(text.slice(at, at + 200)) ?? [];
      at += word.length;
      if (text[at] === '<') {
        const end = text.indexOf('>', at);
        const path = text.slice(at + 1, end);
        words.push({ text: word, path: path.startsWith('\\x') ? unhex(path).toString() : path });
        at = end + 1;
      } else words.push({ text: word });
    } else at += 1;
  }
  return words;
};

const DELETED = / ?\(deleted\)$/;

/**
 * The path arguments of a call. Each is resolved against the preceding directory descriptor, if
 * there is one.
 */
const pathsIn = (words: readonly Word[], cwd: string): string[] => {
  let base = cwd;
  const paths: string[] = [];
  for (const word of words) {
    if (word.path !== undefined) base = word.path;
    if (word.bytes !== undefined) paths.push(resolve(base, word.bytes.toString()));
  }
  return paths;
};

const modeIn = (words: readonly Word[], umask = 0): number =>
  Number.parseInt(words.findLast(({ text }) => /^0[0-7]*$/.test(text))?.text ?? '0', 8) &
  0o7777 &
  ~umask;

const changesOf = (
  { call, words, result }: { call: string; words: readonly Word[]; result: Word },
  cwd: string,
): Change[] => {
  const umask = process.umask();
  const [first = { text: '' }] = words;
  const descriptor = (first.path ?? '').replace(DELETED, '');
  const [path = '', target = ''] = pathsIn(words, cwd);
  const count = Number(result.text);
  switch (call) {
    case 'open':
    case 'openat':
    case 'creat': {
      const flags =
        call === 'creat'
          ? 'O_CREAT|O_TRUNC|O_WRONLY'
          : (words.find(({ text }) => text.startsWith('O_'))?.text ?? '');
      if (!/O_WRONLY|O_RDWR/.test(flags)) return [];
      if (flags.includes('O_TMPFILE')) throw new Error(`not understood: ${call} ${flags}`);
      const opened = result.path ?? path;
      return [
        ...(flags.includes('O_CREAT')
          ? [{ kind: 'create', path: opened, mode: modeIn(words, umask) } as const]
          : []),
        ...(flags.includes('O_TRUNC') ? [{ kind: 'resize', path: opened, size: 0 } as const] : []),
        {
          kind: 'open',
          path: opened,
          appends: flags.includes('O_APPEND'),
          isSynced: /O_D?SYNC/.test(flags),
        },
      ];
    }
    case 'write':
    case 'writev':
    case 'pwrite64':
    case 'pwritev':
    case 'pwritev2': {
      const bytes = Buffer.concat(words.flatMap((word) => word.bytes ?? [])).subarray(0, count);
      const last = words.at(call === 'pwritev2' ? -2 : -1)?.text;
      const offset = call.startsWith('p') ? Number(last) : null;
      return [{ kind: 'write', path: descriptor, offset, bytes }];
    }
    case 'copy_file_range':
    case 'sendfile': {
      const [one = '', other = ''] = words.flatMap((word) => word.path ?? []);
      const [from, to] = call === 'sendfile' ? [other, one] : [one, other];
      return [{ kind: 'copy', path: from, target: to, size: count }];
    }
    case 'fallocate': {
      const [, mode, offset, length] = words.map(({ text }) => text);
      if (mode === 'FALLOC_FL_KEEP_SIZE') return [];
      if (mode !== '0') throw new Error(`not understood: fallocate ${mode}`);
      return [{ kind: 'grow', path: descriptor, size: Number(offset) + Number(length) }];
    }
    case 'truncate':
    case 'ftruncate':
      return [
        {
          kind: 'resize',
          path: call === 'truncate' ? path : descriptor,
          size: Number(words.at(-1)?.text),
        },
      ];
    case 'rename':
    case 'renameat':
    case 'renameat2':
      return [{ kind: 'rename', path, target }];
    case 'link':
    case 'linkat':
      return [{ kind: 'link', path, target }];
    case 'unlink':
    case 'unlinkat':
    case 'rmdir':
      return [
        {
          kind:
            words.at(-1)?.text === 'AT_REMOVEDIR' ? 'rmdir' : call === 'rmdir' ? 'rmdir' : 'unlink',
          path,
        },
      ];
    case 'mkdir':
    case 'mkdirat':
      return [{ kind: 'mkdir', path, mode: modeIn(words, umask) }];
    case 'chmod':
    case 'fchmodat':
      return [{ kind: 'chmod', path, mode: modeIn(words) }];
    case 'fchmod':
      return [{ kind: 'chmod', path: descriptor, mode: modeIn(words) }];
    case 'fsync':
    case 'fdatasync':
      return [{ kind: 'sync', path: descriptor }];
    default:
      throw new Error(`a changing call that is not understood: ${call}`);
  }
};

/**
 * The fault shim's rules file. It is in the recorded directory so that the shim's log of injected
 * faults, which is next to it, is traced in order with the other calls.
 */
export const SHIM_RULES = 'rules';

const failedSyncsIn = (changes: readonly Change[], root: string): Change[] =>
  changes.flatMap((change): Change[] => {
    if (change.kind !== 'write' || change.path !== `${SHIM_RULES}.struck`) return [];
    const path = change.bytes.toString().trim().replace(`fsync fail ${root}/`, '');
    return [{ kind: 'failed-sync', path }];
  });

const LINE = /^(\d+) +(?:<\.\.\. (\w+) resumed>|(\w+)\()/;
const UNFINISHED = ' <unfinished ...>';

/** Returns the calls in `log` that affect `root`, with their paths relative to `root`. */
export const actsOf = (log: string, root: string): Act[] => {
  const acts: Act[] = [];
  const begun = new Map<string, { readonly text: string; readonly began: number }>();
  const inside = (path: string): boolean => path.startsWith(`${root}/`) || path === root;
  const local = (path: string): string => path.slice(root.length + 1);
  const hexRoot = [...Buffer.from(root)]
    .map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`)
    .join('');
  for (const line of log.split('\n')) {
    const found = LINE.exec(line);
    if (found === null) continue;
    const [head, process = '', resumed, called] = found;
    const earlier = resumed === undefined ? undefined : begun.get(process);
    const rest = line.slice(head.length);
    if (line.endsWith(UNFINISHED)) {
      begun.set(process, { text: rest.slice(0, -UNFINISHED.length), began: acts.length });
      continue;
    }
    const call = called ?? resumed ?? '';
    const text = `${earlier?.text ?? ''}${rest}`;
    const end = text.lastIndexOf(' = ');
    const result = text.slice(end + 3);
    // Relative paths are under `root`, where the traced program was started.
    const isAbout = text.includes(hexRoot) || call === 'sync' || /^"(?!\\x2f)/.test(text);
    if (end < 0 || !/^\d/.test(result) || !isAbout) continue;
    const words = wordsOf(text.slice(0, end));
    const [about = { text: result }] = wordsOf(result);
    // Skip symbolic links that only point into `root`, such as the marker that a starting run
    // creates.
    if (call.startsWith('symlink') && !inside(pathsIn(words, root)[1] ?? root)) continue;
    // Skip writes to pipes, sockets and terminals.
    if (/^p?writev?/.test(call) && !inside((words[0]?.path ?? '').replace(DELETED, ''))) continue;
    const changes = changesOf({ call, words, result: about }, root).flatMap((change): Change[] => {
      if ('target' in change) {
        if (inside(change.path) !== inside(change.target))
          throw new Error(`${call} across the border: ${change.path} ${change.target}`);
        if (!inside(change.path)) return [];
        return [{ ...change, path: local(change.path), target: local(change.target) }];
      }
      return inside(change.path) ? [{ ...change, path: local(change.path) }] : [];
    });
    if (changes.length === 0) continue;
    changes.unshift(...failedSyncsIn(changes, root));
    const [{ kind, ...what }] = changes as [Change];
    const names = [('path' in what ? what.path : '') || '.', 'target' in what ? what.target : ''];
    acts.push({
      began: earlier?.began ?? acts.length,
      text: `${kind === 'sync' || kind === 'open' ? call : kind} ${names.join(' ').trim()}`,
      changes,
    });
  }
  return acts;
};
