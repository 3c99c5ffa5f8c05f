"""A run passes only if all its tests have run and passed, in whichever attempt."""

import contextlib
import io
import tempfile
import unittest
from pathlib import Path

import summary

PASSED = '<testcase classname="hearth-server::it" name="a"/>'


def case(content):
    return f'<testcase classname="hearth-server::it" name="b">{content}</testcase>'


class SummaryTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.output = self.enterContext(contextlib.redirect_stdout(io.StringIO()))

    def summarize(self, cases, attempt=1, mode="long"):
        (self.folder / f"{attempt}-rust.xml").write_text(f"<testsuites>{cases}</testsuites>")
        return summary.main(self.folder, mode)

    def test_skipped_test_fails_its_part(self):
        self.assertEqual(self.summarize(PASSED), 0)
        for content in ("<skipped/>", "<system-out>skipped: no restic</system-out>"):
            with self.subTest(content):
                self.assertEqual(self.summarize(PASSED + case(content)), 1)
        self.assertEqual(self.summarize(""), 1)

    def test_last_attempt_of_a_test_counts(self):
        self.assertEqual(self.summarize(PASSED + case("<failure/>"), attempt=9), 1)
        self.assertEqual(self.summarize(case(""), attempt=10), 0)
        self.assertEqual(self.output.getvalue().splitlines()[-1], "2 passed, 0 failed")

    def test_unfinished_check_fails(self):
        (self.folder / "checks.tsv").write_text("clippy\tunfinished\n")
        self.assertEqual(self.summarize(PASSED), 1)
        (self.folder / "checks.tsv").write_text("clippy\tunfinished\nclippy\t0\n")
        self.assertEqual(self.summarize(PASSED), 0)

    def test_tiers_need_their_real_suites(self):
        self.assertEqual([self.summarize(PASSED, mode=mode) for mode in ("quick", "default", "all")], [0, 1, 1])

    def test_cpu_time_is_summed_by_suite(self):
        rows = ["hearth-server::it a\t1.5\t0.5", "hearth-server::it b\t3\t0", "build\t20\t0", "machine\t32\t0"]
        (self.folder / "cpu.tsv").write_text("\n".join(rows))
        self.summarize(PASSED + case(""))
        for row in (r"API +2 +5 s", r"build +20 s", r"other processes +7 s"):
            self.assertRegex(self.output.getvalue(), row)
