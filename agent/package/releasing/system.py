"""Runs programs and writes files, and the error that ends the command."""

import hashlib
import os
import subprocess
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[3]
PACKAGE = REPOSITORY / "agent/package"


class ReleaseError(Exception):
    """Says what is wrong and what to do."""


def run(*words: str | Path, stdin: bytes = b"", shows_output: bool = False) -> bytes:
    """Returns what the program printed, unless that is shown."""
    try:
        result = subprocess.run(words, input=stdin, capture_output=not shows_output, check=False)
    except FileNotFoundError:
        raise ReleaseError(f"the program {words[0]} is missing; install it") from None
    if result.returncode != 0:
        cause = "see above" if shows_output else result.stderr.decode(errors="replace").strip()
        raise ReleaseError(f"{words[0]} ended with {result.returncode}: {cause}")
    return result.stdout or b""


def sha256_of(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def save(path: Path, content: bytes) -> None:
    """Replaces the file atomically, because a web server may be reading it."""
    path.parent.mkdir(parents=True, exist_ok=True)
    partial = path.with_name(f".{path.name}.partial")
    with partial.open("wb") as file:
        file.write(content)
        file.flush()
        os.fsync(file.fileno())
    partial.replace(path)
