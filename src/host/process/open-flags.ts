/** Reads the flags with which a descriptor was opened. Node has no `fcntl`, so they come from /proc. */
import { constants, fstatSync } from 'node:fs';
import { textOrEmpty } from './small-file.ts';

/** 0 if the descriptor is closed or cannot be examined. */
export const openFlagsOf = (pid: number | 'self', descriptor: number | string): number => {
  const [, flags = '0'] =
    /^flags:\s+([0-7]+)$/m.exec(textOrEmpty(`/proc/${pid}/fdinfo/${descriptor}`)) ?? [];
  return Number.parseInt(flags, 8);
};

/** Only regular files count, because some programs also set the flag on terminals and pipes. */
export const appendsToFile = (descriptor: number): boolean =>
  (openFlagsOf('self', descriptor) & constants.O_APPEND) !== 0 && fstatSync(descriptor).isFile();
