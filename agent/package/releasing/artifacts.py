"""Builds the files of one version: packages, tarballs, the appliance, the lists of components and the checksums."""

import json
import shutil
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from pathlib import Path

from . import components
from .keys import Keys
from .manifest import File, Release, describe_file, timestamp
from .pins import Pins, describe
from .system import PACKAGE, REPOSITORY, ReleaseError, run, save, sha256_of

APPLIANCE_ARCHITECTURE = "amd64"
# Below the folder of a version. It is the same for all architectures, and no part of the manifest.
RELAY_PACKAGE = Path("relay/hearth-relay.deb")


@dataclass
class Recipe:
    version: str
    notes: str
    url: str
    # The architectures, each with its ready binary if it has one.
    binaries: dict[str, Path | None]
    caddy: Path | None
    has_image: bool
    ready_appliance: Path | None
    allows_stand_ins: bool
    pins: Pins
    # The architecture whose package the benchmark runs, if any.
    measured_architecture: str | None


def build_release(recipe: Recipe, keys: Keys, stage: Path) -> Release:
    """Leaves the files in `stage/VERSION`."""
    folder = stage / recipe.version
    if not all(recipe.binaries.values()):
        # This also fetches the npm packages, whose licences are read below.
        run(PACKAGE / "compile", "--dashboard", shows_output=True)
    # What can be refused comes before the first compilation.
    for architecture in recipe.binaries:
        prepare(recipe, architecture, keys, stage)
    save_pins(recipe, stage)
    files = [file for architecture in recipe.binaries for file in pack(recipe, architecture, stage)]
    if recipe.measured_architecture:
        deb = next(folder.glob(f"*_{recipe.measured_architecture}.deb"))
        run(REPOSITORY / "testbed/benches/agent-memory", deb, shows_output=True)
    if recipe.has_image:
        deb = next(folder.glob(f"*_{APPLIANCE_ARCHITECTURE}.deb"))
        files += build_appliance(recipe, deb, stage)
    save(folder / "notes.md", f"{recipe.notes}\n".encode())
    save_checksums(folder, {stage / file["path"]: file["sha256"] for file in files}, keys)
    now = timestamp(datetime.now(UTC))
    return Release(version=recipe.version, releasedAt=now, notes=recipe.notes, withdrawn=False, files=files)


def prepare(recipe: Recipe, architecture: str, keys: Keys, stage: Path) -> None:
    """Fetches the bundled programs, and writes the files that only a released package has."""
    work, folder = stage / architecture, stage / recipe.version
    run(PACKAGE / "programs", architecture, work, recipe.caddy or "", shows_output=True)
    for name in components.PROGRAM_LICENCES:
        version, builder = components.load_origin(work, name)
        if builder != "makers":
            finding = f"{name} for {architecture} is not its makers' build, but from {builder} ({version})"
            if not recipe.allows_stand_ins:
                raise ReleaseError(f"{finding}; release from a new clone on a machine that reaches the makers")
            print(f"    do not publish this: {finding}", flush=True)
    contents = components.list_components(architecture, work)
    licences = components.render_licences(recipe.version, contents)
    save(folder / f"components-{architecture}.cdx.json", components.render_cyclonedx(recipe.version, contents))
    save(folder / f"licences-{architecture}.txt", licences)
    save(work / "usr/share/doc/hearth/licences.txt", licences)
    source = {"url": recipe.url, "publicKeys": keys.public_manifest_keys()}
    save(work / "usr/lib/hearth/release-source.json", f"{json.dumps(source)}\n".encode())


def save_pins(recipe: Recipe, stage: Path) -> None:
    pins = recipe.pins
    print(f"    packages with pinned images: {len(pins.digests)}; without: {len(pins.unpinned)}", flush=True)
    if pins.unpinned:
        print(describe(pins.unpinned), flush=True)
    save(stage / "digests.json", json.dumps(pins.digests).encode())
    save(stage / recipe.version / "images.json", f"{json.dumps(asdict(pins), indent=1)}\n".encode())


def pack(recipe: Recipe, architecture: str, stage: Path) -> list[File]:
    out = stage / architecture / "packages"
    options = {
        "--architecture": architecture,
        "--version": recipe.version.replace("-", "~"),
        "--files": stage / architecture,
        "--digests": stage / "digests.json" if recipe.pins.digests else None,
        "--out": out,
        "--binary": recipe.binaries[architecture],
        "--caddy": recipe.caddy,
    }
    words = [word for name, value in options.items() if value for word in (name, str(value))]
    run(PACKAGE / "build", *words, shows_output=True)
    save(stage / recipe.version / RELAY_PACKAGE, (out / RELAY_PACKAGE).read_bytes())
    paths = [path.rename(stage / recipe.version / path.name) for path in sorted(out.iterdir()) if path.is_file()]
    return [describe_file(stage, path, "deb" if path.suffix == ".deb" else "tar", architecture) for path in paths]


def build_appliance(recipe: Recipe, deb: Path, stage: Path) -> list[File]:
    out = recipe.ready_appliance or stage / "appliance"
    if not recipe.ready_appliance:
        run(REPOSITORY / "agent/appliance/build", "--deb", deb, "--out", out, shows_output=True)
    files = []
    for kind in ("image", "system"):
        paths = sorted(out.glob(f"{kind}/*"))
        if not paths:
            raise ReleaseError(f"{out / kind} has no files; agent/appliance/build writes them")
        folder = stage / recipe.version / kind
        folder.mkdir()
        for path in paths:
            shutil.copyfile(path, folder / path.name)
            files.append(describe_file(stage, folder / path.name, kind, APPLIANCE_ARCHITECTURE))
    return files


def save_checksums(folder: Path, known: dict[Path, str], keys: Keys) -> None:
    paths = sorted(path for path in folder.rglob("*") if path.is_file())
    sums = "".join(f"{known.get(path) or sha256_of(path)}  {path.relative_to(folder)}\n" for path in paths).encode()
    save(folder / "SHA256SUMS", sums)
    save(folder / "SHA256SUMS.asc", keys.sign_detached(sums))
