/**
 * Runs a scenario's command with one fault, in a copy of its project, and judges what a user would
 * see. Only two answers are right: the outcome of a run without the fault, or an error that names
 * the fault, after which the same command, or the one that it advises, gives that outcome.
 */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { buildShim, type Shim } from '../../src/testing/faults/index.ts';
import { command } from '../support/command.ts';
import { capture, cleanEnvironment, CLI, signalEach, type Ended } from '../support/processes.ts';
import { PYTHON } from '../support/python.ts';
import { removeTree } from '../support/remove-tree.ts';
import { projectRoot } from '../tidy/files.ts';
import { pointsOf, rulesFor, traceRules, type Point } from './faults.ts';
import { SCENARIOS, type Scenario } from './scenarios.ts';

export interface Problem {
  readonly kind: 'wrong' | 'lost' | 'stuck' | 'hung' | 'unclear';
  readonly detail: string;
}

export interface Verdict {
  /** False if the command took another path, and did not make the call. */
  readonly wasStruck: boolean;
  readonly problems: readonly Problem[];
  readonly stderr: string;
}

const HUNG_AFTER_MS = 240_000;
/** With these, a lasting fault ends a run within seconds. */
const SHORT_PATIENCE = { FLOCKSTEP_OUTAGE_TIMEOUT: '4', FLOCKSTEP_MEMBER_TTL: '10' };
/** The files of every run, as opposed to the records of declared paths, steps and changes. */
const COORDINATION =
  /^\/job\/\.flockstep(-probe|\/(?!epochs\/#\/(made|steps|inputs|rounds\/#\.json)))/;
/** Durations, sizes of a log, dates and process ids differ from run to run. */
const VARYING =
  /\d{4}-\d\d-\d\d[T ][\d:.]+Z?|\b\d\d:\d\d(:\d\d)?|\b[\d.]+ ?(ms|s|min|h)\b( \d+ s)?|\b\d{10,}(\.\d+)?/g;

const filesIn = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)))
    .toSorted();

/** For a report, this is the data that its page shows. */
const textOf = (file: string): string => {
  const text = readFileSync(file, 'latin1');
  const [, data] = /<script type="text\/plain" id="data">([^<]+)/.exec(text) ?? [];
  return data === undefined ? text : gunzipSync(Buffer.from(data, 'base64')).toString();
};

const contentsOf = (directory: string, isShown: (path: string) => boolean): string =>
  filesIn(directory)
    .filter(isShown)
    .map((path) => {
      const privacy = statSync(join(directory, path)).mode & 0o077 ? '' : 'private ';
      return `${privacy}${path}: ${textOf(join(directory, path))}\n`;
    })
    .join('');

const firstDifference = (seen: string, expected: string): string => {
  let at = 0;
  while (seen[at] === expected[at]) at += 1;
  const [got, wanted] = [seen, expected].map((text) =>
    JSON.stringify(text.slice(Math.max(0, at - 40), at + 60)),
  );
  return `${got} instead of ${wanted}`;
};

/** A directory with the shim, the programs, and each trial's copy of a project. */
export class Workshop {
  readonly path: string;
  readonly shim: Shim;
  readonly environment: NodeJS.ProcessEnv;

  constructor(path: string) {
    this.path = path;
    this.shim = buildShim(path);
    const bin = join(path, 'bin');
    mkdirSync(bin);
    symlinkSync(CLI, join(bin, 'flockstep'));
    for (const name of ['python', 'python3']) symlinkSync(PYTHON, join(bin, name));
    this.environment = {
      ...cleanEnvironment,
      PATH: `${bin}:${cleanEnvironment['PATH']}`,
      PYTHONPATH: join(projectRoot, 'src/python'),
      // Extra certificates cost each start of Node a tenth of a second.
      NODE_EXTRA_CA_CERTS: undefined,
    };
  }

