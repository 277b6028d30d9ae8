/**
 * Stores a job's evidence (one record per lock proof) in the shared directory, and reads it back
 * for verification. The first record and the last 64 are retained [P-100].
 *
 * Guarantee: a stored record is durable and is never replaced. The number of files is bounded,
 * regardless of the number of proofs, masters or runs. If an old record cannot be removed, the
 * removal is retried when the next record is stored.
 */
import { FlockstepError, isFlockstepError } from '../../base/errors/errors.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { ClientIdentity } from '../../base/ports/identity.ts';
import {
  compareKeys,
  evidenceName,
  evidenceKeys,
  factsPayload,
  sealEvidence,
  verifyEvidence,
  verifySeries,
  NO_FACTS,
  type EvidenceKey,
  type EvidenceSources,
} from './rules/evidence.ts';
import type { HostFacts } from '../../base/mounts/mount-diagnoses.ts';
import type { Exchange } from '../../base/ports/exchange.ts';
import { isPayloadFacts } from '../../base/records/generated/payload-facts.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { layout } from '../../base/records/layout.ts';
import { EVIDENCE_BYTES_MAX, EVIDENCE_KEPT_MAX } from '../../base/records/limits.ts';
import type { ProofResult } from './rules/result.ts';
import type { Visibility } from './rules/visibility.ts';
import { EVIDENCE, type Evidence } from '../../base/records/record-kinds.ts';
import type { LockOption } from '../../base/records/lock-kinds.ts';
import { readRecordOrReason } from '../../base/async/record-reader.ts';
import type { InspectionFinding } from '../../base/records/inspection.ts';

/** How many excess records may accumulate before a failed removal becomes an error. */
const SURPLUS_MAX = EVIDENCE_KEPT_MAX;

/** Exchanges the masters' host descriptions. If the exchange fails, returns only this master's. */
export const exchangeFacts = async (
  exchange: Exchange,
  own: {
    readonly rank: number;
    readonly identity: ClientIdentity | null;
    readonly roundTripMs?: number;
    readonly lock?: LockOption;
  },
): Promise<Map<number, HostFacts>> => {
  const { rank, identity, roundTripMs = 0, lock } = own;
  const facts = { ...(identity ?? NO_FACTS), roundTripMs, ...(lock === undefined ? {} : { lock }) };
  const exchanged = await exchange('facts', factsPayload(rank, facts));
  const known = new Map<number, HostFacts>([[rank, facts]]);
  if (!exchanged.ok) return known;
  for (const payload of exchanged.payloads)
    if (isPayloadFacts(payload) && payload.rank !== rank) known.set(payload.rank, payload);
  return known;
};

export class EvidenceStore {
  readonly #directory: SharedDirectory;
  /**
   * The details that are the same in every record: the job, the view, the writing master and the
   * host descriptions.
   */
  readonly #about: Pick<EvidenceSources, 'epoch' | 'view' | 'writer' | 'facts'>;
  /**
   * The stored records in order, or null until the directory has been listed. The first is never
   * removed.
   */
  #keys: EvidenceKey[] | null = null;

  constructor(
    directory: SharedDirectory,
    about: Pick<EvidenceSources, 'epoch' | 'view' | 'writer' | 'facts'>,
  ) {
    this.#directory = directory;
    this.#about = about;
  }

  /**
   * Stores the record of one proof, with an optional measurement of how quickly writes become
   * visible to other clients. Returns 'exists' if another master stored it first, in which case
   * that record stays. Throws on an I/O error.
   */
  async store(
    result: ProofResult,
    visibility: Visibility | null = null,
  ): Promise<'created' | 'exists'> {
    const { epoch, view } = this.#about;
    const key = { view, generation: result.generation };
    const keys = await this.#loadKeys();
    const bytes = sealEvidence({ ...this.#about, result, visibility });
    const { outcome } = await this.#directory.createOnce(
      layout.evidence(epoch, evidenceName(key)),
      bytes,
      { durable: true, maxBytes: EVIDENCE_BYTES_MAX },
    );
    if (!keys.some((each) => compareKeys(each, key) === 0)) {
      keys.push(key);
      keys.sort(compareKeys);
    }
    await this.#sweep(keys);
    return outcome;
  }

  async #loadKeys(): Promise<EvidenceKey[]> {
    if (this.#keys !== null) return this.#keys;
    const { epoch } = this.#about;
    await this.#directory.makeContainers([layout.evidences(epoch)]);
    this.#keys = (await withRetry(this.#directory, () => listKeys(this.#directory, epoch))) ?? [];
    return this.#keys;
  }

  /**
   * Removes the records beyond the retention limit. It starts with the oldest and stops at the
   * first failure, so that it never leaves a gap among the recent records.
   */
  async #sweep(keys: EvidenceKey[]): Promise<void> {
    const { epoch } = this.#about;
    while (keys.length > EVIDENCE_KEPT_MAX + 1) {
      const [, oldest] = keys;
      if (oldest === undefined) return;
      try {
        await this.#directory.remove(layout.evidence(epoch, evidenceName(oldest)));
      } catch (error) {
        const isStoreError = isFlockstepError(error) && error.code === 'E_STORE';
        if (!isStoreError || keys.length > EVIDENCE_KEPT_MAX + SURPLUS_MAX) throw error;
        return;
      }
      keys.splice(1, 1);
    }
  }
}

/** Returns null if there is no evidence directory. */
const listKeys = (directory: SharedDirectory, epoch: string): EvidenceKey[] | null => {
  const names = directory.listFresh(layout.evidences(epoch));
  return names === null ? null : evidenceKeys(names);
};

export interface EvidenceAudit {
  /** The records that could be decoded, in order. */
  readonly records: readonly Evidence[];
  readonly findings: readonly InspectionFinding[];
}

/** Reads and verifies all evidence of an epoch. Throws only if the directory cannot be read. */
export const auditEvidence = (directory: SharedDirectory, epoch: string): EvidenceAudit => {
  const records: { key: EvidenceKey; record: Evidence }[] = [];
  const findings: InspectionFinding[] = [];
  const listed = listKeys(directory, epoch);
  if (listed === null)
    throw new FlockstepError(
      'E_DIRECTORY',
      `${directory.hostPath(layout.evidences(epoch))}: no lock proof is recorded for this job`,
      { details: { epoch } },
    );
  for (const key of listed) {
    const path = layout.evidence(epoch, evidenceName(key));
    const opened = readRecordOrReason(directory, path, EVIDENCE, EVIDENCE_BYTES_MAX);
    // A running job removes old records while they are being read.
    if (opened === null) continue;
    if (typeof opened === 'string') findings.push({ path, text: opened });
    else {
      records.push({ key, record: opened });
      for (const text of verifyEvidence(opened)) findings.push({ path, text });
    }
  }
  for (const text of verifySeries(epoch, records))
    findings.push({ path: layout.evidences(epoch), text });
  return { records: records.map(({ record }) => record), findings };
};

/** The newest record that can be decoded, without verifying it; null if there is none. */
export const readNewestEvidence = (directory: SharedDirectory, epoch: string): Evidence | null => {
  for (const key of (listKeys(directory, epoch) ?? []).toReversed()) {
    const path = layout.evidence(epoch, evidenceName(key));
    const opened = readRecordOrReason(directory, path, EVIDENCE, EVIDENCE_BYTES_MAX);
    if (opened !== null && typeof opened !== 'string') return opened;
  }
  return null;
};
