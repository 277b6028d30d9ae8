/**
 * Builds and verifies the evidence record of one lock proof: its participants and their hosts,
 * counts, durations and outcome [P-101, P-102].
 *
 * Guarantee: a record that passes `verifyEvidence` is internally consistent. Its members,
 * representatives (the lowest rank on each client), counts, scope, flags and transcript (the
 * proof's digest) all agree. The digests are unkeyed, so this does not show that the proof really
 * took place. Descriptions of hosts and mounts are for diagnosis only, and are not part of the
 * transcript.
 *
 * Here, a finding is a sentence that describes one inconsistency in a record. A record is `clean`
 * if its proof had no error.
 */
import { isDeepStrictEqual } from 'node:util';
import { check } from '../../../base/errors/assert.ts';
import { GENERATION_MAX, proofTranscript } from './digest.ts';
import { sealRecord } from '../../../base/records/envelope.ts';
import type { Evidence } from '../../../base/records/generated/evidence.ts';
import type { PayloadFacts } from '../../../base/records/generated/payload-facts.ts';
import {
  MEMBERSHIP,
  NO_COUNTS,
  phaseNamesOf,
  READ_METHODS,
  areHoldersOf,
  locksOf,
  expectedCounts,
  topologyOf,
  type Counts,
  type Topology,
} from './phases.ts';
import { EVIDENCE_KEPT_MAX } from '../../../base/records/limits.ts';
import { EVIDENCE } from '../../../base/records/record-kinds.ts';
import { isClientId, type ProofResult, COUNT_NAMES } from './result.ts';
import { operationsFor } from '../../../base/ports/identity.ts';
import { boundedText } from '../../../base/strings/error-text.ts';
import { verifyVisibility, type Visibility } from './visibility.ts';
import type { HostFacts } from '../../../base/mounts/mount-diagnoses.ts';
import { legacyProofPlan } from '../../../base/records/legacy/evidence.ts';

export const NO_FACTS: HostFacts = {
  host: '',
  kernel: '',
  mount: { type: '', source: '', options: '' },
};

/**
 * Limits on the JSON size of each field, because a host description must fit in a master's
 * fixed-size state file.
 */
const FACT_BYTES_MAX = { name: 100, path: 200, options: 400 };

const truncateToJsonBytes = (text: string, bytesMax: number): string => {
  let cut = boundedText(text);
  while (Buffer.byteLength(JSON.stringify(cut)) > bytesMax) cut = boundedText(cut.slice(0, -1));
  return cut;
};

/** Rounds to microseconds, which keeps the record short. */
const roundToMicroseconds = (value: number): number => Math.round(Math.max(0, value) * 1000) / 1000;

export const factsPayload = (rank: number, facts: HostFacts): PayloadFacts => ({
  schema: 'flockstep-payload-facts-v1',
  rank,
  host: truncateToJsonBytes(facts.host, FACT_BYTES_MAX.name),
  kernel: truncateToJsonBytes(facts.kernel, FACT_BYTES_MAX.name),
  mount: {
    type: truncateToJsonBytes(facts.mount.type, FACT_BYTES_MAX.name),
    source: truncateToJsonBytes(facts.mount.source, FACT_BYTES_MAX.path),
    options: truncateToJsonBytes(facts.mount.options, FACT_BYTES_MAX.options),
  },
  roundTripMs: roundToMicroseconds(facts.roundTripMs ?? 0),
  ...(facts.lock === undefined ? {} : { lock: facts.lock }),
});

/** The server of a mount: its address option if it has one, otherwise the host in its source. */
export const serverOf = (mount: HostFacts['mount']): string => {
  const address = /(?:^|,)(?:addr|mfsmaster)=([^,]+)/.exec(mount.options)?.[1];
  if (address !== undefined) return address;
  // Forms: //server/share (SMB); server:/path, [v6]:/path or server:volume (NFS, Gluster, Ceph);
  // mfs#server:port (MooseFS).
  const { source } = mount;
  return (
    /^\/\/([^/]+)\//.exec(source)?.[1] ??
    /^mfs#([^/]+)/.exec(source)?.[1] ??
    /^(\[[^\]]+\]|[^/:[\]]+(?::\d+)?):/.exec(source)?.[1] ??
    ''
  );
};

