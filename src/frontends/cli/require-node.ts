/** Refuses an old Node in one line. The entry point imports this first, and Node 12 can parse its bundle. */

/** As for E_PLATFORM. */
const STATUS = 69;

// Node has this function from 20.16 and from 22.3 on.
if (!('getBuiltinModule' in (process as object))) {
  console.error(
    `flockstep: Node 20.19 or a later 20.x, or Node 22.3 or newer, is required, but ${process.execPath} ` +
      `is ${process.version}. Put a newer Node first in PATH. [E_PLATFORM]`,
  );
  process.exit(STATUS);
}
