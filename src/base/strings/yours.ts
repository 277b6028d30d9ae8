/** Backup names for a user's file that a result would otherwise overwrite. */

/** `NAME.yours` for the count 1, and then `NAME.yours2` and so on. */
export const backupNameOf = (path: string, count: number): string =>
  `${path}.yours${count === 1 ? '' : count}`;

/** Whether the path or one of its parent directories has such a backup name. */
export const isBackupPath = (path: string): boolean => /[^/]\.yours\d*(?:\/|$)/.test(path);
