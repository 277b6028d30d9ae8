/** Runs PBS commands and parses their output. */
import { type Environment, withoutVariables } from '../../../base/records/environment.ts';
import { exactEnvironment } from '../../../host/process/raw-bytes.ts';
import type { FlockstepError } from '../../../base/errors/errors.ts';
import { runProgram } from '../program.ts';

export type PbsAttributes = ReadonlyMap<string, string>;

/** The server that the user's variables choose (pbs_loadconf.c). */
export const serverIn = (environment: Environment): string | undefined =>
  environment['PBS_DEFAULT'] || environment['PBS_SERVER'] || undefined;

/**
 * Returns the environment for PBS commands. `server` is undefined if the job was submitted to the
 * default server. In that case, remove the variables with which the current shell could redirect
 * the commands to another server.
 */
export const pbsEnvironment = (
  server: string | undefined,
  environment: Environment = exactEnvironment(),
): NodeJS.ProcessEnv =>
  server === undefined ? withoutVariables(environment, /^PBS_(DEFAULT|SERVER)$/) : environment;

export const runPbsCommand = (
  command: readonly string[],
  server: string | undefined,
  timeoutMs?: number,
): Promise<string[]> => runProgram(command, { environment: pbsEnvironment(server), timeoutMs });

/**
 * Parses the output of `qstat -f -w` or `pbsnodes -a` into the attributes of each job, queue,
 * server or node, keyed by name. With -w, qstat never wraps an attribute over several lines
 * (prt_attr in qstat.c). A limit attribute is repeated for each user, group or project, and its
 * values are joined with commas.
 */
export const parsePbsObjects = (lines: readonly string[]): Map<string, PbsAttributes> => {
  const objects = new Map<string, PbsAttributes>();
  let attributes = new Map<string, string>();
  for (const line of lines) {
    const [, name] = /^(?:Job Id: |Server: |Queue: )?(\S+)$/.exec(line) ?? [];
    const [, key, value = ''] = /^ +(\S+) = (.*)$/s.exec(line) ?? [];
    if (name !== undefined) {
      attributes = new Map();
      objects.set(name, attributes);
    } else if (key !== undefined) {
      const before = value.startsWith('[') ? attributes.get(key) : undefined;
      attributes.set(key, before === undefined ? value : `${before},${value}`);
    }
  }
  return objects;
};

export const addressOf = (id: string, server: string | undefined): string =>
  server === undefined ? id : `${id}@${server}`;

/**
 * The exit statuses for an unknown job (PBSE_UNKJOBID) and a finished one (PBSE_HISTJOBID). PBS
 * commands exit with the low byte of the error number.
 */
const ENDED_STATUSES: ReadonlySet<unknown> = new Set([15_001 % 256, 15_139 % 256]);
const ENDED = /Unknown Job Id|Job has finished/;

/** The attributes of those batch jobs that have not ended. */
export const queryLiveJobs = async (
  ids: readonly string[],
  server: string | undefined,
  timeoutMs?: number,
): Promise<Map<string, PbsAttributes>> => {
  if (ids.length === 0) return new Map();
  const command = ['qstat', '-f', '-w', ...ids.map((id) => addressOf(id, server))];
  const lines = await runPbsCommand(command, server, timeoutMs).catch((error: FlockstepError) => {
    // The exit status reflects only the last failure, so check every error line too.
    const { status, lines: printed, stderr } = error.details;
    const causes = String(stderr).match(/^qstat: .*/gm) ?? [];
    if (!ENDED_STATUSES.has(status) || !causes.every((cause) => ENDED.test(cause))) throw error;
    return printed ?? [];
  });
  // F means that the job has finished, and X that a subjob of an array has.
  const isLive = (job: PbsAttributes): boolean => /^[^FX]$/.test(job.get('job_state') ?? '');
  return new Map([...parsePbsObjects(lines)].filter(([, job]) => isLive(job)));
};

/** Converts [[hours:]minutes:]seconds[.fraction] to whole seconds. Null for any other text. */
export const parsePbsTime = (text: string | undefined): number | null =>
  text !== undefined && /^(\d+:){0,2}\d+(\.\d*)?$/.test(text)
    ? text.split(':').reduce((sum, part) => sum * 60 + Math.floor(Number(part)), 0)
    : null;
