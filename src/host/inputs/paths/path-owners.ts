/** Makes sure that no two items of a run declare one path, because each would overwrite the other's. */
import { dirname, resolve } from 'node:path';
import { declaredOfItems } from '../../../base/template/declared-paths.ts';
import type { FoundInput, ScanEntry, ScanShare } from '../../../base/ports/inputs.ts';
import { refuseUsage } from '../../../base/errors/errors.ts';
import type { Declarations } from '../../../base/records/items/item.ts';
import { pathsUpFrom } from '../../../base/strings/paths.ts';
import { printable } from '../../../base/strings/words.ts';
import { refusedInput, unreadable } from '../files/entry.ts';

interface Owner {
  readonly identity: string;
  readonly name: string;
}

export class PathOwners {
  private readonly expand: ReturnType<typeof declaredOfItems>;
  private readonly isWatched: boolean;
  private readonly owners = new Map<string, Owner>();
  /** For each directory above a declared path, the first item that writes below it. */
  private readonly above = new Map<string, Owner>();

  /** Only with `--clean`: the paths that an item may read, and the first item that reads at or below each. */
  private readonly inputsOf: ((input: FoundInput) => string[]) | undefined;
  private readonly readers = new Map<string, Owner>();

  constructor(
    declared: Declarations,
    isWatched: boolean,
    inputsOf?: (input: FoundInput) => string[],
  ) {
    this.inputsOf = inputsOf;
    this.expand = declaredOfItems(declared);
    this.isWatched = isWatched;
  }

  /** Root scans for all masters, so that it sees every item. Throws E_USAGE, except in a watched job. */
  async *scan(
    share: ScanShare,
    scan: (share: ScanShare) => AsyncIterable<ScanEntry>,
  ): AsyncIterable<ScanEntry> {
    const whole: ScanShare = {
      ...share,
      // A watching scan reads its rank anew in each pass.
      get rank() {
        return share.rank === 0 ? 0 : 1;
      },
      size: 1,
    };
    for await (const entry of scan(whole)) {
      const why = entry.kind === 'input' ? this.take(entry.input) : null;
      if (why === null || entry.kind !== 'input') yield entry;
      else if (!this.isWatched) refuseUsage(why);
      else yield refusedInput(entry.input.name ?? entry.input.id, unreadable(why));
    }
  }

  /** Returns null, or why the item must not run. */
  private take(input: FoundInput): string | null {
    const name = input.name ?? input.id;
    const item = { identity: input.origin ?? name, name };
    const removal = (owner: Owner, reader: Owner): string =>
      printable(
        `--clean: a declared path of ${owner.name} is or contains an input of ${reader.name}`,
      );
    for (const at of (this.inputsOf?.(input) ?? []).flatMap((path) => pathsUpFrom(resolve(path)))) {
      const owner = this.owners.get(at);
      if (owner !== undefined && owner.identity !== item.identity) return removal(owner, item);
      if (!this.readers.has(at)) this.readers.set(at, item);
    }
    const templates = new Set<string>();
    for (const { template, path, kind, refusal } of this.expand(input)) {
      // A template with {#} cannot be expanded here: an item that the job knows keeps its old number.
      if (kind !== 'own' || refusal !== undefined || template.includes('{#}')) continue;
      if (templates.has(template)) continue;
      templates.add(template);
      const reader = this.readers.get(resolve(path));
      if (reader !== undefined && reader.identity !== item.identity) return removal(item, reader);
      const other = this.claim(resolve(path), item);
      if (other !== undefined)
        return printable(
          `--makes ${template}: ${other.name} and ${name} would both write ${path}; give each its own path`,
        );
    }
    return null;
  }

  /** Returns another item that has the path, or one above or below it. */
  private claim(path: string, item: Owner): Owner | undefined {
    const directories = pathsUpFrom(dirname(path));
    const other = [
      this.above.get(path),
      ...[path, ...directories].map((at) => this.owners.get(at)),
    ].find((owner) => owner !== undefined && owner.identity !== item.identity);
    if (other !== undefined) return other;
    this.owners.set(path, item);
    for (const at of directories) if (!this.above.has(at)) this.above.set(at, item);
    return undefined;
  }
}
