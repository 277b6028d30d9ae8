/** Two refusals that a repetition does not cure, in the words of Slurm, PBS and Grid Engine. */

const TOO_MANY_JOBS = [
  /(Max|Grp)SubmitJob/,
  /Maximum number of jobs|would exceed (?!.* resource mem).*limit/,
  /only \d+ jobs are allowed/i,
];

const HOST_DENIED = [
  /Access\/permission denied/,
  /Access from host not allowed|Unauthorized Request|Bad UID for job execution/,
  /(no|neither|not a) submit/,
  /: not found in PATH/,
];

export const isJobLimit = (message: string): boolean =>
  TOO_MANY_JOBS.some((words) => words.test(message));

export const isHostDenied = (message: string): boolean =>
  HOST_DENIED.some((words) => words.test(message));
