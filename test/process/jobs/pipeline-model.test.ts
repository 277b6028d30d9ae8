/**
 * Tests reruns of a pipeline with real processes, against a model that shares no code with
 * flockstep. The pipeline is a diamond, a -> (b, c) -> d. Through --with, step a reads a shared
 * file, and step b reads the result of job r. Step d runs for each sample and part, and step e
 * groups its results by part.
 *
 * After each change, all steps run again, and the model computes every output from scratch. The
 * current results must match the model, and exactly the commands with a new input or version must
 * have run.
 *
 * Step a lowercases each sample, so some edits leave its output unchanged. Each command prints its
 * version to standard output and writes its input to a file, so a change affects only one of the
 * two.
 */
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { readResults } from 'flockstep';
import { SeededRandom } from '../../../src/testing/sim/random.ts';
import { amount, isLong } from '../../support/long.ts';
import { Shell } from '../pipeline-helpers.ts';
import { waitUntil } from '../cli-helpers.ts';
import { openJob } from '../../../src/jobs/reader/open.ts';

const STEPS = {
  r: { options: '--input refs', files: '{}' },
  a: { options: '--input in --with salt=salt', files: '{} {salt}' },
  b: { options: '--from a --with ref=r --results table', files: '{}/file {ref}/file' },
  c: { options: '--from a --export each', files: '{}/stdout' },
  d: { options: '--from b --from c --name {}-{1}', files: '{}/b/file {}/c/file' },
  e: { options: '--from d --group-by 1', files: '{}/*/file' },
} as const;

type Step = keyof typeof STEPS;

interface Output {
  readonly printed: string;
  readonly written: string;
}

/** Outputs by step and item name. */
type Outputs = Map<Step, Map<string, Output>>;

interface Input {
  readonly name: string;
  /**
   * `text` is the data that the command reads. `content` is everything that the upstream results
   * offer it, whether or not it reads it.
   */
  readonly text: string;
  readonly content: unknown;
}

const NAMES = Object.keys(STEPS) as Step[];
const CHANGES = [
  'edit',
  'recase',
  'remove',
  'command',
  'salt',
  'reference',
  'parts',
  'fail',
  'stop',
  'kill',
  'add',
  'swap',
  'rename',
  'lose',
  'damage',
  'unexport',
  'drop',
  'gc',
  'copy',
] as const;

/**
 * Each of these events involves an extra run. Only the state that this run leaves behind is
 * checked.
 */
const DISTURBANCES = [
  'refuse',
  'outage',
  'live-edit',
  'live-salt',
  'live-gc',
  'killed-gc',
] as const;

type Change = (typeof CHANGES)[number];
type Disturbance = (typeof DISTURBANCES)[number];

const isDisturbance = (kind: string): kind is Disturbance =>
  DISTURBANCES.some((each) => each === kind);

const GC_OPTIONS = ['--replaced', '--files', '--files --replaced', '--retire'];

const lineOf = (step: Step): string =>
  `run ${STEPS[step].options} --output ${step} --workers 2 --rerun changed --retry-failed --max-attempts 2`;

/**
 * Returns a step's command. No step reads the last step's file, so that step prints the file's
 * digest for the test to check.
 */
const scriptOf = (step: Step, version: number): string => `
  if [ -e hold-${step}-{/} ]; then echo >held; while [ -e held ]; do sleep 0.2; done; exit 1; fi
  [ ! -e fail-${step}-{/} ] || exit 1
  date +%N >&2
  text=$(cat ${STEPS[step].files} | tr -d '\n')
  echo ${step} {/} $text >>ran
  printf ${step}$text | tr A-Z a-z >{out}/file
  echo v${version}${step === 'e' ? '$(sha256sum <{out}/file | cut -c -64)' : ''}`;

const outputOf = (step: Step, version: number, { text }: Input): Output => {
  const written = `${step}${text.toLowerCase()}`;
  return { written, printed: `v${version}${step === 'e' ? hash('sha256', written) : ''}` };
};

/** Combines upstream outputs into one input. Returns an empty array if any of them is missing. */
const inputOf = (
  name: string,
  read: readonly (Output | undefined)[],
  part: keyof Output = 'written',
): Input[] =>
  read.includes(undefined)
    ? []
    : [{ name, text: read.map((output) => output?.[part]).join(''), content: read }];

