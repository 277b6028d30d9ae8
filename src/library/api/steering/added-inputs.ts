/**
 * Finds the inputs of `add` on this host, as a run would. Files that may be inaccessible to the
 * masters are copied into the job.
 */
import { refuseUsage } from '../../../base/errors/errors.ts';
import type { FoundInput } from '../../../base/ports/inputs.ts';
import { silentLog, type Log } from '../../../base/ports/log.ts';
import { namesUsedBy, rejectAmbiguousColumns } from '../../../runner/template/column-names.ts';
import { isLocalFileSystem } from '../../../host/fs/mount/mount.ts';
import { restrictJobTo } from '../../../host/fs/private-job.ts';
import { RealCorpus } from '../../../host/inputs/corpus.ts';
import type { NewItem } from '../../../runner/ledger/rules/requests.ts';
import type { Selector } from '../../../runner/ledger/selection/selector.ts';
import { readSources, sourceCatalog } from '../../../runner/ledger/selection/source-catalog.ts';
import type { LedgerPorts } from '../../../runner/ledger/types.ts';
import {
  enteredJob,
  knownInputsLookup,
  newItemOf,
} from '../../../runner/scheduler/input-import.ts';
import { masterOptionsOf } from '../defaults.ts';
import { corpusOptions } from '../master.ts';
import type { HostOptions } from '../../options/host-options.ts';

/** The job to which the inputs are added. */
export interface TargetJob {
  readonly ports: LedgerPorts;
  readonly epoch: string;
  /** Text that contains the job's command, used to check which placeholders it has. */
  readonly command: string;
  /** All masters run on this host. */
  readonly isLocal: boolean;
  /** Null if the job has no ledger yet. */
  readonly selector: Selector | null;
}

export interface InputsToAdd {
  readonly items: readonly NewItem[];
  /** The number of inputs that were rejected. */
  readonly refused: number;
}

const openCorpus = async (
  { ports, epoch, command, isLocal }: TargetJob,
  host: HostOptions,
): Promise<RealCorpus> => {
  const options = await corpusOptions({ ...host, isLocal }, masterOptionsOf({ command: [] }));
  await restrictJobTo(options, options.storedSources ?? [], (text) => host.log?.info({}, text));
  return new RealCorpus({
    ...options,
    epoch,
    catalog: sourceCatalog(ports, { epoch, incarnation: ports.random.hex(16) }),
    needsDigest: command.includes('{id}'),
    isAddition: true,
    copiesUnshared: [options.input]
      .flat()
      .some((source) => source.kind === 'directory' && isLocalFileSystem(source.path)),
  });
};

/**
 * Rejects items that lack a column that the command uses, because its placeholder would be passed
 * to the command unexpanded.
 */
const checkColumns = (
  items: readonly NewItem[],
  columns: readonly string[],
  command: string,
): void => {
  const given = new Set(items[0]?.parameters?.map(({ name }) => name));
  rejectAmbiguousColumns(namesUsedBy({ command: [command] }), [...given]);
  const isUsed = (name: string): boolean =>
    ['', '/', '//', '.', '/.'].some((modifier) => command.includes(`{${name}${modifier}}`));
  const missing = columns.find((name) => !given.has(name) && isUsed(name));
  if (missing !== undefined && items.length > 0)
    refuseUsage(
      `the job's command uses the column ${JSON.stringify(missing)}, ` +
        'but the inputs to add have no such column',
    );
};

/**
 * Drops the input's position in the list given to `add`. Without a position, an added item is
 * queued after the job's existing items.
 */
const withoutPosition = ({ position: _, ...input }: FoundInput): FoundInput => input;

export const findInputs = async (
  target: TargetJob,
  host: HostOptions,
  notify: (text: string) => void,
): Promise<InputsToAdd> => {
  const { ports, epoch, command, selector } = target;
  const log: Log = {
    ...silentLog,
    info: (_, text) => notify(text),
    warn: (_, text) => notify(text),
  };
  const corpus = await openCorpus(target, { ...host, log });
  const tables = selector === null ? [] : (await readSources(ports, epoch)).tables;
  const known = selector === null ? {} : { known: knownInputsLookup(selector, selector.count) };
  const items: NewItem[] = [];
  let refused = 0;
  if (selector !== null) corpus.enterJob(enteredJob(selector));
  for await (const entry of corpus.scan({ rank: 0, size: 1, ...known })) {
    if (entry.kind === 'input') items.push(newItemOf(withoutPosition(entry.input)));
    if (entry.kind !== 'refused') continue;
    refused += 1;
    notify(`input refused: ${entry.name}: ${entry.text}`);
  }
  checkColumns(items, tables.flat(), command);
  return { items, refused };
};
