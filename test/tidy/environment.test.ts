/**
 * Checks that docs/reference/environment.md lists the variables that the source sets for a user's
 * commands.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { projectFiles, projectRoot } from './files.ts';

const VARIABLE = /\b(?:FLOCKSTEP_|SYMCC_)[A-Z_]*[A-Z]\b/g;
/**
 * The variables in these paths are not set for items: they are options, belong to --notify, or are
 * for flockstep's own tools.
 */
const NOT_FOR_ITEMS =
  /^src\/((frontends|library\/options|display\/monitoring|host\/(loader|lock)|testing)\/|host\/process\/(thread-pool|rank-variables|preloads|shell-launcher)|coordinator\/group\/program-changes)/;

const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8');
const distinct = (names: readonly string[]): string[] => [...new Set(names)].toSorted();
const namesIn = (text: string): string[] => text.match(/\b[A-Z]+(?:_[A-Z]+)+\b/g) ?? [];

/** The variables in the first column of the table below a heading. */
const documented = (heading: string): string[] => {
  const section =
    read('docs/reference/environment.md').split(`## ${heading}\n`)[1]?.split('\n#')[0] ?? '';
  return distinct((section.match(/^\|[^|]*/gm) ?? []).flatMap(namesIn));
};

test('environment.md lists exactly the variables that are set for a command', () => {
  const own = projectFiles()
    .filter((path) => /^src\/.*\.ts$/.test(path) && !NOT_FOR_ITEMS.test(path))
    .flatMap((path) => read(path).match(VARIABLE) ?? []);
  const devices =
    /(?<=^const VISIBILITY_VARIABLES = \[)[^\]]*/m.exec(read('src/host/workers/devices.ts'))?.[0] ??
    '';
  assert.deepEqual(documented("A command's environment"), distinct([...own, ...namesIn(devices)]));
});

test('environment.md lists exactly the variables that are set for the --notify command', () => {
  const set = read('src/display/monitoring/notify.ts').match(/\bFLOCKSTEP_[A-Z_]+(?=:)/g) ?? [];
  assert.deepEqual(documented('The `--notify` command'), distinct(set));
});
