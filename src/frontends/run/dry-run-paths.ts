/** The part of `--dry-run` that gives the standing of each path. */
import {
  kindOf,
  namesWith,
  notComparedTexts,
  type Reason,
  type Standing,
} from '../../base/records/items/standing.ts';
import { fileWordsOf } from '../../base/template/file-words.ts';
import { namesFile } from '../../host/inputs/named-files.ts';
import { standingsOf } from '../../host/inputs/paths/standing.ts';
import { exactEnvironment } from '../../host/process/raw-bytes.ts';
import { programFiles } from '../../host/workers/command/programs.ts';
import { companionsOf } from '../../jobs/pipelines/shared/files.ts';
import type { RunPreview } from '../../library/api/preview.ts';
import type { Settings } from '../../library/options/settings.ts';

/** Covers the items that the dry run lists. */
export const standingsIn = async (
  { first, job }: RunPreview,
  { master, step }: Settings,
): Promise<Standing[]> => {
  const { command, workdir, shared = {} } = master;
  const place = { environment: exactEnvironment(), here: process.cwd() };
  const wordsOf = fileWordsOf(
    master,
    place,
    namesFile,
    Object.values(shared).flatMap(companionsOf),
  );
  const facts = { ...job?.recorded, programs: () => programFiles(command, undefined, workdir) };
  const all = await standingsOf([...first, ...(job?.listed ?? [])], wordsOf, facts);
  const given = (step?.shared ?? []).map(({ given: name }): Standing => ({
    name,
    reason: 'shared',
  }));
  const isProgram = ({ reason }: Standing): boolean => reason === 'program';
  return [
    ...all.filter(isProgram),
    ...given,
    ...all.filter((each) => !isProgram(each) && each.reason !== 'shared'),
  ];
};

/** The notices of a job name its paths in doubt, and its directories that are too large. */
export const pathLines = (
  all: readonly Standing[],
  { job }: RunPreview,
  shown: number,
): string[] => {
  const list = (names: readonly string[]): string =>
    names.slice(0, shown).join(', ') + (names.length > shown ? ' and more (see --verbose)' : '');
  const line = (title: string, isWanted: (reason: Reason) => boolean): string[] => {
    const names = namesWith(all, isWanted);
    return names.length === 0 ? [] : [`${title}: ${list(names)}`];
  };
  const unlisted = job?.doubts.unlisted ?? [];
  return [
    ...line(
      'compared',
      (reason) => kindOf(reason) === 'compared' && reason !== 'input' && reason !== 'absent',
    ),
    ...line('compared, and absent now', (reason) => reason === 'absent'),
    ...line('output', (reason) => kindOf(reason) === 'output'),
    ...notComparedTexts(
      all.filter(({ name }) => !unlisted.includes(name.slice(0, -1))),
      list,
    ),
  ];
};
