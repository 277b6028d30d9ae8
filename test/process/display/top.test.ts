/**
 * Tests `flockstep top` in real terminals: its display at each size, its key bindings, and the
 * state of the terminal after it exits.
 */
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { hasTmux, openTerminal, type Terminal } from '../../support/tmux.ts';
import { flockstep, makeFixture, masterOf, waitUntil, type Fixture } from '../cli-helpers.ts';
import { childrenOf, isRunning, CLI } from '../../support/processes.ts';
import { command } from '../../support/command.ts';

const skip = !hasTmux && 'there is no tmux here';

const SIZES = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
  { columns: 200, rows: 50 },
] as const;

/**
 * The item whose name and error output contain terminal control sequences. The job's other items
 * wait for the file `go`.
 */
const HOSTILE = 'evil\u001b[2J\u0007.txt';

const makeJob = (t: TestContext): Fixture => {
  const fixture = makeFixture(t, 3);
  writeFileSync(join(fixture.input, HOSTILE), 'evil');
  writeFileSync(
    join(fixture.path, 'mixed.sh'),
    `case "$1" in *evil*) printf 'no \\033[31mreason\\033]0;owned\\007\\n' >&2; exit 3;; esac\nexec "${fixture.patient}" "$1"\n`,
  );
  return fixture;
};

const run = (t: TestContext, { path, input, output }: Fixture, id: string) =>
  flockstep(t, [
    ...['run', '--input', input, '--output', output, '--masters', '2', '--workers', '2'],
    ...['--run-id', id, '--max-attempts', '1', '--progress', 'none'],
    ...['--', 'sh', join(path, 'mixed.sh'), '{}'],
  ]);

const top = (terminal: Terminal, words = 'out'): void =>
  terminal.keys(`${process.execPath} ${CLI} top ${words}`, 'Enter');

/**
 * Asserts that the terminal is restored for the shell: echo is on, the cursor is visible, and the
 * original screen is back.
 */
const isGivenBack = async (terminal: Terminal): Promise<void> => {
  terminal.keys('stty -a | grep -o " icanon\\| echo \\| isig" | tr -d "\\n"; echo .', 'Enter');
  await terminal.until(/isig icanon *echo *\.|icanon.*echo.*\./);
  assert.equal(terminal.ask('#{alternate_on} #{cursor_flag} #{wrap_flag}'), '0 1 1');
};

test(
  'top renders at three terminal sizes, handles keys and follows a job into its next run',
  { skip },
  async (t) => {
    const fixture = makeJob(t);
    const running = run(t, fixture, 'first');
    await waitUntil(() => fixture.executions().length >= 3, 'three items to run');
    const terminals = SIZES.map((size) => openTerminal(t, { ...size, cwd: fixture.path }));
    for (const terminal of terminals) top(terminal);
    for (const [index, terminal] of terminals.entries()) {
      const text = await terminal.until(/1 of 4 items, 1 failed.* 3\/4 +0 +1 .*exit status 3/s);
      const { rows, columns } = SIZES[index] ?? SIZES[0];
      const lines = text.split('\n').slice(0, rows);
      assert.match(lines[0] ?? '', /^flockstep: run first: running/);
      assert.match(text, /\n\[#+-+\] 1 of 4 items, 1 failed/);
      assert.match(text, / 3\/4 +0 +1 +\d+ s +\d+ s {2}[0-2]\.txt\n/, 'what the host does');
      assert.match(text, /evil\?\[2J\?\.txt +\d+ s .*exit status 3: no reason\?\]0;owned/);
      assert.match(lines[rows - 1] ?? '', /^q quit/);
      assert.ok(lines.every((line) => line.length <= columns));
    }

    const [small, middle, large] = terminals as [Terminal, Terminal, Terminal];
    small.keys('?');
    assert.match(await small.until(/any key: back/), /slowest item\n/, 'also the last column');
    small.keys('x', 'Enter');
    await small.until(/^output of /m);
    small.keys('q');
    await small.until(/^> /m);
    small.keys('Down', 'Enter');
    assert.match(await small.until(/^--- exit 3/m), /^output of evil/);
    small.keys('q');
    await small.until(/^q quit/m);
    small.resize(100, 30);
    await waitUntil(
      () => small.screen().split('\n')[29]?.startsWith('q quit') === true,
      'a new size',
    );
    small.keys('q');
    await small.until(/ready> *\n*$/);
    await isGivenBack(small);

    middle.keys('C-z');
    await middle.until(/Stopped/);
    await isGivenBack(middle);
    middle.keys('clear; fg', 'Enter');
    await middle.until(/^q quit/m);

    fixture.allow();
    assert.equal((await running.ended).status, 1);
    const ended = await large.until(/run first: done, nothing is left/);
    assert.match(ended, /\n\[#{20}\] 4 of 4 items, 1 failed/);
    assert.match(ended, /results: {2}flockstep results \S+out\n/);
    assert.match(ended, /exit status 3/, 'what failed is still there');
    rmSync(join(fixture.path, 'go'));
    writeFileSync(join(fixture.input, 'new.txt'), 'new');
    const next = run(t, fixture, 'second');
    await large.until(/run second: running/);
    fixture.allow();
    await next.ended;
    await large.until(/run second: done/);
  },
);

test(
  'top restores the terminal after a signal, and reports when all masters have been killed',
  { skip },
  async (t) => {
    const fixture = makeJob(t);
    const running = run(t, fixture, 'night');
    await waitUntil(() => fixture.executions().length >= 3, 'three items to run');
    const terminal = openTerminal(t, { columns: 80, rows: 24, cwd: fixture.path });
    const shell = Number(terminal.ask('#{pane_pid}'));
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) {
      terminal.keys('clear', 'Enter');
      top(terminal);
      await terminal.until(/run night: running/);
      const [pid = 0] = childrenOf(shell);
      const helpers = childrenOf(pid);
      assert.equal(helpers.length, 1);
      process.kill(pid, signal);
      await terminal.until(/ready> *\n*$/);
      await isGivenBack(terminal);
      await waitUntil(() => !helpers.some(isRunning), 'what reads for it to end');
    }
    terminal.keys('clear', 'Enter');
    top(terminal);
    await terminal.until(/run night: running/);
    for (const rank of [0, 1]) process.kill(masterOf(running.child, rank) ?? 0, 'SIGKILL');
    await terminal.until(/run night: no master is working on it/);
  },
);

test('top prints the status once if there is no suitable terminal', { skip }, async (t) => {
  const fixture = makeFixture(t, 1);
  await command(['run', '--input', fixture.input, '--output', fixture.output, '--', 'true']);
  const piped = await flockstep(t, ['top', fixture.output]).ended;
  assert.deepEqual([piped.status, piped.stderr.includes('printing the status once')], [0, true]);
  assert.match(piped.stdout, /done, nothing is left\n {2}items {2}1 done/);
  const terminal = openTerminal(t, { columns: 80, rows: 24, cwd: fixture.path });
  terminal.keys('export TERM=dumb', 'Enter');
  top(terminal);
  const text = await terminal.until(/printing the status once/);
  assert.match(text, /done, nothing is left/);
  assert.equal(terminal.ask('#{alternate_on}'), '0');
  terminal.keys('clear; export TERM=xterm NO_COLOR=1', 'Enter');
  top(terminal);
  await terminal.until(/^q quit/m);
  // eslint-disable-next-line no-control-regex
  assert.doesNotMatch(terminal.screen(true), /\u001b\[[0-9;]*m/, 'no colours');
  const none = await command(['top', fixture.input]);
  assert.equal(none.status, 69);
});
