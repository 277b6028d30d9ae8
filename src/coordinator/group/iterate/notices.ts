/** Notices that explain which stored `iterate` computation is resumed, or why none is. */
import { printable } from '../../../base/strings/words.ts';
import { COMPARE_CODE_OFF } from '../program-changes.ts';
import {
  describeDifference,
  differingParts,
  STABLE_DIGEST_PREFIX,
  type Identity,
} from './identity.ts';
import { computationKey, type Iteration, type IterationProgram } from './records.ts';

const CHANGES_SHOWN_MAX = 3;

export const finishedNotice = (round: number): string =>
  `the computation already finished at round ${round}, so no more rounds will run; ` +
  'to recompute it, pass a new `version`';

export const resumedNotice = (round: number): string =>
  `the computation resumes from the stored state of round ${round}`;

/**
 * The names and digests of the fields of the program's first state, or undefined if the program did
 * not supply them.
 */
const firstStateFields = ({ caller }: Identity): NonNullable<Identity['caller']>['firstParts'] => {
  const fields = caller?.firstParts?.filter(({ name }) => !name.startsWith(STABLE_DIGEST_PREFIX));
  return fields?.length === 0 && caller?.firstParts?.length !== 0 ? undefined : fields;
};

/**
 * Describes how the first state has changed, for example " (`best` is new)". Returns '' unless the
 * fields of the first state are known for both the current and the stored program.
 */
const describeFirstStateChanges = (own: Identity, stored: Identity): string => {
  const [now, before] = [own, stored].map(firstStateFields);
  if (now === undefined || before === undefined) return '';
  const changes = [...new Set([...now, ...before].map(({ name }) => name))].flatMap((name) => {
    const [currentField, storedField] = [now, before].map((parts) =>
      parts.find((part) => part.name === name),
    );
    if (currentField === undefined) return `${name} was removed`;
    if (storedField === undefined) return `${name} is new`;
    return currentField.digest === storedField.digest ? [] : `${name} differs`;
  });
  const more = changes.splice(CHANGES_SHOWN_MAX).length;
  if (more > 0) changes.push(`and ${more} more`);
  return changes.length === 0 ? '' : ` (${printable(changes.join(', '))})`;
};

/**
 * The notice for a computation that restarts because it matches none of `records`. Null if no
 * notice is needed.
 */
export const restartNotice = (own: Identity, records: readonly Iteration[]): string | null => {
  const withRounds = records.filter(({ state }) => state.round > 0);
  const edited = withRounds.find((record) => differingParts(own, record).join() === 'step');
  const closest = edited ?? withRounds[0] ?? records[0];
  if (closest === undefined) return null;
  const difference = describeDifference(own, closest);
  if (difference === null) return null;
  const parts = differingParts(own, closest);
  const notice =
    `the computation restarts from scratch because it has ${difference} ` +
    'than the stored computation' +
    (parts.includes('first') ? describeFirstStateChanges(own, closest) : '');
  const { round } = closest.state;
  const isEdit = parts.every((part) => part === 'first' || part === 'step');
  if (!isEdit || round === 0 || own.caller === undefined) return notice;
  const advice = parts.includes('first')
    ? 'restore the original first state, set the new values inside the step function, ' +
      `and pass ${COMPARE_CODE_OFF}`
    : `stop the program before it reaches that round again, and rerun it with ${COMPARE_CODE_OFF}`;
  return `${notice}. To resume from round ${round} instead, ${advice}`;
};

/** Says which computation is resumed if `compareCode: false` newly matches several of `records`. */
export const choiceNotice = (
  own: Identity,
  program: IterationProgram,
  records: readonly Iteration[],
): string | null => {
  const chosen = records.find(
    (record) => computationKey(record.program) === computationKey(program),
  );
  if (chosen === undefined || chosen.state.round === 0) return null;
  const rounds = records
    .filter((record) => record !== chosen && describeDifference(own, record) === null)
    .map(({ state }) => state.round);
  const longest = Math.max(0, ...rounds);
  const isOptionNew = own.caller?.compareCode === false && chosen.caller?.compareCode !== false;
  if (!isOptionNew || longest === 0) return null;
  const step = chosen.program.step === own.program.step ? 'the current' : 'an earlier';
  return (
    'this directory holds several computations with different step functions. ' +
    `Resuming from round ${chosen.state.round} of the one started with ${step} step ` +
    `function; to resume the one at round ${longest} instead, restore its step ` +
    `function and remove ${COMPARE_CODE_OFF}`
  );
};
