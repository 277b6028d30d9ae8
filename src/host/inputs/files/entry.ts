/**
 * Builds the `ScanEntry` values that a scan of the job's inputs yields for accepted and rejected
 * files.
 */
import type { FoundInput, ScanEntry } from '../../../base/ports/inputs.ts';
import { isQueueEntry } from './cursor.ts';
import { numberingFields, type Numbering } from './order.ts';
import type { ContentFacts, ContentRefusal } from '../../../base/ports/output-files.ts';
import { baseName } from '../../../base/strings/paths.ts';

const NAME_CHARACTERS_MAX = 4096;
/** Longer names are abbreviated in messages. */
const SHOWN_CHARACTERS = 320;

export const abbreviateName = (text: string): string =>
  text.length <= SHOWN_CHARACTERS
    ? text
    : `${text.slice(0, SHOWN_CHARACTERS / 2)}…${text.slice(-SHOWN_CHARACTERS / 2)}`;

/** Returns the reason why the name is invalid, or null if it is valid. */
export const validateInputName = (name: string): string | null => {
  if (name.includes('\0')) return 'has a NUL character in its name';
  return name.length > NAME_CHARACTERS_MAX ? 'has too long a name' : null;
};

export interface IdentifiedContent
  extends
    Pick<ContentFacts, 'kind' | 'sha256' | 'bytes'>,
    Pick<FoundInput, 'modifiedNs' | 'inode' | 'unhashed' | 'isFinished'> {}

/**
 * Whether the input is identified by its content alone, whatever its name. This applies to the
 * entries of a fuzzer's queue.
 */
export const isOncePerContent = (name: string): boolean => isQueueEntry(baseName(name));

interface InputDetails {
  /** True if the content was copied into the job's input store. */
  readonly stored: boolean;
  readonly numbering?: Numbering | undefined;
  readonly origin?: string | undefined;
}

export const foundInput = (
  name: string,
  { sha256, bytes, modifiedNs, inode, unhashed, isFinished }: Omit<IdentifiedContent, 'kind'>,
  { stored, numbering, origin }: InputDetails,
): FoundInput => ({
  name,
  id: sha256,
  bytes,
  ...(modifiedNs === undefined ? {} : { modifiedNs }),
  ...(inode === undefined ? {} : { inode }),
  ...(unhashed === undefined ? {} : { unhashed }),
  ...(isFinished === undefined ? {} : { isFinished }),
  ...(origin === undefined ? {} : { origin }),
  ...(stored ? { stored } : {}),
  ...(numbering === undefined ? {} : numberingFields(numbering)),
  ...(isOncePerContent(name) ? { oncePerContent: true } : {}),
});

export const refusedInput = (
  name: string,
  refusal: ContentRefusal,
): Extract<ScanEntry, { kind: 'refused' }> => ({
  kind: 'refused',
  name,
  reason: refusal.kind === 'absent' ? 'unreadable' : refusal.kind,
  text: refusal.kind === 'too-large' ? `${refusal.text} (--max-item-bytes)` : refusal.text,
});

export const unreadable = (text: string): ContentRefusal => ({ kind: 'unreadable', text });
