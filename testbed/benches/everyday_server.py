"""The part of everyday.py that times the operations on the package in a box, with a second box as a laptop."""

import json
import re
import statistics
import subprocess
import sys
from pathlib import Path

from everyday_operations import (
    IMAGE,
    LAPTOP,
    MEGABYTES,
    OPERATIONS,
    PASSWORD,
    PREPARE_LAPTOP,
    PREPARE_SERVER,
    Operation,
)
from everyday_table import Row

BOX = Path(__file__).resolve().parent.parent / "box"
MACHINE_ENV = BOX.parent / ".run/machine.env"
SERVER_BOX, LAPTOP_BOX = "bench-server", "bench-laptop"


def call(*words: str | Path) -> str:
    return subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=True).stdout.strip()


def run(script: str, size: int = 1, template: str = "{}") -> str:
    box = LAPTOP_BOX if script.startswith(LAPTOP) else SERVER_BOX
    return call(BOX, "exec", box, "timeout", "600", "sh", "-ec", f"N={size}\n" + template.format(script.removeprefix(LAPTOP)))


def set_up(package: Path) -> None:
    call(BOX, "up", SERVER_BOX)
    call(BOX, "up", LAPTOP_BOX, "--beside", SERVER_BOX)
    call(BOX, "install", SERVER_BOX, package)
    image = call("bash", "-c", 'source "$0" && docker pull --quiet "$HEARTH_TEST_IMAGE_PREFIX/web:1"', MACHINE_ENV)
    call(BOX, "load", SERVER_BOX, image)
    run(f"{LAPTOP} until curl --fail --silent http://hearth.local/hearth/v1/sign-in; do sleep 1; done")
    code = run("cat /var/lib/hearth/server/setup-code")
    user = json.dumps({"code": code, "name": "anna", "displayName": "Anna", "password": PASSWORD})
    run(f"{LAPTOP} curl --fail --header Origin:http://hearth.local --json '{user}' http://hearth.local/hearth/v1/setup")
    run(f"docker tag {image} {IMAGE}; hearth share media --write anna --link anna; hearth wait share/media")
    run(PREPARE_SERVER)
    token = run("hearth token create bench --role admin")
    run(f"{LAPTOP} echo 'oauth2-bearer = {token}' >/root/token\n{PREPARE_LAPTOP}")
    for size in MEGABYTES:
        link = run("hearth link create media/film$N --user anna", size)
        run(f"{LAPTOP} echo '{link.split()[0]}' >/root/link$N", size)


def time_once(script: str, size: int, reset: str) -> float:
    """The clock is read inside the box, so entering it doesn't count."""
    if reset:
        run(reset, size)
    return int(run(script, size, "start=$(date +%s%N)\n({}) >/dev/null\necho $(($(date +%s%N) - start))")) / 1e9


def measure(operation: Operation, rounds: int) -> Row:
    cases = [(operation.script, size) for size in operation.sizes] + [(operation.baseline, operation.sizes[-1])]
    try:
        times = [[time_once(script, size, operation.reset) for script, size in cases] for _ in range(rounds)]
    except subprocess.CalledProcessError as failure:
        # An earlier release lacks some of the operations.
        print(f"{operation.name}: {failure.stderr}", file=sys.stderr)
        return Row(operation.name, None, None)
    *small, large, baseline = (statistics.median(seconds) for seconds in zip(*times, strict=True))
    return Row(operation.name, small[0] if small else None, large, operation.growth_goal, baseline, operation.ratio_goal)


def measure_all(package: Path, only: str, rounds: int) -> list[Row]:
    operations = [operation for operation in OPERATIONS if re.search(only, operation.name)]
    if not operations:
        return []
    try:
        set_up(package)
        return [measure(operation, rounds) for operation in operations]
    except subprocess.CalledProcessError as failure:
        sys.exit(f"{failure}\n{failure.stdout}{failure.stderr}")
    finally:
        call(BOX, "down", LAPTOP_BOX, SERVER_BOX)
