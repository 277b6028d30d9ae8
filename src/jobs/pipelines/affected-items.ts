/** Decides which results of a step are outdated because of the steps before it. */
import { silentLog } from '../../base/ports/log.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { findJob } from '../reader/open.ts';
import { visitCurrent } from '../reader/states/current-items.ts';
import { followLink, readStep, type StepRecord } from '../reader/step-record.ts';
import type { Named } from './earlier-results.ts';
import { changedShared, earlierStates, isOutdatedText, type NamedJob } from './earlier-states.ts';
import { valueIn } from './items.ts';
import { THIS_STEP, unreadLinks, unreadText } from './problems.ts';
import { allEntries, inputsAmong, StepScan } from './step-inputs.ts';
import { itemSourcesOf, stepOfRecord } from './step.ts';

interface StepRow extends Omit<Named, 'name'> {
  readonly name: string | null;
  readonly content: string;
}

/** The reason, or undefined if the result is not affected. */
export type WhyAffected = (row: StepRow) => string | undefined;

/** The outdated results of an earlier job. */
interface Outdated {
  readonly items: ReadonlyMap<string, Pick<Named, 'parameters'> & { readonly reason: string }>;
  /** Why the next runs may add or remove items, which can change any group. */
  readonly whyOtherItems: string | undefined;
}

interface Affected extends Pick<Outdated, 'whyOtherItems'> {
  readonly why: WhyAffected;
}

const outdatedIn = async (earlier: NamedJob): Promise<Outdated> => {
  const inherited = await affectedIn(earlier);
  const items = new Map<string, Pick<Named, 'parameters'> & { reason: string }>();
  const job = await findJob(earlier.directory);
  if (job?.hasLedger() !== true) return { items, whyOtherItems: inherited.whyOtherItems };
  const states = await earlierStates(earlier, job);
  await visitCurrent(job, ({ ending: { item, result } }) => {
    const { name = item, parameters = [], content = item } = result;
    const own = states.of(item);
    const reason =
      own?.state === 'outdated' || own?.state === 'lost'
        ? isOutdatedText(earlier.name, own.reason)
        : inherited.why({ name, parameters, content });
    if (reason !== undefined) items.set(name ?? item, { parameters, reason });
  });
  const [list] = states.lists;
  const ofList =
    list === undefined ? undefined : isOutdatedText(earlier.name, `${list} has changed`);
  return { items, whyOtherItems: ofList ?? inherited.whyOtherItems };
};

/** A step's item has the name of the earlier item, followed by any values of its own (product.ts). */
const byName =
  ({ items }: Outdated, { multiplies }: StepRecord): WhyAffected =>
  ({ name }) => {
    const words = multiplies === true ? (name ?? '').split(' ') : [name];
    return words.map((_, at) => items.get(words.slice(0, at + 1).join(' '))).find(Boolean)?.reason;
  };

const byGroup = ({ items, whyOtherItems }: Outdated, { groupBy }: StepRecord): WhyAffected => {
  const reasons = new Map(
    Array.from(items.values(), ({ parameters, reason }) => [valueIn(parameters, groupBy), reason]),
  );
  // An item without the column may belong to any group.
  return ({ parameters }) =>
    reasons.get(valueIn(parameters, groupBy)) ?? reasons.get(undefined) ?? whyOtherItems;
};

const forAll = ({ items, whyOtherItems }: Outdated): WhyAffected => {
  const [first] = items.values();
  return () => first?.reason ?? whyOtherItems;
};

/** The contents of the items that the step would select now. Its own values are not known here. */
const contentsNow = async (directory: RealDirectory, record: StepRecord): Promise<Set<string>> => {
  const scan = new StepScan(
    {
      directory: directory.root,
      step: stepOfRecord(directory, record),
      storage: null,
      job: null,
      log: silentLog,
      warn: () => undefined,
      share: { rank: 0, size: 1 },
      persist: (action) => action(),
    },
    {
      rows: async () => null,
      onValues: () => undefined,
      withKey: async (input) => input,
      findUsedColumns: async () => () => true,
    },
  );
  return new Set(inputsAmong(await allEntries(scan.entries(false))).map(({ id }) => id));
};

const affectedIn = async ({ name, directory }: NamedJob): Promise<Affected> => {
  const record = await readStep(directory);
  const [shared] = await changedShared(directory);
  const tests: WhyAffected[] = [() => shared && isOutdatedText(name, shared)];
  let whyOtherItems: string | undefined;
  if (record === null) return { why: () => undefined, whyOtherItems };
  const sources = itemSourcesOf(record);
  for (const link of record.from) {
    const earlier = followLink(directory, link);
    if (earlier === null) continue;
    const outdated = await outdatedIn({ name: link.name, directory: earlier });
    whyOtherItems ??= outdated.whyOtherItems;
    if (!sources.includes(link)) tests.push(forAll(outdated));
    else if (record.gathers) tests.push(byGroup(outdated, record));
    else
      tests.push(record.nameTemplate === undefined ? byName(outdated, record) : forAll(outdated));
  }
  const unread = await unreadLinks(directory, record);
  if (unread[0] !== undefined) {
    const reason = unreadText(name, unread[0]);
    const areSources = unread.every((link) => sources.includes(link));
    const present = areSources ? await contentsNow(directory, record) : null;
    tests.push(({ content }) => (present?.has(content) === true ? undefined : reason));
    whyOtherItems ??= reason;
  }
  return { why: (row) => tests.map((test) => test(row)).find(Boolean), whyOtherItems };
};

export const whyAffected = async (directory: RealDirectory): Promise<WhyAffected> =>
  (await affectedIn({ name: THIS_STEP, directory })).why;
