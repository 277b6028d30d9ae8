/** The places in which earlier releases kept the stages of their attempts. */
import { StageLayout } from '../output-layout.ts';

/**
 * Whether an entry of the staging directory holds several stages that share one marker file. Only
 * some builds of version 0.1.0 created these, and `gc` still removes them.
 */
export const isLegacyStageGroup = (name: string): boolean =>
  /^[0-9a-f]{12}-[0-9a-f]{16}$/.test(name);

/** The layouts of formats 1 to 4, and of format 5 up to version 0.3.0. */
const earlierStageLayouts = (epoch: string): StageLayout[] =>
  ['', epoch].map((owner) => new StageLayout(owner, 2));

/** The paths from which an attempt's stage must be moved before its result is published. */
export const earlierStagePaths = (epoch: string, item: string, token: number): string[] =>
  earlierStageLayouts(epoch).map((layout) => layout.attempt(item, token));

/**
 * All layouts that a stage may have, oldest first. An upgrade only moves a stage to a later layout
 * in this list.
 */
export const stageLayouts = (epoch: string): StageLayout[] => [
  ...earlierStageLayouts(epoch),
  new StageLayout(epoch),
];
