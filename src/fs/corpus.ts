/**
 * Inputs and results on real file systems: each kind of content has a part of its own.
 *
 *   inputs.ts     found, shared, refused, opened
 *   values.ts     items that are no files: found and refused
 *   attempts.ts   what a command leaves, until it is sealed
 *   publication.ts, result-files.ts, result-table.ts   results made visible
 *   kept.ts       contents brought while the job goes on
 *
 * Guarantee: no path of this host enters a record, unless somebody has named an input by it.
 */
import {
  ITEM_BYTES_MAX_DEFAULT,
  OUTPUT_BYTES_MAX_DEFAULT,
  OUTPUT_FILES_MAX_DEFAULT,
} from '../protocol/limits.ts';
import type {
  CorpusPort,
  EnteredJob,
  OpenedContent,
  OpenedItem,
  OutputFile,
  ScanEntry,
  ScanShare,
  SpooledStreams,
} from '../ports/corpus.ts';
import { catalogInMemory, type SourceCatalog } from '../ports/sources.ts';
import { outputLayout } from '../protocol/output-layout.ts';
import { Attempts } from './attempts.ts';
import { GroupSync } from './group-sync.ts';
import type { Patterns } from './input-selection.ts';
import type { InputSource } from './input-source.ts';
import { InputStore, openOwn } from './input-store.ts';
import { Inputs } from './inputs.ts';
import { KeptContents, type Kept } from './kept.ts';
import { Publication } from './publication.ts';
import { ResultFiles } from './result-files.ts';
import { ResultTable } from './result-table.ts';
import { whyNoRoom } from './room.ts';
import type { Values } from './values.ts';

export type { InputSource };

export interface CorpusOptions {
  readonly epoch: string;
  /** Coordination directory on this host. */
  readonly directory: string;
  /** Output directory on this host; it exists. */
  readonly output: string;
  readonly input: InputSource | readonly InputSource[];
  /** Lines of lists end with NUL, whatever they hold. */
  readonly isNull?: boolean;
  /** Of the files in input directories. Left out: all. */
  readonly patterns?: Patterns;
  /** All masters of the job run on this host, so that each finds a file under its path. */
  readonly isLocal?: boolean;
  /** Its items are these, and no files. */
  readonly values?: Values | null;
  /** Goes on looking for new files in an input directory. */
  readonly watch?: boolean;
  readonly itemBytesMax?: number;
  readonly outputFilesMax?: number;
  readonly outputBytesMax?: number;
  /** Of a single file that a command leaves; default: as all of them. */
  readonly outputFileBytesMax?: number;
  /** A file for each result (default), or a few growing ones. */
  readonly results?: 'files' | 'table';
  /** Where inputs are kept that the job has copied; left out: below its directory. */
  readonly store?: InputStore;
  /** Where the job records its input directories and tables; left out: nowhere. */
  readonly catalog?: SourceCatalog;
  /** What people should know of the inputs, a line each. */
  readonly remark?: (text: string) => void;
}

export class RealCorpus implements CorpusPort {
  private readonly output: string;
  private readonly inputs: Inputs;
  private readonly values: Values | null;
  private readonly catalog: SourceCatalog;
  private readonly attempts: Attempts;
  private readonly publication: Publication;
  private readonly kept: KeptContents;

  constructor(options: CorpusOptions) {
    const { epoch, directory, output, input } = options;
    const bytesMax = options.itemBytesMax ?? ITEM_BYTES_MAX_DEFAULT;
    this.output = output;
    this.values = options.values ?? null;
    this.catalog = options.catalog ?? catalogInMemory();
    this.inputs = new Inputs(
      {
        ...{ directory, output, bytesMax },
        sources: Array.isArray(input) ? input : [input],
        catalog: this.catalog,
        watch: options.watch ?? false,
        patterns: options.patterns ?? { include: [], exclude: [] },
        isNull: options.isNull ?? false,
        isLocal: options.isLocal ?? false,
        remark: options.remark ?? (() => undefined),
      },
      options.store ?? new InputStore({ root: directory, epoch, bytesMax }),
    );
    const group = new GroupSync();
    const budgets = {
      outputFilesMax: options.outputFilesMax ?? OUTPUT_FILES_MAX_DEFAULT,
      outputBytesMax: options.outputBytesMax ?? OUTPUT_BYTES_MAX_DEFAULT,
      outputFileBytesMax: options.outputFileBytesMax ?? Number.MAX_SAFE_INTEGER,
    };
    this.attempts = new Attempts(output, budgets, group);
    const files = new ResultFiles(output, { epoch, group });
    const isTable = options.results === 'table';
    const place = isTable ? new ResultTable(output, { epoch, group, files }) : files;
    this.publication = new Publication(output, place);
    this.kept = new KeptContents(output, bytesMax);
  }

  namesInputs(): boolean {
    return this.values !== null || !this.inputs.isEmpty;
  }

  enterJob(job: EnteredJob): void {
    this.inputs.roots.job = job;
  }

  scan(share: ScanShare): AsyncIterable<ScanEntry> {
    return this.values?.scan(share, this.catalog) ?? this.inputs.scan(share);
  }

  sources(): string | null {
    return (this.values ?? this.inputs).sources();
  }

  async open(item: OpenedItem): Promise<OpenedContent> {
    return item.adopted
      ? openOwn(`${this.output}/${outputLayout.file(item.id)}`, item.id)
      : this.inputs.open(item);
  }

  stage(item: string, token: number): Promise<string> {
    return this.attempts.stage(item, token);
  }

  inventory(item: string, token: number): Promise<{ files: OutputFile[] } | { refused: string }> {
    return this.attempts.inventory(item, token);
  }

  seal(
    item: string,
    token: number,
    _files: readonly OutputFile[],
    record: Uint8Array,
    isHeld = false,
  ): Promise<void> {
    return this.attempts.seal(item, token, record, isHeld);
  }

  spool(item: string, token: number): string {
    return this.attempts.spool(item, token);
  }

  spooled(item: string, token: number): Promise<SpooledStreams> {
    return this.attempts.spooled(item, token);
  }

  async publishFailure(item: string, token: number, record: Uint8Array): Promise<void> {
    await this.attempts.seal(item, token, record, true);
    return this.publication.publishFailure(item, token, record);
  }

  supersede(item: string, token: number): Promise<void> {
    return this.publication.supersede(item, token);
  }

  publish(
    item: string,
    token: number,
    recordSha256: string,
    held?: Uint8Array,
  ): Promise<'published' | 'duplicate' | 'missing'> {
    return this.publication.publish(item, token, recordSha256, held);
  }

  settle(): Promise<void> {
    return this.publication.settle();
  }

  async resultFiles(
    item: string,
    token: number,
    recordSha256: string,
  ): Promise<OutputFile[] | null> {
    return this.publication.resultFiles(item, token, recordSha256);
  }

  keep(content: { readonly path: string } | { readonly bytes: Uint8Array }): Promise<Kept> {
    return this.kept.keep(content);
  }

  async lacksRoom(): Promise<string> {
    return whyNoRoom(this.output);
  }

  discard(item: string, token: number): Promise<void> {
    return this.attempts.discard(item, token);
  }
}
