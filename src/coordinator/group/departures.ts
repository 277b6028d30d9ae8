/**
 * Distinguishes members that left cleanly from members whose programs crashed. Both disappear from
 * the view in the same way, so a member that leaves cleanly first creates a file in `payloads/`. If
 * the member served procedures, the file lists the calls that it accepted.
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
import { VISIBILITY_DEADLINE_MS } from '../../base/records/limits.ts';
import { HEARTBEAT_MS } from '../../base/records/timing.ts';
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';

/**
 * How a member left the group:
 * - `finished`: the program declared that its work was complete.
 * - `left`: the program left cleanly without declaring that, as at the end of an `await using`
 *   block.
 * - `lost`: anything else. This includes an I/O error on the departure file, so that a receive
 *   fails instead of hanging.
 */
export type Departure = 'finished' | 'left' | 'lost';

const DEPARTURE_FILE_NAME = /^(.*)\.(finished|left)$/;
/**
 * The size limit of a departure file. It fits the longest list of accepted calls that the schema
 * allows.
 */
const FILE_BYTES_MAX = 4 * 1024 * 1024;

export const isDepartureFile = (name: string): boolean => DEPARTURE_FILE_NAME.test(name);

const pathOf = (id: string, departure: Departure): string =>
  `${layout.payloads}/${id}.${departure}`;

export class Departures {
  private readonly directory: SharedDirectory;
  private readonly clock: Clock;
  private readonly known = new Map<string, Departure>();
  private readonly lookups = new Map<string, Promise<Departure>>();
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

  /** Determines how a former member left the group. Confirming `lost` takes several seconds. */
  of(id: string): Promise<Departure> {
    const lookup = this.lookups.get(id) ?? this.find(id);
    this.lookups.set(id, lookup);
    return lookup;
  }

  /**
   * Whether any of these members left as `finished`. Lists the directory only once, and so may miss
   * a member that has just finished.
   */
  async hasAnyFinished(ids: readonly string[]): Promise<boolean> {
    if (!ids.every((id) => this.known.has(id))) await this.list();
    return ids.some((id) => this.known.get(id) === 'finished');
  }

  /**
   * Whether all of these members left as `finished`. This is a best-effort check, which affects
   * only the wording of an error. It lists the directory at most once per member, without retries,
   * and returns false if a member's file is not yet visible on this host.
   */
  haveFinished(ids: readonly string[]): boolean {
    this.listOnceFor(ids);
    return ids.every((id) => this.known.get(id) === 'finished');
  }

  /**
   * Reads the list of calls that a departed member accepted. Returns null unless the complete file
   * is already visible on this host, because waiting for it would delay the reporting of crashes.
   */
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
      this.recordListing(unlessFailing(() => this.directory.listFresh(layout.payloads)));
  }

  /**
   * Polls for the member's file, which may become visible on this host later than the view that
   * dropped the member.
   */
  private async find(id: string): Promise<Departure> {
    const untilMs = this.clock.now() + VISIBILITY_DEADLINE_MS;
    if (!this.known.has(id)) await this.list();
    while (!this.known.has(id) && this.clock.now() < untilMs) {
      await this.clock.sleep(HEARTBEAT_MS);
      await this.list();
    }
    return this.known.get(id) ?? 'lost';
  }

  /**
   * Concurrent callers share one directory listing, because thousands of receives may need it at
   * once.
   */
  private list(): Promise<void> {
    this.listing ??= this.read().finally(() => (this.listing = null));
    return this.listing;
  }

  private async read(): Promise<void> {
    const { directory } = this;
    try {
      this.recordListing(await withRetry(directory, () => directory.listFresh(layout.payloads)));
    } catch (error) {
      ignoreFailure(error);
    }
  }

  private recordListing(names: readonly string[] | null): void {
    for (const name of names ?? []) {
      const [, id, departure] = DEPARTURE_FILE_NAME.exec(name) ?? [];
      if (id !== undefined) this.known.set(id, departure as Departure);
    }
  }
}
