/**
 * Tests exclusive file creation, which replaces locking under `--lock names`, for one proof
 * [P-105]. The test uses the same call as a ledger transaction and, like the ledger, never reuses a
 * name.
 */
import { lockFailure } from '../../base/errors/failure-kinds.ts';
import { lockRecord, type Generation } from './rules/digest.ts';
import { layout } from '../../base/records/layout.ts';
import type { Bounded } from '../../base/async/containment.ts';
import type { SharedDirectory, SharedPath } from '../../base/ports/directory.ts';
import { LOCK_FAILURES } from './rules/messages.ts';
import type { ProofLock } from './rules/phases.ts';

export interface NameSources {
  readonly epoch: string;
  /**
   * The view number, or the label of a joiner's trial proof. It is part of the file names (see
   * `layout.provedName`).
   */
  readonly view: number | string;
  readonly generation: Generation;
  readonly rank: number;
  readonly directory: SharedDirectory;
}

/**
 * The number of hex digits in which a master reports the rank that won the race to create a name
 * (see `race`). The report goes into the `nonce` field of the proof's message. That field normally
 * holds a random value of this length, so the rank is padded to match.
 */
const WINNER_DIGITS = 32;

export class ProofNames {
  readonly #sources: NameSources;
  readonly #bounded: Bounded;
  /** The text with which every created file starts. The creator's rank follows it. */
  readonly #prefix: string;
  readonly #created = new Set<SharedPath>();
  #winner: number | null = null;

  constructor(sources: NameSources, bounded: Bounded) {
    this.#sources = sources;
    this.#bounded = bounded;
    this.#prefix = `${Buffer.from(lockRecord(sources.epoch)).toString('ascii')}master `;
  }

  /**
   * Races all other masters to create one name. Returns the winner's rank, encoded for the proof's
   * message.
   */
  async race(): Promise<string> {
    this.#winner = await this.#create('race');
    return this.#winner.toString(16).padStart(WINNER_DIGITS, '0');
  }

  /** Checks that the race still has the same winner. */
  async checkRace(): Promise<void> {
    const winner = this.#winner;
    if (winner !== null && (await this.#create('race')) !== winner)
      throw lockFailure('other', LOCK_FAILURES.nameTaken(winner));
  }

  /**
   * The equivalent of acquiring a free lock: creates an unused name. The lock's first holder and
   * the master that takes it next (the successor) use different names.
   */
  async take({ file }: ProofLock, turn: 'holder' | 'successor'): Promise<undefined> {
    const name = `${turn}-${file}`;
    if ((await this.#create(name)) !== this.#sources.rank)
      throw lockFailure('other', LOCK_FAILURES.nameRefused(this.#displayPath(name)));
  }

  /**
   * Checks that creating a name fails if another master has already created it. This is the
   * equivalent of being refused a held lock. It complements `race`, in which the timing of the
   * masters' attempts is not controlled.
   */
  async lose({ file, holder }: ProofLock): Promise<void> {
    if ((await this.#create(`holder-${file}`)) !== holder)
      throw lockFailure('other', LOCK_FAILURES.nameTaken(holder));
  }

  /**
   * Removes the names that this master created. Call it only after a successful proof; before that,
   * a slow master could create a removed name again. The next view cleans up after a failed proof.
   */
  async remove(): Promise<void> {
    for (const path of this.#created) await this.#sources.directory.remove(path);
  }

  /** Tries to create a name, and returns the rank of the master that owns it afterwards. */
  async #create(name: string): Promise<number> {
    const { directory, rank } = this.#sources;
    const path = this.#pathOf(name);
    const bytes = Buffer.from(`${this.#prefix}${rank}\n`, 'ascii');
    const created = await this.#bounded('creating a name', () =>
      directory.createOnce(path, bytes, { durable: false }),
    );
    if (created.outcome === 'created') {
      this.#created.add(path);
      return rank;
    }
    const text = Buffer.from(created.bytes).toString('latin1');
    const rest = text.startsWith(this.#prefix) ? text.slice(this.#prefix.length) : '';
    if (!/^[0-9]{1,5}\n$/.test(rest))
      throw lockFailure('other', LOCK_FAILURES.nameForeign(this.#displayPath(name)));
    return Number(rest);
  }

  #pathOf(name: string): SharedPath {
    const { epoch, view, generation } = this.#sources;
    return `${layout.state(epoch)}/${layout.provedName(view, generation, name)}`;
  }

  #displayPath(name: string): string {
    return this.#sources.directory.hostPath(this.#pathOf(name));
  }
}
