/**
 * Parses coverage output into features. A feature is the index of one bit in the coverage map,
 * which has two parts:
 * - Eight bits per edge, one for each class (range) of hit counts.
 * - Signature bits. An input's signature is a hash of all its features, and selects one of these
 *   bits. This detects a new combination of features that are all already known.
 *
 * Edge numbers and signatures that exceed the size of the map wrap around and share bits, as in a
 * fuzzer.
 */
import { hash } from 'node:crypto';
import type { Finding, Measurement } from '../../base/ports/exploration.ts';

const EDGES_MAX = 2 ** 22;
export const HIT_COUNT_CLASSES = 8;
export const FIRST_SIGNATURE_FEATURE = EDGES_MAX * HIT_COUNT_CLASSES;
const SIGNATURES_MAX = 2 ** 23;
export const MAP_BYTES = (FIRST_SIGNATURE_FEATURE + SIGNATURES_MAX) / 8;

/** Copies a finding without the extra fields that the coverage log stores with it. */
export const plainFinding = ({ kind, signal }: Finding): Finding =>
  signal === undefined ? { kind } : { kind, signal };

/** The lowest count of each class, as in AFL++. */
const CLASS_STARTS = [1, 2, 3, 4, 8, 16, 32, 128];

/**
 * A lookup table from hit count to class, for counts up to 128. Higher counts all belong to the
 * last class.
 */
const CLASS_OF = Array.from({ length: 129 }, (_, count) =>
  CLASS_STARTS.findLastIndex((start) => count >= start),
);

const classOf = (count: number): number => CLASS_OF[count] ?? HIT_COUNT_CLASSES - 1;

export const edgeOf = (feature: number): number => Math.floor(feature / HIT_COUNT_CLASSES);

const EDGE_LINE = /^(\d{1,15})(?::(\d{1,15}))?$/;
const FINDING_LINE = /^!(crash|hang)(?:\s+(SIG[A-Z0-9+-]{1,16}))?$/;

/**
 * Parses a list of features. Each line is `edge:count` (as written by `afl-showmap -r`), `!crash`,
 * `!crash SIGNAL`, `!hang`, or any other text, which is taken as the name of an edge. Counts for
 * the same edge are summed.
 */
export const parseFeatures = (text: string): Measurement => {
  const counts = new Map<number, number>();
  let finding: Finding | undefined;
  for (const untrimmed of text.split('\n')) {
    const line = untrimmed.trim();
    const [, number, count = '1'] = EDGE_LINE.exec(line) ?? [];
    const [, kind, signal] = (number === undefined && FINDING_LINE.exec(line)) || [];
    if (kind === 'crash' || kind === 'hang')
      finding = signal === undefined ? { kind } : { kind, signal };
    else if (line !== '' && Number(count) > 0) {
      const edge = Number(number ?? hash('sha256', line, 'buffer').readUInt32BE()) % EDGES_MAX;
      counts.set(edge, (counts.get(edge) ?? 0) + Number(count));
    }
  }
  const features = Array.from(counts, ([edge, count]) => HIT_COUNT_CLASSES * edge + classOf(count));
  features.sort((a, b) => a - b);
  return finding === undefined ? { features } : { features, finding };
};

const ZERO = 0x30;
const COLON = 0x3a;
const NEWLINE = 0x0a;

/**
 * Returns the same features as `parseFeatures`, but is many times faster on `afl-showmap` output,
 * which is sorted by edge. Speed matters because one map is parsed for every child.
 */
export const parseMap = (text: string): Measurement['features'] => {
  const features: number[] = [];
  let previousEdge = -1;
  let edge = -1;
  let number = -1;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code >= ZERO && code < COLON && number < EDGES_MAX) {
      number = 10 * Math.max(0, number) + code - ZERO;
      continue;
    }
    if (code === COLON && edge < 0 && number > previousEdge && number < EDGES_MAX) edge = number;
    else if (code === NEWLINE && edge >= 0 && number > 0) {
      features.push(HIT_COUNT_CLASSES * edge + classOf(number));
      previousEdge = edge;
      edge = -1;
    } else return parseFeatures(text).features;
    number = -1;
  }
  return edge < 0 && number < 0 ? features : parseFeatures(text).features;
};

export const signatureFeature = (features: readonly number[]): number =>
  FIRST_SIGNATURE_FEATURE +
  (hash('sha256', features.join(), 'buffer').readUInt32BE() % SIGNATURES_MAX);

/**
 * A hash used to deduplicate findings. It ignores hit counts, because for a hang they depend on
 * when the target was killed. If there are no features, the input's content is used instead.
 */
export const findingSignature = (
  { kind, signal = '' }: Finding,
  { features, content }: Pick<Measurement, 'features'> & { readonly content: string },
): string => {
  const fingerprint =
    features === null || features.length === 0 ? content : features.map(edgeOf).join();
  return hash('sha256', `${kind} ${signal} ${fingerprint}`).slice(0, 16);
};
