#!/usr/bin/env python3
"""Times everyday operations on a small input and on one ten times as large, and prints the worst result first.

    sudo testbed/benches/everyday.py PACKAGE.deb [--only TEXT] [--rounds 3]

It needs the boxes and images of `testbed/test --box`; testbed/benches/everyday.md explains the measurements.
"""

import argparse
import subprocess
import tempfile
from pathlib import Path

import everyday_commands
import everyday_server
from everyday_table import print_table


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("package", type=Path)
    parser.add_argument("--only", default="", help="a regular expression for the names of the operations")
    parser.add_argument("--rounds", type=int, default=3)
    args = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="hearth-bench-") as directory:
        subprocess.run(["dpkg-deb", "--extract", args.package, directory], check=True)
        hearth = max((path for path in Path(directory).rglob("hearth") if path.is_file()), key=lambda it: it.stat().st_size)
        rows = everyday_commands.measure_all(str(hearth), args.only, args.rounds)
    print_table(rows + everyday_server.measure_all(args.package.resolve(), args.only, args.rounds))


if __name__ == "__main__":
    main()
