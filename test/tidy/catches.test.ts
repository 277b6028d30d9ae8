/**
 * Checks that every error handler inspects its error. Otherwise it would also swallow programming
 * errors.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { projectFiles, projectRoot } from './files.ts';

const BLIND = /\bcatch \{|\bcatch \(_|\.catch\(\s*(async )?\((_\w*(: \w+)?)?\)/g;

test('every catch handler inspects its error or uses base/errors/expected-failures.ts', () => {
  const sources = projectFiles().filter((path) => /^src\/.*\.ts$/.test(path));
  assert.ok(sources.length > 100, 'the sources are found');
  const found = sources.flatMap((path) => {
    const text = readFileSync(join(projectRoot, path), 'utf8');
    return [...text.matchAll(BLIND)].map(
      ({ index }) => `${path}:${text.slice(0, index).split('\n').length}`,
    );
  });
  assert.deepEqual(found, []);
});

test('the catch check detects handlers that ignore their error', () => {
  for (const text of ['} catch {', '} catch (_) {', 'a.catch(() => null)', 'a.catch(\n  () => 1)'])
    assert.equal(text.match(BLIND)?.length, 1, text);
  assert.equal('} catch (error) { a.catch(onFailure(null)); }'.match(BLIND), null);
});
