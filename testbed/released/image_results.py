"""Prints a sample file in the format that `try-images` writes, using the encoder of the release that is being recorded."""

import sys

from releasing.trials.results import STEPS, Result, encode

SAMPLE: Result = {
    "package": "sample",
    "verdict": "incomplete",
    "hearth": {"version": "0.2.0", "source": "0" * 64, "isForTests": True},
    "finishedAt": "2027-01-01T00:00:00Z",
    "steps": [{"name": name, "outcome": "passed", "detail": ""} for name in STEPS],
    "images": [{"reference": "sample:1", "digest": f"sha256:{0:064}", "architectures": ["amd64"], "isInPackage": True}],
    "notTried": ["a GPU"],
}

sys.stdout.buffer.write(encode([SAMPLE]))
