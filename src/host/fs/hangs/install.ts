/** A program imports this first, because other modules keep references to the functions of `node:fs`. */
import { wrapFileCalls } from './watched-calls.ts';

wrapFileCalls();
