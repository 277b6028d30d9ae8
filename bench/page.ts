/** Renders docs/benchmarks.json: the tables of performance.md, benchmarks.md and the README. */
import { COMMANDS, FEW, type ItemsPart } from './items.ts';
import type { BusyPart } from './busy.ts';
import type { GroupPart } from './group.ts';
import type { IdlePart } from './idle.ts';
import type { LargePart } from './large.ts';
import type { OperationsPart } from './operations.ts';
import type { PipelinePart } from './pipeline.ts';
import type { IteratePart } from './iterate.ts';
import type { MpiPart } from './mpi.ts';
import type { PythonPart } from './python.ts';
import type { RenewalPart } from './renewal.ts';
import type { ServerCost, ServerPart } from './server.ts';
import type { UnchangedPart } from './unchanged.ts';
import type { ReadersPart } from './readers.ts';

interface Where {
  readonly measuredOn: string;
  readonly processors: number;
  readonly memoryGb: number;
  readonly node: string;
  readonly fileSystem: string;
}

/** The content of docs/benchmarks.json: the latest measurement of each part. */
export interface BenchRecord {
  readonly schema: 'flockstep-bench-v2';
  readonly items?: ItemsPart & Where;
  readonly files?: IdlePart & Where;
  readonly server?: ServerPart & Where;
  readonly readers?: ReadersPart & Where;
  readonly unchanged?: UnchangedPart & Where;
  readonly space?: IdlePart & Where;
  readonly idle?: IdlePart & Where;
  readonly busy?: BusyPart & Where;
  readonly iterate?: IteratePart & Where;
  readonly mpi?: MpiPart & Where;
  readonly python?: PythonPart & Where;
  readonly resume?: IdlePart & Where;
  readonly pipeline?: PipelinePart & Where;
  readonly open?: LargePart & Where;
  readonly done?: LargePart & Where;
  readonly group?: GroupPart & Where;
  readonly operations?: OperationsPart & Where;
  readonly renewal?: RenewalPart & Where;
}

/** Formats a figure with up to three significant digits, or as a whole number if it is large. */
const figure = (value: number | null): string =>
  value === null
    ? 'not counted'
    : value >= 100
      ? value.toFixed(0)
      : String(Number(value.toPrecision(value < 0.1 ? 1 : value < 10 ? 2 : 3)));

const sizeOf = (items: number): string => items.toLocaleString('en').replaceAll(',', ' ');

export const table = (headings: readonly string[], rows: readonly (readonly string[])[]): string =>
  [headings, headings.map((_, column) => (column === 0 ? '---' : '---:')), ...rows]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');

const whereText = (where: Where): string =>
  `Measured ${where.measuredOn} on ${where.processors} CPUs with ${where.memoryGb} GB of memory, ` +
  `using Node ${where.node} and files on ${where.fileSystem}.`;

const skippedText = ({ skipped }: { readonly skipped: readonly string[] }): string[] =>
  skipped.map((text) => `Skipped: ${text}.`);

const linearCostText = ({ linearSizes, rows }: ItemsPart): string[] => [
  `Fixed and marginal CPU time, from runs of ${linearSizes.map(sizeOf).join(' and ')} ` +
    `${COMMANDS[0].name} items:`,
  table(
    ['tool', 'fixed: CPU s', 'each further item: CPU ms'],
    rows.map(({ runBy, linear }) => [
      runBy,
      linear.fixedSeconds.toFixed(1),
      figure(linear.marginalMs),
    ]),
  ),
];

export const itemsText = (part: ItemsPart & Where): string =>
  [
    `${whereText(part)} Each time is ${part.rounds === 1 ? 'from one run' : `the median of ${part.rounds} runs`}.`,
    table(
      [
        'tool',
        ...COMMANDS.flatMap(({ name }) => [`${name}: items/s`, 'CPU ms']),
        'syncs',
        'files',
        'requests',
        `${FEW}-item run: s`,
      ],
      part.rows.map((row) => [
        row.runBy,
        ...row.costs.flatMap((cost) => [figure(cost.perSecond), figure(cost.processorMs)]),
        ...[row.syncs, row.files, row.requests, row.fewSeconds].map(figure),
      ]),
    ),
    ...linearCostText(part),
    ...skippedText(part),
  ].join('\n\n');

