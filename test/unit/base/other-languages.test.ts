/**
 * Tests which expressions in braces are reported as unknown placeholders. Braces that belong to
 * another language in the command, such as Perl or awk, must not be reported.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { suspectPlaceholders } from '../../../src/runner/template/expansion.ts';

/** Checks the command both as given and inside a shell script. */
const expectUnknown = (command: readonly string[], expected: readonly string[]): void => {
  const script = `${command.slice(0, -1).join(' ')} '${command.at(-1)}'`;
  for (const words of [command, ['sh', '-c', script]])
    assert.deepEqual(suspectPlaceholders(words, ['sample']).unknown, expected, words.join(' '));
};

test('the braces of other languages are not mistaken for placeholders', () => {
  for (const command of [
    ['perl', '-ne', '$h{x}++; $r->{a}{b} = q{c}; s{d}{e}; END{print}'],
    ['awk', 'NR==1{next} /A{3}/{print s}'],
    ['sed', '-n', '/A/{p}'],
    ['jq', '-c', '{name} | map({size})'],
    ['python3', '-c', 'print(f"{x} {y}", "{0} {n}".format(1, n=2))'],
    ['Rscript', '-e', 'function(x){x}; if (a) {b} else {c}'],
    ['pdflatex', '\\documentclass[a4]{article}\\frac{a}{b}'],
    ['grep', '-E', 'A{3}[0-9]{4}'],
    ['curl', '-w', '%{http_code}'],
    ['git', 'log', '@{u}'],
    ['sed', 's/{{name}}/{}/'],
  ])
    expectUnknown(command, []);
});

test('an unknown placeholder is detected inside Perl, awk, Python and other embedded code', () => {
  for (const command of [
    ['perl', '-e', 'print "{x}"'],
    ['perl', '-e', 'print $h{{x}}'],
    ['awk', '$1 == "{x}"'],
    ['sed', 's/A/{x}/'],
    ['jq', '.name', '{x}'],
    ['python3', '-c', 'print(f"a", {x})'],
    ['pdflatex', '\\input{{x}}'],
    ['printf', 'a\\t{x}'],
    ['printf', 'a\\nrun{x}'],
    ['echo', '$prefix{x}'],
    ['echo', 'page#{x}'],
  ])
    expectUnknown(command, ['x']);
  expectUnknown(['grep', '-E', 'A', 'out.{2}'], ['2']);
  expectUnknown(['cat', '{comment[data file]}'], ['comment[data file]']);
});