class Pipeline {
  private readonly shell: Shell;
  private readonly random: SeededRandom;
  private readonly samples = new Map<string, string>();
  private salt = 0;
  private reference = 0;
  private parts = ['p', 'q'];
  private readonly versions = { r: 0, a: 0, b: 0, c: 0, d: 0, e: 0 };
  /** The version with which each input last ran. */
  private readonly done = new Map<string, number>();
  /** The inputs that may run once more, because results of their step were removed. */
  private readonly excused = new Set<string>();
  /** Whether an extra, unchecked run may already have executed some of the expected commands. */
  private isDisturbed = false;
  private trouble: { step: Step; name: string; kind: 'fail' | 'stop' | 'kill' } | null = null;
  private count = 10;

  constructor(shell: Shell, random: SeededRandom) {
    this.shell = shell;
    this.random = random;
    for (let sample = 0; sample < 3; sample += 1) this.add();
  }

  private pick<T>(among: readonly T[]): T {
    return among[this.random.below(among.length)] as T;
  }

  private set(name: string, text: string): void {
    this.samples.set(name, text);
    this.shell.write(`in/${name}`, text);
  }

  private add(): string {
    const name = `s${(this.count += 1)}`;
    this.set(name, 'x');
    return name;
  }

  private excuse(step: Step): void {
    for (const key of this.done.keys()) if (key.startsWith(`["${step}"`)) this.excused.add(key);
  }

  private gcLine(step: Step): string {
    this.excuse(step);
    return `gc ${step} --yes ${this.pick(GC_OPTIONS)}`;
  }

  /** Applies a change to a step's stored results. Returns false if `kind` is not such a change. */
  private async changeStore(kind: Change, step: Step): Promise<boolean> {
    const { shell } = this;
    if (kind === 'lose' || kind === 'damage') {
      const files = join(shell.path, step, 'files');
      const names = (
        existsSync(files) ? readdirSync(files, { recursive: true, encoding: 'utf8' }) : []
      ).filter((name) => /\/\w{64}$/.test(name));
      // A late step has no result yet if every run so far was cut short before it.
      if (names.length === 0) return true;
      const path = join(files, this.pick(names.toSorted()));
      rmSync(path);
      if (kind === 'damage') writeFileSync(path, 'damaged');
      if (kind === 'damage') await shell.start(`verify --contents ${step}`).ended;
      this.excuse(step);
    } else if (kind === 'drop') {
      shell.remove(step);
      if (step === 'c') shell.remove('each');
      this.excuse(step);
    } else if (kind === 'unexport') shell.remove('each');
    else if (kind === 'gc') await shell.expect(0, this.gcLine(step));
    else if (kind === 'copy')
      execSync('mkdir .old; mv * .old; tar -C .old -c . | tar -x; rm -rf .old', {
        cwd: shell.path,
      });
    else return false;
    return true;
  }

  async disturb(kind: Disturbance): Promise<void> {
    const { shell } = this;
    const sample = this.add();
    this.isDisturbed = true;
    if (kind === 'refuse') symlinkSync('nowhere', join(shell.path, 'in/link'));
    if (kind === 'outage') shell.write(`fail-a-${sample}`);
    for (const step of NAMES) {
      const values = step === 'd' ? [':::', ...this.parts] : [];
      const run = shell.start(lineOf(step), scriptOf(step, this.versions[step]), ...values);
      await sleep(step === 'a' ? this.random.below(600) : 0);
      if (step === 'a' && kind === 'live-edit') this.set(sample, 'y');
      if (step === 'a' && kind === 'live-salt')
        shell.write('salt', `${(this.salt = 1 - this.salt)}`);
      if (step === 'a' && kind.endsWith('gc')) {
        const gc = shell.start(this.gcLine(step));
        if (kind === 'killed-gc')
          await sleep(this.random.below(600)).then(() => gc.child.kill('SIGKILL'));
        await gc.ended;
      }
      const { status } = await run.ended;
      if (step === 'e' && (kind === 'refuse' || kind === 'outage')) assert.notEqual(status, 0);
    }
    for (const name of ['in/link', `fail-a-${sample}`]) shell.remove(name);
  }

