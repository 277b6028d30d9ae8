/** Recognises a program that the dynamic loader, a shell or a wrapper could not start. */

/**
 * Error messages of the glibc and musl dynamic loaders. Note that glibc exits with status 1 when a
 * library version is missing.
 */
const LOADER_TEXTS = [
  'error while loading shared libraries: ',
  'symbol lookup error: ',
  "version `[^']+' not found \\(required by ",
  '^Error (?:loading shared library|relocating) ',
];
export const LOADER_ERROR = new RegExp(`(?:${LOADER_TEXTS.join('|')}).*`, 'm');

/**
 * Whether this is an exit status that loaders, shells and wrappers such as `env` and `timeout` use
 * when they cannot start a program.
 */
export const isStartFailureStatus = (status: number | null): boolean =>
  status === 126 || status === 127;
