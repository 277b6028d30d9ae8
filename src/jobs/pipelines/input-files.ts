/**
 * Copies or links the files of upstream results into an attempt's input directory, which a step's
 * command receives as `{}`.
 */
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { copyInput } from '../../host/fs/input-calls.ts';
import { yieldIfDue } from '../../host/fs/listing.ts';
import { validateExportPath, type Content } from '../export/tree.ts';
import { SMALL_CONTENT_BYTES_MAX } from '../store/file-digests.ts';
import { storeError } from '../../base/errors/errors.ts';
import { isCut, type Result } from '../../base/records/result.ts';
import { bytesOfText } from '../../base/strings/bytes.ts';
import { type CutStreams, isPlaceholder } from './cut-streams.ts';
import type { DamageCheck } from './damage.ts';
import type { InputTree } from './input-tree.ts';
import type { References } from './items.ts';
import { clone, linkReadOnly } from './large-files.ts';
import type { EarlierJob } from './step.ts';
import { readStored, withRemakeAdvice } from './earlier-files.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';
import { groupBy } from '../../base/records/collections.ts';
import { setAttributes } from '../export/attributes.ts';
import type { SerialQueue } from '../../base/async/queues.ts';
import type { ItemLayout } from '../export/item-layout.ts';
import type { ContentFault } from '../store/damage.ts';

/** An error that prevents one item from running, without stopping the job. */
export class Refusal extends Error {}

type SizedContent = Content & { readonly size: number };

/** The state of one input directory while it is being built. */
export interface InputDestination {
  readonly tree: InputTree;
  readonly damage: DamageCheck;
  /** Tracks the upstream stdout files that --max-output truncated. */
  readonly cut: CutStreams;
  /**
   * Large files are copied one at a time. Each copy ties up a thread for a long time and is limited
   * by bandwidth, so concurrency would not help.
   */
  readonly largeCopies: SerialQueue;
  /** Collects the paths of the files created, so that they can be removed without a listing. */
  readonly files: string[];
  /** Collects the upstream `--makes` paths that were edited after their commands ran. */
  readonly edited: string[];
}

/** One upstream result, and the directory that receives its files. */
export interface UpstreamPart {
  readonly folder: string;
  readonly job: EarlierJob;
  readonly reference: References[number];
}

/** An upstream result whose record has been read. `record` is null if it has no output. */
export interface ResolvedPart extends UpstreamPart, ItemLayout {
  readonly record: Result | null;
  readonly edited: readonly string[];
}

interface PlannedFile {
  readonly path: string;
  readonly file: SizedContent;
  readonly label: string;
  readonly job: EarlierJob;
}

/** Thrown when a stored file of the upstream job is missing or damaged. */
class BadFile extends Error {}

/**
 * Creates one file or symbolic link in the input directory. `label` identifies it in error
 * messages.
 */
const putFile = async (
  target: Buffer,
  file: SizedContent,
  label: string,
  { tree, damage, largeCopies }: InputDestination,
): Promise<void> => {
  if ('bytes' in file) return tree.write(target, file.bytes);
  if ('target' in file) return tree.calls.symlink(bytesOfText(file.target), target);
  const { path, attributes } = file;
  const refuseIf = (problem: ContentFault | null): void => {
    if (problem !== null) throw new BadFile(`${label} ${problem.text}`);
  };
  if (file.size <= SMALL_CONTENT_BYTES_MAX) {
    const bytes = await readStored(path, file.size);
    if (bytes === null) {
      refuseIf(await damage.beforeCopy(path));
      await copyInput(path, target);
    } else await tree.write(target, bytes);
  } else {
    refuseIf(await damage.beforeLink(file));
    if (!(await clone(path, target))) {
      const { mode } = await stat(path);
      // Identical contents are stored once, with the mode of the first copy. A link shares that
      // mode, so copy the file if it must be executable and the stored one is not.
      const lacksMode = ((attributes?.mode ?? 0) & ~mode & 0o100) !== 0;
      if (!lacksMode && (await linkReadOnly(path, target, mode)))
        return damage.afterLink(path, label);
      await largeCopies.run(async () => {
        refuseIf(await damage.beforeLargeCopy(path));
        await copyInput(path, target);
      });
    }
  }
  if (attributes !== undefined) await setAttributes(tree.calls, target, attributes);
};

const linkToPlaceholder = (label: string, { cut }: InputDestination): SizedContent => {
  const target = cut.add(label);
  if (target === null) throw new Refusal(cut.cause);
  return { target, size: 0 };
};

const planFiles = (
  { folder, job, record, files }: ResolvedPart,
  target: InputDestination,
): PlannedFile[] => {
  const cutPath = record !== null && isCut(record.stdout) ? `${folder}/stdout` : null;
  return Array.from(files, ([path, stored]) => {
    target.files.push(validateExportPath(path));
    const label = `the file ${path.slice(folder.length + 1)} of ${record?.name ?? 'an item'} in ${job.name}`;
    const isWithheld = path === cutPath || ('target' in stored && isPlaceholder(stored.target));
    return { path, label, job, file: isWithheld ? linkToPlaceholder(label, target) : stored };
  });
};

/**
 * Writes the files and directories of these results. Skips the remaining files once `shouldStop`
 * returns true.
 */
export const writeUpstreamResults = async (
  parts: readonly ResolvedPart[],
  target: InputDestination,
  shouldStop: () => boolean,
): Promise<void> => {
  const { tree } = target;
  // Link identical large files one after another. They share one stored file, and each new link
  // changes its ctime and link count, which `DamageCheck` records.
  const filesBySource = groupBy(
    parts.flatMap((part) => planFiles(part, target)),
    ({ path, file }) => ('path' in file && file.size > SMALL_CONTENT_BYTES_MAX ? file.path : path),
  );
  await forEachConcurrently(filesBySource.values(), tree.lanes, async (files) => {
    for (const { path, file, label, job } of files) {
      await yieldIfDue();
      if (shouldStop()) return;
      await tree.makeDirectory(dirname(path));
      await putFile(tree.hostPath(path), file, label, target).catch(async (error: unknown) => {
        if (error instanceof BadFile)
          throw new Refusal(await withRemakeAdvice(error.message, job, 'lost'));
        throw storeError('write', `${tree.root}/${path}`, error);
      });
    }
  });
  await tree.putDirectories(new Map(parts.flatMap(({ directories }) => [...directories])));
};
