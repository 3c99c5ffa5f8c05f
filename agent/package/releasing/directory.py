"""Changes a release directory: first the files of a version, then the manifest, then what follows from it."""

import fcntl
import os
import shutil
from pathlib import Path

from . import apt
from .artifacts import RELAY_PACKAGE, Recipe, build_release
from .keys import Keys
from .manifest import load_manifest, save_manifest
from .system import ReleaseError, run, save
from .versions import is_preview


class ReleaseDirectory:
    """Holds the lock of the directory until the process ends."""

    def __init__(self, path: Path, url: str, keys: Keys) -> None:
        try:
            fcntl.flock(os.open(path, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
        except FileNotFoundError:
            raise ReleaseError(f"{path} has no releases; check --out") from None
        except BlockingIOError:
            raise ReleaseError(f"another command is changing {path}; wait for it") from None
        self.path, self.url, self.keys = path, url, keys
        self.manifest = load_manifest(path, keys)
        self.releases = self.manifest["releases"]
        # An older manifest has a valid signature too, and signing it again would drop the later versions.
        listed = {release["version"] for release in self.releases}
        for folder in path.glob("[0-9]*.*.*/"):
            if folder.name not in listed:
                raise ReleaseError(
                    f"the manifest lacks {folder}; restore the newest manifest, "
                    "or delete that folder if an interrupted command left it"
                )

    def add(self, recipe: Recipe) -> None:
        if any(release["version"] == recipe.version for release in self.releases):
            raise ReleaseError(
                f"{recipe.version} is released already, and a release never changes; choose a new version, "
                "or run 'agent/package/release sign' if that command was interrupted"
            )
        entries = apt.list_entries(self.path, self.releases)
        stage = self.path / ".stage"
        shutil.rmtree(stage, ignore_errors=True)
        stage.mkdir(mode=0o700)
        try:
            release = build_release(recipe, self.keys, stage)
            entries += apt.list_entries(stage, [release])
            run("sync", *(stage / file["path"] for file in release["files"]))
            (stage / recipe.version).rename(self.path / recipe.version)
        finally:
            shutil.rmtree(stage, ignore_errors=True)
        self.releases.append(release)
        self.publish(entries)

    def withdraw(self, versions: list[str]) -> None:
        known = {release["version"]: release for release in self.releases}
        for version in versions:
            if version not in known:
                raise ReleaseError(f"{self.path} has no version {version}; it has {', '.join(known) or 'none'}")
            known[version]["withdrawn"] = True
        self.sign()

    def sign(self) -> None:
        if not self.releases:
            raise ReleaseError(f"{self.path} has no releases; check --out")
        self.publish(apt.list_entries(self.path, self.releases))

    def publish(self, entries: list[apt.Entry]) -> None:
        save_manifest(self.path, self.manifest, self.keys)
        apt.save_repository(self.path, entries, self.keys)
        apt.save_source(self.path, self.url, self.keys)
        self.save_relay_package()

    def save_relay_package(self) -> None:
        """It is not in apt's index, from which apt could choose it in place of a home's Docker."""
        for release in reversed(self.releases):
            path = self.path / release["version"] / RELAY_PACKAGE
            if not release["withdrawn"] and not is_preview(release["version"]) and path.is_file():
                save(self.path / path.name, path.read_bytes())
                return
