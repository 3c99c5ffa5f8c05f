"""Measures what the server costs at rest, beyond an earlier version; started by testbed/benches/at-rest."""

# The benchmarks whose parts it uses have no annotations.
# mypy: allow-untyped-calls

import argparse
import json
import random
import tempfile
import time
from pathlib import Path

from docker_compose import Hearth, clean_up

APP = "services: {{ web: &service {{ image: {images}/web:1, stop_grace_period: 1s }}, second: *service, third: *service }}"
METRICS = [
    "processors",
    "memoryBytes",
    *(f"{direction}BytesPerSecond" for direction in ("read", "written", "received", "sent")),
]
# The seconds of a step and the number of steps, for each period.
PERIODS = [(60, 60), (300, 288), (7200, 360)]
# By then every object was reconciled after the start.
SETTLE_SECONDS = 75


def write_full_history(hearth: Hearth) -> None:
    """As if the apps had run for 30 days."""

    def steps(seconds: int, count: int) -> dict[str, object]:
        return {"last": int(time.time()) // seconds, "count": 1, "averages": [random.random() for _ in range(count)]}

    apps = json.loads(hearth.run("get", "apps", "-o", "json").stdout)["items"]
    subjects = {app["metadata"]["uid"]: {name: [steps(*it) for it in PERIODS] for name in METRICS} for app in apps}
    # The server saves its own history when it stops, which would overwrite this one.
    hearth.stop()
    (hearth.folder / "data/usage.json").write_text(json.dumps({"format": 1, "subjects": subjects}))


def measure(hearth: Hearth, minutes: float) -> tuple[float, float]:
    """The percent of a core, and the MiB of data."""
    hearth.stop()
    hearth.serve()
    time.sleep(SETTLE_SECONDS)
    before = hearth.processor_seconds()
    time.sleep(minutes * 60)
    return (hearth.processor_seconds() - before) * 100 / (minutes * 60), hearth.resident("RssAnon")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("--hearth", "--earlier", "--images", "--caddy-image"):
        parser.add_argument(name, required=True)
    parser.add_argument("--port", type=int, default=17450, help="the first of three free ports")
    parser.add_argument("--apps", type=int, default=50)
    parser.add_argument("--minutes", type=float, default=6)
    args = parser.parse_args()
    current, args.hearth = args.hearth, args.earlier
    hearth = Hearth(args, Path(tempfile.mkdtemp(dir="/srv")))
    try:
        hearth.serve()
        for number in range(args.apps):
            hearth.apply(f"app-{number}", APP.format(images=args.images))
        for number in range(args.apps):
            hearth.run("wait", f"app/app-{number}", "--timeout", "900s")
        write_full_history(hearth)
        earlier = measure(hearth, args.minutes)
        args.hearth = current
        now = measure(hearth, args.minutes)
        hearth.stop()
        for unit, before, after in zip(("% of a core", "MiB of data"), earlier, now, strict=True):
            print(f"{unit}: {after:.2f} against {before:.2f}, {after - before:+.2f}, ratio {after / before:.2f}")
        print(f"history: {(hearth.folder / 'data/usage.json').stat().st_size / 2**20:.1f} MiB")
    finally:
        hearth.stop()
        clean_up(hearth.folder)


if __name__ == "__main__":
    main()
