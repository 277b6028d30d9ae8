/**
 * Checks that after random edits, `status`, `results` and `why` all suggest the same commands as
 * remedies. Each remedy is executed on a copy of the project, and must fix exactly the items that
 * its notice names. This is checked with `--dry-run` and against the commands that actually ran.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { SeededRandom } from '../../../src/testing/sim/random.ts';
import { command } from '../../support/command.ts';
import { amount, assertReached } from '../../support/long.ts';
import { Shell } from '../pipeline-helpers.ts';

/** These need quotes, look like an option, or match each other as globs. */
const NAMES = ['ann', "o'b x", '-c', 'a*', 'eve'];
const SCRIPT = `echo "$FLOCKSTEP_NAME" >>ran; ! grep -q BAD "$1" && { cat "$1"; echo "$3"; } >"$2"\n`;

type Step = 'one' | 'two';

class Project {
  readonly history: string[] = [];
  private readonly shell: Shell;
  private readonly random: SeededRandom;
  private readonly hasTable: boolean;
  private readonly declares: boolean;
  private readonly doses = new Map(NAMES.map((name) => [name, 1]));
  private hasNotes = false;

  constructor(shell: Shell, seed: number) {
    this.shell = shell;
    this.random = new SeededRandom(seed);
    this.hasTable = seed % 2 === 1;
    this.declares = seed % 3 !== 0;
    for (const name of NAMES) shell.write(`p/in/${name}`, `${name} 0\n`);
    for (const step of ['one', 'two']) shell.write(`p/${step}.sh`, SCRIPT);
    this.writeSheet();
  }

  async flockstep(...words: string[]) {
    this.shell.remove('p/ran');
    const ended = await command(words, { cwd: join(this.shell.path, 'p') });
    assert.ok(ended.status !== 2 && ended.status !== 70, `${words.join(' ')}\n${ended.stderr}`);
    return { ...ended, ran: this.shell.lines('p/ran') };
  }

  run(step: Step, ...options: string[]) {
    const name = this.hasTable ? '{sample}' : '{/}';
    const target = this.declares ? `made-${step}/${name}` : '{out}/r';
    const first = this.hasTable
      ? `--table sheet.csv --name {sample} -- sh one.sh in/{sample} ${target} {dose}`
      : `--input in -- sh one.sh {} ${target}`;
    const second = `--from one -- sh two.sh ${this.declares ? `made-one/${name}` : '{}/r'} ${target}`;
    const line = `--output ${step} --max-attempts 1 ${this.declares ? `--makes ${target} ` : ''}`;
    return this.flockstep(
      'run',
      ...options,
      ...(line + (step === 'one' ? first : second)).split(' '),
    );
  }

  async due(step: Step): Promise<string[]> {
    const { stdout } = await this.run(step, '--rerun=changed', '--dry-run', '--json');
    return (JSON.parse(stdout) as { commands: { name: string }[] }).commands.map(
      ({ name }) => name,
    );
  }

  copy(from: string, to: string): void {
    this.shell.remove(to);
    execFileSync('cp', ['-a', from, to], { cwd: this.shell.path });
  }

  async edit(): Promise<void> {
    const { shell, random, doses } = this;
    const pick = <T>(all: readonly T[]): T => all[random.below(all.length)] as T;
    const [name, step] = [pick([...doses.keys()]), pick(['one', 'two'])];
    const append = (path: string): void => appendFileSync(join(shell.path, 'p', path), '# more\n');
    const events: Record<string, () => unknown> = {
      data: () => shell.write(`p/in/${name}`, `${name} ${random.below(2)}\n`),
      bad: () => shell.write(`p/in/${name}`, 'BAD\n'),
      script: () => append(`${step}.sh`),
      drop: () => doses.size > 3 && doses.delete(name) && shell.remove(`p/in/${name}`),
      run: () => this.run('one', '--rerun=changed'),
      runOne: () => this.run('one', '--rerun=all', `--only=${name}`),
      ...(this.hasTable && {
        dose: () => doses.set(name, doses.get(name) === 1 ? 2 : 1),
        column: () => (this.hasNotes = !this.hasNotes),
      }),
      ...(this.declares && {
        correct: () => append(`made-${step}/${name}`),
        lose: () => shell.remove(`p/made-${step}/${name}`),
      }),
    };
    const [kind, apply] = pick(Object.entries(events));
    this.history.push(`${kind}(${step}, ${name})`);
    await apply();
    this.writeSheet();
  }

