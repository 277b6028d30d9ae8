/**
 * Tests what affects the identity and the version of a Python value, varying one factor at a time.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { before, describe, it } from 'node:test';
import { missingCloudpickle, missingNumerics, PACKAGE_PATH, PYTHON } from '../../support/python.ts';

/** Runs each program as the main module, and prints the digests of its variable `f`. */
const DRIVER = `
import json, sys, types
from flockstep._inference.fingerprint import Fingerprint

def digests(program):
    main = sys.modules["__main__"] = types.ModuleType("__main__")
    exec(program, vars(main))
    fingerprint = Fingerprint()
    return {"identity": fingerprint.of(main.f).hex(), "version": fingerprint.version().hex()}

json.dump({program: digests(program) for program in json.load(sys.stdin)}, sys.stdout)
`;

const nested = (definition: string, argument = '0'): string =>
  `def make(n):\n  ${definition}\n  return g\nf = make(${argument})`;

/** Each program runs twice: `<a|b>` is first a, then b. */
const PROGRAMS = {
  'the identity': {
    'the name of a function': 'def <g|h>(): pass\nf = <g|h>',
    'the body of a lambda': 'f = lambda x: x <+|-> 1',
    'a captured variable': nested('def g(): return n', '<1|2>'),
    'a default of a nested function': nested('def g(x=<1|2>): return x'),
    'a keyword default of a nested function': nested('def g(*, x=<1|2>): return x'),
    'an attribute of a nested class': nested('class g: x = <1|2>'),
    'an argument of a partial': 'import functools\nf = functools.partial(max, <1|2>)',
    'a keyword of a partial': 'import functools\nf = functools.partial(int, base=<2|8>)',
    'the object of a method': 'class C:\n  def m(self): pass\nc = C()\nc.x = <1|2>\nf = c.m',
    'the type of a number': 'f = <1|1.0>',
    'the type of a sequence': 'f = <list|tuple>("ab")',
    'the boundary between two strings': 'f = <"ab", "c"|"a", "bc">',
    'the order of a dictionary': 'f = dict(<a=1, b=2|b=2, a=1>)',
    'an element of a deque': 'import collections\nf = collections.deque([<1|2>])',
  },
  'only the version': {
    'an operator': 'def f(x): return x <+|-> 1',
    'a constant': 'def f(): return "<a|b>"',
    'the name of an attribute': 'def f(x): return x.<real|imag>',
    'the name of a parameter': 'def f(<x|y>): pass',
    'a default argument': 'def f(x=<1|2>): return x',
    'a keyword default': 'def f(*, x=<1|2>): return x',
    'an attribute of a function': 'def f(): pass\nf.x = <1|2>',
    'a global that the function uses': 'N = <1|2>\ndef f(): return N',
    'a global that a nested function uses': 'N = <1|2>\ndef f(): return lambda: N',
    'a function that the function calls': 'def g(): return <1|2>\ndef f(): return g()',
    'a method': 'class f:\n  def m(self): return <1|2>',
    'a base class': 'class f(<list|dict>): pass',
  },
  nothing: {
    'a line number': '<|# comment\n>def f(): pass',
    'an unused global': 'N = <1|2>\ndef f(): pass',
    'the order of a set': 'f = set([<0, 8|8, 0>])',
  },
};

const NUMERIC_PROGRAMS = {
  'the identity': {
    'an element of an array': 'import numpy\nf = numpy.array([0, <1|2>])',
    'the shape of an array': 'import numpy\nf = numpy.zeros((<2, 3|3, 2>))',
    'the type of an array': 'import numpy\nf = numpy.zeros(2, "<i8|f8>")',
    'the seed of a generator': 'import numpy\nf = numpy.random.RandomState(<1|2>)',
    'an option of numba': 'import numba\n@numba.njit(fastmath=<True|False>)\ndef f(): pass',
  },
  'only the version': {
    'the body of a numba function': 'import numba\n@numba.njit\ndef f(): return <1|2>',
  },
  nothing: {
    'the random id of a numba function': 'import numba # <a|b>\n@numba.njit\ndef f(): pass',
    'the state of the global generator':
      'import numpy.random as r\nr.seed(<1|2>)\nf = r.mtrand._rand',
  },
};

const variantsOf = (program: string): string[] =>
  ['$1', '$2'].map((side) => program.replaceAll(/<(.*?)\|(.*?)>/gs, side));

const checkAll = (table: Record<keyof typeof PROGRAMS, Record<string, string>>): void => {
  let digests: Record<string, { identity: string; version: string }>;

  before(() => {
    const programs = Object.values(table).flatMap((group) => Object.values(group));
    const printed = execFileSync(PYTHON, ['-B', '-c', DRIVER], {
      input: JSON.stringify(programs.flatMap(variantsOf)),
      env: { ...process.env, PYTHONPATH: PACKAGE_PATH },
      encoding: 'utf8',
    });
    digests = JSON.parse(printed) as typeof digests;
  });

  const changedBy = (program: string): keyof typeof PROGRAMS => {
    const [first, second] = variantsOf(program).map((variant) => digests[variant]);
    assert.ok(first !== undefined && second !== undefined && first !== second);
    if (first.identity !== second.identity) return 'the identity';
    return first.version === second.version ? 'nothing' : 'only the version';
  };

  for (const [expected, group] of Object.entries(table))
    for (const [ingredient, program] of Object.entries(group))
      it(`in the fingerprint that detects changed Python calls, changing ${ingredient} affects ${expected}`, () =>
        assert.equal(changedBy(program), expected));
};

describe('fingerprints', { skip: missingCloudpickle }, () => checkAll(PROGRAMS));
describe('fingerprints of numeric objects', { skip: missingNumerics() }, () =>
  checkAll(NUMERIC_PROGRAMS),
);
