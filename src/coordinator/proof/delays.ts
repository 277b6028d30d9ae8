/**
 * Stores the delays measured during each lock proof: how long each client took to see a lock
 * holder's write [P-109]. Each proof's delays get a file of their own.
 *
 * The files are best effort. Only `flockstep why` reads them, so a failed write is ignored.
 */
import { mustPropagate } from '../../base/async/containment.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { readRecordOnce } from '../../base/async/record-reader.ts';
import { sealRecord } from '../../base/records/envelope.ts';
import { PROOF_DELAYS, type ProofDelays } from '../../base/records/generated/proof-delays.ts';
import { layout } from '../../base/records/layout.ts';
import { EVIDENCE_KEPT_MAX } from '../../base/records/limits.ts';
import { evidenceName, evidenceKeys, type EvidenceKey } from './rules/evidence.ts';
import type { ProofResult } from './rules/result.ts';

const pathOf = (epoch: string, key: EvidenceKey): string =>
  `${layout.proofDelays(epoch)}/${evidenceName(key)}`;

const listKeys = (directory: SharedDirectory, epoch: string): EvidenceKey[] =>
  evidenceKeys(directory.listFresh(layout.proofDelays(epoch)) ?? []);

export class DelayStore {
  readonly #directory: SharedDirectory;
  readonly #view: { readonly epoch: string; readonly view: number };
  /** The stored files in order, or null until the directory has been listed. */
  #keys: EvidenceKey[] | null = null;

  constructor(directory: SharedDirectory, view: { readonly epoch: string; readonly view: number }) {
    this.#directory = directory;
    this.#view = view;
  }

  /**
   * Stores one proof's delays, together with the renewal deadline and polling interval that
   * applied, and removes the oldest files beyond the retention limit.
   */
  async store(
    { generation, delays }: ProofResult,
    { renewalDeadlineMs, pollMs }: Pick<ProofDelays, 'renewalDeadlineMs' | 'pollMs'>,
  ): Promise<void> {
    const directory = this.#directory;
    const { epoch, view } = this.#view;
    const bytes = sealRecord({
      schema: PROOF_DELAYS.schema,
      view,
      generation: generation.toString(),
      renewalDeadlineMs: Math.round(renewalDeadlineMs),
      pollMs: Math.round(pollMs),
      delays,
    });
    try {
      if (this.#keys === null) await directory.makeDirectory(layout.proofDelays(epoch));
      const keys = (this.#keys ??= listKeys(directory, epoch));
      // Only this view's root writes this file, so there is no race.
      const options = { durable: false, alone: true };
      await directory.createOnce(pathOf(epoch, { view, generation }), bytes, options);
      keys.push({ view, generation });
      for (const old of keys.splice(0, Math.max(0, keys.length - EVIDENCE_KEPT_MAX)))
        await directory.remove(pathOf(epoch, old));
    } catch (error) {
      if (mustPropagate(error)) throw error;
      // `gc` may have removed the directory, so make the next call create and list it again.
      this.#keys = null;
    }
  }
}

/** Reads a view's last `count` delay records, newest first. Unreadable records are skipped. */
export const readRecentDelays = (
  directory: SharedDirectory,
  { epoch, view }: { readonly epoch: string; readonly view: number },
  count: number,
): ProofDelays[] =>
  listKeys(directory, epoch)
    .filter((key) => key.view === view)
    .slice(-count)
    .toReversed()
    .flatMap((key) => {
      const opened = readRecordOnce(directory, pathOf(epoch, key), PROOF_DELAYS);
      return opened.ok ? [opened.value] : [];
    });
