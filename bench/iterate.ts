/** Benchmarks a round of `iterate`, compared with a barrier and with a plain write of its state. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { RoundFigures, RoundSettings } from './iterate-member.ts';
import { environment } from './product.ts';
import { inScratch } from './scratch.ts';

const MEMBER = fileURLToPath(new URL('iterate-member.js', import.meta.url));
const RUN_MS_MAX = 600_000;

type Case = Pick<RoundSettings, 'bytes' | 'members' | 'rounds'>;

const SHORT: readonly Case[] = [{ bytes: 1e3, members: 2, rounds: 3 }];
const FULL: readonly Case[] = [
  { bytes: 1e3, members: 2, rounds: 100 },
  { bytes: 1e3, members: 8, rounds: 100 },
  { bytes: 100e6, members: 2, rounds: 7 },
  { bytes: 100e6, members: 8, rounds: 7 },
];

export interface IteratePart {
  readonly rows: readonly (Case & RoundFigures)[];
}

const measure = (measured: Case): Promise<RoundFigures> =>
  inScratch(async (directory) => {
    const options = { env: environment(), timeout: RUN_MS_MAX };
    const members = Array.from({ length: measured.members }, (_, rank) => {
      const settings: RoundSettings = { ...measured, directory, rank };
      return promisify(execFile)(process.execPath, [MEMBER, JSON.stringify(settings)], options);
    });
    const outputs = await Promise.all(members);
    return JSON.parse(outputs.map(({ stdout }) => stdout).join('')) as RoundFigures;
  });

export const benchIterate = async ({
  short,
}: {
  readonly short: boolean;
}): Promise<IteratePart> => {
  const rows: (Case & RoundFigures)[] = [];
  for (const each of short ? SHORT : FULL) rows.push({ ...each, ...(await measure(each)) });
  return { rows };
};
