/**
 * Implements `leases list` and `leases release`. This file selects and prints the leases;
 * runner/ledger/leases.ts releases them.
 *
 * Guarantees: nothing changes without --yes, and the report gives the reason for each lease that
 * could not be released.
 *
 * The job may be running, so the list can be out of date by the time it is printed.
 */
import { FlockstepError, refuseUsage } from '../../../base/errors/errors.ts';
import { openCoordinationDirectory, openCoordinationForReading } from '../../../host/fs/open.ts';
import { plural, printable } from '../../../base/strings/words.ts';
import { assertValid } from '../../../base/records/envelope.ts';
import { LEASES, type Leases } from '../../../base/records/generated/leases.ts';
import { layout } from '../../../base/records/layout.ts';
import {
  revokeLeases,
  type HeldLease,
  type RevocationOutcome,
} from '../../../runner/ledger/leases.ts';
import { PeerRegister, pollQuietly } from '../../../coordinator/members/peers.ts';
import { NO_REGISTER, type MemberLiveness } from '../../../jobs/reader/liveness.ts';
import { QueuedJob } from '../../../jobs/batch/queued-job.ts';
import { NO_MASTER_STARTED } from '../../../library/api/steering/queued.ts';
import { openJob, type JobLedger, type JobReader } from '../../../jobs/reader/open.ts';
import { findItems, ID_CHARACTERS_MIN } from '../../../jobs/reader/results/item-query.ts';
import { locateJobInOperands } from '../../../jobs/reader/locate.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { namedDirs } from '../job-dirs.ts';
import { printRecord } from '../../terminal/output.ts';
import { hasMasterExited } from '../../../coordinator/members/rules/register.ts';

/** The maximum number of leases in the JSON output. */
const LEASES_MAX = 100_000;
/** The maximum number of leases in the text output. */
const LEASES_SHOWN = 200;

type Lease = Leases['leases'][number];
type Holder = Pick<MemberLiveness, 'lifecycle' | 'alive'>;
/** Lease holders by incarnation, the unique ID under which a master joined the run. */
type Holders = ReadonlyMap<string, Holder>;

interface Request {
  readonly action: 'list' | 'release';
  readonly dir: string;
  readonly item: string | undefined;
  /** The rank given with --master. */
  readonly master: number | undefined;
  readonly isDry: boolean;
}

const parseLeasesRequest = (parsed: Parsed): Request => {
  const { operands, values } = parsed;
  const [action = '', ...words] = operands;
  if (action !== 'list' && action !== 'release')
    refuseUsage(
      `the first argument of leases must be "list" or "release", not ${JSON.stringify(action)}`,
    );
  const { master, all = false } = values;
  if (words.includes('')) refuseUsage('the item argument is empty');
  if (action === 'list' && (all || values.yes === true))
    refuseUsage('--all and --yes apply only to `leases release`');
  const { dirs, rest } = locateJobInOperands(words, namedDirs(parsed));
  const [item] = rest;
  const selectorCount = [item !== undefined, master !== undefined, all].filter(Boolean).length;
  if (action === 'release' && selectorCount !== 1)
    refuseUsage('`leases release` needs exactly one of these: an item, --master R or --all');
  return { action, dir: dirs.dir, item, master, isDry: values.yes !== true };
};

const selectLeases = (
  { view }: JobReader,
  ledger: JobLedger,
  request: Request,
): readonly HeldLease[] => {
  const { item, master } = request;
  let { held } = ledger;
  if (master !== undefined) {
    const member = view.members.find(({ rank }) => rank === master);
    if (member === undefined)
      refuseUsage(
        `there is no master ${master}: the run has ${plural(view.members.length, 'master')}, numbered from 0`,
      );
    held = held.filter(({ state }) => state.owner === member.incarnation);
  }
  if (item === undefined) return held;
  const quoted = JSON.stringify(printable(item));
  const found = findItems(ledger.states, item);
  const [firstMatch] = found;
  if (firstMatch === undefined)
    refuseUsage(
      `the job has no item ${quoted}. \`flockstep leases list\` shows the leased items; ` +
        `specify one by name or by at least ${ID_CHARACTERS_MIN} characters of its id`,
    );
  const keys = new Set(found.map((one) => one.item));
  held = held.filter((lease) => keys.has(lease.item));
  if (request.action === 'list') return held;
  const [first] = held;
  if (first === undefined)
    throw new FlockstepError(
      'E_RELEASE',
      `item ${quoted} has no lease to release: its state is "${firstMatch.state.phase}"`,
      { details: { remedy: 'Run `flockstep leases list` to see the current leases.' } },
    );
  if (held.length > 1)
    refuseUsage(
      `${plural(held.length, 'leased item')} match ${quoted}; ` +
        'specify one by its id, which `flockstep leases list` shows',
    );
  if (first.state.phase === 'committing')
    throw new FlockstepError(
      'E_RELEASE',
      `item ${quoted} has already finished, so its lease cannot be released`,
      {
        details: {
          remedy: 'No action is needed: a running master or the next run will save its result.',
        },
      },
    );
  return held;
};

/**
 * Reads each lease holder's last published state, such as "running", and whether that master is
 * still alive.
 */
const readHolders = async (job: JobReader, held: readonly HeldLease[]): Promise<Holders> => {
  const { directory, ports, view } = job;
  const found = new Map<string, Holder>();
  if (held.length === 0) return found;
  const { members } = await job.members();
  for (const [index, { incarnation }] of view.members.entries())
    found.set(incarnation, members[index] ?? NO_REGISTER);
  const names = directory.listFresh(layout.registers) ?? [];
  for (const { state } of held) {
    if (found.has(state.owner)) continue;
    const register = new PeerRegister(directory, ports.clock, state.owner);
    if (names.includes(`${state.owner}.json`)) pollQuietly(register);
    found.set(state.owner, { lifecycle: register.frame?.lifecycle ?? null, alive: false });
  }
  return found;
};

