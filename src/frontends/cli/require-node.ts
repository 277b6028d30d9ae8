/**
 * Exits with a one-line error if Node is too old. The entry point imports this module first, and
 * its bundle uses only syntax that Node 12 can parse.
 */

/** The exit status of E_PLATFORM. */
const STATUS = 69;

// `process.getBuiltinModule` was added in Node 20.16 and 22.3.
if (!('getBuiltinModule' in (process as object))) {
  console.error(
    `flockstep: Node 20.19 or a later 20.x, or Node 22.3 or newer, is required, but ${process.execPath} ` +
      `is ${process.version}. Put a newer Node first in PATH. [E_PLATFORM]`,
  );
  process.exit(STATUS);
}
