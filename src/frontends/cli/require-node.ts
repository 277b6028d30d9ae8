/**
 * Exits with a one-line error if Node is too old. The entry point imports this module first, and
 * its bundle uses only syntax that Node 12 can parse.
 */

/** The exit status for E_PLATFORM, the error for an unsupported platform. */
const STATUS = 69;

// Detect an old Node by the absence of `process.getBuiltinModule`, which was added in Node 20.16
// and 22.3.
if (!('getBuiltinModule' in (process as object))) {
  console.error(
    `flockstep: ${process.execPath} is Node ${process.version}, but flockstep requires ` +
      'Node 20.x (20.19 or later) or 22.3+. Put a newer Node first in PATH. [E_PLATFORM]',
  );
  process.exit(STATUS);
}
