/**
 * Finds the code that observes a file and drops the error, so that unknown looks like absent. That
 * is right only for a hint, a cache, cleanup, or a fast path whose fallback reports the error.
 * Anything else must use host/fs/presence.ts.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { golden } from '../support/golden.ts';
import { projectFiles, projectRoot } from './files.ts';

const CALLS = [
  'l?stat|statfs|access|open|readdir|readlink|realpath',
  String.raw`read(?:File|Fresh|Head|WholeFile|RegularFile)|list(?:Fresh|Entr\w+)|\w+Stat(?:us)?`,
];
const OBSERVATION = String.raw`\b(?:${CALLS.join('|')})(?:Sync|Async)?\(`;
const DROPPED = new RegExp(
  String.raw`\bexistsSync\(|\bunlessFailing\([^;]*?${OBSERVATION}|${OBSERVATION}[^;]*?\bonFailure\(`,
  'g',
);

/** These examine the host or the batch system, and not the files of a job or its user. */
const ABOUT_THE_HOST =
  /^src\/(testing|host\/(process|doctor|loader|fs\/(hangs|mount))|jobs\/(site|batch\/systems))\//;

test('only the reviewed places take a failed observation of a file for an answer', (context) => {
  const places = projectFiles()
    .filter((path) => /^src\/.*\.ts$/.test(path) && !ABOUT_THE_HOST.test(path))
    .flatMap((path) => {
      const count = readFileSync(join(projectRoot, path), 'utf8').match(DROPPED)?.length;
      return count === undefined ? [] : `${path} ${count}`;
    });
  golden(context, places.toSorted().join('\n'));
});

test('the check detects each way to drop an error', () => {
  for (const text of [
    'existsSync(path)',
    'unlessFailing(() =>\n  statSync(path))',
    'readFile(path).then(parse, onFailure(null))',
  ])
    assert.equal(text.match(DROPPED)?.length, 1, text);
  assert.equal('readFile(path); unlink(path).catch(onFailure(null));'.match(DROPPED), null);
});
