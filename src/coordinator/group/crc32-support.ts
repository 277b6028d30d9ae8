/**
 * Tracks which agents accept a CRC-32 as the checksum of a large value's file; releases before
 * 0.4.0 require a SHA-256. An agent announces support by creating an empty file in `payloads/`.
 * Missing an announcement is harmless: the slower SHA-256 is used.
 */
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { layout } from '../../base/records/layout.ts';
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import type { Rosters } from './rosters.ts';

const markerOf = (id: string): string => `${id}.crc32`;

export class Crc32Support {
  private readonly directory: SharedDirectory;
  private readonly rosters: Rosters;
  private readonly ownPath: string;
  private announced: Promise<unknown> = Promise.resolve();
  private listed: ReadonlySet<string> = new Set();

  constructor(directory: SharedDirectory, rosters: Rosters) {
    this.directory = directory;
    this.rosters = rosters;
    this.ownPath = `${layout.payloads}/${markerOf(rosters.ownId)}`;
  }

  announce(): void {
    const options = { durable: false, alone: true };
    this.announced = this.directory
      .createOnce(this.ownPath, Buffer.of(), options)
      .catch(ignoreFailure);
  }

  /** Removes this agent's announcement. If the agent is killed first, `gc` removes it. */
  async withdraw(): Promise<void> {
    await this.announced;
    await this.directory.remove(this.ownPath).catch(ignoreFailure);
  }

  /** Whether every current member announced support. */
  isUnanimous(): boolean {
    const { ids } = this.rosters.current;
    const isListed = (id: string): boolean => this.listed.has(markerOf(id));
    if (ids.every(isListed)) return true;
    this.listed = new Set(unlessFailing(() => this.directory.listFresh(layout.payloads)));
    return ids.every(isListed);
  }
}
