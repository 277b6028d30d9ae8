/**
 * Describes a small project as plain data, and derives its files and command lines from that. The
 * shape is fixed for a history, and each edit produces a new state.
 *
 * Every script prints one line that depends on everything it has read, so any stale value shows
 * in its output. It also appends `STEP|NAME|INPUT|STATUS` to the file named by $LOG.
 * While $LOG.trap exists, the first script to find it leaves partial output and blocks.
 */
import type { SeededRandom } from '../../../src/testing/sim/random.ts';

export const SOURCES = ['named table', 'table', 'directory', 'values'] as const;
export const SAMPLES = ['ann', 'bob', 'cat', 'dan', 'eve'] as const;

export type Step = 'first' | 'later' | 'gather';

export interface Shape {
  readonly source: (typeof SOURCES)[number];
  readonly helper: 'sourced' | 'imported';
  readonly hasWildcard: boolean;
  readonly hasIndex: boolean;
  readonly hasVariable: boolean;
  readonly declares: boolean;
  /** Each step reads the one before it. */
  readonly steps: readonly Step[];
  readonly printing: readonly Step[];
  readonly exporting: readonly Step[];
}

export interface Sample {
  readonly name: string;
  readonly dose: number;
  readonly data: number;
  readonly lanes: number;
}

/** A number is the version of a file's content, or the value of an argument. */
export interface State {
  readonly samples: readonly Sample[];
  /** The names of the samples that are in the table, the input directory or the command line. */
  readonly selected: readonly string[];
  /** The second list of `:::` values. A table has a dose in each row instead. */
  readonly doses: readonly number[];
  readonly scripts: Readonly<Record<Step, number>>;
  /** The names of the samples on which the first script fails. */
  readonly failing: readonly string[];
  readonly helper: number;
  readonly mode: number;
  readonly index: number;
  readonly rate: number;
}

const PIPELINES: readonly (readonly Step[])[] = [
  ['first'],
  ['first', 'later'],
  ['first', 'gather'],
  ['first', 'later', 'gather'],
];

export const drawShape = (source: Shape['source'], random: SeededRandom): Shape => {
  const steps = random.pick(PIPELINES);
  return {
    source,
    helper: random.pick(['sourced', 'imported'] as const),
    hasWildcard: random.chance(0.75),
    hasIndex: random.chance(0.75),
    hasVariable: random.chance(0.75),
    declares: random.chance(0.5),
    steps,
    printing: steps.filter(() => random.chance(0.7)),
    exporting: steps.filter(() => random.chance(0.6)),
  };
};

export const INITIAL_STATE: State = {
  samples: SAMPLES.map((name) => ({ name, dose: 1, data: 1, lanes: 2 })),
  selected: ['ann', 'cat', 'dan'],
  doses: [1],
  scripts: { first: 1, later: 1, gather: 1 },
  failing: [],
  helper: 1,
  mode: 1,
  index: 1,
  rate: 1,
};

export const selectedSamples = ({ samples, selected }: State): Sample[] =>
  selected.flatMap((name) => samples.filter((sample) => sample.name === name));

const WORDS_BY_SOURCE = {
  'named table': { sample: '{sample}', dose: '{dose}', made: 'made/{sample}.txt' },
  table: { sample: '{sample}', dose: '{dose}', made: 'made/{sample}.txt' },
  directory: { sample: '{/}', dose: '1', made: 'made/{/}.txt' },
  values: { sample: '{1}', dose: '{2}', made: 'made/{1}-{2}.txt' },
} as const;

/** The template of the first step's declared file, or null if it declares none. */
export const declaredPath = ({ source, declares }: Shape): string | null =>
  declares ? WORDS_BY_SOURCE[source].made : null;

export const exportOf = (step: Step): string => `${step}-export`;

/** A step's command, with its placeholders, in the syntax of the shell. */
export const commandOf = (shape: Shape, state: State, step: Step): string => {
  if (step === 'gather') return './gather.sh {out} {}';
  if (step === 'later') return `./later.sh {out} {} ${declaredPath(shape) ?? ''}`.trimEnd();
  const { sample, dose } = WORDS_BY_SOURCE[shape.source];
  return [
    `./first.sh {out} ${declaredPath(shape) ?? 'none'} ${sample} ${dose} mode${state.mode}`,
    shape.hasVariable ? '"$RATE"' : 'none',
    shape.hasIndex ? 'index/genome' : 'none',
    shape.source === 'directory' ? '{}' : `data/${sample}`,
    ...(shape.hasWildcard ? [`lanes/${sample}/*.fq`] : []),
  ].join(' ');
};