const serverSetting = ({ delayMs, workers, commandSeconds }: ServerPart): string =>
  `${delayMs} ms latency, ${workers} concurrent ${commandSeconds} s commands`;

export const serverText = (part: ServerPart & Where): string => {
  const xargs = part.rows.find(({ runBy }) => runBy === '`xargs`');
  const cellsOf = (cost: ServerCost, beside: ServerCost | undefined): string[] => [
    figure(cost.perSecond),
    beside === undefined ? '' : (cost.perSecond / beside.perSecond).toFixed(2),
    figure(cost.seconds),
    cost.waits.toFixed(1),
    cost.blocking?.toFixed(1) ?? '',
  ];
  const rows = (['file', 'from'] as const).flatMap((step) =>
    part.rows.map((row) => [
      step === 'file' ? 'writes a file' : 'copies it (`--from`)',
      row.runBy,
      ...cellsOf(row[step], xargs?.[step]),
    ]),
  );
  const headings = [
    'command',
    'tool',
    'items/s',
    '× `xargs`',
    'total time: s',
    'waits',
    'main-thread waits',
  ];
  return [
    `${whereText(part)} Each row is one run of ${part.items} items (${serverSetting(part)}).`,
    ...(rows.length === 0 ? [] : [table(headings, rows)]),
    ...skippedText(part),
  ].join('\n\n');
};

export const readersText = (part: ReadersPart & Where): string => {
  const secondsOf = new Map(part.rows.map(({ command, seconds }) => [command, seconds]));
  const rows = part.rows.map(({ command, peer, seconds, waits }) => [
    `\`${command}\``,
    figure(seconds),
    command === peer ? '' : `${(seconds / (secondsOf.get(peer) ?? NaN)).toFixed(2)} × \`${peer}\``,
    (waits / part.items).toFixed(1),
  ]);
  return [
    `${whereText(part)} Each row is one run on ${part.items} items (${part.delayMs} ms latency).`,
    ...(rows.length === 0 ? [] : [table(['command', 'time: s', 'relative time', 'waits'], rows)]),
    ...skippedText(part),
  ].join('\n\n');
};

export const unchangedText = (part: UnchangedPart & Where): string => {
  const rows = part.rows.map(({ name, processorSeconds, megabytes, writtenKilobytes }) => [
    name,
    ...[processorSeconds, megabytes, writtenKilobytes].map(figure),
  ]);
  const headings = [`${sizeOf(part.items)} completed items`, 'CPU s', 'MB', 'kB written'];
  const tables = rows.length === 0 ? [] : [table(headings, rows)];
  return [whereText(part), ...tables, ...skippedText(part)].join('\n\n');
};

export const idleText = (part: IdlePart & Where): string =>
  [
    whereText(part),
    ...(part.rows.length === 0
      ? []
      : [
          table(
            ['measurement', 'cost'],
            part.rows.map((row) => [row.name, `${figure(row.value)} ${row.unit}`]),
          ),
        ]),
    ...skippedText(part),
  ].join('\n\n');

export const busyText = (part: BusyPart & Where): string => {
  const rows = part.rows.map(({ name, busyPercent, pauseSeconds }) => [
    name,
    `${figure(busyPercent)} %`,
    `${figure(pauseSeconds)} s`,
  ]);
  const headings = ['job', 'utilization of live workers', 'longest gap between starts'];
  const tables = rows.length === 0 ? [] : [table(headings, rows)];
  return [whereText(part), ...tables, ...skippedText(part)].join('\n\n');
};