/**
 * Builds the output record of each lease. `outcomes` has the same order as `held`, and is empty for
 * `leases list`.
 */
const leasesOf = async (
  job: JobReader,
  held: readonly HeldLease[],
  outcomes: readonly (Lease['outcome'] | undefined)[],
): Promise<Lease[]> => {
  const holders = await readHolders(job, held);
  return held.map(({ item, state, since }, index) => {
    const member = job.view.members.find(({ incarnation }) => incarnation === state.owner);
    return {
      item,
      name: state.name === null ? null : printable(state.name).slice(0, 4096),
      token: state.grants,
      attempts: state.attempts,
      phase: state.phase === 'committing' ? 'committing' : 'leased',
      incarnation: state.owner,
      master:
        member === undefined
          ? null
          : { rank: member.rank, host: printable(member.host), pid: member.pid },
      lifecycle: holders.get(state.owner)?.lifecycle ?? null,
      alive: holders.get(state.owner)?.alive ?? false,
      expired: member === undefined,
      since,
      outcome: outcomes[index] ?? null,
    };
  });
};

/**
 * A recorded state of "running" does not prove that a master is alive, because a killed master
 * cannot update it.
 */
const livenessText = ({ lifecycle, alive }: Lease): string => {
  if (lifecycle === null) return 'no heartbeat found, possibly dead';
  return alive === true || hasMasterExited({ lifecycle }) ? lifecycle : 'no heartbeat';
};

const formatLease = (lease: Lease): string => {
  const { item, name, token, attempts, phase, master, incarnation, outcome } = lease;
  const holder =
    master === null
      ? `a master that is no longer in the run (id ${incarnation.slice(0, 8)})`
      : `master ${master.rank} (host ${master.host}, pid ${master.pid}, ${livenessText(lease)})`;
  const takeover =
    master === null && outcome === null ? '; the item will be taken over automatically' : '';
  const state =
    outcome === null
      ? `${phase === 'committing' ? 'result committed' : phase} by`
      : OUTCOME_TEXTS[outcome];
  return (
    `  ${item.slice(0, 12)} ${name ?? '(unnamed)'}: ${state} ${holder}, ` +
    `token ${token}, attempt ${attempts}${takeover}`
  );
};

const OUTCOME_TEXTS: Readonly<Record<NonNullable<Lease['outcome']>, string>> = {
  releasable: 'would be released with --yes. Leased by',
  released: 'released. It was leased by',
  decided: 'not released, because the item has already finished. It was leased by',
  moved: 'not released, because the lease had already ended. It was leased by',
};

const formatLeases = (record: Leases): string => {
  const { action, dryRun, leases, leasesCount, epoch } = record;
  const count = (outcome: Lease['outcome']): number =>
    leases.filter((lease) => lease.outcome === outcome).length;
  const job = `job ${epoch.slice(0, 12)}`;
  const head =
    action === 'list'
      ? `${plural(leasesCount, 'lease')} in ${job}`
      : dryRun
        ? `would release ${plural(count('releasable'), 'lease')} in ${job}; pass --yes to proceed`
        : `released ${count('released')} of ${plural(leasesCount, 'lease')} in ${job}`;
  const more = leasesCount - LEASES_SHOWN;
  const shown = leases.slice(0, LEASES_SHOWN).map(formatLease);
  return [`flockstep: ${head}`, ...shown, ...(more > 0 ? [`  and ${more} more`] : []), ''].join(
    '\n',
  );
};

/** The outcome that a dry run predicts. */
const predictedOutcome = ({ state }: HeldLease): Lease['outcome'] =>
  state.phase === 'committing' ? 'decided' : 'releasable';

const releaseLeases = async (
  job: JobReader,
  held: readonly HeldLease[],
): Promise<RevocationOutcome[]> => {
  const { shards } = await job.ledger();
  const wanted = held.map(({ item, state }) => ({ item, token: state.grants }));
  return revokeLeases({ epoch: job.view.epoch, shards }, job.ports, wanted);
};

export const leases = async (parsed: Parsed): Promise<number> => {
  const request = parseLeasesRequest(parsed);
  const { action, isDry, dir } = request;
  const isList = action === 'list';
  const reading = openCoordinationForReading(dir);
  const directory = isList || isDry ? reading : await openCoordinationDirectory(dir);
  if ((await QueuedJob.open(directory))?.job === null)
    throw new FlockstepError('E_UNANSWERED', `${NO_MASTER_STARTED}, so no item has a lease`);
  const job = await openJob(directory, 'leases');
  const held = selectLeases(job, await job.ledger(), request);
  const outcomes = isList
    ? []
    : isDry
      ? held.map(predictedOutcome)
      : await releaseLeases(job, held);
  // `list` fails if the specified item or master has no lease. `release` fails if any lease was not
  // released.
  const hasSucceeded = isList
    ? held.length > 0 || (request.item === undefined && request.master === undefined)
    : isDry || outcomes.every((outcome) => outcome === 'released');
  const record: Leases = {
    schema: 'flockstep-leases-v1',
    exitCode: hasSucceeded ? 0 : 1,
    action,
    dryRun: isList || isDry,
    epoch: job.view.epoch,
    view: job.view.view,
    leasesCount: held.length,
    leases: await leasesOf(job, held.slice(0, LEASES_MAX), outcomes),
  };
  assertValid(record, LEASES);
  return printRecord(record, parsed.values, formatLeases);
};
