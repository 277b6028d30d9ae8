/**
 * The additions to format 5 that this release understands (docs/reference/file-formats.md#capabilities).
 */
import type { Parameters } from './items/item.ts';
import { inputFileOf, isLongValue } from './items/values.ts';
import { layout } from './layout.ts';

const CAPABILITIES = [
  'announced-stops',
  'compared-paths',
  'declared-paths',
  'deferred-ledger',
  'described-states',
  'file-values',
  'freed-results',
  'kept-items',
  'kept-pending',
  'long-values',
  'lsf',
  'output-patterns',
  'packed-items',
  'pipelines',
  'retained-results',
  'sources',
] as const;

export const isCapability = (name: string): boolean => CAPABILITIES.some((each) => each === name);

/** The empty directory that a writer makes before the first file that needs the capability. */
export const capabilityMark = (name: (typeof CAPABILITIES)[number]): string =>
  `${layout.requiresPrefix}${name}`;

/** The marks that a job needs before it stores items with these parameters. */
export const marksOfValues = (items: readonly { readonly parameters?: Parameters }[]): string[] => [
  ...(items.some(({ parameters }) => inputFileOf(parameters))
    ? [capabilityMark('file-values')]
    : []),
  ...(items.some(({ parameters }) => parameters?.some(isLongValue))
    ? [capabilityMark('long-values')]
    : []),
];
