/**
 * Tests flockstep on rigs: real shared file systems, each with two clients, started on this
 * machine. Usage: `npm run test:rig [NAME…]`.
 *
 *   --list            list the rigs and their missing requirements
 *   --short           only a lock proof, one renewal and a small job
 *   --faults          also inject faults into running jobs
 *   --faults-only     only inject faults
 *   --fault FAULT     only this fault (partition, server-restart, …, or a plan's name); repeatable
 *   --failovers       only outages during long commands; defaults to FAILOVER_RIGS
 *   --latency         only time lock proofs and messages between the clients
 *   --calls           only compare durable calls with plain file appends
 *   --items           only small items: a tree of 31, and 300 independent ones
 *   --locks           only a job with each value of --lock; defaults to LOCK_RIGS
 *   --commands        only the commands that read or control a job, from the second client
 *   --save DIR        save the records in DIR (docs/evidence)
 *   --shell NAME      open a shell with the rig's two mounts in $A and $B
 *   --mount A --mount B   use two existing mounts instead of a rig
 *
 * Exits with status 0 if all checks passed, 1 if any failed, or 2 on a usage error. A rig that
 * lacks a program, a device or root privileges is reported as skipped, with the reason, and does
 * not count as passed.
 */
import { parseArgs } from 'node:util';
import { reasonToSkip, rigNamed, RIGS } from './catalogue.ts';
import { launchRig, type Depth } from './launch.ts';
import { FAILOVERS } from './outages/scenarios.ts';
import { examineMounts } from './own.ts';
import { saveRecord } from './records.ts';
import { FAULT_NAMES, type RigSpec } from './rig.ts';

const INTERRUPTED = 130;
const FAILOVER_RIGS = ['nfs4.2', 'nfs3'];
const LOCK_RIGS = [
  'moosefs',
  'nfs4.2',
  'moosefs-mfsnobsdlocks',
  'nfs3-nolock',
  'nfs3-local_lock',
  'bindfs-no-forwarding',
];

type ScenarioResult = 'passed' | 'FAILED' | 'skipped' | 'interrupted';

interface Options {
  readonly depths: readonly Depth[];
  readonly save: string | undefined;
  readonly only: readonly string[];
}

interface Start {
  readonly depth: Depth;
  readonly only: readonly string[];
}

/**
 * Splits the scenarios into separate launches of the rig. `disk-full` gets its own, because filling
 * the disk has lasting effects (trash, allocated chunks).
 */
const startsOf = ({ depths, only }: Options): Start[] =>
  depths.flatMap((depth): Start[] => {
    if (depth === 'failover')
      return Object.keys(FAILOVERS).map((name) => ({ depth, only: [name] }));
    if (depth !== 'faults' || only.length > 0) return [{ depth, only }];
    const others = FAULT_NAMES.filter((name) => name !== 'disk-full');
    return [others, ['disk-full']].map((names) => ({ depth, only: names }));
  });

const examine = async (
  spec: RigSpec,
  options: Options,
): Promise<{ verdict: ScenarioResult; text: string }> => {
  const reason = reasonToSkip(spec);
  if (reason !== false) return { verdict: 'skipped', text: reason };
  let verdict: ScenarioResult = 'passed';
  const hasJobs = spec.expected.kind !== 'refused';
  for (const { depth, only } of startsOf(options)) {
    if (depth !== 'full' && depth !== 'short' && depth !== 'locks' && !hasJobs) continue;
    console.error(`${spec.name}: ${depth}`);
    const { status, record } = await launchRig(spec.name, depth, only);
    if (status === INTERRUPTED) return { verdict: 'interrupted', text: '' };
    if (options.save !== undefined && record !== null) saveRecord(options.save, spec.name, record);
    if (status !== 0) verdict = 'FAILED';
    if (record?.failed !== undefined) return { verdict, text: record.failed };
  }
  return { verdict, text: spec.title };
};

const examineAll = async (specs: readonly RigSpec[], options: Options): Promise<number> => {
  const counts = { passed: 0, FAILED: 0, skipped: 0, interrupted: 0 };
  for (const spec of specs) {
    const { verdict, text } = await examine(spec, options);
    counts[verdict] += 1;
    console.log(`${verdict.padEnd(8)} ${spec.name.padEnd(24)} ${text.split('\n')[0]}`);
    if (verdict === 'interrupted') return INTERRUPTED;
  }
  console.log(`${counts.passed} passed, ${counts.FAILED} failed, ${counts.skipped} skipped`);
  return counts.FAILED === 0 ? 0 : 1;
};

const main = async (): Promise<number> => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      list: { type: 'boolean' },
      short: { type: 'boolean' },
      faults: { type: 'boolean' },
      'faults-only': { type: 'boolean' },
      fault: { type: 'string', multiple: true, default: [] },
      failovers: { type: 'boolean' },
      latency: { type: 'boolean' },
      calls: { type: 'boolean' },
      items: { type: 'boolean' },
      locks: { type: 'boolean' },
      commands: { type: 'boolean' },
      save: { type: 'string' },
      shell: { type: 'string' },
      mount: { type: 'string', multiple: true },
    },
  });
  if (values.mount !== undefined) {
    await examineMounts(values.mount, (text) => console.log(text));
    return 0;
  }
  const defaults =
    values.locks === true ? LOCK_RIGS : values.failovers === true ? FAILOVER_RIGS : [];
  const named = positionals.length === 0 ? defaults : positionals;
  const names = values.shell === undefined ? named : [values.shell];
  const unknown = names.find((name) => rigNamed(name) === undefined);
  if (unknown !== undefined) {
    console.error(`no rig ${unknown}; there are: ${RIGS.map(({ name }) => name).join(' ')}`);
    return 2;
  }
  if (values.shell !== undefined) return (await launchRig(values.shell, 'shell')).status;
  const specs = names.length === 0 ? RIGS : RIGS.filter(({ name }) => names.includes(name));
  if (values.list === true) {
    for (const spec of specs) {
      const reason = reasonToSkip(spec);
      const state = reason === false ? 'can be started' : `skipped: ${reason}`;
      console.log(`${spec.name.padEnd(24)} ${spec.title} (${state})`);
    }
    return 0;
  }
  const { save, fault: only } = values;
  const measured: Depth[] = (['latency', 'calls', 'items', 'locks', 'commands'] as const).filter(
    (depth) => values[depth] === true,
  );
  if (values.failovers === true) measured.push('failover');
  const isPart = values['faults-only'] === true || only.length > 0 || measured.length > 0;
  const before: Depth[] = isPart ? [] : [values.short === true ? 'short' : 'full'];
  const isFaults = values.faults === true || values['faults-only'] === true || only.length > 0;
  const faults: Depth[] = isFaults ? ['faults'] : [];
  return examineAll(specs, { depths: [...before, ...measured, ...faults], save, only });
};

try {
  process.exitCode = await main();
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
}
