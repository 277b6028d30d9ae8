/**
 * Measures the cost of `gc` on jobs of two sizes, and the inodes that a pipeline uses after `gc`
 * has freed its first step.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWords } from '../src/base/strings/words.ts';
import type { IdlePart } from './idle.ts';
import { makeLargeJob } from './large-job.ts';
import { measure, TIME } from './large.ts';
import { environment, FLOCKSTEP } from './product.ts';
import { inScratch } from './scratch.ts';

type Rows = IdlePart['rows'];

const RUN = `${shellWords(FLOCKSTEP)} run --quiet --workers 2`;
const STEPS = `
${RUN} --input samples --output aligned -- sh -c 'cat {} {} >{out}/bam'
${RUN} --from aligned --output called -- sh -c 'tr a-z A-Z <{}/bam >{out}/vcf'
${RUN} --from called --gather --output merged -- sh -c 'cat {}/*/vcf >{out}/vcf'`;

const shell = (cwd: string, script: string): string =>
  execFileSync('sh', ['-ec', script], { cwd, env: environment(), encoding: 'utf8' });

const inodeRows = (cwd: string, samples: number): Rows => {
  mkdirSync(join(cwd, 'samples'));
  for (let at = 0; at < samples; at++) writeFileSync(join(cwd, 'samples', `s${at}`), `s${at}\n`);
  const after = (script: string, name: string): Rows[number] => {
    shell(cwd, script);
    return {
      name,
      value: Number(shell(cwd, 'find aligned called merged | wc -l')),
      unit: 'inodes',
    };
  };
  return [
    after(STEPS, `three steps with ${2 * samples + 1} items, each with one file`),
    after(
      `${shellWords(FLOCKSTEP)} gc aligned --files --yes`,
      'after `gc --files` on the first step',
    ),
  ];
};

const collectionRows = async (cwd: string, items: number): Promise<Rows> => {
  const output = await makeLargeJob(cwd, { items, hasFiles: true });
  const name = `\`gc --replaced --files --yes\` on ${items} results, each replaced once`;
  const cost = await measure(cwd, name, ['gc', output, '--replaced', '--files', '--yes']);
  assert.equal(shell(output, 'find files history -type f | head -1'), '');
  return [
    { name, value: cost.processorSeconds, unit: 'CPU s' },
    { name: 'peak memory', value: cost.megabytes, unit: 'MB' },
  ];
};

export const benchSpace = async ({ short }: { readonly short: boolean }): Promise<IdlePart> => {
  const rows = [...(await inScratch((cwd) => inodeRows(cwd, short ? 3 : 300)))];
  if (!existsSync(TIME)) return { rows, skipped: [`the cost of gc, because ${TIME} is missing`] };
  for (const items of short ? [100] : [10_000, 100_000])
    rows.push(...(await inScratch((cwd) => collectionRows(cwd, items))));
  return { rows, skipped: [] };
};
