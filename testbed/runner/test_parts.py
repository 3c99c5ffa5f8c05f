"""A part of the long run is green only if all its tests ran and passed."""

import contextlib
import io
import tempfile
import unittest
from pathlib import Path

import parts


def run(commit, has_passed):
    return parts.Run("disks", commit, has_passed, 61, "2027-01-02", "7")


class PartsTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))

    def load(self, table, *stories):
        (self.folder / "parts.toml").write_text(table)
        (self.folder / "installed").mkdir(exist_ok=True)
        for story in stories:
            (self.folder / f"installed/{story}.e2e.ts").touch()
        return parts.load_parts(self.folder)

    def test_every_test_of_the_repository_has_a_part(self):
        self.assertIn("system/healing", parts.load_parts(parts.TESTBED)["package"].stories)

    def test_story_needs_exactly_one_part(self):
        for listed in ("[]", "['disks', 'disks']", "['disks', 'removed']"):
            with self.subTest(listed), self.assertRaisesRegex(parts.PartsError, "disks|removed"):
                self.load(f"a = {{ about = '', rust = 'all()', stories = {listed} }}", "disks")

    def test_last_filter_takes_the_remaining_rust_tests(self):
        first = "a = { about = '', rust = 'test(a)' }\n"
        with self.assertRaisesRegex(parts.PartsError, "all"):
            self.load(first)
        last = self.load(first + "b = { about = '', rust = 'all()' }")["b"]
        self.assertEqual(last.rust, "(all()) - (none() | (test(a)))")

    def test_only_the_last_run_of_the_commit_counts(self):
        for runs, commit, is_green in (
            ([], "a", False),
            ([run("a", True)], "a", True),
            ([run("a", True)], "b", False),
            ([run("a", True), run("a", False)], "a", False),
            ([run("a", False), run("a", True), run("b", False)], "a", True),
            ([run("a+b", True)], "b", False),
            ([run("a-dirty", True)], "a-dirty", False),
        ):
            with self.subTest(runs=runs, commit=commit):
                self.assertEqual(parts.describe(runs, commit)[0], is_green)

    def test_damaged_record_names_its_line(self):
        record = self.folder / "runs"
        parts.save_run(record, run("a", True))
        self.assertEqual(parts.load_runs(record), [run("a", True)])
        record.write_text(record.read_text() + '{"part"')
        with self.assertRaisesRegex(parts.PartsError, "line 2"):
            parts.load_runs(record)
