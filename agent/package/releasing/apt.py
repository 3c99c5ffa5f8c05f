"""The apt repository of a release directory. It lists the packages of the manifest where they are, without copies."""

import hashlib
from email.utils import formatdate
from pathlib import Path

from .keys import Keys
from .manifest import File, Release
from .system import ReleaseError, run, save, sha256_of
from .versions import is_preview

ARCHITECTURES = ("amd64", "arm64")
SUITE = "stable"

# The architecture of a package, and its paragraph of the index.
Entry = tuple[str, str]


def list_entries(directory: Path, releases: list[Release]) -> list[Entry]:
    return [
        (file["architecture"], describe_package(directory, file, release["version"]))
        for release in releases
        if not release["withdrawn"] and not is_preview(release["version"])
        for file in release["files"]
        if file["type"] == "deb"
    ]


def describe_package(directory: Path, file: File, version: str) -> str:
    path = directory / file["path"]
    if not path.is_file() or sha256_of(path) != file["sha256"]:
        raise ReleaseError(f"{path} is missing or was changed; restore it, or withdraw {version}")
    control = run("dpkg-deb", "--field", path).decode().rstrip()
    return f"{control}\nFilename: {file['path']}\nSize: {file['bytes']}\nSHA256: {file['sha256']}\n\n"


def save_repository(directory: Path, entries: list[Entry], keys: Keys) -> None:
    suite = directory / "dists" / SUITE
    # No Valid-Until: apt would fail on every machine whenever nothing was released for a while.
    release = (
        f"Origin: Hearth\nLabel: Hearth\nSuite: {SUITE}\nCodename: {SUITE}\nDate: {formatdate(usegmt=True)}\n"
        f"Architectures: {' '.join(ARCHITECTURES)}\nComponents: main\nAcquire-By-Hash: yes\nSHA256:\n"
    )
    for architecture in ARCHITECTURES:
        index = "".join(paragraph for target, paragraph in entries if target == architecture).encode()
        digest = hashlib.sha256(index).hexdigest()
        folder = f"main/binary-{architecture}"
        # Under its checksum, an index stays available to a client with a cached InRelease.
        save(suite / folder / "by-hash/SHA256" / digest, index)
        save(suite / folder / "Packages", index)
        release += f" {digest} {len(index)} {folder}/Packages\n"
    save(suite / "InRelease", keys.clearsign(release.encode()))


def save_source(directory: Path, url: str, keys: Keys) -> None:
    """The one file that people add to apt. The key in it counts for no other repository."""
    key = "".join(f" {line or '.'}\n" for line in keys.public_apt_key("--armor").decode().splitlines())
    # Without Architectures, apt would also ask for armhf on Raspberry Pi OS.
    source = (
        f"Types: deb\nURIs: {url}\nSuites: {SUITE}\nComponents: main\n"
        f"Architectures: {' '.join(ARCHITECTURES)}\nSigned-By:\n{key}"
    )
    save(directory / "hearth.sources", source.encode())
    save(directory / "hearth.gpg", keys.public_apt_key())
