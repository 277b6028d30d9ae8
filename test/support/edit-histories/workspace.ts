/** Carries out edits (edits.ts) on the files of a project. */
import { basename, dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { SeededRandom } from '../../../src/testing/sim/random.ts';
import type { Edit } from './edits.ts';
import { readFiles, updateFiles } from './files.ts';
import { filesOf, INITIAL_STATE, type Shape, type State } from './project.ts';
import type { Terminal } from './terminal.ts';

const GIT_COMMIT = 'git -c user.name=user -c user.email=user@example.invalid commit -q';

export class Workspace {
  state = INITIAL_STATE;
  private readonly terminal: Terminal;
  private readonly shape: Shape;
  private readonly random: SeededRandom;

  constructor(terminal: Terminal, shape: Shape, random: SeededRandom) {
    this.terminal = terminal;
    this.shape = shape;
    this.random = random;
    terminal.rate = this.state.rate;
    updateFiles(terminal.directory, new Map(), filesOf(shape, this.state));
  }

  apply({ kind, state }: Edit): void {
    const { terminal, shape, random } = this;
    const changes = Object.entries(state).filter(
      ([key, value]) => !isDeepStrictEqual(value, this.state[key as keyof State]),
    );
    terminal.note(`${kind}: ${JSON.stringify(Object.fromEntries(changes))}`);
    updateFiles(terminal.directory, filesOf(shape, this.state), filesOf(shape, state));
    this.state = state;
    terminal.rate = state.rate;
    if (kind === 'delete a declared file') this.changeDeclaredFile('rm');
    if (kind === 'edit a declared file') this.changeDeclaredFile('echo note >>');
    if (kind === 'drop empty directories')
      terminal.shell("find . -type d -empty ! -path './.git/*' -delete");
    if (kind === 'copy the project') this.continueInCopy(`cp ${random.pick(['-a', '-r'])}`);
    if (kind === 'clone the project') {
      terminal.shell(`git init -q; git add -A; ${GIT_COMMIT} --allow-empty -m work`);
      this.continueInCopy('git clone -q');
    }
  }

  /** Runs `action` on a copy at the project's own path, and then puts the original back. */
  async tryOut(action: () => Promise<void>): Promise<void> {
    const { terminal } = this;
    const name = basename(terminal.directory);
    terminal.shell(`cd ..; mv ${name} original; cp -a original ${name}`);
    await action();
    terminal.shell(`cd ..; rm -rf ${name}; mv original ${name}`);
  }

  private changeDeclaredFile(command: string): void {
    const { terminal } = this;
    const names = [...readFiles(join(terminal.directory, 'made')).keys()]
      .filter((name) => name.endsWith('.txt'))
      .toSorted();
    if (names.length > 0) terminal.shell(`${command} made/${this.random.pick(names)}`);
  }

  /** The original remains, so that a job that still looks there finds outdated files. */
  private continueInCopy(command: string): void {
    const { terminal } = this;
    const copy = `${basename(terminal.directory)}-copy`;
    terminal.shell(`${command} . ../${copy}; cd ../${copy}`);
    terminal.directory = join(dirname(terminal.directory), copy);
  }
}
