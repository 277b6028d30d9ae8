/** Like install.ts, for the worker host, which makes no blocking call in the job's directories. */
import { wrapPooledCalls } from './watched-calls.ts';

wrapPooledCalls();
