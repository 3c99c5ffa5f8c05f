#!/usr/bin/env python3
"""Measures how the configuration database grows with nightly backups, in simulated time.

    testbed/benches/database_growth.py TEST_PROGRAM [--apps 20] [--nights 365]

TEST_PROGRAM is the path that `cargo test -p hearth-testbed --test simulation --no-run` prints.
"""

import argparse
import json
import os
import statistics
import subprocess
import sys

TEST = "backups::growth::long_nightly_backups_add_no_permanent_history"
# By then, the events and the routine history of 20 apps have reached their limits.
WARM_UP_NIGHTS = 60
# The size drops with every compaction, so a trend needs at least this many nights.
MIN_TREND_NIGHTS = 60


def run_nights(program: str, apps: int, nights: int) -> dict[str, list[float]]:
    """Returns the size of the server's and the agent's database after each night, in MB."""
    settings = {"HEARTH_TEST_GROWTH_APPS": str(apps), "HEARTH_TEST_GROWTH_NIGHTS": str(nights)}
    command = [program, "--ignored", "--exact", TEST, "--nocapture", "--quiet"]
    sizes: dict[str, list[float]] = {"server": [], "agent": []}
    with subprocess.Popen(command, env=os.environ | settings, stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout or []:
            if line.startswith("{"):
                night = json.loads(line)
                for name, megabytes in sizes.items():
                    megabytes.append(night[name]["bytes"] / 1e6)
                print(line, end="", file=sys.stderr)
    if process.returncode or len(sizes["server"]) != nights:
        sys.exit(f"{TEST} failed, or {program} doesn't contain it")
    return sizes


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("program")
    parser.add_argument("--apps", type=int, default=20)
    parser.add_argument("--nights", type=int, default=365)
    args = parser.parse_args()
    if args.apps < 1 or args.nights < WARM_UP_NIGHTS + MIN_TREND_NIGHTS:
        sys.exit(f"use at least 1 app and {WARM_UP_NIGHTS + MIN_TREND_NIGHTS} nights")
    for name, megabytes in run_nights(args.program, args.apps, args.nights).items():
        steady = megabytes[WARM_UP_NIGHTS:]
        per_year = statistics.linear_regression(range(len(steady)), steady).slope * 365
        print(f"{name}: {megabytes[0]:.1f} MB after the first night, and at most {max(megabytes):.1f} MB")
        print(f"  from night {WARM_UP_NIGHTS + 1}: {statistics.mean(steady):.1f} MB on average, {per_year:+.1f} MB a year")
    print("goal: the server's database grows by less than 10 MB a year")


if __name__ == "__main__":
    main()
