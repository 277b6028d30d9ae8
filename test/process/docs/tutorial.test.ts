/** Runs the commands in the manual's introductory pages in a terminal, as a new user would. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { differencesOf, runConsolePage } from '../../support/console-page.ts';

for (const page of ['README.md', 'docs/how-to/install.md', 'docs/tutorial.md'])
  test(`the commands in ${page} print the documented output`, async (context) => {
    await runConsolePage(context, page);
  });

const block = (options: string, ...lines: string[]): string =>
  [`\`\`\`console ${options}`, ...lines, '```', ''].join('\n');

test('the documentation checker detects changed, missing, extra and reordered output lines', async (context) => {
  const command = String.raw`$ printf '2 done (0.1 s)\nend\n'`;
  const outputs = [
    ['2 done (12 s)', 'end'],
    ['3 done (0.1 s)', 'end'],
    ['2 done (0.1 s)'],
    ['2 done (0.1 s)', 'end', 'more'],
    ['end', '2 done (0.1 s)'],
    [],
  ];
  const differs: boolean[] = [];
  for (const lines of outputs)
    differs.push((await differencesOf(context, block('', command, ...lines))).length > 0);
  assert.deepEqual(differs, [false, true, true, true, true, true]);
});

test('the documentation checker detects a long-running command that prints the wrong output or exits early', async (context) => {
  const interrupted = (command: string, shown: string): Promise<string[]> =>
    differencesOf(context, block('running', command, shown) + block('', '^C', ''));
  const waits = `$ sh -c 'echo ready; read line'`;
  assert.deepEqual(await interrupted(waits, 'ready'), []);
  assert.match((await interrupted(waits, 'steady')).join(), /steady\n--- the command is running/);
  assert.match((await interrupted('$ true', 'ready')).join(), /the command has ended/);
});