export const iterateText = (part: IteratePart & Where): string => {
  const rows = part.rows.map(({ bytes, members, storedMs, unstoredMs, barrierMs, writeMs }) => [
    bytes < 1e6 ? `${bytes / 1e3} kB` : `${bytes / 1e6} MB`,
    `${members}`,
    ...[storedMs, unstoredMs, writeMs, storedMs / (barrierMs + writeMs)].map(figure),
  ]);
  const head = ['state', 'members', 'round: ms', 'not stored: ms', 'write: ms'];
  return [whereText(part), table([...head, 'round ÷ (barrier + write)'], rows)].join('\n\n');
};

export const mpiText = (part: MpiPart & Where): string => {
  const rows = part.rows.map(({ name, openMpi, oneMaster, twoMasters }) => [
    name,
    figure(openMpi),
    ...[oneMaster, twoMasters].flatMap((ms) => [figure(ms), figure(ms / openMpi)]),
  ]);
  const ours = ['one master', 'two masters'].flatMap((name) => [`${name}: ms`, '× Open MPI']);
  const tables = rows.length === 0 ? [] : [table(['4 ranks', 'Open MPI: ms', ...ours], rows)];
  if (part.memory !== undefined) {
    const head = [
      'peak memory: MB',
      'one master: receiver',
      'master',
      'two masters: receiver',
      'master',
      'agent',
    ];
    const peaks = part.memory.map(({ name, oneMaster: one, twoMasters: two }) => [
      name,
      ...[one.receiver, one.master, two.receiver, two.master, two.agent].map(figure),
    ]);
    tables.push(table(head, peaks));
  }
  return [whereText(part), ...tables, ...skippedText(part)].join('\n\n');
};

export const pythonText = (part: PythonPart & Where): string => {
  const dask = part.rows.find(({ runBy }) => runBy.startsWith('Dask'));
  const rows = part.rows.map((row) => [
    row.runBy,
    ...(['emptyPerSecond', 'slowPerSecond'] as const).flatMap((key) => [
      figure(row[key]),
      dask === undefined ? '' : (row[key] / dask[key]).toFixed(2),
    ]),
    `${figure(row.startSeconds)} s`,
  ]);
  const rates = [`${part.emptyCalls} empty calls`, `${part.slowCalls} calls of 100 ms`];
  const headings = rates.flatMap((name) => [`${name}: calls/s`, '× Dask']);
  const figures = table(['tool', ...headings, 'first result'], rows);
  return [whereText(part), figures, ...skippedText(part)].join('\n\n');
};

export const largeText = (part: LargePart & Where): string => {
  const { jobs } = part;
  const headings = jobs.flatMap(({ items }) => [`${sizeOf(items)} items: CPU s`, 'MB']);
  const rows = (jobs[0]?.costs ?? []).map(({ name }, at) => [
    name,
    ...jobs
      .flatMap(({ costs }) => costs[at] ?? [])
      .flatMap((cost) => [figure(cost.processorSeconds), cost.megabytes.toFixed(0)]),
  ]);
  const firstRows = (jobs.at(-1)?.costs ?? []).flatMap(({ name, firstRowSeconds }) =>
    firstRowSeconds === undefined ? [] : [`${name}: ${figure(firstRowSeconds)} s`],
  );
  return [
    whereText(part),
    ...(rows.length === 0 ? [] : [table(['command', ...headings], rows)]),
    ...(firstRows.length === 0
      ? []
      : [`Time to first row for the largest job. ${firstRows.join('; ')}.`]),
    ...skippedText(part),
  ].join('\n\n');
};

export const pipelineText = (part: PipelinePart & Where): string =>
  [
    whereText(part),
    table(
      ['tool', 'samples', 'first run: s', 'CPU s', 'unchanged run: s', 'CPU s'],
      part.rows.map(({ runBy, samples, first, unchanged }) => [
        runBy,
        `${samples}`,
        ...[first, unchanged].flatMap((run) => [run.seconds, run.processorSeconds].map(figure)),
      ]),
    ),
    ...skippedText(part),
  ].join('\n\n');

