/** Reruns a crashing input and diagnoses the crash. */
import { hash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { CrashDiagnosis } from '../../../base/ports/exploration.ts';
import { OUT_OF_MEMORY } from '../../../runner/findings/memory.ts';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { messageOf } from '../../../base/errors/errors.ts';
import { printable } from '../../../base/strings/words.ts';
import { locateInOwnPath } from '../../process/locate-program.ts';
import { classifyCrash, isRethrown, LEAK, THROWN, type CrashEvidence } from './cause.ts';
import { withFormerVariables } from './former-variables.ts';
import { memoryReport } from './out-of-memory.ts';
import type { Processes } from './processes.ts';
import { Symbolizer } from './symbolizer.ts';
import { TargetRunner, type TargetRun } from './target.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';

/**
 * The number of attempts to reproduce a crash. A crash that occurs in half of all runs is then
 * missed once in 32 times.
 */
const TRIES = 5;
const MESSAGES_CHARACTERS_MAX = 8 * 1024;
const REPORT_CHARACTERS = { head: 48 * 1024, tail: 8 * 1024 };

interface Crash extends CrashEvidence {
  /** The fatal signal. Absent if the program exited with a status. */
  readonly signal?: string;
}

export interface DiagnosedCrash {
  readonly diagnosis: CrashDiagnosis;
  /** The report and output on which the diagnosis is based. */
  readonly evidence?: CrashEvidence;
  readonly signal?: string;
}

export interface CrashExamination {
  /** Null if no build has crashed. */
  readonly examined: DiagnosedCrash | null;
  /**
   * True if the result is uncertain, because a build that could have changed it failed to start or
   * to finish.
   */
  readonly isInDoubt: boolean;
}

type BuildKind = 'sanitizer' | 'coverage';
/**
 * The outcome of one rerun. It is 'inconclusive' if the build could not start, ran out of time, or
 * has a sanitizer that does not work on this host.
 */
type RerunOutcome = Crash | 'no-crash' | 'inconclusive';

/**
 * Formats the end of the program's stderr, followed by the report, as text that is safe to print on
 * a terminal.
 */
export const reportText = ({ messages, report }: Omit<CrashEvidence, 'ending'>): string => {
  const { head, tail } = REPORT_CHARACTERS;
  const parts = [
    messages.length > MESSAGES_CHARACTERS_MAX ? '[…]' : '',
    messages.slice(-MESSAGES_CHARACTERS_MAX),
    ...(report.length > head + tail
      ? [report.slice(0, head), '[…]', report.slice(-tail)]
      : [report]),
  ];
  return parts
    .filter((part) => part.trim() !== '')
    .flatMap((part) => part.replaceAll(/^\n+/g, '').trimEnd().split('\n'))
    .map((line) => `${printable(line.replaceAll('\t', '    '))}\n`)
    .join('');
};

/**
 * Reruns inputs with the sanitizer and coverage builds to diagnose their crashes. Calls on one
 * instance must not overlap.
 */
export class CrashExaminer {
  readonly #build: CoverageBuild;
  readonly #directory: string;
  readonly #processes: Processes;
  readonly #symbolizer: Symbolizer;
  readonly #hasDebugger = locateInOwnPath('gdb').file !== null;
  /** The environment variables for the current examination. */
  #variables: CoverageBuild['variables'];
  /** Caches one `TargetRunner` for each combination of build and environment variables. */
  readonly #targets = new Map<string, TargetRunner>();
  readonly #onRefusal: ((why: string) => void) | undefined;
  #reportCount = 0;

  /**
   * Reports are written to `directory` and left there. Call `close` when done. If `onRefusal` is
   * given and the sanitizer build cannot be started, it is called with the reason, and the coverage
   * build is used instead.
   */
  constructor(
    build: CoverageBuild,
    directory: string,
    processes: Processes,
    onRefusal?: (why: string) => void,
  ) {
    this.#onRefusal = onRefusal;
    this.#build = build;
    this.#directory = resolve(directory);
    this.#processes = processes;
    this.#symbolizer = new Symbolizer(processes);
  }

  #target(kind: BuildKind): TargetRunner {
    const key = JSON.stringify([kind, this.#variables]);
    const build = { ...this.#build, ...(this.#variables && { variables: this.#variables }) };
    const directory = `${this.#directory}/target-${this.#targets.size}`;
    const target =
      this.#targets.get(key) ??
      new TargetRunner(build, kind === 'sanitizer', directory, this.#processes);
    this.#targets.set(key, target);
    return target;
  }

  /**
   * Runs the input, unless `existingRun` supplies a finished run, and decides whether it crashed.
   * If no sanitizer printed a stack, tries to get one from gdb.
   */
  async #crashOf(
    target: TargetRunner,
    path: string,
    existingRun?: TargetRun,
  ): Promise<RerunOutcome> {
    let run = existingRun ?? (await target.run(path));
    // Retry if the stack is empty, which happens if the signal arrives while ASan is recording the
    // stack of an allocation.
    for (
      let tries = 1;
      tries < TRIES && run.exceededMemory && run.report.includes('<empty stack>');
      tries++
    )
      run = await target.run(path);
    const { ending, report, messages, fault, exceededMemory } = run;
    if (exceededMemory) {
      const traced = report === '' && this.#hasDebugger ? await target.backtrace(path) : null;
      const stack = memoryReport(
        this.#build,
        traced === 'exited' ? '' : (traced?.report ?? report),
      );
      return { ending: OUT_OF_MEMORY.type, signal: 'SIGKILL', report: stack, messages };
    }
    if (report === '' && (ending === null || fault !== null)) return 'inconclusive';
    const signal = ending?.startsWith('SIG') === true ? { signal: ending } : null;
    const crash = { ending: ending ?? '', report, messages, ...signal };
    if (report !== '') return crash;
    if (signal === null) {
      const code = target.invocation.variables['AFL_CRASH_EXITCODE'];
      // Compare the low byte, because AFL++ also accepts a negative exit code.
      return code !== undefined && ending === `exit-${Number(code) & 0xff}` ? crash : 'no-crash';
    }
    if (!this.#hasDebugger || ending === 'SIGKILL') return crash;
    for (let tries = 0; tries < TRIES; tries++) {
      const backtrace = await target.backtrace(path, signal.signal);
      if (backtrace !== 'exited') return { ...crash, ...backtrace };
    }
    return crash;
  }

  async #rerun(kind: BuildKind, path: string): Promise<RerunOutcome> {
    try {
      return await this.#crashOf(this.#target(kind), path);
    } catch (error) {
      ignoreFailure(error);
      this.#processes.throwIfStopped();
      if (kind === 'coverage' || this.#onRefusal === undefined) throw error;
      this.#onRefusal(messageOf(error));
      return 'inconclusive';
    }
  }

  /**
   * Symbolizes the report. For a rethrown C++ exception, reruns the input under gdb to add the
   * stack of the original throw.
   */
  async #evidenceOf(crash: Crash, kind: BuildKind, path: string): Promise<Crash> {
    const report = await this.#symbolizer.symbolize(crash.report);
    const evidence = { ...crash, report };
    if (!this.#hasDebugger || !isRethrown(classifyCrash(evidence).type, report)) return evidence;
    const thrown = await this.#target(kind).backtrace(path, 'SIGABRT', 'throw');
    if (thrown === 'exited' || thrown?.report.startsWith(THROWN) !== true) return evidence;
    return { ...crash, report: `${report}\n${await this.#symbolizer.symbolize(thrown.report)}` };
  }

  #diagnose(evidence: Crash, kind: BuildKind): DiagnosedCrash {
    const text = Buffer.from(reportText(evidence));
    const path = `${this.#directory}/report-${this.#reportCount++}`;
    if (text.length > 0) writeFileSync(path, text);
    const report = { path, content: hash('sha256', text), bytes: text.length };
    const diagnosis: CrashDiagnosis = {
      ...classifyCrash(evidence),
      ...(text.length > 0 ? { report } : {}),
      ...(kind === 'sanitizer' ? { isOfSanitizerBuild: true } : {}),
      ...(this.#variables && { variables: this.#variables }),
    };
    const { signal } = evidence;
    return { diagnosis, evidence, ...(signal && { signal }) };
  }

  /**
   * Runs the input with `former`, the environment variables under which a stored crash was found.
   * If no build crashes, tries again with the current variables. Throws if a build cannot be
   * started, or after a stop.
   */
  async examine(path: string, former?: readonly string[]): Promise<CrashExamination> {
    const { variables } = withFormerVariables(this.#build, former);
    const first = await this.#examineWithVariables(variables, path);
    const isFinal = first.examined !== null || first.isInDoubt;
    if (isFinal || isDeepStrictEqual(variables, this.#build.variables)) return first;
    return this.#examineWithVariables(this.#build.variables, path);
  }

  /**
   * Runs the sanitizer build on an input that did not crash the coverage build. Returns null if it
   * does not crash either. Throws if the sanitizer build cannot run on this host, or after a stop.
   */
  async sanitize(path: string): Promise<DiagnosedCrash | null> {
    this.#variables = this.#build.variables;
    const target = this.#target('sanitizer');
    const run = await target.run(path);
    if (run.fault !== null) throw new Error(run.fault);
    // Only the coverage build can establish an out-of-memory finding, because a sanitizer needs
    // extra memory.
    if (run.exceededMemory || (run.ending === 'SIGKILL' && run.report === '')) return null;
    const crash = await this.#crashOf(target, path, run);
    if (typeof crash === 'string') return null;
    return this.#diagnose(await this.#evidenceOf(crash, 'sanitizer', path), 'sanitizer');
  }

  async #examineWithVariables(
    variables: CoverageBuild['variables'],
    path: string,
  ): Promise<CrashExamination> {
    this.#variables = variables;
    const all: BuildKind[] =
      this.#build.sanitizerArgv === undefined ? ['coverage'] : ['sanitizer', 'coverage'];
    const conclusiveBuilds = new Set(all);
    const examined = await this.#examineWithBuilds(conclusiveBuilds, path);
    const inconclusive = all.filter((kind) => !conclusiveBuilds.has(kind));
    const isInDoubt =
      examined === null
        ? inconclusive.length > 0
        : inconclusive.includes('sanitizer') && examined.diagnosis.type !== OUT_OF_MEMORY.type;
    return { examined, isInDoubt };
  }

  /**
   * Runs the input with each build in `builds` until one yields a diagnosis. A build whose run is
   * inconclusive is removed from `builds`.
   */
  async #examineWithBuilds(builds: Set<BuildKind>, path: string): Promise<DiagnosedCrash | null> {
    let fallback: DiagnosedCrash | null = null;
    let sanitizerAboveLimit: DiagnosedCrash | null = null;
    for (let tries = 0; tries < TRIES && fallback === null; tries++)
      for (const kind of builds) {
        const crash = await this.#rerun(kind, path);
        if (crash === 'inconclusive') builds.delete(kind);
        if (typeof crash === 'string') continue;
        const examined = this.#diagnose(await this.#evidenceOf(crash, kind, path), kind);
        const { type, frames } = examined.diagnosis;
        // Only the coverage build can establish an out-of-memory finding, because a sanitizer needs
        // extra memory.
        if (crash.ending === OUT_OF_MEMORY.type) {
          if (kind === 'coverage')
            return frames.length > 0 ? examined : (sanitizerAboveLimit ?? examined);
          sanitizerAboveLimit = examined;
          builds.delete(kind);
          continue;
        }
        // Accept a crash with a stack immediately. A leak or a crash without a stack is only a
        // fallback, because the other build may give a better diagnosis. In particular, a leak in
        // the sanitizer build must not hide a crash of the coverage build.
        if (type !== LEAK && frames.length > 0) return examined;
        if (fallback === null || (fallback.diagnosis.type === LEAK && type !== LEAK))
          fallback = examined;
      }
    return fallback;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#targets.values()].map((target) => target.close()));
    this.#processes.killAll();
  }
}
