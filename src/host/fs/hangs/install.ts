/** A program imports this first, because other modules keep references to the functions of `node:fs`. */
import { wrapBlockingCalls, wrapPooledCalls } from './watched-calls.ts';

wrapPooledCalls();
wrapBlockingCalls();
