/** Examines the crashes of a batch. Only in a flood of one bug are some of them left out. */
import { yieldIfDue } from '../../fs/listing.ts';
import { removeGradually } from '../../fs/remove-gradually.ts';
import type {
  LocalFile,
  MeasuredFile,
  Sanitized,
  Unmeasured,
} from '../../../base/ports/children.ts';
import { familyOf, siteOf, type SanitizerCrash } from '../../../base/records/exploration/bugs.ts';
import { edgeOf } from '../../../base/records/exploration/features.ts';
import { OUT_OF_MEMORY } from '../../../base/records/exploration/memory.ts';
import type { CoverageBuild } from '../../../base/records/exploration/options.ts';
import { boundedText, messageOf } from '../../../base/errors/errors.ts';
import { LEAK } from './cause.ts';
import { Examiner } from './examine.ts';
import { Processes } from './processes.ts';
import { handledElsewhere, ignoreFailure } from '../../../base/errors/expected-failures.ts';

/** A batch is a flood once it has taken this long, and one bug has this many examined crashes. */
const FLOOD = { afterMs: 30_000, crashes: 100 };

/** The examined crashes of one bug with one signal. */
interface Group {
  readonly signal: string | undefined;
  count: number;
  readonly anyEdges: Set<number>;
  commonEdges: readonly number[];
}

const edgesOf = ({ features }: MeasuredFile): number[] => features?.map(edgeOf) ?? [];

const needsExamining = ({ finding, suspected }: MeasuredFile): boolean =>
  (finding ?? suspected)?.kind === 'crash';

/** Files with a new edge come first, and otherwise the smaller ones, which a bug keeps. */
const inOrder = (files: readonly MeasuredFile[]): MeasuredFile[] => {
  const seen = new Set<number>();
  const [novel, others]: [MeasuredFile[], MeasuredFile[]] = [[], []];
  for (const file of files.toSorted((a, b) => a.bytes - b.bytes)) {
    const before = seen.size;
    for (const edge of edgesOf(file)) seen.add(edge);
    (seen.size > before ? novel : others).push(file);
  }
  return [...novel, ...others];
};

const explains = (group: Group, file: MeasuredFile, edges: ReadonlySet<number>): boolean =>
  group.count >= FLOOD.crashes &&
  group.signal === file.finding?.signal &&
  group.commonEdges.every((edge) => edges.has(edge)) &&
  [...edges].every((edge) => group.anyEdges.has(edge));

/** Sets `examination`, and `finding` for a suspected file that crashes only now. */
export const examineBatch = async (
  files: readonly MeasuredFile[],
  examiner: Pick<Examiner, 'examine'>,
  now: () => number = () => performance.now(),
): Promise<void> => {
  const floodFrom = now() + FLOOD.afterMs;
  const groups = new Map<string, Group>();
  for (const file of inOrder(files.filter(needsExamining))) {
    await yieldIfDue();
    const edges = new Set(edgesOf(file));
    // A file that has crashed before is never left out, because it shows whether its bug is fixed.
    const isOptional = file.suspected === undefined && edges.size > 0 && now() >= floodFrom;
    if (isOptional && [...groups.values()].some((group) => explains(group, file, edges))) {
      Object.assign(file, { examination: 'unexamined' });
      continue;
    }
    const { examined, isInDoubt } = await examiner.examine(file.path, file.variables);
    // The file has exceeded the memory limit twice already. If this run finds no crash, or only a leak,
    // it may have missed a short peak, so the file stays out of memory.
    if (file.examination === OUT_OF_MEMORY && (examined?.diagnosis.type ?? LEAK) === LEAK) continue;
    if (file.isStored === true && isInDoubt) {
      Object.assign(file, { examination: 'unexamined' });
      continue;
    }
    Object.assign(file, { examination: examined?.diagnosis ?? 'unreproduced' });
    if (examined === null) continue;
    const { diagnosis, evidence: _evidence, ...ending } = examined;
    if (file.finding === undefined) {
      // Its edges are those of a run without a crash.
      Object.assign(file, { finding: { kind: 'crash', ...ending } });
      continue;
    }
    const { signal } = file.finding;
    const key = `${signal} ${familyOf(diagnosis)} ${siteOf(diagnosis)}`;
    const group = groups.get(key) ?? { signal, count: 0, anyEdges: edges, commonEdges: [...edges] };
    groups.set(key, group);
    group.count += 1;
    group.commonEdges = group.commonEdges.filter((edge) => edges.has(edge));
    for (const edge of edges) group.anyEdges.add(edge);
  }
};

/** Examines one batch after another in a directory that exists only while it holds reports. */
export class BatchExaminer {
  readonly #directory: string;
  readonly #processes: Processes;
  readonly #newExaminer: () => Examiner;
  #running: Promise<unknown> | null = null;

  /** `onRefusal` learns why the sanitizer build cannot be started. */
  constructor(
    build: CoverageBuild,
    directory: string,
    mark: string,
    onRefusal: (why: string) => void = () => undefined,
  ) {
    this.#directory = directory;
    this.#processes = new Processes(mark);
    this.#newExaminer = () => new Examiner(build, directory, this.#processes, onRefusal);
  }

  /** Call `clear` before the next batch. */
  async examine(files: readonly MeasuredFile[]): Promise<Unmeasured | null> {
    if (!files.some(needsExamining)) return null;
    return (this.#running = this.#run('a crash could not be run again', async (examiner) => {
      await examineBatch(files, examiner);
      return null;
    }));
  }

  /** Runs each file once with the sanitizer build. Call `clear` before the next batch. */
  sanitize(files: readonly LocalFile[]): Promise<Sanitized | Unmeasured> {
    return (this.#running = this.#run('the sanitizer build cannot be started', async (examiner) => {
      const crashes = new Map<string, SanitizerCrash>();
      for (const { path } of files) {
        const examined = await examiner.sanitize(path);
        if (examined === null) continue;
        const { diagnosis: examination, signal } = examined;
        crashes.set(path, { finding: { kind: 'crash', ...(signal && { signal }) }, examination });
      }
      return crashes;
    }));
  }

  async #run<T>(failure: string, use: (examiner: Examiner) => Promise<T>): Promise<T | Unmeasured> {
    const examiner = this.#newExaminer();
    try {
      return await use(examiner);
    } catch (error) {
      ignoreFailure(error);
      return { failed: boundedText(`${failure}: ${messageOf(error)}`) };
    } finally {
      await examiner.close();
    }
  }

  /** Removes the reports. */
  async clear(): Promise<void> {
    if (this.#running !== null) await removeGradually(this.#directory);
    this.#running = null;
  }

  /** Ends a running examination, and fails all later ones. */
  async stop(): Promise<void> {
    this.#processes.stop();
    await this.#running?.catch(handledElsewhere);
  }
}
