/**
 * The records of a job's rounds (runner/ledger/rules/rounds.ts). The root master writes them, and every
 * master reads them.
 */
import type { Clock } from '../../../base/ports/clock.ts';
import type { SharedDirectory } from '../../../base/ports/directory.ts';
import { sealRecord } from '../../../base/records/envelope.ts';
import { layout } from '../../../base/records/layout.ts';
import { ROUND, type Round } from '../../../base/records/record-kinds.ts';
import { continuesRound, jobRoundOf, type JobRound, type RoundRequest } from '../rules/rounds.ts';
import { withRetry } from '../../../base/async/retry-policy.ts';
import { readRecord } from '../../../base/async/record-reader.ts';
import { highestNumber } from '../../../base/records/segment.ts';
import { capabilityMark } from '../../../base/records/capabilities.ts';

type Ports = { readonly directory: SharedDirectory; readonly clock: Clock };

/** The highest round number, and whether a run with this request continues that round. */
const lastRound = async (
  ports: Ports,
  epoch: string,
  request: RoundRequest,
): Promise<{ last: number; isContinued: boolean }> => {
  const { directory } = ports;
  const names = (await withRetry(directory, () => directory.listFresh(layout.rounds(epoch)))) ?? [];
  const last = highestNumber(names, /^[1-9][0-9]{0,9}\.json$/);
  if (last === 0) return { last, isContinued: false };
  const record = await readRecord(ports, layout.round(epoch, last), ROUND);
  return { last, isContinued: continuesRound(record, request, names.includes(`${last}.ended`)) };
};

const readRounds = async (ports: Ports, epoch: string, last: number): Promise<Round[]> => {
  const rounds: Round[] = [];
  for (let number = 1; number <= last; number++)
    rounds.push(await readRecord(ports, layout.round(epoch, number), ROUND));
  return rounds;
};

/**
 * Continues or creates the round of a run, and returns its number. Only the root master calls this.
 */
export const openRound = async (
  ports: Ports,
  { epoch, incarnation }: Pick<Round, 'epoch' | 'incarnation'>,
  request: RoundRequest,
): Promise<number> => {
  const { directory } = ports;
  await directory.makeDirectory(layout.rounds(epoch));
  if (request.declared !== undefined)
    await directory.makeDirectory(capabilityMark('declared-paths'));
  for (;;) {
    const { last, isContinued } = await lastRound(ports, epoch, request);
    if (isContinued) return last;
    const round = last + 1;
    const record = { schema: ROUND.schema, epoch, round, ...request, incarnation };
    const { outcome } = await directory.createOnce(layout.round(epoch, round), sealRecord(record));
    if (outcome === 'created') return round;
  }
};

export const readRound = async (ports: Ports, epoch: string, round: number): Promise<JobRound> =>
  jobRoundOf(await readRounds(ports, epoch, round));

/** The round that `openRound` would open. Writes nothing. */
export const previewRound = async (
  ports: Ports,
  epoch: string,
  request: RoundRequest,
): Promise<JobRound> => {
  const { last, isContinued } = await lastRound(ports, epoch, request);
  const rounds = await readRounds(ports, epoch, last);
  return jobRoundOf(isContinued ? rounds : [...rounds, request]);
};

/**
 * Records that the round has no open items, so that a later run with the same `--rerun` begins a
 * new round.
 */
export const endRound = (ports: Ports, epoch: string, round: number): Promise<void> =>
  ports.directory.makeDirectory(layout.roundEnd(epoch, round));

const lastNumber = ({ directory }: Ports, epoch: string): number =>
  highestNumber(directory.listFresh(layout.rounds(epoch)) ?? [], /^[1-9][0-9]{0,9}\.json$/);

export const readAllRounds = (ports: Ports, epoch: string): Promise<Round[]> =>
  readRounds(ports, epoch, lastNumber(ports, epoch));

/** The command of the last round, as it is shown to people. */
export const lastCommand = async (ports: Ports, epoch: string): Promise<string> => {
  const last = lastNumber(ports, epoch);
  return last === 0 ? '' : (await readRecord(ports, layout.round(epoch, last), ROUND)).command;
};
