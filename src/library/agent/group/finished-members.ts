/**
 * Tells a member that has done its part from one whose program has crashed. Both leave the view in the
 * same way, so the first leaves an empty file in `payloads/` before.
 */
import type { Clock } from '../../../base/ports/clock.ts';
import type { SharedDirectory } from '../../../base/ports/directory.ts';
import { withRetry } from '../../../base/ports/retry-policy.ts';
import { layout } from '../../../base/records/layout.ts';
import { HEARTBEAT_MS, VISIBILITY_DEADLINE_MS } from '../../../base/records/limits.ts';
import { ignoreFailure } from '../../../base/records/expected-failures.ts';

const ENDING = '.finished';

/** After a file error the member counts as lost, which fails a receive instead of letting it wait. */
export class FinishedMembers {
  private readonly directory: SharedDirectory;
  private readonly clock: Clock;
  private readonly known = new Set<string>();
  private readonly verdicts = new Map<string, Promise<boolean>>();

  constructor(directory: SharedDirectory, clock: Clock) {
    this.directory = directory;
    this.clock = clock;
  }

  async add(id: string): Promise<void> {
    const path = `${layout.payloads}/${id}${ENDING}`;
    const options = { durable: false, alone: true };
    await this.directory.createOnce(path, Buffer.of(), options).catch(ignoreFailure);
  }

  /** The member must be gone, so that the answer is final. */
  includes(id: string): Promise<boolean> {
    const verdict = this.verdicts.get(id) ?? this.find(id);
    this.verdicts.set(id, verdict);
    return verdict;
  }

  async includeAny(ids: readonly string[]): Promise<boolean> {
    await this.list();
    return ids.some((id) => this.known.has(id));
  }

  /** This host may see the file later than the view that has dropped its writer. */
  private async find(id: string): Promise<boolean> {
    const untilMs = this.clock.now() + VISIBILITY_DEADLINE_MS;
    while (!this.known.has(id) && !(await this.includeAny([id]))) {
      if (this.clock.now() >= untilMs) return false;
      await this.clock.sleep(HEARTBEAT_MS);
    }
    return true;
  }

  private async list(): Promise<void> {
    const { directory } = this;
    try {
      const names = await withRetry(directory, () => directory.listFresh(layout.payloads));
      for (const name of names ?? [])
        if (name.endsWith(ENDING)) this.known.add(name.slice(0, -ENDING.length));
    } catch (error) {
      ignoreFailure(error);
    }
  }
}
