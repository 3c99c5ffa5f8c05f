"""Measures backups, restores and the stop of an app; started by testbed/benches/backups."""

# The benchmarks whose parts it uses have no annotations.
# mypy: allow-untyped-calls

import argparse
import json
import os
import random
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from docker_compose import Hearth, clean_up
from snapshots import small_files

APP = "services: {{ web: {{ image: {images}/web:{version}, volumes: [./state:/state], stop_grace_period: 1s }} }}"


def run(*command: str | Path) -> str:
    return subprocess.check_output(command, text=True, env=os.environ | {"RESTIC_PASSWORD": "benchmark"})


def empty_caches() -> None:
    os.sync()
    Path("/proc/sys/vm/drop_caches").write_text("3")


def timed(call: Callable[[], object]) -> float:
    """From empty caches until everything is on the disk."""
    empty_caches()
    started_at = time.monotonic()
    call()
    os.sync()
    return time.monotonic() - started_at


def report(what: str, own: float, other: float) -> None:
    print(f"{what}: {own:.1f} s against {other:.1f} s, ratio {own / other:.2f}", flush=True)


def clear(directory: Path) -> None:
    run("find", directory, "-mindepth", "1", "-delete")


class Home:
    """A server with a target, the folder `photos`, and the app `notes`."""

    def __init__(self, args: argparse.Namespace, folder: Path) -> None:
        self.args, self.folder, self.hearth = args, folder, Hearth(args, folder)
        self.photos = folder / "data/folders/household/photos"

    def install(self, version: int) -> None:
        self.hearth.apply("notes", APP.format(images=self.args.images, version=version), wait=True)

    def state(self) -> Path:
        return next(self.folder.glob("data/instances/*/data/state"))

    def add_target(self) -> None:
        spec = {"folder": str(self.folder / "target"), "suspend": True}
        target = {"apiVersion": "hearth.dev/v1", "kind": "BackupTarget", "metadata": {"name": "disk"}, "spec": spec}
        (self.folder / "target.json").write_text(json.dumps(target))
        self.hearth.run("apply", "-f", self.folder / "target.json")
        self.hearth.run("backup", "now", "home")

    def stopped_during(self, call: Callable[[], object]) -> float:
        """Seconds from the end of the app's container to the start of the next one, as Docker saw them."""
        empty_caches()
        format_ = "--format={{.TimeNano}}"
        filters = [f"--filter={it}" for it in ("event=die", "event=start", "container=bench_household_notes-web")]
        with subprocess.Popen(["docker", "events", format_, *filters], stdout=subprocess.PIPE, text=True) as events:
            try:
                call()
            finally:
                events.terminate()
            died_at, started_at = (int(line) for line in events.communicate()[0].split())
        return (started_at - died_at) / 1e9


@contextmanager
def new_home(args: argparse.Namespace) -> Iterator[Home]:
    home = Home(args, Path(tempfile.mkdtemp(dir="/srv")))
    try:
        home.hearth.serve()
        home.install(1)
        home.add_target()
        yield home
    finally:
        home.hearth.stop()
        clean_up(home.folder)


def measure_speed(home: Home) -> None:
    restic: list[str | Path] = ["restic", "--quiet", "--repo", home.folder / "plain", "--cache-dir", home.folder / "cache"]
    small_files(home.photos, int(home.args.gigabytes * 1e9))
    run(*restic, "init")
    # The disk of a virtual machine has a cache of its own, which would favour whoever reads second.
    timed(lambda: run("sh", "-c", 'find "$0" -type f -exec cat {} + > /dev/null', home.photos))

    def back_up_plainly() -> None:
        run(*restic, "backup", home.photos)
        run(*restic, "forget", "--prune", "--keep-within=2d")

    for what in ("first backup", "unchanged backup"):
        report(what, timed(lambda: home.hearth.run("backup", "now", "folder/photos")), timed(back_up_plainly))
    clear(home.photos)
    plain = timed(lambda: run(*restic, "restore", f"latest:{home.photos}", "--target", home.photos))
    clear(home.photos)
    report("restore", timed(lambda: home.hearth.run("backup", "restore", "folder/photos")), plain)


def measure_stop(home: Home) -> None:
    state = home.state()
    small_files(state, int(home.args.gigabytes * 1e9))
    full_copy = timed(lambda: run("cp", "--archive", state, home.folder / "copy"))
    run("rm", "--recursive", home.folder / "copy")
    files = [path for path in state.rglob("*") if path.is_file()]

    def change_one_percent() -> None:
        for path in random.sample(files, len(files) // 100):
            path.write_bytes(random.randbytes(path.stat().st_size))

    report("stop for an update", home.stopped_during(lambda: home.install(2)), full_copy)
    home.hearth.run("delete", "snapshot/notes-1-before", "--yes")
    for what in ("stop for the first backup", "stop for a backup, 1 % changed"):
        change_one_percent()
        report(what, home.stopped_during(lambda: home.hearth.run("backup", "now", "app/notes")), full_copy)


def measure_memory(home: Home, count: int) -> None:
    state = home.state()
    for number in range(count):
        if number % 500 == 0:
            (state / str(number // 500)).mkdir()
        (state / str(number // 500) / str(number)).touch()
    home.hearth.run("backup", "now", "app/notes")
    home.hearth.run("backup", "restore", "app/notes", "--yes")
    print(f"{count:,} files: at most {home.hearth.resident('VmHWM'):.0f} MiB resident", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("--hearth", "--images", "--caddy-image"):
        parser.add_argument(name, required=True)
    parser.add_argument("--port", type=int, default=17450, help="the first of three free ports")
    parser.add_argument("--gigabytes", type=float, default=10)
    parser.add_argument("--files", type=int, nargs="+", default=[100_000, 1_000_000])
    parser.add_argument("--only", nargs="+", default=["speed", "stop", "memory"])
    args = parser.parse_args()
    for name, measure in (("speed", measure_speed), ("stop", measure_stop)):
        if name in args.only:
            with new_home(args) as home:
                measure(home)
    for count in args.files if "memory" in args.only else []:
        with new_home(args) as home:
            measure_memory(home, count)


if __name__ == "__main__":
    main()
