/** Tests the expansion of `{rel}` and `--makes`, and which items may declare a given path. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { declaredPathsOf } from '../../../src/runner/template/declared-paths.ts';
import { commandExpander, type CommandValues } from '../../../src/runner/template/expansion.ts';
import { PathOwners } from '../../../src/host/inputs/paths/path-owners.ts';
import type { ScanEntry } from '../../../src/base/ports/inputs.ts';

const FILE = { path: '/in/x', id: 'id', out: '/stage/out' };

test('{rel} expands to the path relative to the input directory and never escapes that directory', () => {
  const relOf = (values: Partial<CommandValues>, inputPrefixes?: string[]): unknown =>
    commandExpander({ command: ['{rel}', '{rel.}'], inputPrefixes })({ ...FILE, ...values });
  const argv = ['v1.0/x.png', 'v1.0/x'];
  assert.deepEqual(relOf({ name: 'v1.0/x.png', origin: 'all/in/v1.0/x.png' }, []), { argv });
  assert.deepEqual(relOf({ name: 'data/b/v1.0/x.png' }, ['data/a/', 'data/b/']), { argv });
  assert.deepEqual(relOf({ name: 'data/b/v1.0/x.png', origin: 'b/v1.0/x.png' }), { argv });
  for (const name of ['/v1.0/x.png', './v1.0/x.png', '../a/../v1.0/x.png'])
    assert.deepEqual(relOf({ name }, []), { argv }, name);
  const parameters = [{ name: 'rel', value: 'column.txt' }];
  assert.deepEqual(relOf({ name: 'x', from: [], parameters }), { argv: ['column.txt', 'column'] });
});

test('a --makes path without a placeholder is shared by all items, and invalid --makes paths are rejected', () => {
  const shared = { ref: '/ref' };
  const of = (path: string, values: Partial<CommandValues> = {}): string | undefined => {
    const [declared] = declaredPathsOf({ makes: [path], shared }, '/here')({ ...FILE, ...values });
    return declared?.refusal ?? `${declared?.kind} ${declared?.path}`;
  };
  assert.equal(of('./runs/{/}/'), 'own runs/x');
  assert.equal(of('{}.gz', { path: '/here/in/x' }), 'own in/x.gz');
  assert.equal(of('{out}/f'), 'out /stage/out/f');
  assert.equal(of('all.log'), 'common all.log');
  assert.match(of('{sampel}.txt') ?? '', /\{sampel\} is not a placeholder/);
  assert.match(of('{}/f', { from: [] }) ?? '', /is removed after the command/);
  assert.match(of('{ref}/{/}') ?? '', /which is an input of every item/);
});

test('--watch rejects an input whose --makes path overlaps that of another input @mutants', async () => {
  const owners = new PathOwners({ makes: ['made/{rel.}', 'all.log'], inputPrefixes: [] }, true);
  async function* scan(): AsyncIterable<ScanEntry> {
    for (const name of ['a.png', 'a.png', 'a.gif', 'a/b.png', 'c/d.png', 'c.png', 'c/e.png'])
      yield { kind: 'input', input: { name, id: name, bytes: 0 } };
  }
  const refused: string[] = [];
  for await (const entry of owners.scan({ rank: 0, size: 1 }, scan))
    if (entry.kind === 'refused') refused.push(entry.name);
  assert.deepEqual(refused, ['a.gif', 'a/b.png', 'c.png']);
});