const inputOptionsOf = ({ source, steps }: Shape, step: Step): string[] => {
  if (step === 'later') return ['--from', 'first'];
  if (step === 'gather') return ['--from', steps.includes('later') ? 'later' : 'first', '--gather'];
  if (source === 'directory') return ['--input', 'data'];
  if (source === 'values') return [];
  return ['--table', 'samples.csv', ...(source === 'table' ? [] : ['--name', '{sample}'])];
};

/** The arguments of the `flockstep run` that the user repeats for a step. */
export const runWords = (shape: Shape, state: State, step: Step): string[] => {
  const isFirst = step === 'first';
  const command = commandOf(shape, state, step);
  const declared = isFirst ? declaredPath(shape) : null;
  const needsShell = isFirst && (shape.hasWildcard || shape.hasVariable);
  const hasValues = isFirst && shape.source === 'values';
  return [
    'run',
    '--output',
    step,
    ...inputOptionsOf(shape, step),
    ...(declared === null ? [] : ['--makes', declared]),
    ...(shape.printing.includes(step) ? ['--keep-order'] : []),
    ...(shape.exporting.includes(step) ? ['--export', exportOf(step)] : []),
    '--',
    ...(needsShell ? ['sh', '-c', command] : command.split(' ')),
    ...(hasValues ? [':::', ...state.selected, ':::', ...state.doses.map(String)] : []),
  ];
};

const trapWriting = (path: string): string => `if rmdir "$LOG.trap" 2>/dev/null; then
  echo partial | tee ${path}
  : >"$LOG.trapped"
  exec sleep 3600
fi`;

const firstScript = (shape: Shape, { scripts, failing }: State): string => `#!/bin/sh
out=$1 made=$2 sample=$3 dose=$4 mode=$5 rate=$6 index=$7
shift 7
${shape.helper === 'sourced' ? '. ./lib/helper.sh' : 'gain=$(python3 -BS gain.py)'}
input=${shape.source === 'directory' ? '$(cat "$1")' : '$dose'}
${trapWriting(shape.declares ? '"$made"' : '"$out/value"')}
case $sample in ${['nobody', ...failing].join('|')})
  echo "first|$FLOCKSTEP_NAME|$input|failed" >>"$LOG"
  exit 3
esac
${shape.hasIndex ? 'set -- "$@" "$index".*' : ''}
line=$(echo first${scripts.first} $sample dose$dose $mode rate$rate gain$gain $(cat "$@"))
echo "value of $line" >"$out/value"
${shape.declares ? 'echo "declared by $line" >"$made"' : ''}
echo "$line"
echo "first|$FLOCKSTEP_NAME|$input|done" >>"$LOG"
`;

const stepScript = (step: Step, state: State, files: string): string => `#!/bin/sh
input=$(cat ${files}) || exit 4
input=$(echo $input)
${trapWriting('"$1/value"')}
echo "value of ${step}${state.scripts[step]} $input" >"$1/value"
echo "${step}${state.scripts[step]} $(echo "$input" | cksum)"
echo "${step}|$FLOCKSTEP_NAME|$input|done" >>"$LOG"
`;

/** The files that the user maintains, by path. */
export const filesOf = (shape: Shape, state: State): Map<string, string> => {
  const selected = selectedSamples(state);
  const files = new Map([
    ['first.sh', firstScript(shape, state)],
    ['later.sh', stepScript('later', state, '"$2/stdout" "$2/value" $3')],
    ['gather.sh', stepScript('gather', state, '"$2"/*/stdout "$2"/*/value')],
    ['lib/helper.sh', `gain=${state.helper}\n`],
    ['gain.py', 'from lib import helper\nprint(helper.GAIN)\n'],
    ['lib/helper.py', `GAIN = ${state.helper}\n`],
    ['index/genome.1', 'index\n'],
    ['index/genome.2', `build${state.index}\n`],
    [
      'samples.csv',
      `sample,dose\n${selected.map(({ name, dose }) => `${name},${dose}\n`).join('')}`,
    ],
  ]);
  for (const { name, data } of shape.source === 'directory' ? selected : state.samples)
    files.set(`data/${name}`, `data${data}\n`);
  for (const { name, lanes } of state.samples)
    for (let lane = 1; lane <= lanes; lane += 1)
      files.set(`lanes/${name}/${lane}.fq`, `lane${lane}\n`);
  return files;
};
