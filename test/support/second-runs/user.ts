/**
 * A simulated user, driven by a seed, who repeatedly changes something and then enters the next
 * command line.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SeededRandom } from '../../../src/testing/sim/index.ts';
import { Files } from './files.ts';
import { fails, SCRIPT, scriptText } from './solver.ts';
import type { Input, Interruption, Invocation, Request } from './terms.ts';
import { Values, type ValuesKind } from './values.ts';

type Kind = 'files' | ValuesKind;
const KINDS: readonly Kind[] = [
  'files',
  'files',
  'files',
  'files',
  'lines',
  'table',
  'table',
  'combinations',
];

/** If an item's master died more often than this, the loss would count as a failed attempt. */
const KILLS_MAX = 2;

interface Source extends Pick<Request, 'inputs' | 'namesFiles' | 'directories'> {
  readonly options: readonly string[];
  readonly operands: readonly string[];
}

export class User {
  /** All actions so far, to be shown if the test fails. */
  readonly actions: string[] = [];
  readonly runs: number;
  private readonly random: SeededRandom;
  private readonly files: Files;
  private readonly values: Values;
  private readonly usualKind: Kind;
  private readonly resultsForm: string;
  private feedback: boolean;
  private mode = 'fast';
  private version = 0;
  private kills = 0;
  private last: { source: Source; rerun: Request['rerun']; wasCut: boolean } | null = null;

  constructor(seed: number, base: string) {
    const random = new SeededRandom(seed);
    const note = (action: string): void => void this.actions.push(action);
    this.random = random;
    this.runs = 3 + random.below(4);
    this.files = new Files(base, random, note);
    this.values = new Values(random, note);
    this.usualKind = random.pick(KINDS);
    this.resultsForm = random.chance(0.2) ? 'table' : 'files';
    this.feedback = this.usualKind === 'files' && random.chance(0.4);
    this.writeScript(0);
  }

  next(run: number): { invocation: Invocation; request: Request } {
    const { random, files, last } = this;
    const repeats = last?.wasCut === true && last.rerun !== null && random.chance(0.7);
    if (last !== null && !repeats) this.change();
    const continues = last !== null && !repeats && files.isAsNamed && random.chance(0.25);
    const source = continues ? this.withoutInputs(last.source) : this.source();
    const drawn = random.pick([null, null, null, 'changed', 'changed', 'all'] as const);
    const rerun = repeats ? last.rerun : continues ? null : drawn;
    const retryFailed = random.chance(0.25);
    const interruption = this.interruption();
    this.last = { source, rerun, wasCut: interruption !== null };
    const options = [
      ...source.options,
      ...['--output', files.output, '--results', this.resultsForm, '--max-attempts', '1'],
      ...['--masters', random.chance(0.2) ? '2' : '1', '--workers', random.pick(['1', '2'])],
      ...(rerun === null ? [] : ['--rerun', rerun]),
      ...(retryFailed ? ['--retry-failed'] : []),
      ...(this.feedback ? ['--feedback'] : []),
    ];
    const command = [`./${SCRIPT}`, this.mode, '{out}', ...source.operands];
    const cut = interruption === null ? '' : `  # ${interruption.kind} after ${interruption.after}`;
    this.actions.push(`[${run}] flockstep run ${[...options, '--', ...command].join(' ')}${cut}`);
    const { version, feedback } = this;
    const output = join(files.job, files.output);
    const outcomeOf: Request['outcomeOf'] = ({ label, content }: Input) => ({
      status: fails(content || label, version) ? 'failed' : 'done',
      output: `${run} ${label}`,
    });
    const program = [version, this.mode, ...placeholdersIn(source)].join(' ');
    return {
      invocation: { run, cwd: files.job, output, options, command, interruption },
      request: { ...source, output, command: program, rerun, retryFailed, feedback, outcomeOf },
    };
  }

  private change(): void {
    const { random } = this;
    for (let count = random.below(7); count > 0; count -= 1)
      if (this.usualKind === 'files') this.files.change();
      else this.values.change();
    if (random.chance(0.25)) this.writeScript(random.below(3));
    if (random.chance(0.15)) this.mode = random.pick(['fast', 'slow']);
    if (random.chance(0.35)) this.files.move();
  }

  private source(): Source {
    const { random } = this;
    const kind = random.chance(0.1) ? random.pick(KINDS) : this.usualKind;
    if (random.chance(0.1)) this.feedback = !this.feedback;
    if (kind === 'files') return { ...this.files.name(), namesFiles: true, operands: ['{}'] };
    return { ...this.values.name(kind, this.files.job), namesFiles: false, directories: [] };
  }

  private withoutInputs(last: Source): Source {
    const operands = placeholdersIn(last);
    return { inputs: null, namesFiles: false, directories: [], options: [], operands };
  }

  private interruption(): Interruption | null {
    const { random } = this;
    if (!random.chance(0.4)) return null;
    const kind = this.kills < KILLS_MAX && random.chance(0.4) ? 'kill' : 'stop';
    if (kind === 'kill') this.kills += 1;
    // With `--feedback`, kill before any command finishes. A kill after a result is stored but
    // before its files become items would leave work that only the next run completes.
    if (kind === 'kill' && this.feedback) return { kind, after: 0 };
    return { kind, after: random.pick([0, 0, 1, 1, 2]) };
  }

  private writeScript(version: number): void {
    this.version = version;
    this.actions.push(`${SCRIPT} has version ${version}`);
    writeFileSync(join(this.files.job, SCRIPT), scriptText(version), { mode: 0o755 });
  }
}

const placeholdersIn = ({ operands }: Source): string[] =>
  operands.filter((word) => word.startsWith('{'));
