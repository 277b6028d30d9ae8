/** The manual's pipelines and examples, each with the shell commands that change it. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { missingPrograms, repository } from '../targets/support.ts';

export interface Project {
  readonly name: string;
  readonly skip?: string | false;
  /** Creates the project without samples. `sh steps.sh run OPTIONS` must then run all its steps. */
  readonly create: string;
  readonly steps: number;
  /** Defines `add NAME SEED`, `fix NAME SEED` and `remove NAME`. */
  readonly functions: string;
  /** Makes the command for each sample also run `pause`. */
  readonly editScript: string;
  /** Whether the script passes `--rerun changed` itself. */
  readonly rerunsChanged: boolean;
  /** `fix` outdates a result, instead of making a new item. */
  readonly fixOutdates?: true;
}

/** The first part of a page that matches `pattern`, so that the test follows the manual. */
const fromManual = (page: string, pattern: RegExp): string =>
  pattern.exec(readFileSync(`${repository}/docs/${page}`, 'utf8'))?.[0] ?? assert.fail(page);

const asScript = (line: string): string =>
  `cat >steps.sh <<'END'\n${line.replace('flockstep run', 'flockstep "$@"')}\nEND`;

const TUTORIAL: Project = {
  name: 'the tutorial',
  create: `mkdir orders; seq -f 'fruit%g 3' 9 >prices
    ${fromManual('tutorial.md', /cat > price <<'EOF'[^]*?\nEOF/)}
    chmod +x price
    ${asScript(fromManual('tutorial.md', /flockstep run --input orders -- .*/))}`,
  steps: 1,
  functions: `add() { echo fruit$2 >orders/$1.txt; }
    fix() { add "$@"; }
    remove() { rm orders/$1.txt; }`,
  editScript: 'echo pause >>price',
  rerunsChanged: false,
};

const FIXED_NAMES: Project = {
  name: 'a program with fixed file names',
  create: `${fromManual('how-to/many-files.md', /printf .* chmod \+x legacy/)}
    ${asScript(fromManual('how-to/many-files.md', /flockstep run --output fixed .*/))}`,
  steps: 1,
  functions: `add() { mkdir -p runs/$1; echo $2 >runs/$1/INPUT; }
    fix() { add "$@"; }
    remove() { rm -r runs/$1; }`,
  editScript: 'echo pause >>legacy',
  fixOutdates: true,
  rerunsChanged: false,
};

/** A sample is fixed by pointing its row at other reads. `row NAME SEED` writes them. */
const SHEET_FUNCTIONS = `add() { row "$@" >>samples.csv; }
  fix() { sed -i "s/^$1,.*/$(row "$@")/" samples.csv; }
  remove() { sed -i "/^$1,/d" samples.csv; }`;

const GUIDE: Project = {
  name: 'the guide to pipelines',
  create: `echo chr1 chr2 >genome.fa; echo sample,reads >samples.csv
    ${fromManual('how-to/pipeline.md', /cat >steps.sh <<'END'[^]*?\nEND/)}`,
  steps: 4,
  functions: `row() { echo gatt$2 >$1.$2.fq; echo $1,$1.$2.fq; }\n${SHEET_FUNCTIONS}`,
  editScript: 'sed -i "s/paste {reads}/pause; &/" steps.sh',
  rerunsChanged: true,
};

const VARIANTS: Project = {
  name: 'the variant calling example',
  skip: missingPrograms({ bwa: 'bwa', samtools: 'samtools', bcftools: 'bcftools' }),
  create: `cp ${repository}/docs/examples/variants/*.sh .; echo sample,r1,r2 >samples.csv
    for n in 1 2; do echo ">chr$n"; echo $n | sha512sum | cut -c -128 | tr 0-9a-f ACGTACGTACGTACGT; done >genome.fa`,
  steps: 4,
  functions: `row() {
      reads=$(sed -n 2p genome.fa | cut -c $2-$(($2 + 69)))
      printf '@r\\n%s\\n+\\n%s\\n' $reads $(echo $reads | tr ACGT I) | tee $1.$2_1.fq >$1.$2_2.fq
      echo $1,$1.$2_1.fq,$1.$2_2.fq
    }\n${SHEET_FUNCTIONS}`,
  editScript: 'echo pause >>align.sh',
  rerunsChanged: true,
};

export const PROJECTS: readonly Project[] = [TUTORIAL, FIXED_NAMES, GUIDE, VARIANTS];
