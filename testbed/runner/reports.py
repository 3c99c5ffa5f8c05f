"""Reads the reports that a run of testbed/test has left in its directory.

A resumed run adds its reports to those of the earlier attempts, and the last result of each test counts.

    ATTEMPT-*.xml  the JUnit report of nextest or Playwright
    checks.tsv     the name and exit code of each check and command
    cpu.tsv        a name, and its user and system time in seconds

`reports.py passed DIRECTORY` prints the tests and checks that have passed, one on each line.
"""

import re
import sys
import xml.etree.ElementTree as xml
from collections import defaultdict
from dataclasses import dataclass
from enum import Enum, auto
from pathlib import Path

CHECK = "check"


class Outcome(Enum):
    PASSED = auto()
    FAILED = auto()
    SKIPPED = auto()


@dataclass(frozen=True)
class Result:
    outcome: Outcome
    seconds: float = 0


def read_rows(file: Path) -> list[list[str]]:
    return [line.split("\t") for line in file.read_text().splitlines()] if file.exists() else []


def parse_case(case: xml.Element) -> Result:
    seconds = float(case.get("time", 0))
    if case.find("failure") is not None or case.find("error") is not None:
        return Result(Outcome.FAILED, seconds)
    # A Rust test can only skip itself by saying so.
    if case.find("skipped") is not None or re.search(r"(^|\.\.\. )skipped: ", "\n".join(case.itertext()), re.MULTILINE):
        return Result(Outcome.SKIPPED, seconds)
    return Result(Outcome.PASSED, seconds)


def load_results(directory: Path) -> dict[str, Result]:
    """The keys are "BINARY TEST", "FILE TITLE" and "check NAME"."""
    results = {}
    for report in sorted(directory.glob("*.xml"), key=lambda report: int(report.name.partition("-")[0])):
        for case in xml.parse(report).iter("testcase"):
            results[f"{case.get('classname')} {case.get('name')}"] = parse_case(case)
    for name, code in read_rows(directory / "checks.tsv"):
        results[f"{CHECK} {name}"] = Result(Outcome.PASSED if code == "0" else Outcome.FAILED)
    return results


def load_cpu_seconds(directory: Path) -> dict[str, float]:
    seconds: dict[str, float] = defaultdict(float)
    for name, user, system in read_rows(directory / "cpu.tsv"):
        seconds[name] += float(user) + float(system)
    return seconds


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["passed", directory]:
            for name, result in load_results(Path(directory)).items():
                if result.outcome is Outcome.PASSED:
                    print(name)
        case _:
            sys.exit(__doc__)
