"""Calls log with the levels and formats of their script."""
import logging
import pickle
import subprocess
import unittest

from flockstep._inference.logging_objects import ScriptFilter
from flockstep._runtime_command import find_command
from support import lines, python, run, write

SCRIPT = """
    import logging, sys, flockstep
    from support import note
    logging.addLevelName(25, "NOTE")
    layout = {"format": "{levelname} {message}", "style": "{"}
    logging.basicConfig(filename="run.log", level=sys.argv[1], **layout)
    logging.getLogger("noisy").setLevel(logging.ERROR)
    log = logging.getLogger("sweep")
    log.addHandler(logging.StreamHandler())
    log.handlers[0].setFormatter(logging.Formatter("sweep says %(message)s"))

    def work(n):
        note("ran", n)
        logging.debug("detail %d", n)
        logging.log(25, "root %d", n)
        logging.getLogger("noisy.part").warning("noise")
        log.info("epoch %d", n)

    with flockstep.Executor("job", 1, rerun="changed") as pool:
        pool.submit(work, 1).result()
        logging.disable(logging.INFO)
        pool.submit(work, 2).result()
"""

WARNING = """
    import logging, warnings, flockstep
    def fit(n):
        if n > 0:
            warnings.warn(f"model {n} did not converge")
            logging.warning("slow")
        return open("script.py").read(0), {n}
    with flockstep.Executor("job", 1) as pool:
        list(pool.map(fit, range(3)))
"""

OWN_SETUP = """
    import logging, flockstep, helper
    logging.basicConfig(level="INFO", format="%(request)s %(message)s")
    with flockstep.Executor("job", 1) as pool:
        pool.submit(helper.work, 1).result()
    with flockstep.Executor("other", 1, initializer=helper.start) as pool:
        pool.submit(helper.work, 2).result()
"""

HELPER = """
    import logging
    log = logging.getLogger("helper")
    log.addHandler(logging.StreamHandler())
    log.propagate = False
    def start(): logging.basicConfig(filename="worker.log", format="%(message)s")
    def work(n):
        log.info("helper %d", n)
        logging.info("root %d", n)
"""

FILTERED = """
    import logging, threading, time, warnings, flockstep
    def hide(record):
        record.msg, record.args = record.getMessage().replace("hunter2", "***"), ()
        return True
    class Loud(logging.Formatter):
        def format(self, record): return super().format(record).upper().split(": ")[-1]
    logging.Formatter.converter = time.gmtime
    handler = logging.StreamHandler()
    handler.setFormatter(Loud("%(asctime)s %(message)s", "%z"))
    handler.addFilter(hide)
    logging.basicConfig(handlers=[logging.FileHandler("run.log"), handler])
    logging.captureWarnings(True)
    logging.getLogger("locked").addFilter(lambda record, lock=threading.Lock(): hide(record))

    def work(n):
        logging.warning("word hunter%d", n)
        logging.getLogger("locked").warning("unfiltered")
        warnings.warn_explicit("careful", UserWarning, "nowhere", 1)

    with flockstep.Executor("job", 1) as pool:
        pool.submit(work, 2).result()
"""

SILENCED = """
    import logging, flockstep
    def work(n):
        logging.getLogger("quiet.part").critical("quiet")
        logging.getLogger("other").warning("other")

    with flockstep.Executor("job", 1) as pool:
        logging.getLogger("quiet").addHandler(logging.NullHandler())
        pool.submit(work, 1).result()
        logging.root.addHandler(logging.NullHandler())
        pool.submit(work, 2).result()
        logging.root.addHandler(logging.StreamHandler())
        pool.submit(work, 3).result()
"""


def logged(job: str, call: str) -> list[str]:
    words = [find_command(), "logs", job, call]
    ran = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    return [line for line in ran.stdout.splitlines() if line and line[0] not in "-{"]


class LogLines(unittest.TestCase):
    def test_lines_have_the_levels_and_formats_of_the_script_and_outdate_nothing(self) -> None:
        python(SCRIPT, "INFO")
        self.assertEqual(logged("job", "work(1)"), ["NOTE root 1", "sweep says epoch 1"])
        self.assertEqual(logged("job", "work(2)"), ["NOTE root 2"])
        self.assertEqual(lines("run.log"), [])
        self.assertEqual(python(SCRIPT, "DEBUG").stderr, "")
        self.assertEqual(lines("ran"), ["1", "2"])

    def test_the_script_reports_the_warnings_of_its_calls_in_one_line(self) -> None:
        (line,) = python(WARNING).stderr.splitlines()
        self.assertIn("2 calls wrote 4 warnings", line)
        advice = line.partition("run: flockstep")[2]
        shown = run("sh", "-c", f'"$0"{advice}', find_command()).stderr
        self.assertIn("model 2 did not converge", shown)
        self.assertEqual(python(WARNING).stderr, "")
        last = run(find_command(), "results", "job", "--columns", "last").stdout
        self.assertEqual(last.splitlines(), [f"('', {{{n}}})" for n in range(3)])

    def test_what_a_module_or_the_initializer_sets_up_stays_and_no_line_is_doubled(self) -> None:
        write("helper.py", HELPER)
        python(OWN_SETUP)
        self.assertEqual(logged("job", "work(1)"), ["helper 1", "INFO:root:root 1"])
        self.assertEqual(logged("other", "work(2)"), ["helper 2"])
        self.assertEqual(lines("worker.log"), ["root 2"])

    def test_filters_formatters_and_captured_warnings_reach_the_worker(self) -> None:
        self.assertIn("the workers drop all log records", python(FILTERED, TZ="JST-9").stderr)
        self.assertEqual(logged("job", "work(2)"), ["+0000 WORD ***", "CAREFUL"])

    def test_a_null_handler_silences_a_logger_that_reaches_no_other_handler(self) -> None:
        python(SILENCED)
        self.assertEqual(logged("job", "work(1)"), ["other"])
        self.assertNotIn("other", logged("job", "work(2)"))
        self.assertEqual(logged("job", "work(3)"), ["quiet", "other"])

    def test_filters_of_one_class_count_once_only_if_they_are_equal(self) -> None:
        owner = logging.Filterer()
        owner.addFilter(logging.Filter("a"))
        for name, is_skipped in ("a", True), ("b", False):
            copied = ScriptFilter(owner, ("Filter", pickle.dumps(logging.Filter(name))))
            self.assertEqual(copied.filter(logging.makeLogRecord({"name": "c"})), is_skipped)
