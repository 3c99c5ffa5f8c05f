"""`releases.json`, the signed record of a release directory. Everything else in the directory is derived from it."""

import json
import re
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import TypedDict

from .keys import Keys
from .system import ReleaseError, save, sha256_of
from .versions import parse_version

FORMAT = 1
MANIFEST = "releases.json"
SIGNATURE = "releases.json.sig"
# The signature waits here while the manifest is replaced, so that an interrupted command can be repeated.
NEXT_SIGNATURE = ".releases.json.sig.next"
# The agent reads no more.
MAX_BYTES = 1 << 20
MAX_NOTES_BYTES = MAX_BYTES // 8


class File(TypedDict):
    type: str
    architecture: str
    path: str
    bytes: int
    sha256: str


class Release(TypedDict):
    version: str
    releasedAt: str
    notes: str
    withdrawn: bool
    files: list[File]


class Manifest(TypedDict):
    format: int
    publishedAt: str
    releases: list[Release]


def timestamp(time: datetime) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ")


def describe_file(root: Path, path: Path, kind: str, architecture: str) -> File:
    relative = path.relative_to(root).as_posix()
    if not re.fullmatch(r"[A-Za-z0-9._+~/-]+", relative):
        raise ReleaseError(f"Hearth would not download '{relative}'; use only letters, digits and ._+~- in names")
    return File(type=kind, architecture=architecture, path=relative, bytes=path.stat().st_size, sha256=sha256_of(path))


def load_manifest(directory: Path, keys: Keys) -> Manifest:
    """The directory may come back from a web server, so what was changed there must not get a new signature."""
    path = directory / MANIFEST
    if not path.exists():
        if (directory / SIGNATURE).exists() or (directory / "dists").exists():
            raise ReleaseError(f"{directory} has releases, but no {MANIFEST}; restore that file")
        return Manifest(format=FORMAT, publishedAt="1970-01-01T00:00:00Z", releases=[])
    if keys.has_signed(path, directory / NEXT_SIGNATURE):
        (directory / NEXT_SIGNATURE).replace(directory / SIGNATURE)
    if not keys.has_signed(path, directory / SIGNATURE):
        raise ReleaseError(f"{path} was changed, or signed with another key; check --keys, or restore the file")
    manifest: Manifest = json.loads(path.read_bytes())
    if manifest["format"] != FORMAT:
        raise ReleaseError(f"{path} has the format {manifest['format']}; use the Hearth that wrote it")
    return manifest


def save_manifest(directory: Path, manifest: Manifest, keys: Keys) -> None:
    # Agents refuse an older manifest, so the time must grow whatever this machine's clock says.
    earliest = datetime.fromisoformat(manifest["publishedAt"]) + timedelta(seconds=1)
    manifest["publishedAt"] = timestamp(max(datetime.now(UTC), earliest))
    manifest["releases"].sort(key=lambda release: parse_version(release["version"]), reverse=True)
    content = encode(manifest)
    save(directory / NEXT_SIGNATURE, keys.sign_manifest(content))
    save(directory / MANIFEST, content)
    (directory / NEXT_SIGNATURE).replace(directory / SIGNATURE)


def encode(manifest: Manifest) -> bytes:
    """The oldest releases lose their notes until it fits."""
    for oldest in reversed(manifest["releases"]):
        content = json.dumps(manifest, indent=1, ensure_ascii=False).encode() + b"\n"
        if len(content) <= MAX_BYTES:
            return content
        oldest["notes"] = ""
    raise ReleaseError(f"{MANIFEST} would exceed the 1 MiB that Hearth reads; start a new release directory")
