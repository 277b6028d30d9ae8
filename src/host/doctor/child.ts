/**
 * The process that runs the probes, so that a hanging file system cannot block the `doctor`
 * command.
 *
 *   node child.js JSON     {directory, peer, timeoutMs}
 *
 * Before and after each probe it writes one line of JSON (`Line` in examination.ts). If its
 * standard input closes, it removes its files and exits early.
 */
import {
  accessSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  realpathSync,
  statSync,
  writeSync,
} from 'node:fs';
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { boundedText, errnoOf, isFlockstepError, messageOf } from '../../base/errors/errors.ts';
import type { Diagnosis } from '../../base/mounts/diagnoses.ts';
import { isFuse, mountDiagnoses } from '../../base/mounts/mount-diagnoses.ts';
import { removeGradually } from '../fs/remove-gradually.ts';
import { spaceOf } from '../fs/mount/facts.ts';
import { loadFlock } from '../fs/locks/flock.ts';
import { witnessBy } from '../fs/locks/lock-witness.ts';
import type { MountFacts } from '../fs/mount/mount.ts';
import { problemOf } from '../fs/open.ts';
import { mountWithFuseOptions } from '../fs/mount/mount-options.ts';
import { found, ProbeFailure, type Line, type Measured, type Reading } from './examination.ts';
import {
  AFTER_LOCK_PROBES,
  FILE_PROBES,
  diagnosisOf,
  spaceReading,
  type LocalContext,
  type Probe,
} from './local.ts';
import { lockProbes, lockProcessIn } from './locks.ts';
import { PEER_PROBES } from './peer.ts';
import { fcntlLock } from './other-kinds.ts';
import { mapUncaughtErrors } from '../process/stack-traces.ts';
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';

mapUncaughtErrors();

export interface DoctorTask {
  readonly directory: string;
  readonly peer: string | null;
  /** The timeout of each lock call. */
  readonly timeoutMs: number;
}

const LOCK_FILE = 'probe.lock';

const send = (line: Line): void => {
  // The parent is gone, but the probes' files must still be removed.
  unlessFailing(() => writeSync(1, `${JSON.stringify(line)}\n`));
};

const bounded = ({ code, detail }: Diagnosis): Diagnosis => ({ code, detail: boundedText(detail) });

class Examiner {
  readonly #outcomes = new Map<string, Reading['outcome']>();
  /** Set when the parent has asked to stop or is gone. */
  isStopped = false;

  /** Returns true if the probe passed. */
  async probe(
    name: string,
    run: () => Measured | Promise<Measured>,
    needs: readonly string[] = [],
  ): Promise<boolean> {
    if (this.isStopped) return false;
    const missing = needs.find((need) => this.#outcomes.get(need) !== 'passed');
    if (missing !== undefined) {
      this.#report(name, 'skipped', `needs ${missing}`, performance.now(), []);
      return false;
    }
    send({ kind: 'begin', probe: name });
    const startedMs = performance.now();
    try {
      const { figure, diagnoses = [], failed = false } = await run();
      this.#report(name, failed ? 'failed' : 'passed', figure, startedMs, diagnoses);
      return !failed;
    } catch (error) {
      ignoreFailure(error);
      const known = error instanceof ProbeFailure ? error : null;
      const diagnoses = known?.diagnoses ?? [diagnosisOf(name, error)];
      const figure = known?.message ?? diagnoses[0]?.detail ?? messageOf(error);
      this.#report(name, 'failed', figure, startedMs, diagnoses);
      return false;
    }
  }

  async probeAll<Context>(probes: readonly Probe<Context>[], context: Context): Promise<void> {
    for (const { name, run, needs } of probes) await this.probe(name, () => run(context), needs);
  }

  #report(
    probe: string,
    outcome: Reading['outcome'],
    figure: string,
    startedMs: number,
    diagnoses: readonly Diagnosis[],
  ): void {
    this.#outcomes.set(probe, outcome);
    const elapsedMs = Math.round((performance.now() - startedMs) * 1000) / 1000;
    const reading = { probe, outcome, figure: boundedText(figure), elapsedMs };
    send({ kind: 'reading', reading, diagnoses: diagnoses.map(bounded) });
  }
}

