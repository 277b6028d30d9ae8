/**
 * Installs hang detection on the asynchronous `node:fs` functions only (compare install.ts). This
 * is enough for the worker host, the process that starts commands, because it makes no blocking
 * call in the job's directories.
 */
import { wrapPooledCalls } from './watched-calls.ts';

wrapPooledCalls();