const memberCostTable = ({ rows }: GroupPart): string =>
  table(
    ['members', ...['CPU ms per barrier', 'threads', 'MB'].flatMap((name) => [name, 'on root'])],
    rows.map(({ members, costs }) => [
      `${members}`,
      ...(['barrierProcessorMs', 'threads', 'megabytes'] as const).flatMap((key) =>
        [costs.other[key], costs.root[key]].map(figure),
      ),
    ]),
  );

export const groupText = (part: GroupPart & Where): string => {
  const operations = [
    ['barrierMs', 'barrier'],
    ['allreduceMs', 'allreduce'],
    ['callMs', 'call'],
    ['messageMs', `message (burst of ${part.messages})`],
    ['arrayMs', `allreduce of ${part.arrayBytes / 1e6} MB`],
    ['broadcastMs', `broadcast of ${part.bytes / 1e6} MB`],
  ] as const;
  const rows = operations.flatMap(([key, name]) =>
    part.rows.map(({ members, flockstep, bare, mpi }) => {
      const beside = (ms: number | undefined): string[] =>
        ms === undefined ? ['', ''] : [figure(ms), figure(flockstep[key] / ms)];
      return [
        name,
        `${members}`,
        figure(flockstep[key]),
        ...beside(bare[key]),
        ...beside(mpi?.[key]),
      ];
    }),
  );
  const others = ['bare files', 'Open MPI'].flatMap((name) => [`${name}: ms`, `× ${name}`]);
  const memory = (role: 'sender' | 'receiver'): string =>
    figure(Math.max(...part.rows.map((row) => row.memory[role])));
  return [
    `${whereText(part)} Each time is the mean of ${part.rounds} operations (broadcasts: ${part.broadcasts}), ` +
      `${part.runs === 1 ? 'from one run' : `and the median of ${part.runs} runs`}.`,
    table(['operation', 'members', 'flockstep: ms', ...others], rows),
    `A broadcast raises peak memory by ${memory('sender')} × the payload size on the sender ` +
      `and ${memory('receiver')} × on each receiver.`,
    'Resource usage per member, with root shown separately:',
    memberCostTable(part),
    ...skippedText(part),
  ].join('\n\n');
};

const PHASES = [
  ['allreduce', 'one two-member `allreduce`'],
  ['call', 'one call from rank 1 to rank 0'],
  ['waiting', 'one second with rank 1 waiting at a barrier'],
  ['idle', 'one idle second'],
] as const;

export const operationsText = (part: OperationsPart & Where): string => {
  const rows = PHASES.map(([phase, name]) => {
    const counts = part.members.map((member) => member[phase]);
    const totals = counts.map(({ requests }) => Object.values(requests).reduce((a, b) => a + b, 0));
    const ms = counts.at(-1)?.ms ?? null;
    const kilobytes = counts.reduce((sum, { bytes }) => sum + bytes, 0) / 1000;
    return [name, ...totals.map(figure), figure(kilobytes), ms === null ? '' : figure(ms)];
  });
  const headings = ['requests for', 'rank 0', 'rank 1', 'kB, both ranks', 'ms'];
  const tables = part.members.length === 0 ? [] : [table(headings, rows)];
  return [whereText(part), ...tables, ...skippedText(part)].join('\n\n');
};

export const renewalText = (part: RenewalPart & Where): string =>
  [
    `${whereText(part)} Renewals per job: ${part.renewals}, at ${part.intervalMs} ms intervals.`,
    table(
      [
        'masters',
        'renewal: ms',
        'lock attempts',
        'root: CPU ms',
        'other master: CPU ms',
        'broken lock to last exit: ms',
      ],
      part.rows.map((row) =>
        [
          row.masters,
          row.renewalMs,
          row.lockAttempts,
          row.rootProcessorMs,
          row.peerProcessorMs,
          row.stopMs,
        ].map(figure),
      ),
    ),
  ].join('\n\n');

