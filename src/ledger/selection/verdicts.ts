/**
 * Compares the versions that attempts have recorded with the present ones (rules/versions.ts).
 *
 * The versions are in the endings, which are long to read. So a master makes a mark before it stores
 * the first attempt with versions, and a job without the mark is not read.
 */
import { pacer } from '../../ports/pacer.ts';
import { withRetry } from '../../ports/retry-policy.ts';
import { layout } from '../../records/layout.ts';
import { upgradeRounds } from '../../records/legacy/rounds.ts';
import type { NamedFile } from '../../records/items/item.ts';
import type { Program } from '../../records/record-kinds.ts';
import { searchEnded, type FoundEnding } from '../ended-items.ts';
import type { ShardState } from '../rules/ledger.ts';
import type { RoundRequest } from '../rules/rounds.ts';
import {
  appearedSince,
  editedPrograms,
  editedSince,
  FileUses,
  hasVersions,
  isEdited,
  type Present,
  type Verdict,
} from '../rules/versions.ts';
import type { LedgerPorts } from '../types.ts';

type Ports = Pick<LedgerPorts, 'directory' | 'clock' | 'log'>;

export interface Comparison {
  /** All rounds of the job. The last one has the present command and programs. */
  readonly rounds: readonly RoundRequest[];
  readonly namedFile: Present['namedFile'];
  /** The programs after `--setup`. Default: those of the last round. */
  readonly programs?: readonly Program[] | undefined;
  /** For each shard, the last transaction whose endings count. Default: all that were read. */
  readonly until?: readonly number[];
}

/** Rows of a table often share a file, such as a reference. */
const FILES_REMEMBERED = 4096;

export const markVersions = async (
  { directory }: Pick<Ports, 'directory'>,
  epoch: string,
): Promise<void> => withRetry(directory, () => directory.makeDirectory(layout.versionsMark(epoch)));

export const isMarked = async ({ directory }: Ports, epoch: string): Promise<boolean> => {
  const folder = layout.rounds(epoch);
  const names = (await withRetry(directory, () => directory.listFresh(folder))) ?? [];
  return names.some((name) => `${folder}/${name}` === layout.versionsMark(epoch));
};

const remembering = (look: Present['namedFile']): Present['namedFile'] => {
  const known = new Map<string, NamedFile | null>();
  return (name) => {
    if (known.size === FILES_REMEMBERED) known.clear();
    if (!known.has(name)) known.set(name, look(name));
    return known.get(name) ?? null;
  };
};

/** Has only the items for which the round alone would decide wrongly, or name too few files. */
export const readVerdicts = async (
  ports: Ports,
  states: readonly ShardState[],
  { rounds: stored, namedFile, programs, until = states.map(({ number }) => number) }: Comparison,
): Promise<Map<string, Verdict>> => {
  const verdicts = new Map<string, Verdict>();
  const rounds = upgradeRounds(stored);
  const [first] = states;
  const last = rounds.at(-1);
  if (first === undefined || last === undefined || until.every((number) => number === 0))
    return verdicts;
  const present = {
    programs: programs ?? last.programs,
    namedFile: remembering(namedFile),
    uses: new FileUses(),
  };
  const isRebuilt = editedPrograms(last.programs, present.programs).length > 0;
  if (!isRebuilt && !(await isMarked(ports, first.epoch))) return verdicts;
  /** These wait until `uses` is complete. */
  const deferred: (() => void)[] = [];
  const judge = ({ ending: { item, token, result }, state }: FoundEnding): void => {
    const round = rounds[(state?.round ?? 0) - 1];
    present.uses.note(result, present, state?.phase === 'done' && round?.sha256 === last.sha256);
    if (state === null || round?.sha256 !== last.sha256) return;
    const decide = (): void => {
      const edited = editedSince(result, round.programs, present);
      const hasFailed =
        state.phase === 'failed' && state.cancelled !== true && result.exitStatus !== null;
      if (hasFailed) edited.push(...appearedSince(result, present));
      if (edited.length > 0 || isRebuilt || result.programs !== undefined)
        verdicts.set(item, { token, edited });
    };
    if (result.namedFiles?.some((file) => isEdited(file, present)) === true) deferred.push(decide);
    else decide();
  };
  const pace = pacer(ports.clock);
  for (const state of states)
    await withRetry(ports.directory, async () => {
      const all = searchEnded(ports.directory, state, {
        until: until[state.shard] ?? 0,
        checksAll: true,
        onDamage: ({ message }) => ports.log.warn({}, message),
      });
      for (const found of all) {
        if (isRebuilt || hasVersions(found.ending.result) || found.state?.phase === 'failed')
          judge(found);
        await pace();
      }
    });
  for (const decide of deferred) decide();
  return verdicts;
};