  private writeSheet(): void {
    const rows = [['sample', 'dose'], ...this.doses].map(
      (row) => `${row.join()}${this.hasNotes ? ',notes' : ''}\n`,
    );
    this.shell.write('p/sheet.csv', rows.join(''));
  }
}

/** Omits the advice about failed and remaining items, which belongs to no notice about outdated results. */
const suggestionsIn = (text: string): string[] =>
  Array.from(text.matchAll(/^ +(to \w+ [\w ]+: .*)$/gm), ([, line]) => line as string).filter(
    (line) => !/^to (retry the failed|run the remaining) /.test(line),
  );

const wordsOf = (line: string): string[] =>
  execFileSync('sh', ['-c', `printf '%s\\n' ${line}`], { encoding: 'utf8' })
    .trimEnd()
    .split('\n');

/** Checks one step's suggested remedies, and returns how many were executed. */
const checkStep = async (project: Project, step: Step): Promise<number> => {
  const { outdated = [] } = JSON.parse(
    (await project.flockstep('status', step, '--json')).stdout,
  ) as { outdated?: string[] };
  const context = `${project.history.join(' ')}\n${outdated.join('\n')}`;
  for (const reader of ['results', 'why']) {
    const { stdout, stderr } = await project.flockstep(reader, step);
    assert.deepEqual(suggestionsIn(stdout + stderr), suggestionsIn(outdated.join('\n')), context);
  }
  const before = await project.due(step);
  let executed = 0;
  project.copy('p', 'saved');
  for (const notice of outdated)
    for (const suggestion of suggestionsIn(notice)) {
      const [, count, items = ''] = /(\d+) (?:result|failure)[^:]*: (.*)/.exec(notice) ?? [];
      const words = wordsOf(suggestion.replace(/^.*?: flockstep/, ''));
      const { ran } = await project.flockstep(...words);
      const message = `${context}\n\n${suggestion}`;
      if (count === undefined) {
        assert.doesNotMatch(
          (await project.flockstep('results', step)).stderr,
          /to update/,
          message,
        );
      } else {
        const after = await project.due(step);
        const settled = before.filter((name) => !after.includes(name)).toSorted();
        assert.deepEqual(
          [settled.length, after.length],
          [Number(count), before.length - Number(count)],
          message,
        );
        for (const name of items.replaceAll(/ \(.*?\)| and \d+ more/g, '').split(', '))
          assert.ok(settled.includes(name), message);
        assert.deepEqual(ran, words.includes('--touch') ? [] : settled, message);
      }
      executed += 1;
      project.copy('saved', 'p');
    }
  await project.run(step, '--rerun=changed');
  return executed;
};

const FIRST_SEED = amount('FLOCKSTEP_FIRST_SEED', 1, 1);

test('after random edits to a pipeline, each command suggested by status, results or why fixes exactly the items that the message lists', async (context) => {
  let executed = 0;
  for (let seed = FIRST_SEED; seed < FIRST_SEED + amount('FLOCKSTEP_SEEDS', 1, 60); seed++)
    await context.test(
      `suggested commands fix exactly the listed items after random edits (seed ${seed})`,
      async (own) => {
        const project = new Project(new Shell(own), seed);
        for (const step of ['one', 'two'] as const)
          assert.equal((await project.run(step)).status, 0);
        for (let round = 0; round < 2; round++) {
          for (let edits = 0; edits < 4; edits++) await project.edit();
          for (const step of ['one', 'two'] as const) executed += await checkStep(project, step);
        }
      },
    );
  context.diagnostic(`${executed} commands were executed`);
  assertReached(executed > 0, 'a command was suggested');
});
