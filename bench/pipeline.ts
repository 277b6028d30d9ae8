/**
 * Benchmarks the first run and an unchanged rerun of a three-step pipeline, compared with Snakemake
 * running the same commands.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shellWords } from '../src/base/strings/words.ts';
import { environment, FLOCKSTEP } from './product.ts';

const RUN = `${shellWords(FLOCKSTEP)} run --quiet --workers 2 --rerun changed`;
const STEPS = `
${RUN} --input samples --with ref=genome --output aligned -- sh -c 'cat {ref} {} >{out}/bam'
${RUN} --from aligned --output called -- sh -c 'tr a-z A-Z <{}/bam >{out}/vcf'
${RUN} --from called --gather --output merged --export final -- sh -c 'cat {}/*/vcf >{out}/vcf'`;

const SNAKEFILE = `
rule merge:
    input: expand("called/{sample}", sample=glob_wildcards("samples/{sample}").sample)
    output: "final/all/vcf"
    shell: "cat called/* >{output}"
rule call:
    input: "aligned/{sample}"
    output: "called/{sample}"
    shell: "tr a-z A-Z <{input} >{output}"
rule align:
    input: "genome", "samples/{sample}"
    output: "aligned/{sample}"
    shell: "cat {input} >{output}"
`;
const SNAKEMAKE = 'snakemake --cores 2 --quiet all';

interface Timing {
  readonly seconds: number;
  readonly processorSeconds: number;
}

export interface PipelinePart {
  readonly rows: readonly {
    readonly runBy: string;
    readonly samples: number;
    readonly first: Timing;
    readonly unchanged: Timing;
  }[];
  readonly skipped: readonly string[];
}

const time = (lines: string, cwd: string): Timing => {
  const script = `TIMEFORMAT='%R %U %S'; { time { ${lines}; } >&3 2>&3; } 3>&2 2>&1`;
  const env = { ...environment(), LC_ALL: 'C' };
  const printed = execFileSync('bash', ['-ec', script], {
    cwd,
    env,
    stdio: 'pipe',
    maxBuffer: Infinity,
  });
  const [seconds = NaN, user = NaN, system = NaN] = printed.toString().split(' ').map(Number);
  return { seconds, processorSeconds: user + system };
};

const runTwice = (lines: string, samples: number): { first: Timing; unchanged: Timing } => {
  const cwd = mkdtempSync(join(tmpdir(), 'flockstep-bench-'));
  try {
    const names = Array.from({ length: samples }, (_, at) => `s${10_000 + at}`);
    mkdirSync(join(cwd, 'samples'));
    for (const name of names) writeFileSync(join(cwd, 'samples', name), `${name}\n`);
    writeFileSync(join(cwd, 'genome'), 'acgt');
    writeFileSync(join(cwd, 'Snakefile'), SNAKEFILE);
    const timings = { first: time(lines, cwd), unchanged: time(lines, cwd) };
    const expected = names.map((name) => `ACGT${name.toUpperCase()}\n`).join('');
    assert.equal(readFileSync(join(cwd, 'final/all/vcf'), 'utf8'), expected);
    return timings;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
};

export const benchPipeline = ({ short }: { readonly short: boolean }): PipelinePart => {
  const { status, stdout } = spawnSync('snakemake', ['--version'], { encoding: 'utf8' });
  const peer = status === 0 ? `Snakemake ${stdout.trim()}` : null;
  const rows = (short ? [10] : [300, 3000]).flatMap((samples) => {
    const tools = [{ runBy: 'flockstep', lines: STEPS }];
    // Snakemake's default scheduler starts a solver for each decision, so it is skipped for the
    // larger job.
    if (peer !== null && samples <= 300) tools.push({ runBy: peer, lines: SNAKEMAKE });
    if (peer !== null)
      tools.push({ runBy: `${peer}, greedy scheduler`, lines: `${SNAKEMAKE} --scheduler greedy` });
    return tools.map(({ runBy, lines }) => ({ runBy, samples, ...runTwice(lines, samples) }));
  });
  return { rows, skipped: status === 0 ? [] : ['Snakemake, because it is not installed'] };
};
