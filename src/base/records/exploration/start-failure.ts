/** Recognises a program that the dynamic loader, a shell or a wrapper could not start. */

/** The loaders of glibc and musl. After a missing version of a library, glibc exits with 1. */
const LOADER_TEXTS = [
  'error while loading shared libraries: ',
  'symbol lookup error: ',
  "version `[^']+' not found \\(required by ",
  '^Error (?:loading shared library|relocating) ',
];
export const LOADER_ERROR = new RegExp(`(?:${LOADER_TEXTS.join('|')}).*`, 'm');

/** The statuses of the loaders, of a shell, and of wrappers such as `env` and `timeout`. */
export const isStartStatus = (status: number | null): boolean => status === 126 || status === 127;
