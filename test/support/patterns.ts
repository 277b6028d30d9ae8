/** The programs of docs/how-to/patterns.md, and what a sequential program prints for each. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../process/targets/support.ts';

export const MEMBERS = 3;

export interface Pattern {
  readonly name: string;
  readonly javascript: string;
  readonly python: string;
  /** The output that the page shows. */
  readonly shown: string;
  readonly sequential: () => string;
}

const primesBelow = (end: number): number => {
  const isComposite = new Uint8Array(end);
  let count = 0;
  for (let number = 2; number < end; number += 1) {
    if (isComposite[number] === 1) continue;
    count += 1;
    for (let multiple = 2 * number; multiple < end; multiple += number) isComposite[multiple] = 1;
  }
  return count;
};

const heatedRod = (): number[] => {
  let rod = Array.from({ length: 60 }, () => 20);
  for (let step = 0; step < 30; step += 1)
    rod = rod.map((own, at, all) => ((all[at - 1] ?? 100) + own + (all[at + 1] ?? 0)) / 3);
  return rod;
};

const SEQUENTIAL: Readonly<Record<string, () => string>> = {
  farm: () => `${primesBelow(100_000)} primes\n`,
  halo: () => `${[0, 19, 20, 40, 59].map((at) => heatedRod()[at]?.toFixed(6)).join(' ')}\n`,
  ring: () => `${Array.from({ length: 3 * MEMBERS }, (_, at) => at % MEMBERS).join(' ')}\n`,
  polling: () => 'the number is 271828\n',
};

const page = readFileSync(join(repository, 'docs/how-to/patterns.md'), 'utf8');

const blockOf = (language: string, index: number): string =>
  [...page.matchAll(new RegExp(`^\`\`\`${language}\n([^]*?)^\`\`\``, 'gm'))][index]?.[1] ?? '';

export const PATTERNS: readonly Pattern[] = Object.entries(SEQUENTIAL).map(
  ([name, sequential], index) => ({
    name,
    javascript: blockOf('js', index),
    python: blockOf('python', index),
    shown: blockOf('text', index),
    sequential,
  }),
);
