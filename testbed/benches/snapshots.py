#!/usr/bin/env python3
"""Measures a snapshot and its restore: snapshots.py TEST_PROGRAM DIRECTORY [GIGABYTES], as root.

TEST_PROGRAM is the one that `cargo test --release -p hearth-linux --test it --no-run` names. The file system of
DIRECTORY decides the method, and needs three times the size of the data.
"""

import json
import os
import random
import sqlite3
import subprocess
import sys
import tempfile
from pathlib import Path

HELPER = "real_linux::snapshots::helper_process_creates_snapshot"
SOURCES = Path(__file__).resolve().parents[2] / "engine"
TEXT = b"".join(path.read_bytes() for path in sorted(SOURCES.rglob("*.rs")))
NOISE = random.randbytes(64_000_000)


def sample(source, length):
    start = random.randrange(len(source) - length)
    return source[start : start + length]


def small_files(directory, size):
    """Files of 40 kB on average. Half are text, and half cannot be compressed, like thumbnails."""
    for number in range(size // 40_000):
        folder = directory / str(number // 500)
        folder.mkdir(exist_ok=True)
        (folder / str(number)).write_bytes(sample(TEXT if number % 2 else NOISE, random.randrange(80_000)))


def database(directory, size):
    """One file with the pages of an SQLite table and its index, repeated too far apart for the compressor."""
    path = directory / "database"
    with sqlite3.connect(path) as connection:
        connection.execute("create table notes (id text primary key, body blob)")
        rows = ((random.randbytes(16).hex(), sample(TEXT, 300)) for _ in range(100_000))
        connection.executemany("insert into notes values (?, ?)", rows)
    pages = path.read_bytes()
    with path.open("ab") as file:
        while file.tell() < size:
            file.write(pages)


def timed(program, root):
    os.sync()
    before = os.times()
    command = [program, "--ignored", "--exact", HELPER, "--nocapture"]
    output = subprocess.check_output(command, env={"HEARTH_TEST_SNAPSHOT_ROOT": root}, text=True)
    assert "Ok(Complete)" in output, output
    after = os.times()
    processor = after.children_user + after.children_system - before.children_user - before.children_system
    return f"{after.elapsed - before.elapsed:.1f} s (processor {processor:.1f} s)"


def free_bytes(path):
    os.sync()
    space = os.statvfs(path)
    return space.f_bfree * space.f_frsize


def main(program, directory, gigabytes="10"):
    for fill in (small_files, database):
        with tempfile.TemporaryDirectory(dir=directory) as root:
            data, snapshots = Path(root, "i/data"), Path(root, "i/snapshots")
            for path in (data / "config", data / "db/rows"):
                path.mkdir(parents=True)
                os.setxattr(path, "trusted.hearth.uid", b"benchmark")
            fill(data / "config", int(float(gigabytes) * 1e9))
            free = free_bytes(root)
            copy = timed(program, root)
            first = (snapshots / "second").rename(snapshots / "first")
            snapshot = json.loads((first / "snapshot.json").read_text())["snapshot"]
            used = snapshot["bytes"] if snapshot["method"] == "Archive" else free - free_bytes(root)
            restore = timed(program, root)
            print(f"{fill.__name__}, {snapshot['method']}: {used / 1e6:.0f} MB, copy {copy}, restore {restore}", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:]) if len(sys.argv) > 2 else sys.exit(__doc__)
