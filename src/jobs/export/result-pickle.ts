/** Exports the pickled result of a Python call. */
import { join } from 'node:path';
import { pickleNameIn, PYTHON_FOLDER } from '../../base/records/items/python-call.ts';
import type { Result } from '../../base/records/result.ts';
import { freshStatus } from '../../host/fs/file-stamp.ts';
import { packedResultOf } from '../store/pickles.ts';
import { digestOf } from './guard.ts';
import type { ItemFile, ItemLayout } from './item-layout.ts';

const RESULT_PICKLE = 'result.pickle';

const fileOfPacked = (packed: string, output: string): ItemFile | null => {
  const name = pickleNameIn(packed);
  if (name === undefined) {
    const bytes = Buffer.from(packed, 'base64');
    return { bytes, size: bytes.length, digest: digestOf({ bytes }) };
  }
  const path = join(output, PYTHON_FOLDER, name);
  const status = freshStatus(path);
  return status && { path, size: Number(status.size), digest: name };
};

/** Adds the pickled result of a call, if it has one. Null if this host does not see its file. */
export const withResultPickle = (
  layout: ItemLayout,
  record: Result | null,
  { output, folder }: Readonly<Record<'output' | 'folder', string>>,
): ItemLayout | null => {
  const packed = record?.exitStatus === 0 ? packedResultOf(record, output) : undefined;
  if (packed === undefined) return layout;
  const file = fileOfPacked(packed, output);
  return (
    file && { ...layout, files: new Map(layout.files).set(`${folder}/${RESULT_PICKLE}`, file) }
  );
};
