/** The stored files that belong to a result. */
import { PYTHON_DIRECTORY, pickleNameIn } from '../../base/records/items/python-call.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import type { Result } from '../../base/records/result.ts';
import { outcomeFieldsOf } from './pickles.ts';

export interface StoredContent extends Partial<Result['files'][number]> {
  /**
   * Relative to the output directory. The file name is the SHA-256 of the content. A pickle (a
   * serialized Python value) is named after only the first half of that digest.
   */
  readonly path: string;
  /** Describes the file in messages, for example "its file calls.vcf". */
  readonly label: string;
}

const STREAMS = { stdout: 'its standard output', stderr: 'its standard error' } as const;

/** The file that holds the return value or exception of a Python call. */
const pickleOf = (name: string | undefined): StoredContent[] =>
  name === undefined
    ? []
    : [{ path: `${PYTHON_DIRECTORY}/${name}`, label: 'the file of its value' }];

/**
 * Lists the stored files of a result. For a Python call, pass the parsed last line of its output as
 * `fields` if you already have it, to avoid reading it again.
 */
export const storedContentsOf = (
  record: Result,
  output: string,
  fields = outcomeFieldsOf(record, output),
): StoredContent[] => [
  ...record.files.map((file) => ({
    ...file,
    path: outputLayout.file(file.sha256),
    label: `its file ${file.name}`,
  })),
  ...(['stdout', 'stderr'] as const).flatMap((stream) => {
    const { file } = record[stream];
    return file ? [{ ...file, path: outputLayout.file(file.sha256), label: STREAMS[stream] }] : [];
  }),
  ...pickleOf(pickleNameIn(fields?.pickle)),
];
