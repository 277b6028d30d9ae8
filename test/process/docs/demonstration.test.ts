/**
 * Tests the README's two introductions to the coordinator: the demonstration and the example
 * program.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../support/fs.ts';
import { startProgram } from '../own-process.ts';
import { repository } from '../targets/support.ts';

const read = (path: string): string => readFileSync(join(repository, path), 'utf8');

const firstBlock = (page: string, language: string): string => {
  const block = new RegExp(`^\`\`\`${language}\n([^]*?)^\`\`\``, 'm').exec(read(page))?.[1];
  assert.ok(block !== undefined, `${page} has a block of ${language}`);
  return block;
};

/**
 * Masks the values that vary between runs. Digests are numbered in order of appearance, so the text
 * still shows which ones are equal.
 */
const withoutChance = (text: string): string => {
  const digests = [...new Set(text.match(/[0-9a-f]{8}…/g))];
  return text
    .replaceAll(/[0-9a-f]{8}…/g, (digest) => `<${digests.indexOf(digest)}>`)
    .replaceAll(/(?<=process |"sequence":)\d+/g, 'N');
};

test('the demonstration prints the documented output and leaves no files behind @mutants', async (context) => {
  const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };
  const program = join(repository, scripts['demo:coordinator']!.replace('node ', ''));
  const scratch = temporaryDirectory(context);
  const output = await startProgram(context, [program], scratch).ended;
  assert.equal(withoutChance(output), withoutChance(firstBlock('docs/demonstration.md', 'text')));
  assert.deepEqual(readdirSync(scratch), []);
});

test('three members of the program in the README compute pi', async (context) => {
  const scratch = temporaryDirectory(context);
  mkdirSync(join(scratch, 'node_modules'));
  symlinkSync(repository, join(scratch, 'node_modules/flockstep'));
  writeFileSync(join(scratch, 'pi.mjs'), firstBlock('README.md', 'ts'));
  const outputs = await Promise.all(
    Array.from({ length: 3 }, () => startProgram(context, ['pi.mjs', '3'], scratch).ended),
  );
  assert.equal(outputs.join(''), '3 members: 3.141593\n');
  assert.ok(read('README.md').includes('It prints `3 members: 3.141593`'));
});
