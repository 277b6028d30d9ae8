/** Connects the scan and the input directories of a step to a master's input port. */
import { shellSyntaxWarner, suspectPlaceholders, type NamesFile } from '../command/expansion.ts';
import type { CommandSource } from '../command/template.ts';
import { openCoordinationForReading } from '../fs/open.ts';
import type { StepSource } from '../ports/inputs.ts';
import type { Log } from '../ports/log.ts';
import type { Parameters } from '../records/items/item.ts';
import { InputDirectories } from './input-directory.ts';
import type { ListPlace } from './lists.ts';
import { StepScan } from './step-inputs.ts';
import type { Step } from './step.ts';
import { valuesOf } from '../records/items/values.ts';

const valuesChecker = (
  source: CommandSource,
  log: Log,
  namesFile: NamesFile,
): ((parameters: Parameters) => void) => {
  const warnOfSyntax = shellSyntaxWarner(
    source,
    namesFile,
    (text, fields) => log.warn(fields, text),
    [],
  );
  let hasChecked = source.placeholder !== undefined;
  return (parameters) => {
    warnOfSyntax(parameters);
    if (hasChecked || valuesOf(parameters).length === 0) return;
    hasChecked = true;
    const { unknown } = suspectPlaceholders(
      source.command,
      parameters.map(({ name }) => name),
    );
    for (const word of unknown)
      log.warn({}, `no column is called ${word}: {${word}} stays as it is`);
  };
};

/** `dir` is the step's coordination directory, which need not exist yet. */
export const stepSource = (
  step: Step,
  dir: string,
  source: CommandSource,
  log: Log,
  namesFile: NamesFile,
): StepSource => {
  const onValues = valuesChecker(source, log, namesFile);
  const placeOf = (epoch: string): ListPlace => ({
    directory: openCoordinationForReading(dir),
    epoch,
  });
  const directories = new Map<string, InputDirectories>();
  return {
    scan: (share, job, epoch) =>
      new StepScan(
        { step, job, log, onValues, place: epoch === null ? null : placeOf(epoch) },
        share,
      ).entries(),
    layOut: (epoch, ...attempt) => {
      const known = directories.get(epoch) ?? new InputDirectories(step, placeOf(epoch));
      directories.set(epoch, known);
      return known.make(...attempt);
    },
  };
};
