/**
 * Detects a recent kill by the kernel's out-of-memory (OOM) killer, from the counter of this
 * process's control group or, failing that, of the whole host.
 *
 * The counter does not identify the victim, so any command that dies of SIGKILL at about that time
 * is assumed to have been killed for lack of memory.
 */
import { readFileSync } from 'node:fs';
import { textOrEmpty } from '../../process/small-file.ts';

/**
 * How long an increase of the counter counts as recent. If several commands are killed at once,
 * their exits are handled one by one, and only the first check would see the counter change.
 */
const RECENT_MS = 5_000;

/** The files of cgroup v2, of cgroup v1 and of the host. The first readable one is used. */
const counterFiles = (): string[] => {
  const groups = readFileSync('/proc/self/cgroup', 'utf8');
  const unified = /^0::(\/.*)$/m.exec(groups)?.[1];
  const memory = /^[0-9]+:[^:\n]*\bmemory\b[^:\n]*:(\/.*)$/m.exec(groups)?.[1];
  return [
    ...(unified === undefined ? [] : [`/sys/fs/cgroup${unified}/memory.events`]),
    ...(memory === undefined ? [] : [`/sys/fs/cgroup/memory${memory}/memory.oom_control`]),
    ...(memory === undefined ? [] : ['/sys/fs/cgroup/memory/memory.oom_control']),
    '/proc/vmstat',
  ];
};

export class MemoryKills {
  private readonly files: readonly string[];
  private count: number;
  private grownAtMs = Number.NEGATIVE_INFINITY;

  constructor(files = counterFiles()) {
    this.files = files;
    this.count = this.read();
  }

  /**
   * Whether the OOM killer has killed a process within the last RECENT_MS. Check this when a
   * command has died of SIGKILL.
   */
  get isRecent(): boolean {
    const count = this.read();
    if (count > this.count) this.grownAtMs = performance.now();
    this.count = count;
    return performance.now() - this.grownAtMs < RECENT_MS;
  }

  private read(): number {
    for (const file of this.files) {
      // The file may belong to another cgroup version or namespace.
      const found = /^oom_kill ([0-9]+)$/m.exec(textOrEmpty(file))?.[1];
      if (found !== undefined) return Number(found);
    }
    return 0;
  }
}
