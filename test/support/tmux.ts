/** Headless terminals for tests, as sessions of a private tmux server. */
import { execFileSync, spawnSync } from 'node:child_process';
import type { TestContext } from 'node:test';

export const hasTmux = spawnSync('tmux', ['-V']).status === 0;

export interface Terminal {
  readonly keys: (...keys: readonly string[]) => void;
  /** The text on the screen, including escape sequences if `isRaw`. */
  readonly screen: (isRaw?: boolean) => string;
  /** Waits until the screen matches `fits`, and returns its text. */
  readonly until: (fits: RegExp) => Promise<string>;
  readonly resize: (columns: number, rows: number) => void;
  /** Expands a tmux format, such as #{cursor_flag}. */
  readonly ask: (format: string) => string;
}

const TIMEOUT_MS = 60_000;
const LOOK_MS = 100;
let servers = 0;

/** Starts a shell in a new terminal of the given size. */
export const openTerminal = (
  context: TestContext,
  { columns, rows, cwd }: { readonly columns: number; readonly rows: number; readonly cwd: string },
): Terminal => {
  servers += 1;
  const server = ['-L', `flockstep-${process.pid}-${servers}`, '-f', '/dev/null'];
  const tmux = (...words: readonly string[]): string =>
    execFileSync('tmux', [...server, ...words], { encoding: 'utf8', cwd });
  const size = ['-x', `${columns}`, '-y', `${rows}`];
  tmux('new-session', '-d', ...size, 'env', 'PS1=ready> ', 'bash', '--norc', '--noprofile');
  context.after(() => spawnSync('tmux', [...server, 'kill-server']));
  const screen = (isRaw = false): string => tmux('capture-pane', '-p', ...(isRaw ? ['-e'] : []));
  return {
    keys: (...keys) => void tmux('send-keys', ...keys),
    screen,
    until: async (fits) => {
      const deadline = performance.now() + TIMEOUT_MS;
      for (;;) {
        const text = screen();
        if (fits.test(text)) return text;
        if (performance.now() > deadline) throw new Error(`no ${fits} on the screen:\n${text}`);
        await new Promise((wake) => setTimeout(wake, LOOK_MS));
      }
    },
    resize: (width, height) => void tmux('resize-window', '-x', `${width}`, '-y', `${height}`),
    ask: (format) => tmux('display-message', '-p', format).trim(),
  };
};
