/**
 * Tells a member that has done its part from one whose program has crashed. Both leave the view in the
 * same way, so the first leaves a file in `payloads/` before. If it served procedures, the file lists the
 * calls that it accepted.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import {
  isAcceptedCalls,
  type AcceptedCalls,
} from '../../base/records/generated/accepted-calls.ts';
import { parseJson } from '../../base/strings/json.ts';
import { layout } from '../../base/records/layout.ts';
import { HEARTBEAT_MS, VISIBILITY_DEADLINE_MS } from '../../base/records/limits.ts';
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';

/**
 * - `finished`: the program has said that it has done its part.
 * - `left`: it has ended in order without saying so, as at the end of an `await using` block.
 * - `lost`: anything else. A file error counts too, which fails a receive instead of letting it wait.
 */
export type Departure = 'finished' | 'left' | 'lost';

const NAME = /^(.*)\.(finished|left)$/;
/** Enough for the longest record that the schema allows. */
const FILE_BYTES_MAX = 4 * 1024 * 1024;

const pathOf = (id: string, departure: Departure): string =>
  `${layout.payloads}/${id}.${departure}`;

export class Departures {
  private readonly directory: SharedDirectory;
  private readonly clock: Clock;
  private readonly known = new Map<string, Departure>();
  private readonly verdicts = new Map<string, Promise<Departure>>();
  /** The members for which `listOnceFor` has listed the directory. */
  private readonly listedFor = new Set<string>();
  private listing: Promise<void> | null = null;

  constructor(directory: SharedDirectory, clock: Clock) {
    this.directory = directory;
    this.clock = clock;
  }

  async announce(
    id: string,
    departure: Exclude<Departure, 'lost'>,
    accepted: AcceptedCalls | null,
  ): Promise<void> {
    const bytes = Buffer.from(isAcceptedCalls(accepted) ? `${JSON.stringify(accepted)}\n` : '');
    const options = { durable: false, alone: true, maxBytes: FILE_BYTES_MAX };
    await this.directory.createOnce(pathOf(id, departure), bytes, options).catch(ignoreFailure);
  }

  /** Whether a member that is no longer in the view has finished or is lost. A loss takes seconds to confirm. */
  of(id: string): Promise<Departure> {
    const verdict = this.verdicts.get(id) ?? this.find(id);
    this.verdicts.set(id, verdict);
    return verdict;
  }

  /** Lists the directory only once, and so may miss a member that has just finished. */
  async hasAnyFinished(ids: readonly string[]): Promise<boolean> {
    if (!ids.every((id) => this.known.has(id))) await this.list();
    return ids.some((id) => this.known.get(id) === 'finished');
  }

  /**
   * Only the wording of an error depends on this answer. So it lists the directory once for each member,
   * without retries, and is false if this host does not see a member's file yet.
   */
  haveFinished(ids: readonly string[]): boolean {
    this.listOnceFor(ids);
    return ids.every((id) => this.known.get(id) === 'finished');
  }

  /** Null unless this host sees the member's whole record. Waiting for it would delay the news of a crash. */
  acceptedCallsOf(id: string): AcceptedCalls | null {
    this.listOnceFor([id]);
    const departure = this.known.get(id);
    if (departure === undefined) return null;
    const bytes = unlessFailing(() =>
      this.directory.readFresh(pathOf(id, departure), FILE_BYTES_MAX),
    );
    const record = bytes && parseJson(Buffer.from(bytes).toString());
    return isAcceptedCalls(record) ? record : null;
  }

  private listOnceFor(ids: readonly string[]): void {
    const unknown = ids.filter((id) => !this.known.has(id) && !this.listedFor.has(id));
    for (const id of unknown) this.listedFor.add(id);
    if (unknown.length > 0)
      this.note(unlessFailing(() => this.directory.listFresh(layout.payloads)));
  }

  /** This host may see the file later than the view that has dropped its writer. */
  private async find(id: string): Promise<Departure> {
    const untilMs = this.clock.now() + VISIBILITY_DEADLINE_MS;
    if (!this.known.has(id)) await this.list();
    while (!this.known.has(id) && this.clock.now() < untilMs) {
      await this.clock.sleep(HEARTBEAT_MS);
      await this.list();
    }
    return this.known.get(id) ?? 'lost';
  }

  /** Thousands of receives may ask at once, and share one listing. */
  private list(): Promise<void> {
    this.listing ??= this.read().finally(() => (this.listing = null));
    return this.listing;
  }

  private async read(): Promise<void> {
    const { directory } = this;
    try {
      this.note(await withRetry(directory, () => directory.listFresh(layout.payloads)));
    } catch (error) {
      ignoreFailure(error);
    }
  }

  private note(names: readonly string[] | null): void {
    for (const name of names ?? []) {
      const [, id, departure] = NAME.exec(name) ?? [];
      if (id !== undefined) this.known.set(id, departure as Departure);
    }
  }
}
