"""Measures the move of a folder to another disk; started by testbed/benches/moves."""

# The benchmarks whose parts it uses have no annotations.
# mypy: allow-untyped-calls

import argparse
import os
import statistics
import tempfile
from pathlib import Path

from backups import clear, report, run, timed
from docker_compose import Hearth, clean_up
from snapshots import small_files

DISK = Path("/mnt/hearth-disks/bench")
PHOTO_BYTES = 4_000_000


def photos(directory: Path, size: int) -> None:
    for number in range(size // PHOTO_BYTES):
        (directory / f"{number}.jpg").write_bytes(os.urandom(PHOTO_BYTES))


def compare(hearth: Hearth, original: Path, what: str, rounds: int) -> None:
    moves, copies, removals = [], [], []
    for _ in range(rounds):
        copied = timed(lambda: run("cp", "--archive", original, DISK / "copy"))
        read = timed(lambda: run("sh", "-c", 'find "$0" -type f -exec cat {} + > /dev/null', DISK / "copy"))
        copies.append(copied + read)
        removals.append(timed(lambda: run("rm", "--recursive", DISK / "copy")))
        moves.append(timed(lambda: hearth.run("disk", "move", "folder/photos", "bench")))
        hearth.run("disk", "move", "folder/photos", "--back")
    report(what, statistics.median(moves), statistics.median(copies))
    print(f"  removing a copy with rm takes {statistics.median(removals):.1f} s", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("--hearth", "--images", "--caddy-image"):
        parser.add_argument(name, required=True)
    parser.add_argument("--port", type=int, default=17450, help="the first of three free ports")
    parser.add_argument("--gigabytes", type=float, default=4)
    parser.add_argument("--rounds", type=int, default=3)
    args = parser.parse_args()
    folder, size = Path(tempfile.mkdtemp(dir="/srv")), int(args.gigabytes * 1e9)
    hearth, original = Hearth(args, folder), folder / "data/folders/household/photos"
    run("fallocate", "--length", str(2 * size), folder / "drive")
    run("mkfs.ext4", "-q", "-E", "lazy_itable_init=0,lazy_journal_init=0,nodiscard", folder / "drive")
    device = run("losetup", "--find", "--show", "--direct-io=on", folder / "drive").strip()
    try:
        hearth.serve()
        hearth.run("disk", "add", "bench", device)
        for what, fill in (("photos", photos), ("small files", small_files)):
            clear(original)
            fill(original, size)
            compare(hearth, original, what, args.rounds)
        hearth.run("disk", "eject", "bench")
    finally:
        hearth.stop()
        run("losetup", "--detach", device)
        clean_up(folder)


if __name__ == "__main__":
    main()