export interface EvidenceSources {
  readonly epoch: string;
  readonly view: number;
  /** Rank of the master whose result this is. */
  readonly writer: number;
  readonly result: ProofResult;
  /** Host descriptions by rank, of the masters that reported one. */
  readonly facts: ReadonlyMap<number, HostFacts>;
  /** The write visibility delays measured right after this proof, or null. */
  readonly visibility: Visibility | null;
}

/** The record of a result, without its digest. */
export const evidenceOf = (sources: EvidenceSources): Omit<Evidence, 'digest'> => {
  const { epoch, view, writer, result } = sources;
  const { rounds, contentionChecks, releaseChecks, visibilityChecks, identityChecks } = result;
  return {
    schema: EVIDENCE.schema as Evidence['schema'],
    epoch,
    view,
    generation: result.generation.toString(),
    writer,
    clean: result.clean,
    verified: result.verified,
    scope: result.scope,
    clients: result.clients,
    syntheticTopology: result.syntheticTopology,
    members: result.members.map(({ rank, client, synthetic }) => {
      const { host, kernel, mount } = sources.facts.get(rank) ?? NO_FACTS;
      return {
        rank,
        client,
        synthetic,
        host: boundedText(host),
        kernel: boundedText(kernel),
        mount: {
          type: boundedText(mount.type),
          source: boundedText(mount.source),
          options: boundedText(mount.options),
          server: boundedText(serverOf(mount)),
        },
      };
    }),
    representatives: [...result.representatives],
    holders: [...result.holders],
    counts: { rounds, contentionChecks, releaseChecks, visibilityChecks, identityChecks },
    ways: [...result.ways],
    operations: [...(result.capability?.operations ?? [])],
    phases: result.phases.map(({ phase, localMs, elapsedMs }) => ({
      phase,
      localMs: roundToMicroseconds(localMs),
      elapsedMs: roundToMicroseconds(elapsedMs),
    })),
    elapsedMs: roundToMicroseconds(result.elapsedMs),
    visibility: sources.visibility,
    transcript: result.transcript,
    error: result.error,
    ...(result.lock === undefined ? {} : { lock: result.lock }),
  };
};

/** Encodes the record of a result as the contents of its file, which end with their digest. */
export const sealEvidence = (sources: EvidenceSources): Uint8Array => {
  const body = evidenceOf(sources);
  check(EVIDENCE.is({ ...body, digest: '0'.repeat(64) }), `evidence fits: ${EVIDENCE.why()}`);
  return sealRecord(body);
};

/** Tolerance for comparing two rounded durations. */
const ROUNDING_MS = 0.002;

const formatList = (values: readonly unknown[]): string => `[${values.join(', ')}]`;

/** Checks the fields that are derived from the list of members. */
const topologyFindings = (record: Evidence, topology: Topology): string[] => {
  const { members, representatives } = record;
  const found: string[] = [];
  const ascending = members.every(
    ({ rank }, index) => index === 0 || rank > (members[index - 1]?.rank ?? rank),
  );
  if (!ascending) found.push(`members are not in strictly ascending rank order`);
  if (!isDeepStrictEqual(representatives, topology.representatives))
    found.push(
      `the field 'representatives' must list the lowest rank on each client, ` +
        `${formatList(topology.representatives)}, but lists ${formatList(representatives)}`,
    );
  if (record.clients !== topology.representatives.length)
    found.push(
      `the recorded client count is ${record.clients}, ` +
        `but the member list implies ${topology.representatives.length}`,
    );
  const synthetic = topology.members.some((member) => member.synthetic);
  if (record.syntheticTopology !== synthetic)
    found.push(
      synthetic
        ? 'the record claims that all hosts were real, but lists a simulated one ' +
            "('syntheticTopology' is false)"
        : 'the record claims that some hosts were simulated, but lists only real ones ' +
            "('syntheticTopology' is true)",
    );
  const kernels = new Map<string, string>();
  for (const { rank, client, kernel, synthetic: isSynthetic } of members) {
    // Masters on a real client share a kernel, so their versions must match. That need not hold for
    // a synthetic test identity.
    if (isSynthetic || client === '' || kernel === '') continue;
    const known = kernels.get(client) ?? kernel;
    if (known !== kernel)
      found.push(
        `member ${rank} has kernel ${kernel}, but another member on the same client has ${known}`,
      );
    kernels.set(client, known);
  }
  return found;
};

