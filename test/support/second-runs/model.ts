/** What docs/reference/identity.md promises, as a program. It uses nothing of the product. */
import { Directories } from './directories.ts';
import type { Forecast, Input, Request, Row } from './terms.ts';

interface Item {
  readonly input: Input;
  /** The file, or the values, whatever the content. */
  readonly source: string;
  /** Of the items with one slot, `results` lists the one that was named last. */
  readonly slot: string;
  ending: { status: Row['status']; output: string; command: string; revision: number } | null;
  /** The result that the item keeps while it waits for its rerun. */
  kept: Item['ending'];
  /** A command has started on it in some run, or may have. */
  hasBegun: boolean;
}

export class Model {
  private readonly directories = new Directories();
  /** In the order in which they were last named. */
  private readonly items = new Map<string, Item>();
  private readonly selection = new Set<Item>();
  private revision = 0;
  /** The command and `--rerun` of the last run, if that was interrupted. */
  private interrupted: string | null = null;

  /** Selects the items of a run, and says what a dry run must say. */
  begin(request: Request, exists: (path: string) => boolean): Forecast {
    const { inputs, command, rerun, retryFailed } = request;
    if (this.interrupted !== `${command} ${rerun}`) this.revision += 1;
    this.interrupted = `${command} ${rerun}`;
    if (inputs === null) {
      for (const item of this.having('failed')) if (retryFailed) item.ending = null;
      return { due: this.open(), done: 0, failed: 0 };
    }
    for (const item of this.selection) item.ending ??= item.kept;
    this.selection.clear();
    if (request.namesFiles) this.directories.name(request, exists);
    const named = new Set(inputs.map((input) => this.select(input, request)));
    const count = (status: Row['status']): number =>
      this.having(status).filter((item) => named.has(item)).length;
    return { due: this.open(), done: count('done'), failed: count('failed') };
  }

  /** Labels of the items whose command may start now. */
  open(): string[] {
    return this.having(undefined).map(({ input }) => input.label);
  }

  /** The command of an open item has ended, and its result is stored. */
  finish(label: string, request: Request): void {
    const item = this.having(undefined).find(({ input }) => input.label === label);
    if (item === undefined) throw new Error(`"${label}" was not allowed to run`);
    const { command, feedback, outcomeOf } = request;
    item.ending = { ...outcomeOf(item.input), command, revision: this.revision };
    Object.assign(item, { kept: null, hasBegun: true });
    if (feedback) this.follow(item, request);
  }

  /** A killed master has held the items that it started, and may have held any other open one. */
  kill(started: readonly string[], rows: readonly Row[]): void {
    for (const item of this.having(undefined)) {
      const shown = this.shownFor(item);
      const isGone = shown !== null && !rows.some(({ output }) => output === shown.output);
      if (isGone || started.includes(item.input.label))
        Object.assign(item, { kept: null, hasBegun: true });
    }
  }

  /** Ends a run that was not interrupted, and gives its exit status. */
  end(): number {
    this.interrupted = null;
    return this.having('failed').length > 0 ? 1 : 0;
  }

  results(): Row[] {
    const latest = new Map([...this.items.values()].map((item) => [item.slot, item]));
    return [...latest.values()].flatMap((item) => {
      const shown = this.shownFor(item);
      if (shown === null) return [];
      const { status, output } = shown;
      return [{ status, output, current: this.selection.has(item) }];
    });
  }

  /** Until an item begins, its earlier result is listed, or else that of its file's earlier content. */
  private shownFor(item: Item): Item['ending'] {
    if (item.hasBegun || !this.selection.has(item)) return item.ending ?? item.kept;
    const earlier = [...this.items.values()].findLast(
      ({ slot, hasBegun }) => slot === item.slot && hasBegun,
    );
    return earlier?.ending?.status === 'done' ? earlier.ending : null;
  }

  private having(status: Row['status'] | undefined): Item[] {
    return [...this.selection].filter(({ ending }) => ending?.status === status);
  }

  private select(input: Input, request: Request): Item {
    const directory =
      input.directory === null ? null : this.directories.at(input.directory, request);
    const source = `${directory?.id} ${input.name}`;
    const key = `${source} ${input.content}`;
    const known = this.items.get(key);
    if (known !== undefined && this.selection.has(known)) return known;
    for (const [other, item] of this.items)
      if (item.source === source && other !== key && item.ending?.status === 'failed')
        this.items.delete(other);
    const ending = known === undefined || this.runsAgain(known, request) ? null : known.ending;
    const kept = ending === null && known?.ending?.status === 'done' ? known.ending : null;
    const slot = `${source} ${directory?.moves}`;
    const item = { input, source, slot, ending, kept, hasBegun: known?.hasBegun === true };
    this.items.delete(key);
    this.items.set(key, item);
    this.selection.add(item);
    if (request.feedback) this.follow(item, request);
    return item;
  }

  private runsAgain({ ending }: Item, { rerun, retryFailed, command }: Request): boolean {
    if (rerun === 'all' && ending?.revision !== this.revision) return true;
    if (rerun === 'changed' && ending?.command !== command) return true;
    return retryFailed && ending?.status === 'failed';
  }

  private follow({ input, ending }: Item, request: Request): void {
    if (ending?.status === 'done' && input.child !== null) this.select(input.child, request);
  }
}
