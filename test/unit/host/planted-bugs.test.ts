/**
 * Tests crash grouping on targets with deliberately planted bugs. The crashes from each bug must
 * either form one group with the right source line, or come with a hint that tells the user how to
 * get a more precise report. The reports were recorded by support/planted-bugs-main.ts, with clang
 * 14, gcc 12, gdb 13, glibc 2.36 and Rust 1.95.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { BugTable } from '../../../src/runner/explore/rules/bug-table.ts';
import { STACK_OVERFLOW } from '../../../src/runner/findings/bugs.ts';
import { classifyCrash } from '../../../src/host/fuzzing/crashes/cause.ts';
import { reportText } from '../../../src/host/fuzzing/crashes/examine.ts';
import { hintOf, HINTS } from '../../../src/host/fuzzing/crashes/hints.ts';
import {
  BUILDS,
  nameOf,
  plantedIn,
  REPORTS,
  type PlantedBuild,
  type Recording,
} from '../../support/planted-bugs.ts';

const RECORDED = JSON.parse(gunzipSync(readFileSync(REPORTS)).toString()) as Record<
  string,
  Recording
>;

/**
 * The inputs for which the program itself prints the source location. They need no hint in any
 * build.
 */
const NAMED_BY_MESSAGE: Readonly<Record<string, string>> = {
  'checks.c': 'abcdef',
  'checks.cc': 'abcde',
  'memory.c': 'ij',
  'panics.rs': 'abcdeghij',
};

const findingsOf = (build: PlantedBuild) => {
  const { traits, crashes } = RECORDED[nameOf(build)] ?? assert.fail('not recorded');
  const table = new BugTable(new Map(), 'program');
  return Object.entries(crashes).map(([input, evidence]) => {
    const bug = table.find({ kind: 'crash', ...classifyCrash(evidence) }, 1);
    table.keep(bug, { bytes: 1, line: undefined }, 1);
    return { input, ...bug, hint: hintOf(bug, reportText(evidence), new Set(traits)) };
  });
};

for (const build of BUILDS.filter((each) => plantedIn(each).length > 0))
  test(nameOf(build), (context) => {
    const findings = findingsOf(build);
    // This is the build that the hints recommend.
    const isDebug = / -g/.test(build.command) && !/ -O(?!0)/.test(build.command);
    let hinted = 0;
    for (const { line, inputs } of plantedIn(build)) {
      const { input, bug, type, frames, hint } =
        findings.find((each) => each.input === inputs[0]) ?? assert.fail();
      if (hint !== undefined) {
        assert.ok(
          !isDebug && !NAMED_BY_MESSAGE[build.source]?.includes(input),
          `${input}: ${hint}`,
        );
        hinted += 1;
        continue;
      }
      assert.deepEqual(
        findings.filter((each) => each.bug === bug).map((each) => each.input),
        inputs,
      );
      const shown = type === STACK_OVERFLOW ? frames : frames.slice(0, 1);
      assert.ok(
        shown.some((frame) => frame.line === line && frame.file?.endsWith(build.source)),
        `${input}: ${JSON.stringify(frames)}`,
      );
    }
    context.diagnostic(`${plantedIn(build).length} bugs, ${hinted} with a hint`);
  });

test("a data race on AFL++'s coverage counters gets an explanatory hint", () => {
  const build = BUILDS.find(({ command }) => command.startsWith('afl-')) ?? assert.fail();
  assert.equal(findingsOf(build)[0]?.hint, HINTS.counters);
});
