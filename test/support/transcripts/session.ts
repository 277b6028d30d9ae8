/**
 * Executes a transcript in a simulated world, and collects its output. A transcript has comments
 * (`#`), commands (`>`) and indented output. These commands are available in every transcript:
 *
 *   watch TOPIC…   prints only the events of these topics from now on
 *   run 30s        lets virtual time pass
 *   suspend HOST   stops the host's process, like SIGSTOP
 *   wake HOST      continues it
 *   turn HOST 20s  lets virtual time pass, with only this host awake
 */
import assert from 'node:assert/strict';
import type {
  MasterPlan,
  SimulatedMaster,
  SimulatedWorld,
} from '../../../src/testing/sim/index.ts';

export type Commands = Readonly<Record<string, (...words: string[]) => void>>;

/** Host names are hexadecimal digits, so that they can appear in the ids of their processes. */
export const HOSTS = ['A', 'B', 'C'];
const STEP_MS = 100;
const INDENT = ' '.repeat('  100 s  '.length);

export const clientOf = (host: string): number => HOSTS.indexOf(host);

export const parseSeconds = (word: string): number => {
  assert.match(word, /^\d+s$/);
  return Number.parseInt(word, 10) * 1000;
};

/** Shortens ids to four digits. A call session's id differs only in its last. */
const abbreviate = (text: string): string =>
  text.replaceAll(/[0-9a-f]{32,}/g, (id) =>
    id.startsWith('0000') ? id.slice(-4) : id.slice(0, 4),
  );

export class Session {
  readonly world: SimulatedWorld;
  /** Called at each step of virtual time. */
  readonly stepListeners: (() => void)[] = [];
  private readonly processes = new Map<string, SimulatedMaster>();
  private readonly suspended = new Set<SimulatedMaster>();
  /** The processes whose clocks have stopped too, and until when they are stopped so far. */
  private readonly frozen = new Map<SimulatedMaster, number>();
  private topics: readonly string[] = [];
  private readonly lines: string[] = [];
  private lastEvent = { text: '', line: '' };

  constructor(world: SimulatedWorld) {
    this.world = world;
  }

  createProcess(host: string, plan: Pick<MasterPlan, 'command'> = {}): SimulatedMaster {
    const process = this.world.createMaster({ ...plan, name: host, client: clientOf(host) });
    this.processes.set(host, process);
    return process;
  }

  isWatching(topic: string): boolean {
    return this.topics.includes(topic);
  }

  /** Prints an event if its topic is being watched. */
  note(topic: string, host: string, text: string, details: readonly string[] = []): void {
    if (!this.isWatching(topic)) return;
    this.print(
      `${host}  ${text}`,
      details.map((detail) => `     ${detail}`),
    );
  }

  /** Prints a line with the current time, and further lines below it. Repetitions are merged. */
  print(text: string, details: readonly string[] = []): void {
    const time = `${Math.floor(this.world.now / 1000)} s`;
    if (text === this.lastEvent.text && details.length === 0) {
      this.lines[this.lines.length - 1] = `${this.lastEvent.line} (repeated until ${time})`;
      return;
    }
    const line = abbreviate(`${time}  `.padStart(INDENT.length) + text);
    this.lastEvent = { text, line };
    this.lines.push(line, ...details.map((detail) => abbreviate(INDENT + detail)));
  }

  /** Stops a host with all its clocks, like a paused virtual machine. */
  freeze(host: string): void {
    this.frozen.set(this.processOf(host), this.world.now);
    this.extendSuspensions();
  }

  /** Returns the transcript with the output that its commands produce now. */
  async execute(transcript: string, commands: Commands): Promise<string> {
    for (const line of transcript.split('\n').filter((each) => !each.startsWith(' '))) {
      this.lines.push(line);
      this.lastEvent = { text: '', line: '' };
      if (!line.startsWith('> ')) continue;
      const [name = '', ...words] = line.slice(2).split(' ');
      const [word = '', duration = ''] = words;
      if (name === 'run') await this.run(parseSeconds(word));
      else if (name === 'turn') await this.turn(word, parseSeconds(duration));
      else if (name === 'watch') this.topics = words;
      else if (name === 'suspend') this.suspended.add(this.processOf(word));
      else if (name === 'wake') this.wake(word);
      else (commands[name] ?? assert.fail(`unknown command: ${line}`))(...words);
    }
    return this.lines.join('\n');
  }

  private processOf(host: string): SimulatedMaster {
    return this.processes.get(host) ?? assert.fail(`${host} has not been started`);
  }

  /** A simulated pause cannot be ended early, so a suspension is a series of short ones. */
  private extendSuspensions(): void {
    for (const process of this.suspended) process.pause(STEP_MS + 1);
    const nextMs = this.world.now + STEP_MS + 1;
    for (const [process, untilMs] of this.frozen) {
      this.world.suspendClient(process.client, nextMs - untilMs, { stopsWallClock: true });
      this.frozen.set(process, nextMs);
    }
  }

  private wake(host: string): void {
    this.suspended.delete(this.processOf(host));
    this.frozen.delete(this.processOf(host));
  }

  private turn(host: string, durationMs: number): Promise<void> {
    for (const process of this.processes.values()) this.suspended.add(process);
    this.wake(host);
    return this.run(durationMs);
  }

  private async run(durationMs: number): Promise<void> {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += STEP_MS) {
      this.extendSuspensions();
      await this.world.sleep(STEP_MS);
      for (const listener of this.stepListeners) listener();
    }
  }
}
