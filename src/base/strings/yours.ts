/** The names under which flockstep keeps a user's file that is in the way of a result. */

/** `NAME.yours` for the count 1, and then `NAME.yours2` and so on. */
export const yoursName = (path: string, count: number): string =>
  `${path}.yours${count === 1 ? '' : count}`;

/** Whether the path has such a name, or lies below one. */
export const isYours = (path: string): boolean => /[^/]\.yours\d*(?:\/|$)/.test(path);
