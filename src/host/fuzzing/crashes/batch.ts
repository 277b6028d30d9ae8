/**
 * Reruns and diagnoses the crashing inputs among a batch of files whose coverage has been measured.
 * Every crash is examined, unless the batch is flooded with crashes that appear to come from the
 * same bug.
 */
import { yieldIfDue } from '../../fs/listing.ts';
import { removeGradually } from '../../fs/remove-gradually.ts';
import type {
  LocalFile,
  MeasuredFile,
  SanitizerCrashes,
  MeasurementFailure,
} from '../../../base/ports/children.ts';
import { groupingKeyOf, failedCheckLineOf } from '../../../runner/findings/bugs.ts';
import type { SanitizerCrash } from '../../../base/ports/exploration.ts';
import { edgeOf } from '../../../runner/findings/features.ts';
import { OUT_OF_MEMORY } from '../../../runner/findings/memory.ts';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { boundedText, messageOf } from '../../../base/errors/errors.ts';
import { LEAK } from './cause.ts';
import { CrashExaminer } from './examine.ts';
import { Processes } from './processes.ts';
import { handledElsewhere, ignoreFailure } from '../../../base/errors/expected-failures.ts';

/**
 * Crashes that resemble a known bug are skipped once the batch has taken `afterMs` and that bug has
 * at least `crashes` examined crashes.
 */
const FLOOD = { afterMs: 30_000, crashes: 100 };

/** The examined crashes of one bug with one signal. */
interface CrashGroup {
  readonly signal: string | undefined;
  count: number;
  /** The edges that at least one of the crashes reached. */
  readonly anyEdges: Set<number>;
  /** The edges that all of the crashes reached. */
  commonEdges: readonly number[];
}

const edgesOf = ({ features }: MeasuredFile): number[] => features?.map(edgeOf) ?? [];

const needsExamining = ({ finding, suspected }: MeasuredFile): boolean =>
  (finding ?? suspected)?.kind === 'crash';

/**
 * Orders files for examination: those with a new edge first, and otherwise by size, because the
 * smallest inputs are the ones stored for a bug.
 */
const sortForExamination = (files: readonly MeasuredFile[]): MeasuredFile[] => {
  const seen = new Set<number>();
  const [novel, others]: [MeasuredFile[], MeasuredFile[]] = [[], []];
  for (const file of files.toSorted((a, b) => a.bytes - b.bytes)) {
    const before = seen.size;
    for (const edge of edgesOf(file)) seen.add(edge);
    (seen.size > before ? novel : others).push(file);
  }
  return [...novel, ...others];
};

/**
 * Whether the group is large enough, and the file similar enough to it, to assume the same bug. The
 * file must have the group's signal, reach all its common edges, and reach no edge new to it.
 */
const resemblesGroup = (
  group: CrashGroup,
  file: MeasuredFile,
  edges: ReadonlySet<number>,
): boolean =>
  group.count >= FLOOD.crashes &&
  group.signal === file.finding?.signal &&
  group.commonEdges.every((edge) => edges.has(edge)) &&
  [...edges].every((edge) => group.anyEdges.has(edge));

/**
 * Reruns each file that crashed the target while its coverage was measured, and stores the outcome
 * in its `examination`.
 *
 * Files marked `suspected` are rerun too. They have caused a crash before, for example under a
 * fuzzer, but may not have done so during the measurement. If such a file crashes only in the
 * rerun, that crash becomes its `finding`.
 */
export const examineBatch = async (
  files: readonly MeasuredFile[],
  examiner: Pick<CrashExaminer, 'examine'>,
  now: () => number = () => performance.now(),
): Promise<void> => {
  const skippingFromMs = now() + FLOOD.afterMs;
  const groups = new Map<string, CrashGroup>();
  for (const file of sortForExamination(files.filter(needsExamining))) {
    await yieldIfDue();
    const edges = new Set(edgesOf(file));
    // A file that has crashed before is never skipped, because rerunning it is how the job learns
    // whether its bug has been fixed.
    const isOptional = file.suspected === undefined && edges.size > 0 && now() >= skippingFromMs;
    if (isOptional && [...groups.values()].some((group) => resemblesGroup(group, file, edges))) {
      Object.assign(file, { examination: 'unexamined' });
      continue;
    }
    const { examined, isInDoubt } = await examiner.examine(file.path, file.variables);
    // An out-of-memory diagnosis at this point comes from the coverage measurement, which saw the
    // target exceed the limit. Keep it if the rerun finds no crash or only a leak, because the
    // memory monitor may have missed a brief peak this time.
    if (file.examination === OUT_OF_MEMORY && (examined?.diagnosis.type ?? LEAK) === LEAK) continue;
    // An uncertain result must not replace the diagnosis of a crash that the job already stores.
    if (file.isStored === true && isInDoubt) {
      Object.assign(file, { examination: 'unexamined' });
      continue;
    }
    Object.assign(file, { examination: examined?.diagnosis ?? 'unreproduced' });
    if (examined === null) continue;
    const { diagnosis, evidence: _evidence, ...ending } = examined;
    if (file.finding === undefined) {
      // Do not add the file to a group, because its edges come from a run that did not crash.
      Object.assign(file, { finding: { kind: 'crash', ...ending } });
      continue;
    }
    const { signal } = file.finding;
    const key = `${signal} ${groupingKeyOf(diagnosis)} ${failedCheckLineOf(diagnosis)}`;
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
  readonly #newExaminer: () => CrashExaminer;
  #running: Promise<unknown> | null = null;

  /** `onRefusal` is called with the reason if the sanitizer build cannot be started. */
  constructor(
    build: CoverageBuild,
    directory: string,
    mark: string,
    onRefusal: (why: string) => void = () => undefined,
  ) {
    this.#directory = directory;
    this.#processes = new Processes(mark);
    this.#newExaminer = () => new CrashExaminer(build, directory, this.#processes, onRefusal);
  }

  /** Diagnoses the crashing files. Returns null on success. Call `clear` before the next batch. */
  async examine(files: readonly MeasuredFile[]): Promise<MeasurementFailure | null> {
    if (!files.some(needsExamining)) return null;
    return (this.#running = this.#run('a crash could not be run again', async (examiner) => {
      await examineBatch(files, examiner);
      return null;
    }));
  }

  /** Runs each file once with the sanitizer build. Call `clear` before the next batch. */
  sanitize(files: readonly LocalFile[]): Promise<SanitizerCrashes | MeasurementFailure> {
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

  async #run<T>(
    failure: string,
    use: (examiner: CrashExaminer) => Promise<T>,
  ): Promise<T | MeasurementFailure> {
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

  /** Aborts a running examination, and makes all later ones fail. */
  async stop(): Promise<void> {
    this.#processes.stop();
    await this.#running?.catch(handledElsewhere);
  }
}
