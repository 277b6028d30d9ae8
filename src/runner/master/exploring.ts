/** The code that a master needs to explore. It is handed to the master, so that an agent does not load it. */
import { Explorer } from '../explore/explorer.ts';
import { entriesOf } from '../explore/log.ts';
import { Exploration } from '../scheduler/exploration.ts';

export const EXPLORING = { Explorer, Exploration, entriesOf };

export type Exploring = typeof EXPLORING;
