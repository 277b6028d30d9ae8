/**
 * Checks whether the programs that a job's last command runs have changed since, without joining
 * the job. Paths are resolved from the directory in which the job ran.
 *
 * Programs in PATH are assumed to be unchanged, because this host or shell may have different ones
 * than the job did. Shell functions and variables are compared only if this shell exports them.
 */
import { ABSENT_PROGRAM, VARIABLE_PREFIX } from '../../../base/records/items/item.ts';
import { isWorkerCommand } from '../../../base/records/items/python-call.ts';
import type { Program } from '../../../base/records/record-kinds.ts';
import { forgetRenewedNames } from '../../../host/fs/name-cache.ts';
import { exactEnvironment } from '../../../host/process/raw-bytes.ts';
import { locateProgram } from '../../../host/process/locate-program.ts';
import { jobRevisionOf, type RevisionRequest } from '../../../runner/ledger/rules/revisions.ts';
import { readChangedLimits } from '../../../runner/changes/limit-marks.ts';
import { readAllRevisions } from '../../../runner/ledger/selection/revisions.ts';
import { mayHaveDependencies } from '../../../runner/changes/dependency-marks.ts';
import type { Comparison } from '../../../runner/changes/rerun-decisions.ts';
import type { JobReader } from '../open.ts';
import { workingDirectoryOfJob } from '../stored-line.ts';
import type { Environment } from '../../../base/records/environment.ts';
import { functionDigest } from '../../../host/workers/command/shell-functions.ts';
import { readSalt, variableDigest } from '../../../host/workers/command/variables.ts';
import { layout } from '../../../base/records/layout.ts';
import { readSources } from '../../../runner/ledger/selection/source-catalog.ts';
import { editedLists } from './edited-lists.ts';
import { sha256OfFile } from '../../../host/fs/content.ts';

/** Resolves a path in the job's command to a path on this host. */
export type PathOf = (name: string) => string;

/** Returns `program` with its current digest, or unchanged if that cannot be determined. */
const programNow = async (program: Program, path: string, shell: Environment): Promise<Program> => {
  const { name } = program;
  const functionSha256 = functionDigest(name, shell);
  if (functionSha256 !== null) return { name, sha256: functionSha256 };
  const sha256 = program.sha256 === ABSENT_PROGRAM ? null : await sha256OfFile(path);
  if (sha256 === null || sha256 === program.sha256) return program;
  // The local file differs from the recorded digest. However, a word such as `test` may name both a
  // program in PATH and an unrelated local file. If the program in PATH has the recorded digest,
  // report no change. The local file is compared separately, as an ordinary path.
  const inPath = name.includes('/') ? null : locateProgram(name, exactEnvironment()['PATH']).file;
  return inPath !== null && (await sha256OfFile(inPath)) === program.sha256
    ? program
    : { ...program, sha256 };
};

const variableNow = (variable: Program, { directory }: JobReader, shell: Environment): Program => {
  const name = variable.name.slice(VARIABLE_PREFIX.length);
  if (shell[name] === undefined) return variable;
  const salt = (): Uint8Array | null => readSalt(directory.hostPath(layout.salt), false);
  return { ...variable, sha256: variableDigest(name, shell, salt) ?? variable.sha256 };
};

/** The variables of the job's last command to which `shell` gives no other value. */
export const readUnchangedVariables = async (
  job: JobReader,
  shell: Environment,
): Promise<string[]> => {
  const { programs = [] } = (await readAllRevisions(job.ports, job.view.epoch)).at(-1) ?? {};
  return programs
    .filter(({ name }) => name.startsWith(VARIABLE_PREFIX))
    .filter((variable) => variableNow(variable, job, shell).sha256 === variable.sha256)
    .map(({ name }) => name.slice(VARIABLE_PREFIX.length));
};

export const jobPathResolver = (job: JobReader, workingDirectory = '.'): PathOf => {
  forgetRenewedNames();
  const base = workingDirectoryOfJob(job) ?? workingDirectory;
  return (name) => (name.startsWith('/') ? name : `${base}/${name}`);
};

/**
 * Returns the job's revisions (the stored versions of its command), followed by one that reflects
 * the current programs, and the functions and variables in `shell`.
 */
export const revisionsNow = async (
  job: JobReader,
  pathOf: PathOf,
  shell: Environment = exactEnvironment(),
): Promise<RevisionRequest[]> => {
  const recorded = await readAllRevisions(job.ports, job.view.epoch);
  // Ignore the command of a Python executor's job. It only starts flockstep's worker process, and
  // changes whenever the project is moved or flockstep is upgraded, without affecting the results.
  const stored = isWorkerCommand(recorded.at(-1)?.command ?? '') ? [] : recorded;
  const last = stored.at(-1);
  const programs = await Promise.all(
    (last?.programs ?? []).map(async (each) =>
      each.name.startsWith(VARIABLE_PREFIX)
        ? variableNow(each, job, shell)
        : programNow(each, pathOf(each.name), shell),
    ),
  );
  return last === undefined ? [] : [...stored, { ...last, programs, rerun: null }];
};

/**
 * Returns a function that compares a program that only attempts have recorded, such as a helper
 * that a script gained during the last run. `revisions` is the result of `revisionsNow`.
 */
export const attemptProgramReader = (
  revisions: readonly RevisionRequest[],
  pathOf: PathOf,
): Comparison['programNow'] => {
  const lastStored = revisions.length - 1;
  const answers = new Map<string, Promise<Program>>();
  return async (recorded, revision) => {
    // A later run has searched the command again, and its revision lists what still counts.
    if (revision !== lastStored) return recorded;
    const key = recorded.sha256 + recorded.name;
    const answer = answers.get(key) ?? programNow(recorded, pathOf(recorded.name), {});
    answers.set(key, answer);
    return answer;
  };
};

/**
 * A quick check that does not read the ledger. False means that no result can be outdated and no
 * `--makes` path can be lost.
 */
export const mayBeOutdated = async (job: JobReader): Promise<boolean> => {
  const { ports, view } = job;
  if (await mayHaveDependencies(ports, view.epoch)) return true;
  if ((await readSources(ports, view.epoch)).roots.length > 0) return true;
  if ((await editedLists(job)).names.length > 0) return true;
  const revisions = await revisionsNow(job, jobPathResolver(job));
  if (jobRevisionOf(revisions).changes.size > 0 || revisions.at(-1)?.declared !== undefined)
    return true;
  return (await readChangedLimits(ports, view.epoch)) !== null;
};
