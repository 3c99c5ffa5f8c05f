#!/usr/bin/env python3
"""Measures how long Hearth and Docker Compose take to read compose files.

    testbed/benches/compose_files.py CORPUS --compose docker-compose [--hearth target/release/hearth] [--files 200]

CORPUS is a directory with SOURCE/APP/compose.yml. The release build of the test
`time_of_reading_published_files` measures reading within one process (best of three). The two programs are
started for every file, alternately, so that other load affects both. Prints one table; nothing is asserted.
"""
import argparse
import os
import pathlib
import random
import subprocess
import sys
import time

REPO = pathlib.Path(__file__).resolve().parents[2]


def main():
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("corpus", type=pathlib.Path)
    options.add_argument("--compose", required=True, help="a docker-compose program")
    options.add_argument("--hearth", default=None, help="a hearth program; without it only Docker Compose is measured")
    options.add_argument("--files", type=int, default=200, help="number of files, chosen with a fixed seed")
    arguments = options.parse_args()
    files = sorted(arguments.corpus.glob("*/*/compose.yml"))
    if not files:
        sys.exit(f"{arguments.corpus} has no files like source/app/compose.yml")
    chosen = random.Random(1).sample(files, min(arguments.files, len(files)))
    measure_in_process(arguments.corpus)
    common = ["-p", "app", "--project-directory", "/srv/app"]
    programs = {"docker compose config": lambda file: [arguments.compose, *common, "-f", file, "config", "--format", "json"]}
    if arguments.hearth:
        hearth = [arguments.hearth, "compose", "config", *common]
        programs["hearth compose config"] = lambda file: [*hearth, "-f", file, "--format", "json"]
    times = {name: [] for name in programs}
    for file in chosen:
        for name, words in programs.items():
            times[name].append(time_program(words(str(file))))
    for name, measured in times.items():
        print_row(name, measured)


def measure_in_process(corpus):
    """Runs the release build of the test of `charts`."""
    environment = {**os.environ, "HEARTH_CORPUS": str(corpus)}
    words = "cargo test --release --quiet -p hearth-charts --test it time_of_reading_published_files -- --ignored --nocapture".split()
    ran = subprocess.run(words, cwd=REPO, env=environment, capture_output=True, text=True)
    lines = [line for line in ran.stdout.splitlines() if "median" in line]
    print("within one process:   ", lines[0] if lines else f"did not run: {ran.stderr.strip()[-300:]}")


def time_program(words):
    begun = time.perf_counter()
    subprocess.run(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, env={"PATH": os.environ["PATH"]})
    return time.perf_counter() - begun


def print_row(name, measured):
    measured = sorted(measured)
    at = lambda part: measured[min(len(measured) - 1, int(len(measured) * part))] * 1000
    print(f"{name}:  {len(measured)} files: median {at(0.5):.1f} ms, p99 {at(0.99):.1f} ms, max {measured[-1] * 1000:.1f} ms")


main()
