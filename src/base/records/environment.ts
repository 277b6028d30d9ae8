/**
 * A process's environment variables, passed as a value so that tests can simulate any cluster's
 * environment.
 */
export type Environment = Readonly<Record<string, string | undefined>>;

export const withoutVariables = (environment: Environment, ...patterns: RegExp[]): Environment =>
  Object.fromEntries(
    Object.entries(environment).filter(([name]) => !patterns.some((each) => each.test(name))),
  );

/**
 * Variables that describe the session, the host or the allocation rather than the computation. Names
 * that are also natural for a parameter, such as `TEMP` or `FLUX_LIMIT`, must not match.
 */
const PROVIDED_NAMES = [
  // The login and the shell
  'HOME|USER|LOGNAME|SHELL|SHLVL|PATH|(OLD)?PWD|HOST(NAME)?|TERM|DISPLAY|LANG|KRB5CCNAME|_',
  '(LC|SSH|XDG|BASH|X509|DBUS)_.*|E?UID|TMUX.*|STY|XAUTHORITY',
  // Temporary storage, which many sites create for each batch job
  '(.*_)?(TMP|TMPDIR|SCRATCH|SCRATCHDIR)',
  // Software environments
  '(LD_LIBRARY_|PYTHON|MODULE|MAN)PATH|VIRTUAL_ENV|(CONDA|MAMBA|LMOD)_.*',
  // Schedulers and launchers
  '(SLURMD?|PBS|SGE|LSB|LSF|_CONDOR|OAR|OMPI|PMIX?|PRTE|PALS|JSM|MV2|MPIRUN)_.*',
  'FLUX_(JOB_.*|TASK_.*|URI)|PE_HOSTFILE|LS_(SUBCWD|JOBPID)|MPI_LOCAL.*',
  'JOB_ID|JOB_NAME|QUEUE|NSLOTS|NHOSTS|NCPUS',
  // flockstep and the resources that it assigns
  '(FLOCKSTEP|SYMCC)_.*|.*_(NUM|MAX)_THREADS|.*_VISIBLE_DEVICES|ZE_AFFINITY_MASK|GPU_DEVICE_ORDINAL',
  'PYTHON_CPU_COUNT|CUBACORES',
];
export const PROVIDED_VARIABLES = new RegExp(`^(?:${PROVIDED_NAMES.join('|')})$`);
