"""The part of everyday.py that measures the processor time of commands, with 10 and 100 apps on fake machines."""

import json
import re
import resource
import shutil
import statistics
import sys
from contextlib import ExitStack
from pathlib import Path

from everyday_table import CONSTANT, LINEAR, Row
from one_more_app import COMPOSE, Server, manifest

APPS = (10, 100)
GROWTH_GOALS = {
    "why app-0": CONSTANT,
    "describe app-0": CONSTANT,
    "diff app-0": CONSTANT,
    "tree app-0": CONSTANT,
    "logs app-0": CONSTANT,
    "history app-0": CONSTANT,
    "events app-0": CONSTANT,
    "schedule list app-0": CONSTANT,
    "rename app-0 other --dry-run": CONSTANT,
    "diff -f {app}": CONSTANT,
    "get apps": LINEAR,
    "status": LINEAR,
    "events": LINEAR,
    "export": LINEAR,
    "apply -f {apps}": LINEAR,
    "validate -f {apps}": LINEAR,
    "import {stacks} --to-repository {new}": LINEAR,
    "test {apps}": LINEAR,
    "test {apps} --base {apps}": LINEAR,
}


def prepare(server: Server, count: int) -> dict[str, Path]:
    """Installs the apps, and returns the paths that the commands use."""
    paths = {name: server.data.parent / name for name in ("apps", "stacks", "new")}
    names = [f"app-{number}" for number in range(count)]
    paths["apps"].mkdir()
    for name in names:
        (paths["apps"] / f"{name}.yaml").write_text(json.dumps(manifest(name)))
        (paths["stacks"] / name).mkdir(parents=True)
        (paths["stacks"] / name / "compose.yaml").write_text(COMPOSE)
    server.install(names)
    return {**paths, "app": paths["apps"] / "app-0.yaml"}


def measure(server: Server, command: str, paths: dict[str, Path]) -> float:
    def used() -> float:
        commands = resource.getrusage(resource.RUSAGE_CHILDREN)
        return commands.ru_utime + commands.ru_stime + server.processor_seconds()

    shutil.rmtree(paths["new"], ignore_errors=True)
    before = used()
    server.run(*(word.format(**paths) for word in command.split()))
    return used() - before


def measure_all(hearth: str, only: str, rounds: int) -> list[Row]:
    names = {command: "CPU: " + re.sub("[{}]", "", command) for command in GROWTH_GOALS}
    commands = [command for command, name in names.items() if re.search(only, name)]
    if not commands:
        return []
    rows = []
    with ExitStack() as cleanup:
        servers = [Server(hearth, cleanup) for _ in APPS]
        homes = [(server, prepare(server, count)) for server, count in zip(servers, APPS, strict=True)]
        for command in commands:
            count = 1 if command.startswith("test") else 5 * rounds
            try:
                times = [[measure(server, command, paths) for server, paths in homes] for _ in range(count)]
            except SystemExit as failure:
                # An earlier release lacks some of the commands.
                print(failure, file=sys.stderr)
                rows.append(Row(names[command], None, None))
                continue
            few, many = (statistics.median(seconds) for seconds in zip(*times, strict=True))
            rows.append(Row(names[command], few, many, GROWTH_GOALS[command]))
    return rows
