/** Warns about a master's commands that use more memory than was reserved for them. */
import type { Assignment } from '../../../base/ports/workers.ts';
import { sizeText } from '../../../base/strings/words.ts';
import type { CommandOutcome, RunOptions } from './run.ts';

type Command = Pick<Assignment, 'item' | 'name' | 'reservedBytes'>;

/**
 * The maximum number of items to warn about. This prevents a flood of warnings if the reservation
 * is too small for every item.
 */
const WARNINGS_MAX = 10;
/** Item names are truncated to this length, to leave room for the rest of the warning. */
const NAME_CHARACTERS_MAX = 200;

export class MemoryWarnings {
  private readonly warn: (text: string) => void;
  private readonly warnedItems = new Set<string>();

  constructor(warn: (text: string) => void) {
    this.warn = warn;
  }

  /**
   * Returns the options that make a running command report excess memory use. Empty if there is no
   * reservation or the warning limit has been reached.
   */
  watchOptionsFor(command: Command): Pick<RunOptions, 'reserved'> {
    const { reservedBytes } = command;
    if (reservedBytes === undefined || this.hasReachedLimit) return {};
    return {
      reserved: { bytes: reservedBytes, onAbove: (bytes) => this.warnIfAbove(command, bytes) },
    };
  }

  /** Checks the peak memory measured at exit, which periodic sampling may have missed. */
  checkPeak(command: Command, { usage, exceededMemory }: CommandOutcome): void {
    if (!exceededMemory) this.warnIfAbove(command, usage?.peakMemoryBytes ?? 0);
  }

  private get hasReachedLimit(): boolean {
    return this.warnedItems.size >= WARNINGS_MAX;
  }

  private warnIfAbove({ item, name, reservedBytes = Infinity }: Command, bytes: number): void {
    if (bytes <= reservedBytes || this.hasReachedLimit || this.warnedItems.has(item)) return;
    this.warnedItems.add(item);
    this.warn(
      `${(name ?? item).slice(0, NAME_CHARACTERS_MAX)} used ${sizeText(bytes)} of memory, more than its reserved ` +
        `${sizeText(reservedBytes)} (--memory-per-item)` +
        (this.hasReachedLimit ? '; further memory warnings from this master are suppressed' : ''),
    );
  }
}
