/**
 * Runs the pipeline in docs/examples/variants on simulated sequencing reads, with the real tools
 * and as an unprivileged user. After each change, the pipeline must find the same variants as a
 * plain script that uses none of its intermediate files.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { chmodSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { SeededRandom } from '../../../src/testing/sim/random.ts';
import { isLong, skipUnlessLong } from '../../support/long.ts';
import { removeTree } from '../../support/remove-tree.ts';
import { TIMEOUT_MS } from '../batch/cluster.ts';
import { isRoot, NOBODY, readableCopy } from '../batch/ordinary-user.ts';
import { missingSlurm, SlurmCluster } from '../slurm-cluster.ts';
import { missingPrograms } from '../targets/support.ts';

const BASES = 'ACGT';
const CHROMOSOME_BASES = 1000;
const FRAGMENT_BASES = 250;
const READ_BASES = 70;

const PLAIN = String.raw`
  rm -rf plain; mkdir plain; cp genome.fa plain/g.fa; bwa index plain/g.fa
  tail -n +2 samples.csv | while IFS=, read -r name r1 r2; do
    bwa mem -R "@RG\tID:$name\tSM:$name" plain/g.fa $r1 $r2 | samtools sort -o plain/$name.bam
  done
  bcftools mpileup -Ou -f plain/g.fa plain/*.bam | bcftools call -mv | grep -v '^##'`;

/** Resolves to the standard output, and rejects unless all lines succeed. */
type Shell = (lines: string) => Promise<string>;

const reverseComplement = (bases: string): string =>
  Array.from(bases, (base) => BASES[3 - BASES.indexOf(base)])
    .toReversed()
    .join('');

const fastq = (reads: readonly string[]): string =>
  reads.map((read, at) => `@r${at}\n${read}\n+\n${'I'.repeat(read.length)}`).join('\n');

class Project {
  private readonly shell: Shell;
  private readonly random = new SeededRandom(1);
  private readonly chromosomes = [1, 2].map(() => this.mutated('A'.repeat(CHROMOSOME_BASES), 1));

  constructor(shell: Shell) {
    this.shell = shell;
  }

  private mutated(bases: string, rate = 0.01): string {
    return bases.replaceAll(/./g, (base) =>
      this.random.unit() < rate ? BASES.charAt(this.random.below(4)) : base,
    );
  }

  private write(name: string, text: string): Promise<string> {
    return this.shell(`cat >${name} <<END\n${text}\nEND`);
  }

  drawGenome(): Promise<string> {
    const entries = this.chromosomes.map((bases, at) => `>chr${at + 1}\n${this.mutated(bases)}`);
    return this.write('genome.fa', entries.join('\n'));
  }

  async drawReads(sample: string): Promise<void> {
    const fragments = this.chromosomes.flatMap((common) => {
      const bases = this.mutated(common);
      return Array.from({ length: 80 }, () => {
        const start = this.random.below(CHROMOSOME_BASES - FRAGMENT_BASES);
        return bases.slice(start, start + FRAGMENT_BASES);
      });
    });
    for (const [at, strands] of [fragments, fragments.map(reverseComplement)].entries())
      await this.write(
        `${sample}_${at + 1}.fq`,
        fastq(strands.map((each) => each.slice(0, READ_BASES))),
      );
  }

  list(...samples: string[]): Promise<string> {
    const rows = samples.map((sample) => `${sample},${sample}_1.fq,${sample}_2.fq`);
    return this.write('samples.csv', ['sample,r1,r2', ...rows].join('\n'));
  }
}

const LOSE_FILE = `
  flockstep results aligned --current --export bams || [ -s bams/ann/sorted.bam ]
  rm -f aligned/files/*/$(sha256sum <bams/ann/sorted.bam | cut -c -64)`;

/**
 * Changes the project and compares the pipeline with the plain script. Unless
 * FLOCKSTEP_TEST_LONG=1, all changes to the samples are checked in a single run.
 */
const followChanges = async (shell: Shell, steps: string): Promise<void> => {
  const project = new Project(shell);
  const compare = async (aligned: readonly string[]): Promise<void> => {
    await shell(`: >aligned.log; ${steps}`);
    const expected = await shell(PLAIN);
    assert.match(expected, /^chr1\t[^]*^chr2\t/m);
    assert.equal(await shell(`grep -v '^##' final/all/variants.vcf`), expected);
    assert.equal((await shell('sort aligned.log | xargs')).trim(), aligned.toSorted().join(' '));
  };
  await shell(`[ $(id -u) != 0 ]; cp ${readableCopy()}/docs/examples/variants/*.sh .
    echo 'echo $FLOCKSTEP_NAME >>aligned.log' >>align.sh`);
  await project.drawGenome();
  for (const sample of ['ann', 'bob', 'cy', 'dee', 'eve']) await project.drawReads(sample);
  await project.list('ann', 'bob', 'cy', 'dee');
  await compare(['ann', 'bob', 'cy', 'dee']);
  const changes = [
    { make: () => project.list('ann', 'bob', 'cy', 'dee', 'eve'), aligned: ['eve'] },
    { make: () => project.drawReads('bob'), aligned: ['bob'] },
    { make: () => project.list('ann', 'bob', 'dee', 'eve'), aligned: [] },
    { make: () => shell(LOSE_FILE), aligned: ['ann'] },
  ];
  for (const together of isLong ? changes.map((change) => [change]) : [changes]) {
    for (const { make } of together) await make();
    await compare(together.flatMap(({ aligned }) => aligned));
  }
  await project.drawGenome();
  for (const reader of ['why', 'wait', 'results --csv'])
    assert.match(
      await shell(`cd final; ! flockstep ${reader} ../merged 2>&1`),
      /'index', 1 result is outdated:[^;]*genome\.fa/,
    );
  await compare(['ann', 'bob', 'dee', 'eve']);
};

const skip = missingPrograms({ bwa: 'bwa', samtools: 'samtools', bcftools: 'bcftools' });

test(
  'on one host, the variant-calling example gives the same results as a plain script after each change to its samples or genome',
  { skip },
  async (context) => {
    const cwd = mkdtempSync(join(tmpdir(), 'flockstep-variants-'));
    context.after(() => removeTree(cwd));
    chmodSync(cwd, 0o777);
    const env = { PATH: `${readableCopy()}/bin:${process.env['PATH']}`, HOME: cwd };
    const options = { cwd, env, timeout: TIMEOUT_MS, ...(isRoot && NOBODY) };
    await followChanges(
      async (lines) => (await promisify(execFile)('bash', ['-ec', lines], options)).stdout,
      './steps.sh run',
    );
  },
);

test(
  'on Slurm, the variant-calling example gives the same results as a plain script after each change to its samples or genome',
  { skip: skipUnlessLong || skip || missingSlurm() },
  async (context) => {
    const slurm = await SlurmCluster.start(context, 2, { isOrdinary: true });
    const shell: Shell = async (lines) => {
      const { status, stdout, stderr } = await slurm.shell(lines, TIMEOUT_MS);
      assert.equal(status, 0, `${lines}\n${stdout}${stderr}`);
      return stdout;
    };
    await followChanges(
      shell,
      './steps.sh submit --batch-system slurm --nodes 2 --time 20m; flockstep wait merged',
    );
  },
);
