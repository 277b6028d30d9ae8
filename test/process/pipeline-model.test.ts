/**
 * Second runs of a pipeline with real processes, against a model that uses no code of the product.
 * The pipeline is a diamond, a -> (b, c) -> d, whose chain goes on to e, which gathers.
 *
 * After each change, all steps run again. The model computes every output from scratch, step by step.
 * The current results must equal those, and the commands that ran must be exactly those whose input
 * or version is new. Step a drops the case of a sample, so some edits leave its output equal.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { readResults } from 'flockstep';
import { SeededRandom } from '../../src/sim/random.ts';
import { amount, isLong } from '../support/long.ts';
import { Shell } from './pipeline-helpers.ts';
import { waitUntil } from './cli-helpers.ts';
import { openJob } from '../../src/job/open.ts';

const STEPS = {
  a: { from: [], options: '--input in', files: '{}' },
  b: { from: ['a'], options: '--from a --results table', files: '{}/file' },
  c: { from: ['a'], options: '--from a', files: '{}/stdout' },
  d: { from: ['b', 'c'], options: '--from b --from c', files: '{}/b/file {}/c/file' },
  e: { from: ['d'], options: '--from d --gather', files: '{}/*/file' },
} as const;

type Step = keyof typeof STEPS;
type Texts = Map<string, string>;

const NAMES = Object.keys(STEPS) as Step[];
const CHANGES = ['edit', 'recase', 'remove', 'command', 'fail', 'stop', 'kill'] as const;

/** The last line of a result has at most 200 characters. */
const LINE_CHARACTERS = 150;

const scriptOf = (step: Step, version: number): string => `
  if [ -e hold-${step}-{/} ]; then echo >held; while [ -e held ]; do sleep 0.2; done; exit 1; fi
  [ ! -e fail-${step}-{/} ] || exit 1
  date +%N >&2
  text=$(cat ${STEPS[step].files} | tr -d '\n')
  echo ${step} {/} $text >>ran
  echo ${step}${version}$text | tr A-Z a-z | tee {out}/file | cut -c -${LINE_CHARACTERS}`;

class Pipeline {
  private readonly shell: Shell;
  private readonly random: SeededRandom;
  private readonly samples: Texts = new Map();
  private readonly versions = { a: 0, b: 0, c: 0, d: 0, e: 0 };
  /** The version with which each input last ran. */
  private readonly done = new Map<string, number>();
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

  change(kind: (typeof CHANGES)[number]): void {
    const samples = [...this.samples];
    const drawn = this.pick(samples);
    // In the short form, one change must not hide another that comes before the same run.
    const [name, text] = isLong ? drawn : (samples[CHANGES.indexOf(kind)] ?? drawn);
    const step = this.pick(NAMES);
    if (kind === 'edit') this.set(name, /x/i.test(text) ? 'y' : 'x');
    else if (kind === 'recase') this.set(name, text.toUpperCase());
    else if (kind === 'command') this.versions[step] += 1;
    else if (kind === 'remove') {
      this.samples.delete(name);
      this.shell.remove(`in/${name}`);
    } else {
      const added = this.add();
      this.trouble = { kind, step, name: step === 'e' ? 'all' : added };
    }
  }

  private inputsOf(step: Step, outputs: Map<Step, Texts>): Texts {
    const earlier = STEPS[step].from.map((each) => outputs.get(each) as Texts);
    const [first] = earlier;
    if (first === undefined) return this.samples;
    if (step === 'e')
      return new Map(first.size < this.samples.size ? [] : [['all', [...first.values()].join('')]]);
    const names = [...first.keys()].filter((name) => earlier.every((texts) => texts.has(name)));
    return new Map(names.map((name) => [name, earlier.map((texts) => texts.get(name)).join('')]));
  }

  private async currentOf(step: Step): Promise<string[]> {
    const lines: string[] = [];
    for await (const row of readResults({ output: join(this.shell.path, step) }))
      if (row.current && row.status === 'done') lines.push(`${row.name} ${row.lastLine}`);
    return lines.toSorted();
  }

  private async execute(step: Step, status: number, results: number, toRun: number): Promise<void> {
    const { shell, trouble } = this;
    const line = `run ${STEPS[step].options} --output ${step} --workers 2 --rerun changed --retry-failed --max-attempts 2`;
    const script = scriptOf(step, this.versions[step]);
    if (trouble?.step !== step) {
      if (isLong || step === 'd') {
        const { stdout } = await shell.expect(0, `${line} --dry-run --json`, script);
        assert.equal((JSON.parse(stdout) as { toRun: number }).toRun, toRun, `dry run of ${step}`);
      }
      return void (await shell.expect(status, line, script));
    }
    const marker = `${trouble.kind === 'fail' ? 'fail' : 'hold'}-${step}-${trouble.name}`;
    shell.write(marker);
    const run = shell.start(line, script);
    if (trouble.kind !== 'fail') {
      await shell.untilLines('held', 1);
      // A command whose result is not yet committed may rightly run again.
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
    const outputs = new Map<Step, Texts>();
    for (const step of NAMES) {
      const version = this.versions[step];
      const inputs = [...this.inputsOf(step, outputs)].filter(
        ([name]) => trouble?.step !== step || trouble.name !== name,
      );
      const keyOf = (line: string): string =>
        step === 'e' ? `${line} ${[...this.samples.keys()].join()}` : line;
      const due = inputs
        .map((input) => `${step} ${input.join(' ')}`)
        .filter((line) => this.done.get(keyOf(line)) !== version);
      for (const line of due) this.done.set(keyOf(line), version);
      const texts = new Map(
        inputs.map(([name, text]) => [name, `${step}${version}${text.toLowerCase()}`]),
      );
      outputs.set(step, texts);
      const isWhole = texts.size === (step === 'e' ? 1 : this.samples.size);
      shell.remove('ran');
      await this.execute(
        step,
        isWhole ? 0 : trouble?.kind === 'fail' ? 1 : 75,
        texts.size,
        due.length,
      );
      assert.deepEqual(shell.lines('ran'), due.toSorted(), `the commands of ${step}`);
      const expected = [...texts].map(
        ([name, text]) => `${name} ${text.slice(0, LINE_CHARACTERS)}`,
      );
      assert.deepEqual(await this.currentOf(step), expected, `the results of ${step}`);
    }
    this.trouble = null;
  }
}

/** The short form makes several changes before each run. The last run repairs what is left. */
const roundsOf = (random: SeededRandom): (typeof CHANGES)[number][][] => {
  if (!isLong) return [['fail'], ['edit', 'recase', 'kill'], ['command', 'remove']];
  const drawn = [...CHANGES, ...CHANGES].map((kind) => ({ kind, order: random.unit() }));
  return [[], ...drawn.toSorted((a, b) => a.order - b.order).map(({ kind }) => [kind]), []];
};

const FIRST_SEED = amount('FLOCKSTEP_FIRST_SEED', 1, 1);

for (let seed = FIRST_SEED; seed < FIRST_SEED + amount('FLOCKSTEP_SEEDS', 1, 10); seed += 1)
  test(`second runs of a pipeline equal a run from scratch, and repeat nothing (seed ${seed})`, async (context) => {
    const random = new SeededRandom(seed);
    const pipeline = new Pipeline(new Shell(context), random);
    for (const changes of roundsOf(random)) {
      for (const kind of changes) pipeline.change(kind);
      await pipeline.runAndCompare();
    }
  });
