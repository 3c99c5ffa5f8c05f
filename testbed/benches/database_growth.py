#!/usr/bin/env python3
"""Measures how fast the configuration database grows with nightly backups, in simulated time.

    testbed/benches/database_growth.py TEST_PROGRAM [--apps 20] [--nights 17]

TEST_PROGRAM is the path that `cargo test -p hearth-testbed --test simulation --no-run` prints.
"""

import argparse
import json
import os
import signal
import sqlite3
import subprocess
import sys
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

TEST = "backups::growth::long_nightly_backups_add_no_permanent_history"
# A week includes one restore test.
WEEK = 7


@dataclass(frozen=True)
class Log:
    """A part of the database that gets new rows, and the engine's limit for it."""

    name: str
    tables: tuple[str, ...]
    condition: str = "true"
    max_rows: float = float("inf")
    max_nights: float = float("inf")


LOGS = [
    Log("permanent history", ("history", "history_before", "history_last")),
    Log("routine changes", ("routine_history",), "verb != 'delete'", max_rows=5_000),
    Log("routine deletions", ("routine_history",), "verb = 'delete'", max_rows=10_000),
    Log("events", ("events",), max_nights=30),
]


@dataclass(frozen=True)
class Sample:
    used_bytes: int
    rows: dict[Log, int]
    bytes_per_row: dict[Log, float]


def find_database(pid: int) -> Path:
    """The server and the agent each have a database open, and only the server's contains Apps."""
    for path in {link.resolve() for link in Path(f"/proc/{pid}/fd").iterdir()}:
        if path.name == "store.db":
            with closing(sqlite3.connect(f"file:{path}?mode=ro", uri=True)) as database:
                if database.execute("SELECT 1 FROM objects WHERE kind = 'App'").fetchone():
                    return path
    sys.exit("the simulation has no configuration database open")


def take_sample(path: Path, used_bytes: int) -> Sample:
    pages = "SELECT sum(pgsize) FROM dbstat JOIN sqlite_schema USING (name) WHERE tbl_name = ?"
    rows, bytes_per_row = {}, {}
    with closing(sqlite3.connect(f"file:{path}?mode=ro", uri=True)) as database:
        for log in LOGS:
            count = f"SELECT count(*) FILTER (WHERE {log.condition}), count(*) FROM {log.tables[0]}"
            rows[log], all_rows = database.execute(count).fetchone()
            bytes_per_row[log] = sum(database.execute(pages, [it]).fetchone()[0] for it in log.tables) / all_rows
    return Sample(used_bytes, rows, bytes_per_row)


def run_nights(program: str, apps: int, nights: int) -> list[Sample]:
    # One more night, since the simulation deletes its files when it ends.
    settings = {"HEARTH_TEST_GROWTH_APPS": str(apps), "HEARTH_TEST_GROWTH_NIGHTS": str(nights + 1)}
    command = [program, "--ignored", "--exact", TEST, "--nocapture", "--quiet"]
    samples: list[Sample] = []
    with subprocess.Popen(command, env=os.environ | settings, stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout or []:
            if line.startswith("{") and len(samples) < nights:
                # The next backup must not begin before the rows are counted.
                process.send_signal(signal.SIGSTOP)
                try:
                    samples.append(take_sample(find_database(process.pid), json.loads(line)["server"]["bytes"]))
                finally:
                    process.send_signal(signal.SIGCONT)
                print(f"night {len(samples)}: {samples[-1].used_bytes / 1e6:.1f} MB", flush=True)
    if process.returncode or len(samples) < nights:
        sys.exit(f"{TEST} failed, or {program} doesn't contain it")
    return samples


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("program")
    parser.add_argument("--apps", type=int, default=20)
    parser.add_argument("--nights", type=int, default=17, help="old Backups are deleted from night 10 on")
    args = parser.parse_args()
    if args.apps < 1 or not WEEK < args.nights <= 25:
        sys.exit("use at least 1 app, and 8 to 25 nights, so that nothing is trimmed yet")
    samples = run_nights(args.program, args.apps, args.nights)
    before, last = samples[-1 - WEEK], samples[-1]
    first_year = second_year = 0.0
    for log in LOGS:
        per_night, size = (last.rows[log] - before.rows[log]) / WEEK, last.bytes_per_row[log]
        one, two = (min(per_night * min(days, log.max_nights), log.max_rows) * size / 1e6 for days in (365, 730))
        first_year, second_year = first_year + one, second_year + two - one
        print(f"{log.name}: {per_night:.1f} rows a night of {size:.0f} bytes, {one:.2f} MB after a year")
    print(f"growth: {first_year:.1f} MB in the first year, {second_year:.1f} MB in the second (goal under 10)")


if __name__ == "__main__":
    main()
