/**
 * Reports the progress of reading a job to the CLI. It uses callbacks because reading is mostly
 * synchronous, so a timer would not fire.
 */
export interface ReadingListener {
  /** A file, or a part of it, was read. */
  onRead(path: string, bytes: number): void;
  /** `action` names a pass over the items, such as "exporting". `total` may be an estimate. */
  onItems(action: string, count: number, total?: number): void;
  /** Reports a phase of reading whose progress cannot be counted in items. `text` describes it. */
  onPass?(text: string): void;
}

export const readingProgress: { listener: ReadingListener | null } = { listener: null };

const ITEMS_PER_REPORT = 256;

/**
 * Reports the progress of a pass at intervals. Call this for each item, with the number of items
 * processed so far as `count`.
 */
export const noteItem = (action: string, count: number, total?: number): void => {
  if (count % ITEMS_PER_REPORT === 0) readingProgress.listener?.onItems(action, count, total);
};

export function* withProgress<T>(action: string, items: Iterable<T>): Generator<T> {
  let count = 0;
  for (const item of items) {
    noteItem(action, ++count);
    yield item;
  }
}