const timeFindings = (record: Evidence): string[] => {
  const found: string[] = [];
  let sumMs = 0;
  for (const { phase, localMs, elapsedMs } of record.phases) {
    sumMs += elapsedMs;
    if (localMs > elapsedMs + ROUNDING_MS)
      found.push(
        `one master's part of phase '${phase}' is recorded as taking ${localMs} ms, ` +
          `longer than the whole phase (${elapsedMs} ms)`,
      );
  }
  if (sumMs > record.elapsedMs + ROUNDING_MS * (record.phases.length + 1))
    found.push(
      `the recorded phase durations add up to ${sumMs.toFixed(3)} ms, ` +
        `but the whole proof is recorded as taking ${record.elapsedMs} ms`,
    );
  return found;
};

/**
 * The lock holders, counts and phases that the record would have if its proof were complete.
 * Records from older releases follow a different plan, which `legacyProofPlan` supplies.
 */
const expectedProofOf = (
  record: Evidence,
  { members, representatives }: Topology,
): { holders: readonly number[]; counts: Counts; phases: readonly string[] } => {
  const current = { holders: record.holders ?? [], phases: phaseNamesOf(record.lock) };
  const { holders, phases } = legacyProofPlan(record, representatives) ?? current;
  return { holders, counts: expectedCounts(members.length, holders.length), phases };
};

const phaseFindings = (record: Evidence, expected: readonly string[]): string[] => {
  const phases = record.phases.map(({ phase }) => phase);
  const length = Math.max(phases.length, expected.length);
  for (let index = 0; index < length; index++)
    if (phases[index] !== expected[index])
      return [
        phases[index] === undefined
          ? `the record omits the '${expected[index]}' phase of the lock proof`
          : expected[index] === undefined
            ? `the record lists an extra phase, '${phases[index]}', after the last phase of the ` +
              'lock proof'
            : `phase ${index} of the lock proof should be '${expected[index]}', but is recorded ` +
              `as '${phases[index]}'`,
      ];
  return [];
};

const countFindings = (record: Evidence, expected: Counts): string[] =>
  COUNT_NAMES.filter((name) => record.counts[name] !== expected[name]).map(
    (name) =>
      `the recorded count '${name}' is ${record.counts[name]}, but should be ${expected[name]}`,
  );

