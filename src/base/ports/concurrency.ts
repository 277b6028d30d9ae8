/**
 * A limit that several loops share. Each loop has one lane of its own, and borrows more while any are
 * spare. It never waits for one, so nested loops can neither deadlock nor multiply their concurrency.
 */
export interface SharedLanes {
  spare: number;
}

/** A number limits one loop alone. */
export type Concurrency = number | SharedLanes;
