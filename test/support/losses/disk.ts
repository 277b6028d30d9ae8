/**
 * An in-memory disk that tracks what has been synced. After any call, it can produce the directory
 * tree that a SIGKILL would leave, or that a power failure might leave.
 *
 * The model is strict. Data is durable only after its file is synced, and the name of a file or
 * directory only after its parent is synced. Permission bits are never lost. As on Linux, changes
 * covered by a failed sync stay visible, but the next sync does not write them. For a directory, a
 * later sync does write them once the directory has changed again.
 */
import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Act, Change } from './trace.ts';

type Edit =
  | { readonly at: number; readonly offset: number; readonly bytes: Buffer }
  | { readonly at: number; readonly size: number };

interface Entry {
  readonly at: number;
  readonly name: string;
  readonly node: Node | null;
}

interface File {
  readonly kind: 'file';
  readonly id: number;
  mode: number;
  bytes: Buffer;
  durable: Buffer;
  edits: Edit[];
  position: number;
  appends: boolean;
  isSynced: boolean;
}

interface Directory {
  readonly kind: 'directory';
  readonly id: number;
  mode: number;
  names: Map<string, Node>;
  durable: Map<string, Node>;
  entries: Entry[];
  /** True if the directory's last sync failed and it has not changed since. */
  seemsClean: boolean;
}

type Node = File | Directory;

/** Files and directories, keyed by path. Parents precede their children. */
export type Tree = ReadonlyMap<string, { readonly mode: number; readonly bytes: Buffer | null }>;

/**
 * What a crash loses: nothing (`kill`), everything that was not synced (`power`), or a random part
 * of what was not synced (a number, which is the seed).
 */
export type Loss = 'kill' | 'power' | number;

const edited = (bytes: Buffer, edit: Edit): Buffer => {
  const size = 'size' in edit ? edit.size : Math.max(bytes.length, edit.offset + edit.bytes.length);
  const next = Buffer.alloc(size);
  bytes.copy(next);
  if ('bytes' in edit) edit.bytes.copy(next, edit.offset);
  return next;
};

const place = (names: Map<string, Node>, { name, node }: Entry): void => {
  if (node === null) names.delete(name);
  else names.set(name, node);
};

/** A pseudo-random number between 0 and 1 that depends only on the arguments. */
export const chance = (...words: readonly (string | number)[]): number =>
  createHash('sha256').update(words.join(' ')).digest().readUInt32LE() / 2 ** 32;

/**
 * Randomly chooses what survives of a file whose last edits were not synced. Synced data always
 * survives, unless a later edit replaced it.
 */
const drawnBytes = ({ id, bytes, durable, edits }: File, seed: number): Buffer => {
  if (edits.length === 0) return durable;
  const kept = Math.min(durable.length, bytes.length);
  const cut = kept + Math.floor(chance(seed, 'length', id) * (bytes.length - kept));
  const ways: (() => Buffer)[] = [
    () => durable,
    () => bytes,
    () => bytes.subarray(0, cut),
    // The new size reached the disk, but the data did not.
    () => Buffer.concat([bytes.subarray(0, kept), Buffer.alloc(bytes.length - kept)]),
    () => edits.filter(({ at }) => chance(seed, at) < 0.5).reduce(edited, durable),
  ];
  return ways[Math.floor(chance(seed, 'way', id) * ways.length)]?.() ?? durable;
};

export class Disk {
  private readonly nodes: Node[] = [];
  private readonly root = this.directory(0o700);
  /** Removed files, which may still be open, keyed by their former paths. */
  private readonly gone = new Map<string, Node>();
  private at = 0;

  apply(act: Act): void {
    for (const change of act.changes) this.change(change, act.began);
    this.at += 1;
  }

  private directory(mode: number): Directory {
    const made: Directory = {
      kind: 'directory',
      id: this.nodes.length,
      mode,
      names: new Map(),
      durable: new Map(),
      entries: [],
      seemsClean: false,
    };
    this.nodes.push(made);
    return made;
  }

  private find(path: string): Node | undefined {
    let node: Node | undefined = this.root;
    for (const name of path === '' ? [] : path.split('/'))
      node = node?.kind === 'directory' ? node.names.get(name) : undefined;
    return node;
  }

  private parentOf(path: string): Directory {
    const parent = this.find(dirname(path) === '.' ? '' : dirname(path));
    if (parent?.kind !== 'directory') throw new Error(`call ${this.at}: nothing above ${path}`);
    return parent;
  }

  private name(path: string, node: Node | null): void {
    const parent = this.parentOf(path);
    const entry = { at: this.at, name: basename(path), node };
    const before = parent.names.get(entry.name);
    if (before !== undefined) this.gone.set(path, before);
    place(parent.names, entry);
    parent.entries.push(entry);
    parent.seemsClean = false;
  }

  private file(path: string): File {
    const node = this.find(path) ?? this.gone.get(path);
    if (node?.kind !== 'file') throw new Error(`call ${this.at}: no file ${path}`);
    return node;
  }

  private edit(file: File, edit: Edit): void {
    file.bytes = edited(file.bytes, edit);
    if (file.isSynced) file.durable = edited(file.durable, edit);
    else file.edits.push(edit);
  }

