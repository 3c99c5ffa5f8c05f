"""The release command still reads the image results that an earlier release wrote."""

import importlib
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path

TESTBED = Path(__file__).resolve().parent.parent


class ReleasesTest(unittest.TestCase):
    def test_image_results_open(self):
        sys.path.append(str(TESTBED.parent / "agent/package"))
        results = importlib.import_module("releasing.trials.results")
        path = Path(self.enterContext(tempfile.TemporaryDirectory())) / "results.json"
        with tarfile.open(TESTBED / "released/7b08db05.tar.gz") as record:
            path.write_bytes(record.extractfile("./image-results.json").read())
        [result] = results.load_results(path)
        self.assertEqual(results.list_causes(result), ["not tried: a GPU"])
