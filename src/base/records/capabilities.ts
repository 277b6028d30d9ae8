/**
 * Capabilities are optional extensions to version 5 of the on-disk format. This release supports
 * the following (docs/internals/storage.md#capabilities).
 */
import type { Parameters } from './items/item.ts';
import { inputFileOf, isLongValue } from './items/values.ts';
import { layout } from './layout.ts';

export const CAPABILITIES = [
  'announced-stops',
  'collected-history',
  'compared-helpers',
  'compared-paths',
  'declared-paths',
  'deferred-ledger',
  'deleted-outputs',
  'described-states',
  'file-values',
  'freed-results',
  'kept-items',
  'kept-pending',
  'long-values',
  'lsf',
  'outdated-steps',
  'output-patterns',
  'packed-items',
  'pipelines',
  'retained-results',
  'sources',
  'suspended-attempts',
] as const;

export const isSupportedCapability = (name: string): boolean =>
  CAPABILITIES.some((each) => each === name);

/**
 * The mark of a job that requires a capability. Writers create it before the first file that uses
 * the capability.
 */
export const capabilityMark = (name: (typeof CAPABILITIES)[number]): string =>
  `${layout.requiresPrefix}${name}`;

/** The capability markers that must exist before items with these parameters are stored. */
export const capabilityMarksForValues = (
  items: readonly { readonly parameters?: Parameters }[],
): string[] => [
  ...(items.some(({ parameters }) => inputFileOf(parameters))
    ? [capabilityMark('file-values')]
    : []),
  ...(items.some(({ parameters }) => parameters?.some(isLongValue))
    ? [capabilityMark('long-values')]
    : []),
];
