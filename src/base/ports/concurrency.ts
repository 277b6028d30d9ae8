/**
 * A concurrency limit that several loops share. A lane is the right to run one iteration at a time.
 * Each loop has one lane of its own, and borrows more while `spare` is positive. A loop never waits
 * for a lane, so nested loops can neither deadlock nor multiply their concurrency.
 */
export interface SharedLanes {
  spare: number;
}

/**
 * A loop's concurrency limit: either a number that applies to this loop only, or a limit shared
 * with other loops.
 */
export type Concurrency = number | SharedLanes;
