/**
 * Returns the first cycle reachable from any of `nodes`, or an empty list. `next` gives a node's
 * successors.
 */
export const findCycle = (nodes: Iterable<string>, next: (node: string) => string[]): string[] => {
  const finished = new Set<string>();
  const visit = (node: string, path: string[]): string[] => {
    if (path.includes(node)) return [...path.slice(path.indexOf(node)), node];
    if (finished.has(node)) return [];
    for (const other of next(node)) {
      const cycle = visit(other, [...path, node]);
      if (cycle.length > 0) return cycle;
    }
    finished.add(node);
    return [];
  };
  return [...nodes].map((node) => visit(node, [])).find((cycle) => cycle.length > 0) ?? [];
};
