/**
 * Converts the options of a Python `Executor` into the `master` or `submit` command line that runs
 * its job, and writes the support files in the output directory.
 */
import { randomBytes } from 'node:crypto';
import { basename, join } from 'node:path';
import { RESIDENT_EXITED, RESIDENT_MARK } from '../../runner/template/resident.ts';
import { exactEnvironment, workingDirectory } from '../../host/process/raw-bytes.ts';
import { refuseUsage, asStoreError } from '../../base/errors/errors.ts';
import {
  ARGUMENTS_PARAMETER,
  FUNCTION_PARAMETER,
  PYTHON_DIRECTORY,
} from '../../base/records/items/python-call.ts';
import { shellWords } from '../../base/strings/words.ts';
import { JOB_FLAGS, type FlagName, type FlagValues } from '../../library/options/flags.ts';
import { readSpec, type Parsed } from '../../library/options/parse.ts';
import { exportLines, secretFlagsOf } from '../../library/options/secrets.ts';
import { COMMANDS } from '../../library/options/table.ts';
import { selfWords } from '../../host/process/spawn-self.ts';
import { SIZE_POOL_IN_SHELL } from '../../host/process/thread-pool.ts';
import { HOST_FAILED } from './outcomes.ts';
import { fromArguments } from '../../library/options/arguments.ts';
import {
  flagArguments,
  pickFlags,
  type JobFlags,
  type JobSpec,
} from '../../library/options/job-spec.ts';
import { replaceFile } from '../../host/fs/user-files.ts';

/** Like other Python executors, do not retry a call that raises an exception. */
const DEFAULTS: JobFlags = {
  results: 'table',
  'retry-on': `signal,timeout,memory,${HOST_FAILED},${RESIDENT_EXITED}`,
};
/**
 * Flags that an executor rejects, because it controls the inputs, the command and the job itself.
 */
export const UNSUPPORTED_FLAGS: readonly FlagName[] = [
  'input',
  'each-line',
  'table',
  'from',
  'gather',
  'watch',
  'feedback',
  'once-per-content',
  'makes',
  'clean',
  'workdir',
  'placeholder',
  'dry-run',
  'accept-exit',
  'epoch',
  'cluster-key',
  'size',
  'rank',
  'fail-fast',
];
/**
 * Host-specific flags. They are omitted from join.sh, the generated script with which other hosts
 * join the job, so that each host can choose its own.
 */
const HOST_FLAGS: readonly FlagName[] = [
  'workers',
  'quiet',
  'progress',
  'json',
  'print',
  'keep-order',
  'max-time',
];

const nameOf = (option: string): string => /^--([^=]*)/.exec(option)?.[1] ?? '';

const isFlagOf = (command: string, flag: string): boolean =>
  COMMANDS.some(({ name, flags }) => name === command && flags.some((each) => each === flag));

export class ExecutorConfiguration {
  /**
   * Whether the program passed `nodes=`, so that its calls run in batch jobs instead of locally.
   */
  readonly hasNodes: boolean;
  /** The flag values that the program supplied, without the executor's overrides. */
  readonly values: FlagValues;
  readonly output: string;
  /** The values of `only=`, or null without that option. */
  readonly only: readonly string[] | null;
  readonly touches: boolean;
  /**
   * Whether `rerun` is "changed" or "all". Outdated calls run again in any case, but only on request
   * do they overwrite output that the user has edited.
   */
  readonly isRerunRequested: boolean;
  private readonly commandName: 'submit' | 'master';
  private readonly spec: JobSpec;
  private readonly secrets: JobFlags;

  /**
   * `words` consists of --name=value options, then `--`, then the worker's command. Throws E_USAGE
   * if they are invalid.
   */
  constructor(words: readonly string[]) {
    const names = words.slice(0, words.indexOf('--')).map(nameOf);
    this.hasNodes = names.includes('nodes');
    for (const name of names) {
      const keyword = `${name.replaceAll('-', '_')}=`;
      if (UNSUPPORTED_FLAGS.some((each) => each === name))
        refuseUsage(`Executor does not support ${keyword}`);
      if (!this.hasNodes && isFlagOf('submit', name) && !isFlagOf('master', name))
        refuseUsage(`${keyword} applies only to batch jobs and requires nodes=`);
    }
    this.commandName = this.hasNodes ? 'submit' : 'master';
    this.touches = names.includes('touch');
    const given = fromArguments(
      this.commandName,
      words.filter((word) => word !== '--touch'),
    );
    this.spec = {
      // Drop the rerun flags, because the executor itself decides whether each call runs again.
      flags: {
        ...DEFAULTS,
        ...given.flags,
        rerun: undefined,
        'retry-failed': undefined,
        only: undefined,
      },
      operands: [
        ...given.operands,
        RESIDENT_MARK,
        `{${FUNCTION_PARAMETER}}`,
        `{${ARGUMENTS_PARAMETER}}`,
      ],
    };
    const parsed = readSpec(this.commandName, given, exactEnvironment());
    this.values = parsed.values;
    this.secrets = secretFlagsOf(parsed);
    this.output = this.values.output ?? '';
    const { only, rerun } = this.values;
    this.only = only === undefined ? null : [only].flat();
    this.isRerunRequested = rerun === 'changed' || rerun === 'all';
    if (this.touches && rerun === 'all') refuseUsage('touch=True cannot be used with rerun="all"');
  }

  /**
   * Builds the command line that starts a run.
   *
   * The executor adds its calls later, as `flockstep add` does, so the only input option is
   * --each-line with an empty file. The file's name matters, because added items stay selected only
   * while the input options are unchanged. By default the name is new, which sets aside the calls
   * of earlier runs. To keep an earlier run's calls selected, pass its file as `continuedList`.
   */
  async prepareRun(
    extraFlags: JobFlags,
    continuedList?: string,
  ): Promise<Parsed & { list: string }> {
    const name = basename(continuedList ?? `run-${randomBytes(8).toString('hex')}.list`);
    const list = join(this.output, PYTHON_DIRECTORY, name);
    await writeJobFile(list, '');
    const spec = { ...this.spec, flags: { ...this.spec.flags, ...extraFlags, 'each-line': list } };
    return { ...readSpec(this.commandName, spec, exactEnvironment()), list };
  }

  writeJoinScript(): Promise<void> {
    const shared = JOB_FLAGS.filter((name) => !HOST_FLAGS.includes(name));
    const flags = { join: true, ...pickFlags(this.spec.flags, shared) };
    const master = shellWords([...selfWords(), 'master', ...flagArguments(flags)]);
    const lines = [
      '# To add this host to the job, run: sh join.sh [--workers N]',
      `cd ${shellWords([workingDirectory()])} || exit`,
      SIZE_POOL_IN_SHELL,
      ...exportLines(this.secrets),
      `exec ${master} "$@" ${shellWords(['--', ...this.spec.operands])}\n`,
    ];
    return writeJobFile(join(this.output, 'join.sh'), lines.join('\n'));
  }
}

export const writeJobFile = (path: string, text: string): Promise<void> =>
  replaceFile(path, Buffer.from(text)).catch(asStoreError('write', path));
