// Makes the picture of `flockstep top` from a real run: npm run build && node test/tools/docs/pictures-top.mjs
//
//   docs/pictures/top.svg: what stands on a terminal while three masters work, as text
//
// Each master has a host name of its own (unshare -u), which takes root; tmux is the terminal.
import { spawn, spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const path = (name) => fileURLToPath(new URL(`../../../docs/${name}`, import.meta.url));
const main = path('../dist/src/cli/main.js');

const COLUMNS = 92;
const ROWS = 20;
const ITEMS = 400;
const HOSTS = ['alpha', 'beta', 'gamma'];
/** Some take long, some fail. */
const SOLVER = `#!/bin/sh
n=$(cat "$1")
case $n in
*77) sleep 60 ;;
*31) echo "line $n: unknown logic QF_UFLRA" >&2; exit 1 ;;
esac
sleep 0.$(( (n * 37) % 60 + 30 ))
`;

const CELL = { width: 8.4, height: 18 };
const MARGIN = 12;
const COLOURS = { 31: '#ff7b72', 32: '#7ee787', 33: '#e3b341' };
const INK = '#e6edf3';
const PAPER = '#0d1117';

/** Spaces stay where they are. */
const escaped = (text) =>
  text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll(' ', '\u00a0');

/** Pieces of `capture-pane -e`, each with its colour, which lasts until the next one, also over lines. */
const piecesOf = (screen) => {
  const pieces = [];
  let how = [];
  for (const [row, line] of screen.split('\n').entries()) {
    let column = 0;
    // oxlint-disable-next-line no-control-regex
    for (const part of line.split(/(\u001b\[[0-9;]*m)/)) {
      // oxlint-disable-next-line no-control-regex
      const codes = /^\u001b\[([0-9;]*)m$/.exec(part)?.[1];
      if (codes === undefined) {
        if (part !== '') pieces.push({ text: part, row, column, how });
        column += [...part].length;
      } else
        for (const code of codes.split(';'))
          if (/^(0|)$/.test(code)) how = [];
          else if (code === '1') how = [...how, code];
          else if (code === '39' || code in COLOURS)
            how = [...how.filter((each) => !(each in COLOURS)), code];
    }
  }
  return pieces;
};

const svgOf = (screen) => {
  const width = 2 * MARGIN + COLUMNS * CELL.width;
  const height = 2 * MARGIN + ROWS * CELL.height;
  const texts = piecesOf(screen).map(({ text, row, column, how }) => {
    const colour = COLOURS[how.find((code) => code in COLOURS)] ?? INK;
    const weight = how.includes('1') ? ' font-weight="bold"' : '';
    const [x, y] = [MARGIN + column * CELL.width, MARGIN + (row + 0.75) * CELL.height];
    const length = (text.length * CELL.width).toFixed(1);
    return `<text x="${x.toFixed(1)}" y="${y}" textLength="${length}" fill="${colour}"${weight}>${escaped(text)}</text>`;
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width.toFixed(0)} ${height}" font-family="monospace" font-size="14">`,
    `<rect width="100%" height="100%" rx="6" fill="${PAPER}"/>`,
    ...texts,
    '</svg>',
    '',
  ].join('\n');
};

const ground = mkdtempSync(join(tmpdir(), 'solvers-'));
const tmux = (...words) => {
  const server = ['-L', `flockstep-picture-${process.pid}`, '-f', '/dev/null'];
  const { status, stdout, stderr } = spawnSync('tmux', [...server, ...words], {
    cwd: ground,
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(`tmux ${words[0]}: ${stderr}`);
  return stdout;
};

const masters = [];
try {
  mkdirSync(join(ground, 'cases'));
  mkdirSync(join(ground, 'out'));
  for (let index = 1; index <= ITEMS; index++)
    writeFileSync(join(ground, 'cases', `case-${index}.smt2`), `${index}\n`);
  writeFileSync(join(ground, 'solve'), SOLVER);
  chmodSync(join(ground, 'solve'), 0o755);
  const words = ['master', '--size', `${HOSTS.length}`, '--run-id', 'night', '--workers', '3'];
  const job = ['--create', '--input', 'cases', '--output', 'out', '--max-attempts', '1'];
  for (const host of HOSTS) {
    const named = `hostname ${host} && exec "$0" "$@"`;
    const line = [process.execPath, main, ...words, ...job, '--progress', 'none'];
    masters.push(
      spawn('unshare', ['-u', 'sh', '-c', named, ...line, '--', './solve', '{}'], {
        cwd: ground,
        stdio: 'ignore',
      }),
    );
  }
  const deadline = performance.now() + 120_000;
  while (!existsSync(join(ground, 'out/.flockstep/views/1.json'))) {
    if (performance.now() > deadline) throw new Error('the masters have not met');
    await sleep(200);
  }
  tmux(
    ...['new-session', '-d', '-x', `${COLUMNS}`, '-y', `${ROWS}`],
    ...['env', '-u', 'NO_COLOR', process.execPath, main, 'top', 'out'],
  );
  let screen = '';
  // Of each kind of line there is something to see.
  while (!/left[\s\S]*31\.smt2[\s\S]*31\.smt2[\s\S]*31\.smt2/.test(screen)) {
    if (performance.now() > deadline) throw new Error(`nothing to photograph:\n${screen}`);
    await sleep(500);
    screen = tmux('capture-pane', '-p', '-e');
  }
  mkdirSync(path('pictures'), { recursive: true });
  writeFileSync(path('pictures/top.svg'), svgOf(screen));
} finally {
  spawnSync('tmux', ['-L', `flockstep-picture-${process.pid}`, 'kill-server']);
  const ended = masters.map((child) => new Promise((settle) => child.once('close', settle)));
  // The second request ends what runs.
  for (const child of masters) child.kill('SIGTERM');
  await sleep(1_000);
  for (const child of masters) child.kill('SIGTERM');
  await Promise.race([Promise.all(ended), sleep(30_000)]);
  rmSync(ground, { recursive: true, force: true, maxRetries: 5 });
}