  /** The status is null if the script had to be killed. */
  async shell(script: string, cwd: string, variables: NodeJS.ProcessEnv = {}): Promise<Ended> {
    const env = { ...this.environment, ...variables };
    const child = spawn('sh', ['-ec', script], {
      cwd,
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
    });
    const timer = setTimeout(() => signalEach([-child.pid!], 'SIGKILL'), HUNG_AFTER_MS);
    return capture(child).ended.finally(() => clearTimeout(timer));
  }
}

export class Trials {
  points: readonly Point[] = [];
  readonly #workshop: Workshop;
  readonly #scenario: Scenario;
  readonly #template: string;
  #expected = '';

  private constructor(workshop: Workshop, name: string) {
    this.#workshop = workshop;
    this.#scenario = SCENARIOS[name]!;
    this.#template = join(workshop.path, name);
  }

  /** Sets the project up, and runs the command without a fault to learn its calls and outcome. */
  static async prepare(workshop: Workshop, name: string): Promise<Trials> {
    const trials = new Trials(workshop, name);
    await trials.#learn();
    return trials;
  }

  async #learn(): Promise<void> {
    const { setup, status = 0, shows, skipsCoordination } = this.#scenario;
    mkdirSync(join(this.#template, 'project'), { recursive: true });
    const prepared = await this.#workshop.shell(setup, join(this.#template, 'project'));
    assert.equal(prepared.status, 0, prepared.stderr);
    await this.#inCopy(async (project) => {
      const { ended, struck } = await this.#run(project, traceRules(project));
      assert.equal(ended.status, status, ended.stderr);
      this.#expected = await this.#outcome(project, ended);
      for (const text of shows) assert.ok(this.#expected.includes(text), this.#expected);
      assert.deepEqual([...this.#losses(project, ended), ...(await this.#blindness(project))], []);
      this.points = pointsOf(struck, project).filter(
        ({ file }) => !(skipsCoordination && COORDINATION.test(file)),
      );
    });
  }

  try(point: Point): Promise<Verdict> {
    return this.#inCopy(async (project) => {
      const patience = point.fault === 'lasting' ? SHORT_PATIENCE : {};
      const { ended, struck } = await this.#run(project, rulesFor(point, project), patience);
      const problems = await this.#judge(project, ended, point);
      return { wasStruck: struck.length > 0, problems, stderr: ended.stderr };
    });
  }

