"""The rules for the states and programs of `iterate` that need no agent."""
import array
import collections
import dataclasses
import enum
import fractions
import io
import json
import linecache
import pickle
import random
import pathlib
import re
import sys
import threading
import tracemalloc
import types
import unittest
import unittest.mock

from flockstep import FlockstepError
from flockstep._member.pack import Parts
from flockstep._member.program import describe_program
from flockstep._member.states import decode_state, encode_state
from flockstep._member.unpack import unpack

Point = collections.namedtuple("Point", "x y")
Mode = enum.IntEnum("Mode", "FAST SLOW")


@dataclasses.dataclass
class Box:
    content: object


def stored(state):
    return b"".join(encode_state(state).packed())


def loaded(data):
    return decode_state(unpack(io.BytesIO(data), len(data)))


class Plain(unittest.TestCase):
    def test_a_state_keeps_its_classes(self):
        for value in [
            collections.Counter("aab"), collections.defaultdict(list), Point(1, 2), Mode.FAST, {1},
            {Mode.SLOW: 1}, {(1, 2): 3}, {1: 1, "1": 2}, {b"a": 1}, 1j, Box(b"x" * 2000),
            {"flockstep-pickle-v1": [b""]},
        ]:
            for state in value, {"inner": [value]}:
                self.assertEqual(repr(loaded(stored(state))), repr(state))
        self.assertEqual(loaded(stored(random.Random(1))).random(), random.Random(1).random())

    def test_one_object_in_two_places_stays_one(self):
        for shared in [], {}, bytearray(3), array.array("d", [1]):
            one, (other,) = loaded(stored([shared, (shared,)]))
            self.assertIs(one, other)

    def test_a_plain_state_is_no_pickle(self):
        pair = (1, "a")
        state = {"a": [pair, pair, None, 0.5], 2: bytearray(2)}
        self.assertEqual(stored(state), b"".join(Parts(state).packed()))

    def test_a_missing_class_is_named_and_is_no_damage(self):
        with self.assertRaisesRegex(FlockstepError, r"cannot be loaded.*Fox.*\[E_USAGE"):
            loaded(stored(Box(1)).replace(b"Box", b"Fox"))

    def test_a_state_without_a_pickle_is_refused_with_the_place(self):
        for part in threading.Lock(), lambda: 0, collections.defaultdict(lambda: 0, a=1):
            state = {"counts": collections.Counter(), "box": Box([0, part])}
            state["itself"] = state
            with self.assertRaises(FlockstepError) as raised:
                stored(state)
            self.assertIn("state['box'].content[1] cannot be pickled", raised.exception.text)


class WithNumpy(unittest.TestCase):
    def test_arrays_are_like_those_of_pickle(self):
        import numpy as np

        def traits(value):
            return type(value), repr(value), value.flags.fnc, value.flags.writeable

        grid = np.arange(600.0).reshape(20, 30)
        for value in [
            grid, grid.T, grid[::2], np.frombuffer(bytes(8)), np.float64(1), np.float32(1),
            np.array(["a"]), np.array([{}]), np.ma.array([1], mask=[1]), np.zeros(2, "i4,f4"),
            np.zeros(200, "M8[s]"), np.zeros((0, 2)), np.zeros(0, "U1"), np.array(1),
        ]:
            expected = traits(pickle.loads(pickle.dumps(value, 4)))
            self.assertEqual(traits(loaded(stored(value))), expected)
            self.assertEqual(traits(loaded(stored(Box(value))).content), expected)
        self.assertIs(*loaded(stored([grid, grid])))

    def test_transposed_axes_have_the_layout_that_pickle_gives(self):
        import numpy as np

        cube = np.arange(600.0).reshape(4, 10, 15)
        for value in cube.transpose(1, 0, 2), cube[:, ::2]:
            self.assertNotEqual(stored(value), b"".join(Parts(value).packed()))
            copy = loaded(stored(value))
            self.assertEqual(copy.strides, pickle.loads(pickle.dumps(value, 5)).strides)
            self.assertEqual(copy.tolist(), value.tolist())
            self.assertTrue(copy.flags.writeable)

    def test_a_large_array_in_a_pickled_state_is_not_copied(self):
        import numpy as np

        for order in "CF":
            state = Box(np.ones((1000, 1000), order=order))
            data = stored(state)
            tracemalloc.start()
            encode_state(state).packed()
            self.assertLess(tracemalloc.get_traced_memory()[1], 0.1 * len(data))
            loaded(data)
            self.assertLess(tracemalloc.get_traced_memory()[1], 1.1 * len(data))
            tracemalloc.stop()


PRELUDE = """
import argparse, collections, dataclasses, functools, logging, os, sys, threading, types
first = version = 0
"""
A = "a = <1|2>\n"
CLASS = "@dataclasses.dataclass\nclass C:\n rate: int = 0\n rank: int = 0\n"
METHODS = CLASS + " def f(self): return <1|2>\n def plot(self): return <1|2>\n"