  async change(kind: Change): Promise<void> {
    const samples = [...this.samples];
    const drawn = this.pick(samples);
    // Without FLOCKSTEP_TEST_LONG=1, several changes precede each run. Apply them to different
    // samples, so that they do not mask each other.
    const [name, text] = isLong ? drawn : (samples[CHANGES.indexOf(kind)] ?? drawn);
    const step = this.pick(NAMES);
    if (await this.changeStore(kind, step)) return;
    if (kind === 'edit') this.set(name, /x/i.test(text) ? 'y' : 'x');
    else if (kind === 'recase') this.set(name, text.toUpperCase());
    else if (kind === 'command') this.versions[step] += 1;
    else if (kind === 'salt') this.salt = 1 - this.salt;
    else if (kind === 'reference') this.reference += 1;
    else if (kind === 'parts') this.parts = ['p', this.parts.includes('q') ? 'z' : 'q'];
    else if (kind === 'add') this.add();
    else if (kind === 'swap') {
      const [other = name, otherText = text] = samples.find((each) => each[1] !== text) ?? [];
      const cwd = join(this.shell.path, 'in');
      if (other !== name) execSync(`mv ${name} .t; mv ${other} ${name}; mv .t ${other}`, { cwd });
      this.samples.set(name, otherText).set(other, text);
    } else if (kind === 'remove' || kind === 'rename') {
      if (kind === 'rename') this.set(this.add(), text);
      this.samples.delete(name);
      this.shell.remove(`in/${name}`);
    } else if (kind === 'fail' || kind === 'stop' || kind === 'kill') {
      const added = this.add();
      if (step === 'r') this.reference += 1;
      const names = { r: 'ref', a: added, b: added, c: added, d: `${added}-p`, e: 'p' };
      this.trouble = { kind, step, name: names[step] };
    }
  }

  private inputsOf(step: Step, outputs: Outputs): Input[] {
    const { samples, parts, trouble } = this;
    const names = [...samples.keys()];
    const of = (earlier: Step, name: string): Output | undefined => outputs.get(earlier)?.get(name);
    switch (step) {
      case 'r':
        return [{ name: 'ref', text: `${this.reference}`, content: null }];
      case 'a':
        return [...samples].map(([name, text]) => ({
          name,
          text: `${text}${this.salt}`,
          content: null,
        }));
      case 'b':
        return names.flatMap((name) => inputOf(name, [of('a', name), of('r', 'ref')]));
      case 'c':
        return names.flatMap((name) => inputOf(name, [of('a', name)], 'printed'));
      case 'd':
        return names.flatMap((name) =>
          parts.flatMap((part) => inputOf(`${name}-${part}`, [of('b', name), of('c', name)])),
        );
      case 'e':
        // Step e has one item per group of upstream results. An upstream failure blocks only its
        // own group, but unfinished upstream work blocks all groups.
        if (trouble !== null && trouble.kind !== 'fail' && trouble.step !== 'e') return [];
        return parts
          .flatMap((part) =>
            inputOf(
              part,
              names.map((name) => of('d', `${name}-${part}`)),
            ),
          )
          .map((input) => ({ ...input, content: [names, input.content] }));
    }
  }

  private async currentOf(step: Step): Promise<string[]> {
    const lines: string[] = [];
    for await (const row of readResults({ output: join(this.shell.path, step) }))
      if (row.current && row.status === 'done') lines.push(`${row.name} ${row.lastLine}`);
    return lines.toSorted();
  }

  private async execute(
    step: Step,
    status: number,
    results: number,
    toRun: number | null,
  ): Promise<void> {
    const { shell, trouble } = this;
    const line = lineOf(step);
    const script = scriptOf(step, this.versions[step]);
    const values = step === 'd' ? [':::', ...this.parts] : [];
    if (trouble?.step !== step) {
      if (toRun !== null && (isLong || step === 'd')) {
        const { stdout } = await shell.expect(0, `${line} --dry-run --json`, script, ...values);
        assert.equal((JSON.parse(stdout) as { toRun: number }).toRun, toRun, `dry run of ${step}`);
      }
      await shell.expect(status, line, script, ...values);
      return;
    }
    const marker = `${trouble.kind === 'fail' ? 'fail' : 'hold'}-${step}-${trouble.name}`;
    shell.write(marker);
    const run = shell.start(line, script, ...values);
    if (trouble.kind !== 'fail') {
      await shell.untilLines('held', 1);
      // Wait for the other results first, because a command whose result is not yet committed may
      // legitimately run again.
      await waitUntil(
        async () => (await this.currentOf(step)).length === results && (await this.isSettled(step)),
        'the other results',
      );
      if (trouble.kind === 'kill') run.child.kill('SIGKILL');
      else await shell.expect(0, `stop --now ${step}`);
    }
    assert.equal((await run.ended).status, trouble.kind === 'kill' ? null : status);
    for (const name of [marker, 'held']) shell.remove(name);
  }

