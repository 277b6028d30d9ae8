/** The additions to format 5 that this release understands (docs/reference/file-formats.md#capabilities). */
import { layout } from './layout.ts';

const CAPABILITIES = [
  'freed-results',
  'kept-items',
  'packed-items',
  'pipelines',
  'sources',
] as const;

export const isCapability = (name: string): boolean => CAPABILITIES.some((each) => each === name);

/** The empty directory that a writer makes before the first file that needs the capability. */
export const capabilityMark = (name: (typeof CAPABILITIES)[number]): string =>
  `${layout.requiresPrefix}${name}`;
