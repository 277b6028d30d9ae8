/**
 * Builds the rows of the lookup table that `inspect` uses. Each row maps the schemas of one kind of
 * file to a function that describes it.
 */
import { openRecord, type RecordKind } from '../../../base/records/envelope.ts';
import {
  describeOpened,
  type Describe,
  type Description,
  type InspectContext,
} from '../../../base/records/inspection.ts';
import { readableVersions } from '../../../base/records/legacy/versions.ts';
import { RECORD_BYTES_MAX } from '../../../base/records/limits.ts';
import { RESULT_BYTES_MAX } from '../../../base/records/result.ts';

/**
 * The size limit for files that `inspect` reads. It equals the limit for the largest kind of
 * record, a result with many files.
 */
export const INSPECT_BYTES_MAX = RESULT_BYTES_MAX;

export interface InspectorRow {
  readonly kind: string;
  readonly schemas: readonly string[];
  readonly bytesMax: number;
  /** Returns the description, or the reason why the record cannot be parsed. */
  readonly describe: (bytes: Uint8Array, context: InspectContext) => Description | string;
}

export const inspectorRow = (
  kind: string,
  schemas: readonly string[],
  describe: InspectorRow['describe'],
  bytesMax = RECORD_BYTES_MAX,
): InspectorRow => ({ kind, schemas, bytesMax, describe });

/**
 * Builds the row for all readable versions of a sealed record: one that includes its own digest,
 * and is stored as canonical JSON followed by a newline.
 */
export const sealedRecordRow = <T extends { digest: string }>(
  kind: string,
  record: RecordKind<T>,
  bytesMax: number,
  describe: Describe<T>,
): InspectorRow => ({
  kind,
  schemas: readableVersions(record),
  bytesMax,
  describe: (bytes, context) => describeOpened(openRecord(bytes, record), describe, context),
});
