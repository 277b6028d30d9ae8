/**
 * A strict parser for the Prometheus text format, which throws on anything that the format does not
 * allow.
 */
import assert from 'node:assert/strict';

export interface Sample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

const NAME = '[a-zA-Z_:][a-zA-Z0-9_:]*';
const LABEL = String.raw`([a-zA-Z_][a-zA-Z0-9_]*)="((?:[^"\\\n]|\\["\\n])*)"`;
const SAMPLE = new RegExp(
  `^(${NAME})\\{(${LABEL}(?:,${LABEL})*)?\\} (-?[0-9.]+(?:e[+-]?[0-9]+)?)$`,
);

const unescaped = (text: string): string =>
  text.replaceAll(/\\(.)/g, (_, letter: string) => (letter === 'n' ? '\n' : letter));

const sampleOf = (line: string): Sample => {
  const match = SAMPLE.exec(line);
  assert.ok(match !== null, `no sample: ${line}`);
  const pairs = [...(match[2] ?? '').matchAll(new RegExp(LABEL, 'g'))];
  const labels = Object.fromEntries(
    pairs.map(([, name = '', value = '']): [string, string] => [name, unescaped(value)]),
  );
  assert.equal(Object.keys(labels).length, pairs.length, `a label twice: ${line}`);
  const value = Number(match.at(-1));
  assert.ok(Number.isFinite(value), line);
  return { name: match[1] ?? '', labels, value };
};

/**
 * Requires each metric to appear once, as a HELP line, a TYPE line and then its samples, without
 * duplicates.
 */
export const parsePrometheus = (text: string): readonly Sample[] => {
  assert.ok(text.endsWith('\n'), 'the last line ends');
  const samples: Sample[] = [];
  const known = new Set<string>();
  let metric = '';
  let type = '';
  for (const line of text.slice(0, -1).split('\n')) {
    const help = new RegExp(`^# HELP (${NAME}) \\S`).exec(line);
    const typed = new RegExp(`^# TYPE (${NAME}) (gauge|counter)$`).exec(line);
    if (help !== null) {
      metric = help[1] ?? '';
      type = '';
      assert.ok(!known.has(metric), `${metric} begins twice`);
      known.add(metric);
    } else if (typed !== null) {
      assert.equal(typed[1], metric, 'the type follows the help');
      type = typed[2] ?? '';
      assert.equal(metric.endsWith('_total'), type === 'counter', `${metric} is a ${type}`);
    } else {
      const sample = sampleOf(line);
      assert.deepEqual([sample.name, type !== ''], [metric, true], 'below its help and type');
      const key = JSON.stringify([sample.name, sample.labels]);
      assert.ok(!known.has(key), `twice: ${line}`);
      known.add(key);
      samples.push(sample);
    }
  }
  return samples;
};

/** The value of the one sample that has these labels, or undefined. */
export const valueOf = (
  samples: readonly Sample[],
  name: string,
  labels: Readonly<Record<string, string>> = {},
): number | undefined =>
  samples.find(
    (sample) =>
      sample.name === name &&
      Object.entries(labels).every(([label, value]) => sample.labels[label] === value),
  )?.value;
