/**
 * Tells a member that has done its part from one whose program has crashed. Both leave the view in the
 * same way, so the first leaves an empty file in `payloads/` before.
 */
import type { SharedDirectory } from '../../../base/ports/directory.ts';
import { withRetry } from '../../../base/ports/retry-policy.ts';
import { layout } from '../../../base/records/layout.ts';
import { ignoreFailure } from '../../../base/records/expected-failures.ts';

const ENDING = '.finished';

/** After a file error the member counts as lost, which fails a receive instead of letting it wait. */

export class FinishedMembers {
  private readonly directory: SharedDirectory;
  private readonly known = new Set<string>();

  constructor(directory: SharedDirectory) {
    this.directory = directory;
  }

  async add(id: string): Promise<void> {
    const path = `${layout.payloads}/${id}${ENDING}`;
    const options = { durable: false, alone: true };
    await this.directory.createOnce(path, Buffer.of(), options).catch(ignoreFailure);
  }

  async includeAll(ids: readonly string[]): Promise<boolean> {
    if (!ids.every((id) => this.known.has(id))) await this.list();
    return ids.every((id) => this.known.has(id));
  }

  async includeAny(ids: readonly string[]): Promise<boolean> {
    await this.list();
    return ids.some((id) => this.known.has(id));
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
