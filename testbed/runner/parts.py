"""The parts of `testbed/test --long`, and the record of their runs.

    parts.py names                           all parts, one on each line
    parts.py get PART FIELD                  a field of testbed/parts.toml, one value on each line
    parts.py record PART COMMIT EXIT SECONDS adds a run to the record
    parts.py passed PART COMMIT              exits with 1 unless the part has passed for the commit
    parts.py summary COMMIT                  exits with 1 unless every part has passed for the commit

The record is the file HEARTH_TEST_RECORD, or `hearth/long-runs.jsonl` in the user's state directory. So it outlives a clone.
"""

import json
import os
import sys
import tomllib
from collections import Counter
from dataclasses import asdict, dataclass, field, replace
from datetime import UTC, datetime
from pathlib import Path

TESTBED = Path(__file__).resolve().parent.parent
MAX_MINUTES = 45


class PartsError(Exception):
    """A mistake in the table, in the record or on the command line."""


@dataclass(frozen=True)
class Part:
    about: str
    needs: list[str] = field(default_factory=list)
    rust: str = ""
    dashboard: bool = False
    stories: list[str] = field(default_factory=list)
    checks: bool = False
    commands: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Run:
    part: str
    # With "-dirty" if files were changed, and "FIRST+LAST" if the part was resumed after a change. Neither counts for a commit.
    commit: str
    has_passed: bool
    seconds: int
    date: str
    seed: str


def load_parts(testbed: Path) -> dict[str, Part]:
    """Reads the table, and makes sure that it leaves out no test and runs none twice."""
    parts: dict[str, Part] = {}
    earlier = "none()"
    for name, fields in tomllib.loads((testbed / "parts.toml").read_text()).items():
        parts[name] = part = Part(**fields)
        if part.rust:
            parts[name] = replace(part, rust=f"({part.rust}) - ({earlier})")
            earlier += f" | ({part.rust})"
    if not earlier.endswith("| (all())"):
        raise PartsError("the last filter in parts.toml must be all(), so that no Rust test is left out")
    listed = Counter(story for part in parts.values() for story in part.stories)
    installed = testbed / "installed"
    files = Counter(str(file.relative_to(installed)).removesuffix(".e2e.ts") for file in installed.rglob("*.e2e.ts"))
    if wrong := sorted((listed - files) + (files - listed)):
        raise PartsError(f"each story needs one file in installed/ and one part in parts.toml: {', '.join(wrong)}")
    return parts


def find_record() -> Path:
    state = Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local/state")
    return Path(os.environ.get("HEARTH_TEST_RECORD") or state / "hearth/long-runs.jsonl")


def save_run(record: Path, run: Run) -> None:
    record.parent.mkdir(parents=True, exist_ok=True)
    with record.open("a") as file:
        file.write(json.dumps(asdict(run)) + "\n")


def load_runs(record: Path) -> list[Run]:
    runs = []
    for number, line in enumerate(record.read_text().splitlines() if record.exists() else [], start=1):
        try:
            runs.append(Run(**json.loads(line)))
        except (ValueError, TypeError) as error:
            raise PartsError(f"line {number} of {record} is no run, so delete it: {error}") from error
    return runs


def describe(runs: list[Run], commit: str) -> tuple[bool, str]:
    """Whether a part with these runs is green, and its columns. A later failure ends a success."""
    passed = [run for run in runs if run.has_passed]
    own = [run for run in runs if run.commit == commit]
    is_green = bool(own) and own[-1].has_passed and not commit.endswith("-dirty")
    columns = "never"
    if passed:
        last = own[-1] if is_green else passed[-1]
        minutes = -(-last.seconds // 60)
        columns = f"{last.commit:<25}  {last.date}  {minutes:>7}"
        if minutes > MAX_MINUTES:
            columns += f"  over {MAX_MINUTES} minutes: split it"
    if runs and not runs[-1].has_passed:
        columns += f"  failed on {runs[-1].date} at {runs[-1].commit} with HEARTH_TEST_SEED={runs[-1].seed}"
    return is_green, columns


def print_summary(parts: dict[str, Part], runs: list[Run], commit: str) -> bool:
    print(f"  {'PART':<20}{'LAST PASSED AT':<25}  {'DATE':<10}  MINUTES")
    green = 0
    for name in parts:
        is_green, columns = describe([run for run in runs if run.part == name], commit)
        green += is_green
        print(f"{'✓' if is_green else ' '} {name:<20}{columns}")
    print(f"{green} of {len(parts)} parts have passed for {commit}")
    return green == len(parts)


def main(words: list[str]) -> int:
    parts = load_parts(TESTBED)
    match words:
        case ["names"]:
            print("\n".join(parts))
        case ["get" | "record" | "passed", name, *_] if name not in parts:
            listed = "".join(f"\n    {name:<20}{part.about}" for name, part in parts.items())
            raise PartsError(f"there is no part {name}; these exist:{listed}")
        case ["get", name, key]:
            value = getattr(parts[name], key)
            for line in filter(None, value if isinstance(value, list) else [value]):
                print(line)
        case ["record", name, commit, code, seconds]:
            today, seed = datetime.now(UTC).date().isoformat(), os.environ.get("HEARTH_TEST_SEED", "")
            save_run(find_record(), Run(name, commit, code == "0", int(seconds), today, seed))
        case ["passed", name, commit]:
            return 0 if describe([run for run in load_runs(find_record()) if run.part == name], commit)[0] else 1
        case ["summary", commit]:
            return 0 if print_summary(parts, load_runs(find_record()), commit) else 1
        case _:
            raise PartsError(f"unknown arguments\n\n{__doc__}")
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except PartsError as mistake:
        sys.exit(f"error: {mistake}")
