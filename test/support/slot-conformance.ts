/**
 * Matches each row of the RPC slot conformance table with the tests that run it
 * (test/calls/slot-conformance.md). A row describes one required behaviour, and is tested at three
 * levels: on pure functions (`pure`), on a simulated directory (`folder`), and in separate
 * processes (`processes`).
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { titlesIn } from './test-titles.ts';

export interface Statement {
  readonly name: string;
  readonly source: string;
  readonly condition: string;
  readonly expected: string;
}

export const LEVELS = ['pure', 'folder', 'processes'] as const;
export type Level = (typeof LEVELS)[number];

/** The test of one row at one level. */
export interface ShownTest {
  readonly name: string;
  readonly level: string;
  /** The part of the row that the test covers, such as `requester`, or '' for the whole row. */
  readonly part: string;
  /** Why the row cannot run at this level, or null. */
  readonly skip: string | null;
}

const projectRoot = fileURLToPath(new URL('../../..', import.meta.url));
const VECTORS = join(projectRoot, 'test', 'vectors', 'slot-conformance.json');
const COMPILED = join(projectRoot, 'dist', 'test', 'calls');

export const readStatements = (): Statement[] =>
  JSON.parse(readFileSync(VECTORS, 'utf8')) as Statement[];

const sourceOf = (compiled: string): string =>
  `test/calls/${relative(COMPILED, compiled).replace(/\.js$/, '.ts')}`;

/** The compiled modules under test/calls whose source file still exists. */
const modulesIn = (folder: string): string[] =>
  existsSync(folder)
    ? readdirSync(folder)
        .filter((name) => name.endsWith('.js'))
        .map((name) => join(folder, name))
        .filter((path) => existsSync(join(projectRoot, sourceOf(path))))
        .toSorted()
    : [];

/**
 * Matches `NAME (level)`, with an optional part of the row before the level and an optional number
 * after it.
 */
const TITLE = /^([A-Z]{3}-[A-Z0-9-]+)(?: ([a-z][^()]*))? \(([a-z]+)\)(?: [0-9]+)?$/;

/** Finds all tests under test/calls that are named after a row. */
export const findShown = (): ShownTest[] => {
  const files = modulesIn(COMPILED).filter((path) => path.endsWith('.test.js'));
  return titlesIn(files).flatMap(({ title, skip }): ShownTest[] => {
    const [, name = '', part = '', level = ''] = TITLE.exec(title) ?? [];
    return name === '' ? [] : [{ name, level, part, skip }];
  });
};

/**
 * `memory` counts as the level `folder`: the requester's tests use in-memory I/O instead of a
 * simulated directory.
 */
const levelOf = ({ level }: ShownTest): string => (level === 'memory' ? 'folder' : level);

/** The levels at which a row has neither a test nor a reason to skip it. */
export const lackingLevels = (tests: readonly ShownTest[], name: string): Level[] =>
  LEVELS.filter(
    (level) =>
      !tests.some((test) => test.name === name && levelOf(test) === level && test.part === ''),
  );

/** Row names that appear in test titles but not in the table. */
export const foreignNames = (
  statements: readonly Statement[],
  tests: readonly ShownTest[],
): string[] => {
  const asked = new Set(statements.map(({ name }) => name));
  return [...new Set(tests.map(({ name }) => name))].filter((name) => !asked.has(name));
};