/** Reports the owner and mode of `directory`. Throws a ProbeFailure if it cannot be used. */
const checkDirectory = (directory: string): Measured => {
  let status;
  try {
    status = statSync(directory);
  } catch (error) {
    const errno = errnoOf(error) ?? '';
    const code = errno === 'ENOENT' || errno === 'ENOTDIR' ? 'directory-absent' : 'does-not-answer';
    const kind = errno === 'EACCES' ? 'directory-closed' : code;
    throw new ProbeFailure(messageOf(error), [found(kind, messageOf(error))]);
  }
  if (!status.isDirectory())
    throw new ProbeFailure('not a directory', [
      found('directory-absent', `${directory} is not a directory`),
    ]);
  try {
    accessSync(directory, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch (error) {
    const code = errnoOf(error) === 'EROFS' ? 'mount-read-only' : 'directory-closed';
    throw new ProbeFailure(messageOf(error), [found(code, messageOf(error))]);
  }
  const problem = problemOf(directory, lstatSync(directory));
  const owner = `uid ${status.uid}, mode ${(status.mode & 0o7777).toString(8)}`;
  return {
    figure: owner,
    diagnoses: problem === null ? [] : [found('directory-refused', `it ${problem}`)],
  };
};

const makeProbeDirectories = (own: string, mount: MountFacts): Measured => {
  try {
    for (const path of [own, `${own}/left`, `${own}/right`, `${own}/publication`])
      mkdirSync(path, { mode: 0o700 });
  } catch (error) {
    const errno = errnoOf(error) ?? '';
    const isRefused = errno === 'EACCES' || errno === 'EPERM';
    if (!isRefused) throw error;
    const isSquashed = process.geteuid?.() === 0 && mount.type.startsWith('nfs');
    throw new ProbeFailure(messageOf(error), [
      found(isSquashed ? 'root-squashed' : 'directory-closed', messageOf(error)),
    ]);
  }
  return { figure: 'made' };
};

/** Removes the probes' directory, even after a stop. A failure to do so becomes a diagnosis. */
const cleanUp = async (examiner: Examiner, own: string): Promise<void> => {
  examiner.isStopped = false;
  await examiner.probe('removal', async () => {
    try {
      await removeGradually(own);
    } catch (error) {
      ignoreFailure(error);
      throw new ProbeFailure(messageOf(error), [found('left-behind', own)]);
    }
    return { figure: 'nothing left' };
  });
};

const reportMount = (which: 'directory' | 'peer', path: string): MountFacts => {
  const mount = mountWithFuseOptions(path);
  send({ kind: 'mount', which, mount });
  return mount;
};

const examine = async (task: DoctorTask, examiner: Examiner): Promise<void> => {
  const given = resolve(task.directory);
  const seen: { mount: MountFacts | null } = { mount: null };
  const isUsable = await examiner.probe('directory', () => {
    // A missing directory has no mount.
    if (existsSync(given)) seen.mount = reportMount('directory', given);
    return checkDirectory(given);
  });
  const mount = seen.mount;
  if (mount === null) return;
  await examiner.probe('mount', () => ({
    figure: `${mount.type} ${mount.source}`,
    diagnoses: mountDiagnoses(mount),
  }));
  if (!isUsable) return;
  loadFlock();
  const directory = realpathSync(given);
  const name = `.flockstep-doctor-${randomBytes(16).toString('hex')}`;
  const own = `${directory}/${name}`;
  send({ kind: 'creating', paths: [own] });
  const locks = lockProcessIn(directory, task.timeoutMs);
  const context: LocalContext = {
    directory,
    own,
    left: `${own}/left`,
    right: `${own}/right`,
    publication: `${own}/publication`,
    lockFile: `${own}/${LOCK_FILE}`,
    witness: witnessBy(locks, `${name}/${LOCK_FILE}`),
    timeoutMs: task.timeoutMs,
  };
  try {
    await examiner.probe('space', () => spaceReading(spaceOf(directory)));
    if (!(await examiner.probe('making', () => makeProbeDirectories(own, mount)))) return;
    const fcntl: Probe = { name: 'fcntl_lock', run: fcntlLock(isFuse(mount.type)) };
    const all = [...FILE_PROBES, ...lockProbes(isFuse(mount.type)), ...AFTER_LOCK_PROBES, fcntl];
    await examiner.probeAll(all, context);
    if (task.peer === null) return;
    const peer = resolve(task.peer);
    const isThere = await examiner.probe('peer_path', () => {
      if (existsSync(peer)) reportMount('peer', peer);
      return checkDirectory(peer);
    });
    if (isThere)
      await examiner.probeAll(PEER_PROBES, { ...context, peer: `${realpathSync(peer)}/${name}` });
  } finally {
    locks.close();
    await cleanUp(examiner, own);
  }
};

const main = async (text: string): Promise<void> => {
  const examiner = new Examiner();
  process.stdin.on('end', () => (examiner.isStopped = true)).resume();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGUSR2', 'SIGXCPU', 'SIGALRM'] as const)
    process.on(signal, () => (examiner.isStopped = true));
  // The parent decides whether HUP stops the examination, because it may run under nohup.
  for (const signal of ['SIGHUP', 'SIGUSR1'] as const) process.on(signal, () => {});
  try {
    await examine(JSON.parse(text) as DoctorTask, examiner);
    send({ kind: 'end' });
  } catch (error) {
    const code = isFlockstepError(error) ? error.code : 'E_INVARIANT';
    send({ kind: 'error', code, message: messageOf(error) });
  }
  process.exit(0);
};

const task = process.argv[2];
if (task !== undefined) void main(task);
