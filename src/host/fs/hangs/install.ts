/**
 * Installs hang detection by wrapping the `node:fs` functions. An executable must import this
 * module first, before other modules take references to the unwrapped functions.
 */
import { wrapBlockingCalls, wrapPooledCalls } from './watched-calls.ts';

wrapPooledCalls();
wrapBlockingCalls();
