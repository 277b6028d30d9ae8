/**
 * Records a job under strace. A recording contains all of the job's file system calls, and what its
 * user had seen at the time of each.
 */
import { spawn } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  existsSync,
  readdirSync,
  realpathSync,
  rmSync,
  lstatSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { buildShim } from '../../../src/testing/faults/index.ts';
import { Disk, linesOf, type Tree } from './disk.ts';
import { FAILING_SYNCS, failedOf, jobs, layOut, type Job } from './jobs.ts';
import { SHIM_RULES, actsOf, tracer, type Act } from './trace.ts';
import { removeTree } from '../remove-tree.ts';

export interface Recording {
  readonly job: Job;
  readonly acts: readonly Act[];
  /** The job's directory and the strace log, which are saved so that a case can be replayed. */
  readonly kept: { readonly root: string; readonly log: string };
}

/**
 * Scratch directories to remove on exit, because an interrupted process skips its `finally` blocks.
 */
const scratches = new Set<string>();
process.once('exit', () => {
  for (const path of scratches) removeTree(path);
});

/**
 * Creates a scratch directory, preferably on an in-memory file system, because the tests create and
 * remove thousands of small files.
 */
export const makeScratch = (parents: readonly string[] = ['/dev/shm', tmpdir()]): string => {
  const [parent = tmpdir()] = parents.filter((each) => existsSync(each));
  const path = mkdtempSync(join(parent, 'flockstep-losses-'));
  scratches.add(path);
  return path;
};

const LAUNCHERS = /^(FLOCKSTEP(?!_CODE_CACHE)|SLURM|PMI|PMIX|PBS|LSB|LSF|OMPI|FLUX|JSM)_/;

interface Program {
  readonly words: readonly string[];
  readonly cwd: string;
  readonly timeoutMs: number;
  readonly environment?: Readonly<Record<string, string>>;
}

/** Runs a program to completion, and then kills any processes that it left behind. */
export const runProgram = async ({
  words,
  cwd,
  timeoutMs,
  environment,
}: Program): Promise<{ status: number | null; stdout: string; stderr: string }> => {
  const [program = '', ...rest] = words;
  const own = Object.entries(process.env).filter(([name]) => !LAUNCHERS.test(name));
  const env = { ...Object.fromEntries(own), FLOCKSTEP_TEST_LOSSES: cwd, ...environment };
  const child = spawn(program, rest, {
    cwd,
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const killAll = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch {
      // All processes have already exited.
    }
  };
  process.prependOnceListener('exit', killAll);
  const timer = setTimeout(killAll, timeoutMs);
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  try {
    const status = await new Promise<number | null>((settle, reject) => {
      child.once('error', reject);
      child.once('close', settle);
    });
    return { status, stdout, stderr };
  } finally {
    clearTimeout(timer);
    process.off('exit', killAll);
    killAll();
  }
};

const treeOf = (root: string, path: string): Tree => {
  const tree = new Map<string, { mode: number; bytes: Buffer | null }>();
  const add = (at: string): void => {
    const status = lstatSync(join(root, at));
    const isDirectory = status.isDirectory();
    tree.set(at, {
      mode: status.mode & 0o7777,
      bytes: isDirectory ? null : readFileSync(join(root, at)),
    });
    if (isDirectory) for (const name of readdirSync(join(root, at))) add(`${at}/${name}`);
  };
  add(path);
  return tree;
};

/**
 * Validates the trace: replaying all of its calls must reproduce the real directory tree. Returns
 * the differences.
 */
const differences = (acts: readonly Act[], root: string): string[] => {
  const disk = new Disk();
  for (const act of acts) disk.apply(act);
  const made = new Set(linesOf(disk.tree('out', 'kill')));
  const found = new Set(linesOf(treeOf(root, 'out')));
  return [
    ...[...found].filter((line) => !made.has(line)).map((line) => `only there: ${line}`),
    ...[...made].filter((line) => !found.has(line)).map((line) => `only by the calls: ${line}`),
  ];
};

const RECORD_MS = 120_000;
const quoted = (words: readonly string[]): string =>
  words.map((word) => `'${word.replaceAll("'", `'\\''`)}'`).join(' ');

export interface Conditions {
  readonly environment?: Readonly<Record<string, string>>;
  /** A key of FAILING_SYNCS. */
  readonly failingSync?: string;
}

export const recordJob = async (
  job: Job,
  { environment: given = {}, failingSync }: Conditions = {},
): Promise<Recording> => {
  // Use a real disk if possible, because the way flockstep makes data durable may depend on the
  // file system.
  const scratch = realpathSync(makeScratch([tmpdir()]));
  const root = join(scratch, 'job');
  const log = join(scratch, 'log');
  try {
    mkdirSync(root);
    layOut(job, root);
    if (failingSync !== undefined && !(failingSync in FAILING_SYNCS))
      throw new Error(`there is no step ${failingSync}`);
    const rule = `fsync fail EIO ${FAILING_SYNCS[failingSync ?? '']} cli/main.js`;
    const shim =
      failingSync === undefined ? {} : buildShim(scratch).alone(join(root, SHIM_RULES), [rule]);
    const environment = { ...given, ...shim };
    const allowed = failedOf(job).length > 0 ? '[ $? = 1 ]' : 'exit';
    const lines = job.runs.map(
      (words) => `${quoted([process.execPath, ...words])} >report 2>words || ${allowed} || exit`,
    );
    const ended = await runProgram({
      words: [...tracer(log), 'sh', '-c', lines.join('\n')],
      cwd: root,
      timeoutMs: RECORD_MS,
      environment,
    });
    const words = (): string => readFileSync(join(root, 'words'), 'utf8');
    if (ended.status !== 0)
      throw new Error(`job ${job.name} ended with ${ended.status}: ${ended.stderr}${words()}`);
    const text = readFileSync(log, 'latin1');
    const acts = actsOf(text, root);
    const wrong = differences(acts, root);
    if (wrong.length > 0) throw new Error(`the calls do not make the tree:\n${wrong.join('\n')}`);
    return { job, acts, kept: { root, log: text } };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
};

export const hasFailedSync = ({ acts }: Recording): boolean =>
  acts.some(({ changes }) => changes.some(({ kind }) => kind === 'failed-sync'));

export const keepRecording = ({ job, kept }: Recording, path: string): void => {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, gzipSync(JSON.stringify({ job: job.name, ...kept })));
};

export const openRecording = (path: string): Recording => {
  const text = gunzipSync(readFileSync(path)).toString();
  const { job: name, root, log } = JSON.parse(text) as { job: string; root: string; log: string };
  const job = jobs.find((each) => each.name === name);
  if (job === undefined) throw new Error(`${path}: there is no job ${name}`);
  return { job, acts: actsOf(log, root), kept: { root, log } };
};
