/** The stored files that belong to a result. */
import { PYTHON_FOLDER, pickleNameIn } from '../../base/records/items/python-call.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import type { Result } from '../../base/records/result.ts';
import { outcomeFieldsOf } from './pickles.ts';

export interface StoredContent extends Partial<Result['files'][number]> {
  /**
   * Relative to the output directory. It ends with the content's SHA-256, or a pickle's with half of
   * it.
   */
  readonly path: string;
  /** Such as "its file calls.vcf". */
  readonly label: string;
}

const STREAMS = { stdout: 'its standard output', stderr: 'its standard error' } as const;

/** The file that holds the value of a call, or its exception. */
const pickleOf = (name: string | undefined): StoredContent[] =>
  name === undefined ? [] : [{ path: `${PYTHON_FOLDER}/${name}`, label: 'the file of its value' }];

/** `fields` are those of a call's last line, if the caller has read it. */
export const contentsOf = (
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
