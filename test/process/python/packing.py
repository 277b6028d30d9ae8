"""The packed form of values and the loop over items, as functions. `Plain` runs without NumPy."""
import array
import collections
import concurrent.futures
import datetime
import enum
import hashlib
import io
import itertools
import os
import resource
import sys
import tempfile
import threading
import tracemalloc
import unittest
import zlib
from unittest import mock

from flockstep import FlockstepError
from flockstep._member.items import Items
from flockstep._member.pack import ELEMENTS, Parts
from flockstep._member.procedures import _stored
from flockstep._member.transfer import Transfer, value_of
from flockstep._member.unpack import unpack


def packed(value):
    return b"".join(Parts(value).packed())


def unpacked(data):
    return unpack(io.BytesIO(data), len(data))


def nested(depth):
    value = 1
    for _ in range(depth):
        value = [value]
    return value


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name
        self.transfer = Transfer(mock.Mock())
        self.transfer.prefix = f"{self.folder}/"

    def assert_raises(self, code, text, function, *arguments):
        with self.assertRaises(FlockstepError) as raised:
            function(*arguments)
        self.assertEqual(raised.exception.code, code)
        self.assertIn(text, raised.exception.text)


class Plain(Case):
    def setUp(self):
        super().setUp()
        sys.modules["numpy"] = None

    def test_a_value_arrives_with_its_classes(self):
        arrays = [array.array(code, [1, 2]) for code in "bBhHiIlLqQfd"]
        keys = {2: (b"a", {None: (), 0.5: -0.0}), True: 1.0, "text": 1, 2**70: 2}
        for value in [
            None, b"", bytearray(b"a"), array.array("d"), arrays, keys, ((1, (2,)),), nested(200),
            {"__proto__": b"\n", "2": "\ud800", "1": "\\ud800 \U0001F600"}, [2**53, -10**20],
            (float("nan"), {1: float("-inf")}), 2**53 + 1, {2**64: (-2**64,)}, 10**700,
        ]:
            self.assertEqual(repr(unpacked(packed(value))), repr(value))

    def test_a_subclass_is_refused_except_in_a_digest(self):
        point = collections.namedtuple("Point", "x y")(1, 2)
        one, text = enum.IntEnum("Number", "one").one, enum.Enum("Text", {"a": "b"}, type=str).a
        sent = [point, one, {one: 0}, text, collections.Counter("aa"), collections.OrderedDict()]
        for value in sent:
            self.assert_raises("E_USAGE", "value['a'][1] is a ", Parts, {"a": [0, value]})
        plain = [(1, 2), 1, {1: 0}, "b", {"a": 2}, {}]
        self.assertEqual(b"".join(Parts(sent, for_digest=True).packed()), packed(plain))

    def test_what_would_change_is_refused_with_its_place(self):
        for value in [
            {1}, datetime.date.min, 1j, 1 << 2**30,
            range(2), object(), {(1, 2): 0}, {float("inf"): 0}, {1: 0, "1": 0}, "\ud83d\ude00",
        ]:
            self.assert_raises("E_USAGE", "value['a'][1] is ", Parts, {"a": [0, value]})
        if hasattr(sys, "get_int_max_str_digits"):
            self.assert_raises("E_USAGE", "key that has too many digits", Parts, {10**5000: 0})
        self.assert_raises("E_USAGE", "value[0] is a set", Parts, [set()], "json")
        loop = []
        loop.append(loop)
        self.assert_raises("E_USAGE", "contains itself", Parts, loop)

    def test_a_state_has_only_numbers_that_the_agent_writes_again(self):
        kept = [2**53, 10**20, 1700000000123456800]
        self.assertEqual(repr(_stored(kept)), repr(kept))
        for value in [float("inf"), float("nan"), 2**53 + 1, 10**700, (1700000000123456800,)]:
            self.assert_raises("E_USAGE", "must be plain JSON", _stored, [value])

    def test_more_than_two_gibibytes_are_refused(self):
        quarter = bytes(2**29)
        Parts([quarter] * 3).packed()
        self.assert_raises("E_BUDGET", "2 GiB", lambda: Parts([quarter] * 4).packed())

    def test_too_much_text_is_refused_before_it_is_encoded(self):
        with mock.patch("json.dumps", side_effect=AssertionError):
            self.assert_raises("E_BUDGET", "2 GiB", Parts, ["x" * 2**20] * 2100)

    def test_the_wrapper_of_a_message_is_no_level_of_its_value(self):
        Parts(nested(200), "json")
        self.assert_raises("E_USAGE", "deeper than 200", Parts, nested(201), "json")

    def test_only_json_that_the_agent_leaves_alone_goes_inline(self):
        for value in [None, 1, 0.5, "x" * 32766, {"a": ["\U0001F600"]}, nested(24)]:
            self.assertEqual(self.transfer.fields("payload", value), {"payload": value})
        for value in [1.0, -0.0, (1,), nested(25), "\ud800", {"__proto__": 1}, {"2": 0, "1": 0}]:
            fields = self.transfer.fields("payload", value)
            self.assertEqual((fields["payload"], list(fields["packed"])), (None, ["base64"]))
            self.assertEqual(repr(value_of(None, fields["packed"])), repr(value))
        self.assertIn("packed", self.transfer.fields("payload", 1700000000123456800))
        self.assertEqual(self.transfer.fields("result", 5)["result"], {})
        self.assertIn("path", self.transfer.fields("payload", "x" * 32767)["packed"])
        shares = self.transfer.shares([bytes(9000), bytes(7000), 1, 2], 0, {})
        self.assertEqual(["path" in share["packed"] for share in shares[:2]], [True, False])

    def test_no_damaged_byte_gives_a_value(self):
        data = packed({1: (array.array("d", [1]), b"ab", bytearray(b"c"))})
        checksums = [{"crc32": zlib.crc32(data)}, {"sha256": hashlib.sha256(data).hexdigest()}]
        for checksum in checksums:
            self.assertEqual(packed(unpack(io.BytesIO(data), len(data), checksum)), data)
        damaged = [data + b"\0", *(data[:end] for end in range(len(data)))]
        for at, bit in itertools.product(range(len(data)), range(8)):
            damaged.append(data[:at] + bytes([data[at] ^ 1 << bit]) + data[at + 1:])
        for each, checksum in itertools.product(damaged, checksums):
            self.assert_raises("E_RECORD", "damaged", unpack, io.BytesIO(each), len(data), checksum)

    def test_a_missing_file_is_an_error_that_the_agent_hears_of(self):
        answer = {**self.transfer.fields("data", bytes(40000)), "receipt": 7}
        self.assertEqual(self.transfer.value(answer, "data"), bytes(40000))
        self.transfer.lines.say.assert_called_with(None, type="read", receipt=7, ok=True)
        os.remove(answer["packed"]["path"])
        self.assert_raises("E_RECORD", "cannot read", self.transfer.value, answer, "data")
        self.transfer.lines.say.assert_called_with(None, type="read", receipt=7, ok=False)

    def test_a_value_that_is_not_sent_leaves_no_file(self):
        self.assert_raises("E_USAGE", "a set", self.transfer.shares, [bytes(40000), set()], 0, {})
        limits = resource.getrlimit(resource.RLIMIT_FSIZE)
        self.addCleanup(resource.setrlimit, resource.RLIMIT_FSIZE, limits)
        resource.setrlimit(resource.RLIMIT_FSIZE, (39999, limits[1]))
        self.assert_raises("E_NO_SPACE", ".value", self.transfer.fields, "data", bytes(40000))
        self.assertEqual(os.listdir(self.folder), [])

    def test_only_a_loop_that_is_left_early_abandons_its_item(self):
        claimed = [mock.Mock() for _ in range(9)]
        items = Items(iter([*claimed, None]).__next__)
        next(items)
        next(iter(items))
        list(itertools.islice(items, 2))
        for item in items:
            if item is claimed[5]:
                break
        with self.assertRaises(ZeroDivisionError):
            for item in items:
                1 / 0
        self.assertEqual([item for item in items], claimed[7:])
        self.assertEqual([at for at, item in enumerate(claimed) if item._abandon.called], [5, 6])

    def test_threads_wait_in_one_iterator_at_once(self):
        together, taken = threading.Barrier(4), []

        def claim():
            together.wait(60)
            return None if len(taken) == 4 else mock.Mock()

        def work(items):
            for item in items:
                taken.append(item)

        for shared in [Items(claim), iter(Items(claim))]:
            taken.clear()
            with concurrent.futures.ThreadPoolExecutor(4) as threads:
                list(threads.map(work, [shared] * 4))
            self.assertEqual([item._abandon.called for item in taken], [False] * 4)