const verifiedFindings = (record: Evidence, topology: Topology): string[] => {
  const { holders, counts, phases } = expectedProofOf(record, topology);
  const found = countFindings(record, counts);
  if (!record.clean) found.push('the proof is marked as both verified and failed');
  if (record.scope !== 'cross-client-files-v1')
    found.push(
      "the proof is marked as verified, but does not claim a test across clients ('scope' is " +
        `'${record.scope}', not 'cross-client-files-v1')`,
    );
  if (topology.representatives.length < 2)
    found.push('the proof is marked as verified, but lists fewer than two clients');
  if (!areHoldersOf(holders, topology.representatives, BigInt(record.generation))) {
    const locks = locksOf(topology.representatives, BigInt(record.generation), true);
    const scheduled = locks.map(({ holder }) => holder);
    found.push(
      `the record names the wrong lock holders: ranks ${formatList(holders)}, ` +
        `whereas a full test uses ranks ${formatList(scheduled)}`,
    );
  }
  if (!record.members.every(({ client }) => isClientId(client)))
    found.push('the proof is marked as verified, but one of its members has no valid client ID');
  if (record.ways.length === 0 || new Set(record.ways).size !== record.ways.length)
    found.push(
      record.ways.length === 0
        ? 'the proof is marked as verified, but records no successful read test (its ' +
            "'ways' field is empty)"
        : "the record lists the same read test twice (field 'ways': " +
            `${formatList(record.ways)})`,
    );
  const missing = operationsFor(record.lock).filter((name) => !record.operations.includes(name));
  if (missing.length > 0)
    found.push(
      'the proof is marked as verified, but records no pass for the required ' +
        `${missing.length === 1 ? 'check' : 'checks'} '${missing.join("', '")}'`,
    );
  if (record.error !== '') found.push('the proof is marked as verified, but records an error');
  found.push(...phaseFindings(record, phases));
  if (record.members.length === 0 || BigInt(record.generation) > GENERATION_MAX) return found;
  const transcript = proofTranscript({
    epoch: record.epoch,
    generation: BigInt(record.generation),
    members: record.members,
    representatives: record.representatives,
    ...record.counts,
    lock: record.lock,
  });
  if (record.transcript !== transcript)
    found.push(
      `the recorded digest is ${record.transcript || 'empty'}, but the record's contents hash to ${transcript}`,
    );
  return found;
};

/**
 * Checks a record that has no error but is unverified, which is valid only with exactly one client.
 */
const unverifiedFindings = (record: Evidence, topology: Topology): string[] => {
  const found = countFindings(record, NO_COUNTS);
  if (record.scope !== 'same-client-v1')
    found.push(
      'the record is marked as a single-client proof, but claims a different kind of test ' +
        `('scope' is '${record.scope}', not 'same-client-v1')`,
    );
  if (topology.representatives.length !== 1)
    found.push(
      'the proof is marked as neither verified nor failed, which is valid only for ' +
        `one client, but it lists ${topology.representatives.length}`,
    );
  if (record.ways.length > 0)
    found.push(
      "the proof is not marked as verified, so its 'ways' field (successful read " +
        `tests) must be empty, but the field contains ${formatList(record.ways)}`,
    );
  if (record.transcript !== '')
    found.push(
      'the record is inconsistent: the proof is not marked as verified, but has the checksum ' +
        'that only a verified proof gets',
    );
  if (record.error !== '') found.push('the proof is marked as error-free, but records an error');
  return [...found, ...phaseFindings(record, [MEMBERSHIP])];
};

const failedFindings = (record: Evidence, topology: Topology): string[] => {
  const { counts: limits, phases } = expectedProofOf(record, topology);
  const found = COUNT_NAMES.filter((name) => record.counts[name] > limits[name]).map(
    (name) =>
      `the recorded count '${name}' is ${record.counts[name]}, but cannot exceed ${limits[name]}`,
  );
  if (record.scope !== 'none')
    found.push(
      `the proof is marked as failed, but its 'scope' field is '${record.scope}', not 'none'`,
    );
  if (record.transcript !== '')
    found.push(
      'the record is inconsistent: the proof is marked as failed, but has the checksum that ' +
        'only a verified proof gets',
    );
  if (record.error === '') found.push('the proof is marked as failed, but records no error');
  const reached = record.phases.length;
  // Check the sequence of phases only if the proof got past the first one. Before that, the masters
  // have not agreed on the members and their clients, so the expected sequence is unknown.
  if (reached > 1) found.push(...phaseFindings(record, phases.slice(0, reached)));
  return found;
};

