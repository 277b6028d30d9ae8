/**
 * Reads each item's resource requirements ("needs") from the columns named by `--timeout` and the
 * `--*-per-item` flags.
 */
import { invariant } from '../../base/errors/assert.ts';
import {
  NO_RESOURCES,
  type ItemNeeds,
  type NeedColumn,
  type Needs,
} from '../../base/records/items/needs.ts';
import { orIncreasingList } from './value-lists.ts';
import {
  bareMemoryNotice,
  bytes,
  integer,
  orColumn,
  firstPlainValue,
  seconds,
  type ValueKind,
} from './values.ts';

/**
 * The longest time limit for an item: one week. It must stay below 24.8 days, the longest delay
 * that Node's timers support.
 */
export const ITEM_SECONDS_MAX = 604_800;

const DEVICE_FRACTION_MIN = 0.01;

/**
 * Parses a GPU count or fraction. Accepts "1.0", because pandas writes integers that way in a
 * column that also has fractions.
 */
const gpuAmount = (min: 0 | 1): ValueKind<number> => {
  const whole = integer('N', min, 64);
  return {
    placeholder: 'N',
    accepts: `${whole.accepts}, or a fraction such as 0.5 or 1/3`,
    range: `${whole.range}, or a fraction between ${DEVICE_FRACTION_MIN} and 1`,
    read: (value) => {
      const [text, numerator, denominator = 1] =
        /^(0?\.\d+|\d+(?=\/))(?:\/(\d+))?$/.exec(value) ?? [];
      const fraction = text === undefined ? 0 : Number(numerator) / Number(denominator);
      return fraction >= DEVICE_FRACTION_MIN && fraction < 1
        ? fraction
        : whole.read(value.replace(/\.0+$/, ''));
    },
  };
};

/** The accepted syntax for each flag's value, and for the cells of a column that the flag names. */
export const NEED_VALUES = {
  timeout: orColumn(
    orIncreasingList(seconds(0, ITEM_SECONDS_MAX), { example: '1h,4h', needsUnits: false }),
    orIncreasingList(seconds(0, ITEM_SECONDS_MAX), { example: '1h,4h', needsUnits: true }),
  ),
  'cpus-per-item': orColumn(integer('N', 1, 4096)),
  'memory-per-item': orColumn(orIncreasingList(bytes(), { example: '4G,16G', needsUnits: true })),
  'gpus-per-item': orColumn(gpuAmount(1), gpuAmount(0)),
};

/** The field of `Needs` that each flag sets. */
const NEED_FIELDS = {
  timeout: 'timeoutMs',
  'cpus-per-item': 'cpus',
  'memory-per-item': 'memoryBytes',
  'gpus-per-item': 'gpus',
} as const;

/**
 * The field of `Needs` that holds a list of increasing limits, such as `1h,4h`. An item that
 * exceeds one limit is retried with the next.
 */
const LIMIT_LIST_FIELDS = { timeout: 'timeoutSteps', 'memory-per-item': 'memorySteps' } as const;

export type NeedFlag = keyof typeof NEED_FIELDS;

const CELL_CHARACTERS_SHOWN = 80;

/**
 * Returns a function that reads an item's needs from its column values (`cells`). If a column is
 * missing or invalid, that function returns an error message in `refusal` instead.
 */
const needsReader =
  (columns: readonly { flag: NeedFlag; column: string }[]): ItemNeeds['of'] =>
  (cells) => {
    const needs: { -readonly [Key in keyof Needs]: Needs[Key] } = { ...NO_RESOURCES };
    for (const { flag, column } of columns) {
      const source = `--${flag} {${column}}`;
      const text = cells.find(({ name }) => name === column)?.value.trim();
      if (text === undefined) return { refusal: `${source}: there is no such column` };
      const kind = NEED_VALUES[flag].cell;
      invariant(
        kind !== undefined,
        'an option that accepts a {column} must have a parser for its values',
      );
      // An empty cell means one CPU, no reserved memory, no GPU or no time limit, depending on the
      // flag.
      const amount = text === '' ? Number(flag === 'cpus-per-item') : kind.read(text);
      if (amount === undefined) {
        const shown = JSON.stringify(text.slice(0, CELL_CHARACTERS_SHOWN));
        return { refusal: `${source}: ${shown} is not ${kind.accepts}` };
      }
      needs[NEED_FIELDS[flag]] = firstPlainValue(amount) ?? 0;
      if (typeof amount !== 'number' && (flag === 'timeout' || flag === 'memory-per-item'))
        needs[LIMIT_LIST_FIELDS[flag]] = amount;
    }
    return needs;
  };

/** Returns a function that gives a warning if an item's memory value appears to lack its unit. */
const noticeReader =
  (columns: readonly NeedColumn[]): NonNullable<ItemNeeds['noticeOf']> =>
  (cells) => {
    const column = columns.find(({ flag }) => flag === 'memory-per-item')?.column;
    const cell = cells.find(({ name }) => name === column);
    return cell ? bareMemoryNotice(`--memory-per-item {${cell.name}}`, cell.value) : null;
  };

export const needsOfColumns = (columns: readonly NeedColumn[]): ItemNeeds => ({
  of: needsReader(
    columns.flatMap(({ flag, column }) =>
      Object.hasOwn(NEED_FIELDS, flag) ? [{ flag: flag as NeedFlag, column }] : [],
    ),
  ),
  noticeOf: noticeReader(columns),
});