# Each program runs twice: `<a|b>` is first a, then b. The list has all that must differ.
PROGRAMS = {
    "def step():\n <|'Text.'>\n print(1, None)": [],
    "def f():\n <'One.'|'Two.'>\n return 1\ndef step(): f()": [],
    "def step(): return <1|2>": ["step"],
    "def step(): return lambda: <1|2>": ["step"],
    "rate = other = <1|2>\ndef step(): return rate": ["`rate`"],
    "step = (lambda rate: lambda: rate)(<1|2>)": ["`rate`"],
    "step = functools.partial(lambda a, b: 0, <1|2>, b=<1|2>)": ["`a`", "`b`"],
    "def step(flag=<True|None>, rates=[<1|2>]): pass": ["step", "`flag`", "`rates`"],
    "def g(): return <1|2>\ndef f(): g(f)\ndef step(): f()": ["the function `g`"],
    "@functools.cache\ndef f(): return <1|2>\ndef step(): f()": ["the function `f`"],
    "loss = <min|max>\ndef step(): loss()": ["`loss`"],
    "a = argparse.Namespace(rate=<1|2>, rank=<1|2>)\ndef step(): return a.rate": ["`a.rate`"],
    "a = argparse.Namespace(rate=<1|2>)\ndef step(): print(vars(a))": ["`a.rate`"],
    "c = dict(a=<1|2>, b=<1|2>, d=0)\ndef step(): return c['a'], c.get('d')": ["`c['a']`"],
    "c = dict(a=1, b=<1|2>)\ndef step(): dict(c['a'], **c)": ["`c['b']`"],
    "c = dict(a=dict(b=1, d=<1|2>))\ndef step(): return c['a']['b']": [],
    "c = dict(<|a=1>)\ndef step(): return c.get('a')": ["the set of keys of `c`"],
    "c = dict(a=threading.Lock(), b=<1|2>)\nc['c'] = c\ndef step(): return c": ["`c['b']`"],
    CLASS + "c = C(<1|2>, <1|2>)\ndef step(): return c.rate": ["`c.rate`"],
    CLASS + " def f(self): return self.rate\nstep = C(<1|2>, <1|2>).f": ["`self.rate`"],
    CLASS + " def __call__(self): return self.rate\nstep = C(<1|2>, <1|2>)": ["`self.rate`"],
    METHODS + "first = C()\ndef step(state): state.f()": ["the function `C.f`"],
    "m = sys.modules['m'] = types.ModuleType('m')\nm.__file__ = 'm.py'\nm.a = m.b = <1|2>\n"
    "def step(): return m.a": ["`m.a`"],
    "os.environ['RATE'] = '<1|2>'\ndef step(): os.getenv('RATE')": ["`$RATE`"],
    "log, out = logging.getLogger('<a|b>'), sys.<stdout|stderr>\ndef step(): return log, out": [],
    CLASS + "first, step = C(<1|2>), print": ["first"],
    "first, step = <{0, 8}|{8, 0}>, print": [],
    "first, step = <dict|collections.Counter>(), print": ["first"],
    "version, step = argparse.Namespace(a=<1|2>), print": ["version"],
    "def version(): return <1|2>\nstep = print": ["version"],
    A + "def step(): print(f'{round(time.time() - a)}', file=sys.stderr)": [],
    A + "def step(s):\n b = time.time() - a\n c = b / 60\n if s % a == 0: log.info('%d', c)": [],
    A + "def f(b):\n def step(): print(b)\n return step\nstep = f(a)": [],
    A + "def f(b, c):\n print(b)\n return c\nstep = functools.partial(f, a, c=a)": ["`c`"],
    CLASS + "c = C(<1|2>, <1|2>)\ndef step():\n print(c.rank)\n return c.rate": ["`c.rate`"],
    CLASS + "c = C(<1|2>, <1|2>)\ndef step(): return getattr(c, 'rate', 0)": ["`c.rate`"],
    A + "def step(s): print(s.train(a))": ["`a`"],
    A + "def step(s): print(a and s.train())": ["`a`"],
    A + "def step(s): print(a, file=s)": ["`a`"],
    A + "def step(s):\n b = s.train(a)\n print(b)": ["`a`"],
    A + "def step(s):\n b = s[a]\n b += 1\n print(b)": ["`a`"],
    A + "def step(s):\n global b\n b = a\n print(b)": ["`a`"],
    A + "def step(s):\n if a: print(s)\n else: return s": ["`a`"],
}


def digests_of(program):
    main = types.ModuleType("__main__")
    with unittest.mock.patch.dict(sys.modules, __main__=main):
        linecache.cache["<test>"] = 0, None, [PRELUDE, program], "<test>"
        exec(compile(PRELUDE + program, "<test>", "exec"), vars(main))
        fields = describe_program(main.first, main.step, main.version)
    return {**fields["program"], **{each["name"]: each["digest"] for each in fields["used"]}}


class Programs(unittest.TestCase):
    def test_the_classes_and_fields_of_the_first_state_are_described(self):
        one, other = (describe_program(Point(0, y), print, 0)["firstParts"] for y in (1, 2))
        same = [part["name"] for part in one if part in other]
        self.assertEqual(same, ["the class `states.Point`", "`x`"])

    def test_a_digest_of_the_first_state_ignores_private_modules_but_no_content(self):
        def lasting(value):
            parts = describe_program(Box(value), print, 0)["firstParts"]
            return next(part["digest"] for part in parts if part["name"] == "=first")

        before = lasting(json.JSONDecoder)
        with unittest.mock.patch.object(json.JSONDecoder, "__module__", "json._moved"):
            self.assertEqual(lasting(json.JSONDecoder), before)
        texts = "1/2", "1/3"
        values = [*Mode, *texts, *map(pathlib.Path, texts), *map(fractions.Fraction, texts)]
        self.assertEqual(len(set(map(lasting, values))), len(values))

    def test_exactly_what_the_step_uses_is_compared(self):
        for text, expected in PROGRAMS.items():
            with self.subTest(text):
                texts = [re.sub(r"<(.*?)\|(.*?)>", choice, text) for choice in (r"\1", r"\2")]
                one, other = map(digests_of, texts)
                differing = [name for name in one if other.get(name, one[name]) != one[name]]
                self.assertEqual(differing, expected)