class WithNumpy(Case):
    def test_an_array_of_any_type_and_layout_arrives_writable(self):
        import numpy
        for dtype in ELEMENTS:
            cube = numpy.arange(24).reshape(2, 3, 4).astype(dtype)
            swapped = cube.astype(cube.dtype.newbyteorder(">"))
            for sent in [cube.T, cube[::-1, :, ::2], swapped, cube[:, :0], cube[1, 1, 1, ...]]:
                got = unpacked(packed(sent))
                self.assertIs(type(got), numpy.ndarray)
                self.assertEqual((got.dtype, got.shape), (cube.dtype, sent.shape))
                self.assertTrue((got == sent).all() and got.flags.writeable)
                self.assertEqual(memoryview(got).format, memoryview(cube).format)
            scalar = unpacked(packed(cube[1, 1, 1]))
            self.assertEqual(scalar, cube[1, 1, 1])
            self.assertIs(type(scalar), cube.dtype.type)

    def test_other_arrays_are_refused(self):
        import numpy
        for value in [
            numpy.array([None]), numpy.array(["a"]), numpy.zeros(1, "i4,f8"), numpy.ma.array([1]),
            numpy.zeros(1).view(numpy.recarray), numpy.zeros(1, "M8[s]"), numpy.datetime64(1, "s"),
        ]:
            self.assert_raises("E_USAGE", "value[0] is ", Parts, [value])
        self.assert_raises("E_BUDGET", "2 GiB", Parts, numpy.broadcast_to(1.0, (2**40,)))

    def test_without_numpy_one_dimension_arrives_as_an_array(self):
        import numpy
        simple = packed([numpy.arange(2, dtype="int16"), numpy.int64(3), numpy.bool_(True)])
        matrix = packed(numpy.eye(2))
        with mock.patch.dict(sys.modules, numpy=None):
            self.assertEqual(repr(unpacked(simple)), "[array('h', [0, 1]), 3, True]")
            self.assert_raises("E_USAGE", "install NumPy", unpacked, matrix)

    def test_an_own_value_is_a_copy_that_equals_its_file_and_does_not_need_it(self):
        import numpy
        matrix, data = numpy.arange(20_000.0).reshape(2, -1), bytearray(b"ab")
        value = {1: (matrix, matrix.T, numpy.zeros(0), numpy.int8(3)), "b": [b"", data, b"c"]}
        copies = {}
        file = self.transfer.fields("payload", value, copies=copies)["packed"]
        expected = packed(value)
        self.assertTrue(packed(value_of(None, file)) == expected)
        os.remove(file["path"])
        matrix[0, 0] = data[0] = 7
        with self.transfer.holding({"payloads": [None], "packed": [file]}, copies) as ([own], _):
            self.assertTrue(packed(own) == expected)

    def test_a_large_value_is_not_copied(self):
        import numpy
        size = 2**23
        for value in [numpy.ones(size // 8), bytes(size), bytearray(size)]:
            tracemalloc.start()
            fields = self.transfer.fields("payload", {"in": [value]})
            self.assertLess(tracemalloc.get_traced_memory()[1], size / 8)
            value_of(None, fields["packed"])
            self.assertAlmostEqual(tracemalloc.get_traced_memory()[1] / size, 1, delta=1 / 8)
            tracemalloc.stop()