  async #inCopy<T>(work: (project: string) => Promise<T>): Promise<T> {
    const place = mkdtempSync(`${this.#template}-`);
    try {
      assert.equal(spawnSync('cp', ['-aT', this.#template, place]).status, 0);
      return await work(join(place, 'project'));
    } finally {
      if (process.env['FLOCKSTEP_TEST_KEEP'] !== '1') removeTree(place);
    }
  }

  async #run(project: string, rules: readonly string[], variables = {}) {
    const { shim } = this.#workshop;
    const rulesFile = join(dirname(project), 'rules');
    const environment = { ...shim.alone(rulesFile, rules), ...variables };
    const ended = await this.#workshop.shell(this.#scenario.command, project, environment);
    return { ended, struck: shim.struck(rulesFile) };
  }

  /** Standard output, the user's visible files, and the job's stored results. */
  async #outcome(project: string, { stdout }: Ended): Promise<string> {
    const exports = mkdtempSync(join(dirname(project), 'export-'));
    const line = ['results', 'job', '--all', '--export', join(exports, 'stored')];
    const exported = await command(line, { cwd: project, environment: this.#workshop.environment });
    const isVisible = (path: string): boolean => !/(^|\/)\./.test(path);
    return [
      stdout,
      contentsOf(project, (path) => isVisible(path) && !/^(job|first|shelf)\//.test(path)),
      `the export exits with ${exported.status}`,
      contentsOf(exports, isVisible),
    ]
      .join('\n')
      .replaceAll(dirname(project), '')
      .replaceAll(VARYING, '#')
      .replaceAll(/ +/g, ' ');
  }

  async #judge(project: string, ended: Ended, point: Point): Promise<Problem[]> {
    if (ended.status === null) return [{ kind: 'hung', detail: 'killed' }];
    const { status = 0 } = this.#scenario;
    const problems: Problem[] = [];
    if (/^\s+at .*:\d+|^Traceback|E_INVARIANT/m.test(ended.stderr))
      problems.push({ kind: 'unclear', detail: 'a stack trace' });
    if (ended.status === status || ended.status === 0) {
      const seen = await this.#outcome(project, ended);
      if (ended.status !== status) problems.push({ kind: 'wrong', detail: 'exit status 0' });
      else if (seen !== this.#expected)
        problems.push({ kind: 'wrong', detail: firstDifference(seen, this.#expected) });
    } else {
      problems.push(...this.#obscurity(ended, point), ...(await this.#recovery(project, ended)));
    }
    problems.push(...this.#losses(project, ended));
    return problems.length > 0 ? problems : this.#blindness(project);
  }

  /** An error must name the errno. Only a lasting fault may fail an item. */
  #obscurity({ status, stderr }: Ended, { errno, fault }: Point): Problem[] {
    const isDocumented =
      [65, 66, 69, 75].includes(status!) ||
      ([70, 137].includes(status!) && /\[E_(LOCK|CONTROL)\]/.test(stderr)) ||
      (status === 1 && (fault === 'lasting' || stderr.includes('[E_EXPORT]')));
    const names = errno === 'EDQUOT' ? /EDQUOT|E_NO_SPACE/ : RegExp(errno);
    return isDocumented && names.test(stderr)
      ? []
      : [{ kind: 'unclear', detail: `exit status ${status}` }];
  }

  async #recovery(project: string, failed: Ended): Promise<Problem[]> {
    const { command: script, status = 0 } = this.#scenario;
    const advised = failed.stderr.includes('--retry-failed')
      ? script.replace('flockstep run', '$& --retry-failed')
      : script;
    let again = await this.#workshop.shell(advised, project);
    // After a lost reply, gc finds its own lock, and advises this wait.
    const [, seconds] = /try again in (\d+) s/.exec(again.stderr) ?? [];
    if (seconds !== undefined)
      again = await this.#workshop.shell(`sleep ${seconds}; sleep 1; ${advised}`, project);
    // An attempt without a stored result may have left its output, which this command then skips.
    if (again.stderr.includes('pass --clean'))
      again = await this.#workshop.shell(
        script.replace('flockstep run', '$& --retry-failed --clean'),
        project,
      );
    if (again.status !== status)
      return [{ kind: 'stuck', detail: `exit status ${again.status}: ${again.stderr}` }];
    const seen = await this.#outcome(project, again);
    return seen === this.#expected
      ? []
      : [{ kind: 'stuck', detail: firstDifference(seen, this.#expected) }];
  }

  /** A file in one of flockstep's hidden directories counts only if a message names that. */
  #losses(project: string, { stderr }: Ended): Problem[] {
    const { precious } = this.#scenario;
    const isFindable = (path: string): boolean =>
      path.split('/').every((part) => !part.startsWith('.flockstep') || stderr.includes(part));
    return precious === undefined || contentsOf(project, isFindable).includes(`: ${precious}`)
      ? []
      : [{ kind: 'lost', detail: JSON.stringify(precious) }];
  }

  /** A fault must not leave a record that hides the next change. */
  async #blindness(project: string): Promise<Problem[]> {
    const { laterEdit } = this.#scenario;
    if (laterEdit === undefined) return [];
    await this.#workshop.shell(laterEdit, project);
    const options = { cwd: project, environment: this.#workshop.environment };
    const { status } = await command(['results', 'job', '--csv'], options);
    return status === 1 ? [] : [{ kind: 'wrong', detail: `exit status ${status} after an edit` }];
  }
}
