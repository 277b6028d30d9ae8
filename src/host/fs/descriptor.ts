/** Opens a file for one synchronous use. */
import { closeSync, openSync } from 'node:fs';

export const withFileSync = <T>(
  path: string | Buffer,
  flags: string | number,
  use: (descriptor: number) => T,
): T => {
  const descriptor = openSync(path, flags);
  try {
    return use(descriptor);
  } finally {
    closeSync(descriptor);
  }
};