  private change(change: Change, began: number): void {
    const { at } = this;
    switch (change.kind) {
      case 'create': {
        if (this.find(change.path) !== undefined) return;
        const empty = Buffer.alloc(0);
        const file: File = {
          kind: 'file',
          id: this.nodes.length,
          mode: change.mode,
          bytes: empty,
          durable: empty,
          edits: [],
          position: 0,
          appends: false,
          isSynced: false,
        };
        this.nodes.push(file);
        this.name(change.path, file);
        return;
      }
      case 'open':
        Object.assign(this.file(change.path), {
          position: 0,
          appends: change.appends,
          isSynced: change.isSynced,
        });
        return;
      case 'copy': {
        const [from, file] = [this.file(change.path), this.file(change.target)];
        // Assumes that files are copied whole and from the start, so both files have the same
        // offset.
        const offset = file.position;
        this.edit(file, { at, offset, bytes: from.bytes.subarray(offset, offset + change.size) });
        file.position += change.size;
        return;
      }
      case 'grow': {
        const file = this.file(change.path);
        if (file.bytes.length < change.size) this.edit(file, { at, size: change.size });
        return;
      }
      case 'write': {
        const file = this.file(change.path);
        const offset = change.offset ?? (file.appends ? file.bytes.length : file.position);
        this.edit(file, { at, offset, bytes: change.bytes });
        if (change.offset === null) file.position = offset + change.bytes.length;
        return;
      }
      case 'resize': {
        const file = this.file(change.path);
        if (file.bytes.length !== change.size) this.edit(file, { at, size: change.size });
        return;
      }
      case 'mkdir':
        this.name(change.path, this.directory(change.mode));
        return;
      case 'chmod': {
        const node = this.find(change.path) ?? this.gone.get(change.path);
        if (node !== undefined) node.mode = change.mode;
        return;
      }
      case 'rename':
      case 'link': {
        const node = this.find(change.path);
        if (node === undefined) throw new Error(`call ${at}: nothing at ${change.path}`);
        this.name(change.target, node);
        if (change.kind === 'rename') this.name(change.path, null);
        return;
      }
      case 'unlink':
      case 'rmdir':
        this.name(change.path, null);
        return;
      case 'sync': {
        const node = this.find(change.path) ?? this.gone.get(change.path);
        if (node !== undefined) this.sync(node, began);
        return;
      }
      case 'failed-sync': {
        const node = this.find(change.path) ?? this.gone.get(change.path);
        if (node === undefined) throw new Error(`call ${at}: nothing at ${change.path}`);
        if (node.kind === 'file') node.edits = [];
        else node.seemsClean = true;
      }
    }
  }

  private sync(node: Node, began: number): void {
    if (node.kind === 'file') {
      node.durable = node.edits.filter(({ at }) => at < began).reduce(edited, node.durable);
      node.edits = node.edits.filter(({ at }) => at >= began);
      return;
    }
    if (node.seemsClean) return;
    for (const entry of node.entries) if (entry.at < began) place(node.durable, entry);
    node.entries = node.entries.filter(({ at }) => at >= began);
  }

  /** The tree that would remain under `path` if the given kind of crash happened now. */
  tree(path: string, loss: Loss): Tree {
    const tree = new Map<string, { mode: number; bytes: Buffer | null }>();
    const namesOf = ({ names, durable, entries }: Directory): Map<string, Node> => {
      if (loss === 'kill') return names;
      const left = new Map(durable);
      if (loss !== 'power')
        for (const entry of entries) if (chance(loss, entry.at) < 0.5) place(left, entry);
      return left;
    };
    const bytesOf = (file: File): Buffer => {
      if (loss === 'kill') return file.bytes;
      return loss === 'power' ? file.durable : drawnBytes(file, loss);
    };
    const add = (node: Node, at: string): void => {
      tree.set(at, { mode: node.mode, bytes: node.kind === 'file' ? bytesOf(node) : null });
      if (node.kind === 'directory')
        for (const [name, each] of namesOf(node)) add(each, `${at}/${name}`);
    };
    const top = namesOf(this.root).get(path);
    if (top !== undefined) add(top, path);
    return tree;
  }
}

export const writeTree = (tree: Tree, below: string): void => {
  for (const [path, { mode, bytes }] of tree)
    if (bytes === null) mkdirSync(join(below, path));
    else writeFileSync(join(below, path), bytes, { mode });
  // Set the modes last, because a directory's mode may deny us access to it.
  for (const [path, { mode }] of [...tree].reverse()) chmodSync(join(below, path), mode);
};

const digests = new WeakMap<Buffer, string>();

const digestOf = (bytes: Buffer): string => {
  const known = digests.get(bytes) ?? createHash('sha256').update(bytes).digest('hex');
  digests.set(bytes, known);
  return known;
};

/** Describes a tree with one line per file or directory, so that equal trees give equal lines. */
export const linesOf = (tree: Tree): string[] =>
  [...tree]
    .map(
      ([path, { mode, bytes }]) =>
        `${path} ${mode.toString(8)} ${bytes === null ? '' : digestOf(bytes)}`,
    )
    .toSorted();
