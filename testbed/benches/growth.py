#!/usr/bin/env python3
"""Measures how the cost of everyday commands grows with ten times as many apps, and prints the worst first.

    testbed/benches/growth.py target/release/hearth [--apps 10] [--rounds 7]

Two servers run on fake machines, and take turns. The cost is the processor time of the command and of its server.
"""

import argparse
import json
import resource
import statistics
from contextlib import ExitStack
from pathlib import Path

from one_more_app import Server, manifest

# Each command has the growth that it should stay below. Work on one app should not depend on the others.
ONE_APP = 1.5
ALL_APPS = 12.0
COMMANDS = {
    "why app-0": ONE_APP,
    "describe app-0": ONE_APP,
    "diff app-0": ONE_APP,
    "tree app-0": ONE_APP,
    "logs app-0": ONE_APP,
    "history app-0": ONE_APP,
    "schedule list app-0": ONE_APP,
    "rename app-0 other --dry-run": ONE_APP,
    "diff -f {one}": ONE_APP,
    "get apps": ALL_APPS,
    "status": ALL_APPS,
    "events": ALL_APPS,
    "export": ALL_APPS,
    "apply -f {all}": ALL_APPS,
    "validate -f {all}": ALL_APPS,
    "test {all}": ALL_APPS,
}


def prepare(server: Server, apps: int) -> dict[str, Path]:
    """Installs the apps, and returns the paths of their manifests."""
    names = [f"app-{number}" for number in range(apps)]
    directory = server.data.parent / "manifests"
    directory.mkdir()
    for name in names:
        (directory / f"{name}.yaml").write_text(json.dumps(manifest(name)))
    server.install(names)
    return {"all": directory, "one": directory / "app-0.yaml"}


def measure(server: Server, command: str, paths: dict[str, Path]) -> float:
    def used() -> float:
        commands = resource.getrusage(resource.RUSAGE_CHILDREN)
        return commands.ru_utime + commands.ru_stime + server.processor_seconds()

    before = used()
    server.run(*(word.format(**paths) for word in command.split()))
    return used() - before


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("hearth")
    parser.add_argument("--apps", type=int, default=10)
    parser.add_argument("--rounds", type=int, default=7)
    args = parser.parse_args()
    rows = []
    with ExitStack() as cleanup:
        servers = [Server(args.hearth, cleanup), Server(args.hearth, cleanup)]
        homes = [(server, prepare(server, args.apps * factor)) for server, factor in zip(servers, (1, 10), strict=True)]
        for command, goal in COMMANDS.items():
            count = 1 if command.startswith("test") else args.rounds
            rounds = [[measure(server, command, paths) for server, paths in homes] for _ in range(count)]
            few, many = (statistics.median(seconds) for seconds in zip(*rounds, strict=True))
            line = f"{command:30} {few * 1000:9.0f} {many * 1000:9.0f} {many / few:7.1f} {goal:5.1f}"
            rows.append((many / few / goal, line))
    print(f"{'CPU time in ms':30} {args.apps:4} apps {args.apps * 10:4} apps  growth  goal")
    for _, line in sorted(rows, reverse=True):
        print(line)


if __name__ == "__main__":
    main()
