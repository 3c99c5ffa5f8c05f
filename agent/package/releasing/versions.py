"""Version numbers, and their sections of the changelog."""

import re
import tomllib

from .system import REPOSITORY, ReleaseError

NUMBER = "(0|[1-9][0-9]*)"
# The part of semver that dpkg puts in the same order.
VERSION = re.compile(rf"{NUMBER}\.{NUMBER}\.{NUMBER}(?:-(alpha|beta|rc)\.{NUMBER})?")


def parse_version(version: str) -> tuple[int, int, int, bool, str, int]:
    """Returns a key that sorts versions."""
    match = VERSION.fullmatch(version)
    if not match:
        raise ReleaseError(f"'{version}' is not a version; write 1.2.3, or 1.2.3-rc.1 with alpha, beta or rc")
    major, minor, patch, stage, number = match.groups()
    return int(major), int(minor), int(patch), not stage, stage or "", int(number or 0)


def is_preview(version: str) -> bool:
    return "-" in version


def load_source_version() -> str:
    return str(tomllib.loads((REPOSITORY / "Cargo.toml").read_text("utf-8"))["workspace"]["package"]["version"])


def find_notes(changelog: str, version: str) -> str | None:
    """Returns the text under `## VERSION`. A date may follow in the heading."""
    section = rf"^## {re.escape(version)}(?: [^\n]*)?\n(.*?)(?=^## |\Z)"
    match = re.search(section, changelog, re.MULTILINE | re.DOTALL)
    return match[1].strip() or None if match else None