  /** Whether every result is published. */
  private async isSettled(step: Step): Promise<boolean> {
    const job = await openJob(join(this.shell.path, step, '.flockstep'), 'results');
    return (await job.ledger()).states.every(({ committing }) => committing.size === 0);
  }

  async runAndCompare(): Promise<void> {
    const { shell, trouble } = this;
    const [samples, parts] = [this.samples.size, this.parts.length];
    const whole = { r: 1, a: samples, b: samples, c: samples, d: samples * parts, e: parts };
    const outputs: Outputs = new Map();
    shell.write('salt', `${this.salt}`);
    shell.write('refs/ref', `${this.reference}`);
    for (const step of NAMES) {
      const version = this.versions[step];
      const inputs = this.inputsOf(step, outputs).filter(
        ({ name }) => trouble?.step !== step || trouble.name !== name,
      );
      const keyOf = (input: Input): string => JSON.stringify([step, input]);
      const due = inputs.filter((input) => this.done.get(keyOf(input)) !== version);
      const excused = inputs.filter((input) => this.excused.delete(keyOf(input)));
      for (const input of due) this.done.set(keyOf(input), version);
      const made = new Map(inputs.map((input) => [input.name, outputOf(step, version, input)]));
      outputs.set(step, made);
      shell.remove('ran');
      const status = made.size === whole[step] ? 0 : trouble?.kind === 'fail' ? 1 : 75;
      // A dry run assumes that an unfinished earlier step is completed first.
      const isExact = !this.isDisturbed && excused.length === 0 && status !== 75;
      await this.execute(step, status, made.size, isExact ? due.length : null);
      const ran = shell.lines('ran');
      const commandOf = ({ name, text }: Input): string => `${step} ${name} ${text}`;
      const optional = this.isDisturbed ? [...due, ...excused] : excused;
      const commands = new Set([
        ...(this.isDisturbed ? [] : due.map(commandOf)),
        ...optional.map(commandOf).filter((command) => ran.includes(command)),
      ]);
      assert.deepEqual(ran, [...commands].toSorted(), `the commands of ${step}`);
      for (const [name, { written }] of step === 'c' && status === 0 ? made : [])
        assert.equal(readFileSync(join(shell.path, 'each', name, 'file'), 'utf8'), written);
      const expected = [...made].map(([name, { printed }]) => `${name} ${printed}`);
      assert.deepEqual(await this.currentOf(step), expected, `the results of ${step}`);
    }
    this.trouble = null;
    this.isDisturbed = false;
  }
}

/**
 * Returns the changes to make before each run: one at a time with FLOCKSTEP_TEST_LONG=1, otherwise
 * several. The last run completes any remaining work.
 */
const roundsOf = (random: SeededRandom): (Change | Disturbance)[][] => {
  if (!isLong)
    return [
      ['fail'],
      ['edit', 'recase', 'kill'],
      ['command', 'remove', 'reference', 'parts', 'lose', 'unexport', 'copy'],
    ];
  const drawn = [...CHANGES, ...DISTURBANCES].map((kind) => ({ kind, order: random.unit() }));
  return [[], ...drawn.toSorted((a, b) => a.order - b.order).map(({ kind }) => [kind]), []];
};

const FIRST_SEED = amount('FLOCKSTEP_FIRST_SEED', 1, 1);

for (let seed = FIRST_SEED; seed < FIRST_SEED + amount('FLOCKSTEP_SEEDS', 1, 10); seed += 1)
  test(`rerunning a changed pipeline matches a run from scratch and repeats no work (seed ${seed})`, async (context) => {
    const random = new SeededRandom(seed);
    const pipeline = new Pipeline(new Shell(context), random);
    for (const changes of roundsOf(random)) {
      context.diagnostic(changes.join(', '));
      for (const kind of changes)
        await (isDisturbance(kind) ? pipeline.disturb(kind) : pipeline.change(kind));
      await pipeline.runAndCompare();
    }
  });