/** The inconsistencies in a decoded record, one sentence each; empty if there are none. */
export const verifyEvidence = (record: Evidence): string[] => {
  const topology = topologyOf(record.members.filter(({ client }) => client !== ''));
  const found = topologyFindings(record, topology);
  if (BigInt(record.generation) > GENERATION_MAX)
    found.push(`the proof's generation number, ${record.generation}, does not fit in 63 bits`);
  if (record.members.length > 0 && !record.members.some(({ rank }) => rank === record.writer))
    found.push(`the proof was recorded by rank ${record.writer}, which is not a member`);
  if (record.ways.some((way) => !READ_METHODS.includes(way)))
    found.push(
      'the record lists a method of reading files that this release does not know: ' +
        `${formatList(record.ways.filter((way) => !READ_METHODS.includes(way)))} (field ` +
        "'ways')",
    );
  const outcomeFindings = record.verified
    ? verifiedFindings
    : record.clean
      ? unverifiedFindings
      : failedFindings;
  if (record.visibility !== null)
    found.push(...verifyVisibility(record.visibility, record.representatives));
  return [...found, ...outcomeFindings(record, topology), ...timeFindings(record)];
};

/**
 * Identifies a record within a job, by its view and the proof's number in that view (its
 * generation). Keys sort in order of creation.
 */
export interface EvidenceKey {
  readonly view: number;
  readonly generation: bigint;
}

export const compareKeys = (left: EvidenceKey, right: EvidenceKey): number => {
  if (left.view !== right.view) return left.view - right.view;
  if (left.generation === right.generation) return 0;
  return left.generation < right.generation ? -1 : 1;
};

export const evidenceName = ({ view, generation }: EvidenceKey): string =>
  `${view}.${generation}.json`;

/** Parses an evidence file name. Returns null for any other name. */
export const parseEvidenceName = (name: string): EvidenceKey | null => {
  const match = /^([1-9][0-9]{0,15})\.(0|[1-9][0-9]{0,18})\.json$/.exec(name);
  if (match === null) return null;
  return { view: Number(match[1]), generation: BigInt(match[2] ?? '0') };
};

/** The keys of the evidence files among `names`, in order. */
export const evidenceKeys = (names: readonly string[]): EvidenceKey[] =>
  names
    .map(parseEvidenceName)
    .filter((key) => key !== null)
    .sort(compareKeys);

/**
 * Finds inconsistencies among the ordered records of one epoch. Each record must match its file
 * name and the epoch. Within a view, no record may follow a failed one. Generations must be
 * consecutive, except for the gap that pruning leaves after the epoch's first record.
 */
export const verifySeries = (
  epoch: string,
  series: readonly { readonly key: EvidenceKey; readonly record: Evidence }[],
): string[] => {
  const found: string[] = [];
  for (const [index, { key, record }] of series.entries()) {
    const name = evidenceName(key);
    if (record.epoch !== epoch)
      found.push(`${name} belongs to a different job (epoch ${record.epoch})`);
    if (record.view !== key.view || BigInt(record.generation) !== key.generation)
      found.push(
        `${name} is misnamed: it contains lock proof ${record.generation} of view ${record.view}`,
      );
    const prior = series[index - 1];
    if (prior === undefined) continue;
    if (compareKeys(prior.key, key) >= 0)
      found.push(
        'internal error: flockstep checked the lock proofs out of order ' +
          `(${evidenceName(prior.key)} before ${name})`,
      );
    if (prior.key.view !== key.view) continue;
    if (!prior.record.clean)
      found.push(
        `${name} should not exist, because the preceding lock proof of its view ` +
          `(number ${prior.key.generation}) failed`,
      );
    // Only the first record and the last `EVIDENCE_KEPT_MAX` are retained, so a gap after the first
    // record is normal once a series has reached that length. However, a running job may remove
    // records while they are being read, so such a series can appear shorter. The gap is therefore
    // allowed as soon as the series has more than half that many records.
    const mayFollowGap = index === 1 && series.length > EVIDENCE_KEPT_MAX / 2;
    if (!mayFollowGap && key.generation > prior.key.generation + 1n)
      found.push(`the lock proofs between ${evidenceName(prior.key)} and ${name} are missing`);
  }
  return found;
};
