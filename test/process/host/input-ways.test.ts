/**
 * Tests that every build of a target receives its input in the same way as the executor: as a path,
 * on standard input, or both.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { makeCampaign, skip } from '../findings-helpers.ts';
import { tagIf } from '../../support/tags.ts';

/**
 * This program does nothing unless its input arrives exactly as the macros PATH and STDIN specify.
 */
const SOURCE = `
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

void leave(const char *child) {
  chdir(getenv("SYMCC_OUTPUT_DIR"));
  fputs(child, fopen(child, "w"));
}
void only_measured(void) { abort(); }
void only_sanitized(void) { free(malloc(1) + 1); }

int main(int count, char **words) {
  int piped = getchar();
  int named = count > 1 ? fgetc(fopen(words[1], "r")) : EOF;
  if ((piped != EOF) != STDIN || (named != EOF) != PATH) return 0;
  if (STDIN && PATH && piped != named) return 0;
  int first = PATH ? named : piped;
#if defined EXECUTOR
  if (first == 's' && (getenv("SYMCC_INPUT_FILE") == NULL) == STDIN) leave("Cxxx"), leave("Sxxx");
#elif defined SANITIZER
  if (first == 'S') only_sanitized();
#else
  if (first == 'C') only_measured();
  if (first == 'S') puts("a new edge");
#endif
}`;

const EXPLORE =
  'explore --input in --output out --workers 1 --hang-timeout 60 --coverage ./afl --sanitizer-build ./asan';

for (const { name, macros, words } of [
  { name: 'as a file path', macros: '-DPATH=1 -DSTDIN=0', words: '-- ./symcc {}' },
  { name: 'on standard input', macros: '-DPATH=0 -DSTDIN=1', words: '--stdin -- ./symcc' },
  { name: 'in both ways', macros: '-DPATH=1 -DSTDIN=1', words: '--stdin -- ./symcc {}' },
])
  test(
    `all target builds and the crash reproduction commands receive the input (by path, standard input or both) as configured: ${name}${tagIf(name === 'in both ways', '@gate')}`,
    { skip },
    async (t) => {
      const job = makeCampaign(t);
      writeFileSync(job.path('in/seed'), 'seed');
      job.compile('symcc', `clang ${macros} -DEXECUTOR`, SOURCE);
      job.compile('afl', `afl-clang-fast ${macros}`, SOURCE);
      job.compile('asan', `clang ${macros} -DSANITIZER -fsanitize=address`, SOURCE);
      await job.call(0, `${EXPLORE} ${words}`);
      const { bugs } = await job.findings('out --minimize --max-seconds 600');
      const found = bugs.map(({ type, bytes, command }) => [
        type,
        bytes,
        job.reproduce(command).status,
      ]);
      assert.deepEqual(
        found.toSorted((a, b) => String(a).localeCompare(String(b))),
        [
          ['bad-free', 1, 1],
          ['SIGABRT', 1, 134],
        ],
      );
    },
  );

test(
  'with --stdin, a sanitizer build reads standard input even if the coverage build is a libFuzzer harness',
  { skip },
  async (t) => {
    const job = makeCampaign(t);
    writeFileSync(job.path('in/seed'), 'S');
    job.compile(
      'afl',
      'afl-clang-fast -fsanitize=fuzzer',
      'int LLVMFuzzerTestOneInput() { return 0; }',
    );
    job.compile('asan', 'clang -DPATH=1 -DSTDIN=1 -DSANITIZER -fsanitize=address', SOURCE);
    await job.call(0, `${EXPLORE} --stdin -- true {}`);
    assert.equal((await job.findings('out')).bugs[0]?.type, 'bad-free');
  },
);

test('explore --stdin rejects a path derived from the input, such as {}.out', async (t) => {
  const { stderr } = await makeCampaign(t).call(2, `${EXPLORE} --stdin -- true -o {}.out`);
  assert.match(stderr, /'\{\}\.out' is not a usable path with --stdin/);
});
