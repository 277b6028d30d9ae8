/** `explain`: prints rows of the error table, as text or JSON. */
import { ERRORS, refuseUsage, type ErrorEntry } from '../../../base/errors/errors.ts';
import { closestWord } from '../../../base/strings/closest.ts';
import { wrap } from '../../../display/text/format.ts';
import { EXIT_STATUSES } from '../../terminal/exit-statuses.ts';
import { printData, printJson } from '../../terminal/output.ts';
import type { Parsed } from '../../../library/options/parse.ts';

interface Explanation extends ErrorEntry {
  readonly code: string;
}

const ROWS: readonly Explanation[] = Object.entries<ErrorEntry>(ERRORS).map(([code, entry]) => ({
  code,
  ...entry,
}));

/** The rows for one error code, or for all codes with one exit status. */
const select = (word: string | undefined): readonly Explanation[] => {
  if (word === undefined) return ROWS;
  const upper = word.toUpperCase();
  const code = upper.startsWith('E_') ? upper : `E_${upper}`;
  const rows = ROWS.filter((row) => row.code === code || String(row.exitCode) === word);
  if (rows.length > 0) return rows;
  if (EXIT_STATUSES.some((status) => String(status.code) === word)) return [];
  const nearest = closestWord(
    code,
    ROWS.map((row) => row.code),
  );
  const hint = nearest === null ? '' : ` (did you mean ${nearest}?)`;
  refuseUsage(`unknown error code ${JSON.stringify(word.slice(0, 40))}${hint}`);
};

export const explain = async ({ operands: [word], values }: Parsed): Promise<number> => {
  const rows = select(word);
  const status = EXIT_STATUSES.find(({ code }) => String(code) === word);
  if (values.json === true) {
    await printJson({ schema: 'flockstep-explain-v1', errors: rows });
    return 0;
  }
  const head = status === undefined ? [] : [`exit status ${status.code}: ${status.meaning}`, ''];
  const lines = rows.flatMap(({ code, exitCode, cause, remedy }) => [
    `${code} (exit status ${exitCode})`,
    ...wrap(cause, 90).map((line) => `  ${line}`),
    ...wrap(remedy, 90).map((line) => `  ${line}`),
    '',
  ]);
  await printData(`${[...head, ...lines].join('\n').trimEnd()}\n`);
  return 0;
};