export const performanceBlocks = ({
  items,
  files,
  server,
  readers,
  unchanged,
  space,
  idle,
  busy,
  python,
  resume,
  pipeline,
  open,
  done,
  group,
  iterate,
  mpi,
  operations,
  renewal,
}: BenchRecord): Record<string, string> => ({
  items: items === undefined ? 'Not measured.' : itemsText(items),
  files: files === undefined ? 'Not measured.' : idleText(files),
  server: server === undefined ? 'Not measured.' : serverText(server),
  readers: readers === undefined ? 'Not measured.' : readersText(readers),
  unchanged: unchanged === undefined ? 'Not measured.' : unchangedText(unchanged),
  space: space === undefined ? 'Not measured.' : idleText(space),
  idle: idle === undefined ? 'Not measured.' : idleText(idle),
  busy: busy === undefined ? 'Not measured.' : busyText(busy),
  python: python === undefined ? 'Not measured.' : pythonText(python),
  resume: resume === undefined ? 'Not measured.' : idleText(resume),
  pipeline: pipeline === undefined ? 'Not measured.' : pipelineText(pipeline),
  open: open === undefined ? 'Not measured.' : largeText(open),
  done: done === undefined ? 'Not measured.' : largeText(done),
  group: group === undefined ? 'Not measured.' : groupText(group),
  iterate: iterate === undefined ? 'Not measured.' : iterateText(iterate),
  mpi: mpi === undefined ? 'Not measured.' : mpiText(mpi),
  operations: operations === undefined ? 'Not measured.' : operationsText(operations),
  renewal: renewal === undefined ? 'Not measured.' : renewalText(renewal),
});

const BLOCK = /(<!-- generated:(\w+) -->).*?(<!-- end -->)/gs;

/** Replaces the marked blocks of a page that is otherwise written by hand. */
export const withBlocks = (page: string, blocks: Record<string, string>): string =>
  page.replace(BLOCK, (_, start: string, name: string, end: string) => {
    if (blocks[name] === undefined) throw new Error(`no generator for the block ${name}`);
    return `${start}\n\n${blocks[name]}\n\n${end}`;
  });

/**
 * The rows that the README shows: the configurations that run two commands at once. Each entry has
 * the row's name in the results, and its label in the README.
 */
const IN_README = [
  ['flockstep, 1 × 2', 'flockstep'],
  ['`parallel -j2`', 'GNU parallel'],
  ['`xargs -P2`', '`xargs`'],
] as const;

const localTable = (items: ItemsPart | undefined): string[] => {
  const found = IN_README.flatMap(([runBy, name]) =>
    (items?.rows ?? []).filter((row) => row.runBy === runBy).map((row) => ({ ...row, name })),
  );
  const rows = found.map(({ name, costs: [quickest, short], fewSeconds }) => [
    name,
    `${figure(quickest?.processorMs ?? null)} ms`,
    figure(short?.perSecond ?? null),
    `${figure(fewSeconds)} s`,
  ]);
  const headings = [
    '2 concurrent commands',
    `CPU time per ${COMMANDS[0].name}`,
    `${COMMANDS[1].name} commands per second`,
    `total time for ${FEW} items`,
  ];
  return rows.length === 0 ? [] : [table(headings, rows)];
};

const serverTable = (server: ServerPart | undefined): string[] => {
  if (server === undefined || server.rows.length === 0) return [];
  const headings = [
    `simulated file server (${serverSetting(server)})`,
    'step 1 (write a file): items/s',
    'step 2 (copy it): items/s',
  ];
  const rows = server.rows.map(({ runBy, file, from }) => [
    runBy,
    figure(file.perSecond),
    figure(from.perSecond),
  ]);
  return [table(headings, rows)];
};

export const readmeBlocks = ({ items, server }: BenchRecord): Record<string, string> => ({
  cost: [...localTable(items), ...serverTable(server)].join('\n\n') || 'Not measured.',
});
