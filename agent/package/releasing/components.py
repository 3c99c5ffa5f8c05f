"""What a package contains: a CycloneDX list for programs, and the texts of the licences for people."""

import json
import re
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import quote

from .system import REPOSITORY, ReleaseError, run

DASHBOARD = REPOSITORY / "ui-api/dashboard"
DESIGN = DASHBOARD / "src/design"
TARGETS = {"amd64": "x86_64-unknown-linux-gnu", "arm64": "aarch64-unknown-linux-gnu"}
PROGRAM_LICENCES = {"caddy": "Apache-2.0", "restic": "BSD-2-Clause", "runc": "Apache-2.0"}
LICENCE_FILE = re.compile(r"(un)?licen[cs]e|copying|copyright|notice", re.IGNORECASE)
# A line of the build information in a Go executable.
GO_MODULE = re.compile(rb"\ndep\t([!-~]+)\t(v[!-~]+)")


@dataclass
class Component:
    name: str
    version: str
    licence: str
    description: str
    purl: str = ""
    texts: list[Path] = field(default_factory=list)
    go_modules: list[tuple[str, str]] = field(default_factory=list)


# No lock file names these.
OTHERS = [
    Component("Rust standard library", "", "MIT OR Apache-2.0", "linked into hearth"),
    Component("glibc", "", "LGPL-2.1-or-later", "linked into hearth and runc"),
    Component("libgcc", "", "GPL-3.0-or-later WITH GCC-exception-3.1", "linked into hearth"),
    Component("SQLite", "", "blessing", "part of the crate libsqlite3-sys"),
    Component("Go standard library", "", "BSD-3-Clause", "linked into caddy, restic and runc"),
    Component("libseccomp", "", "LGPL-2.1-only", "linked into runc"),
    Component("Schibsted Grotesk", "", "OFL-1.1", "font", texts=[DESIGN / "fonts/schibsted-grotesk.LICENSE"]),
    Component("Lucide", "", "ISC", "icons", texts=[DESIGN / "icons.LICENSE"]),
]


def list_components(architecture: str, programs: Path) -> list[Component]:
    components = list_programs(programs) + OTHERS + list_crates(TARGETS[architecture]) + list_npm_packages()
    for component in components:
        if not component.licence:
            raise ReleaseError(f"the {component.description} {component.name} declares no licence; replace it")
    return components


def load_origin(programs: Path, name: str) -> tuple[str, str]:
    """Returns the version of a bundled program, and who built it."""
    version, builder = (programs / f"{name}.origin").read_text().split()
    return version, builder


def list_programs(programs: Path) -> list[Component]:
    components = []
    for name, licence in PROGRAM_LICENCES.items():
        version, builder = load_origin(programs, name)
        found = GO_MODULE.findall((programs / "lib" / name).read_bytes())
        modules = sorted({(module.decode(), release.decode()) for module, release in found})
        components.append(Component(name, version, licence, f"program ({builder})", go_modules=modules))
    return components


def list_crates(target: str) -> list[Component]:
    options = ["--locked", f"--manifest-path={REPOSITORY / 'Cargo.toml'}"]
    # The metadata also has what only tests need.
    tree = run("cargo", "tree", *options, "--package=hearth", "--edges=normal", "--prefix=none", "--target", target)
    used = {tuple(line.split()[:2]) for line in tree.decode().splitlines()}
    components = []
    for crate in json.loads(run("cargo", "metadata", *options, "--format-version=1"))["packages"]:
        name, version = crate["name"], crate["version"]
        if crate["source"] and (name, f"v{version}") in used:
            licence = re.sub(" */ *", " OR ", crate["license"] or "")
            texts = list_licence_files(Path(crate["manifest_path"]).parent)
            components.append(Component(name, version, licence, "crate", purl("cargo", name, version), texts))
    return components


def list_npm_packages() -> list[Component]:
    components = []
    for path, package in json.loads((DASHBOARD / "package-lock.json").read_bytes())["packages"].items():
        if path and not package.get("dev") and not package.get("devOptional"):
            name, version = path.rpartition("node_modules/")[2], package["version"]
            if not (DASHBOARD / path).is_dir():
                raise ReleaseError(f"cannot read the licence of {name}; run: npm --prefix ui-api/dashboard ci")
            licence, texts = package.get("license", ""), list_licence_files(DASHBOARD / path)
            components.append(Component(name, version, licence, "npm package", purl("npm", name, version), texts))
    return components


def list_licence_files(folder: Path) -> list[Path]:
    return sorted(path for path in folder.iterdir() if LICENCE_FILE.match(path.name) and path.is_file())


def purl(ecosystem: str, name: str, version: str) -> str:
    return f"pkg:{ecosystem}/{quote(name)}@{quote(version)}"


def render_cyclonedx(version: str, components: list[Component]) -> bytes:
    document = {
        "bomFormat": "CycloneDX",
        "specVersion": "1.6",
        "version": 1,
        "metadata": {"component": cyclonedx_entry(Component("hearth", version, "Apache-2.0", "program"))},
        "components": [cyclonedx_entry(component) for component in components],
    }
    return json.dumps(document, indent=1).encode() + b"\n"


def cyclonedx_entry(component: Component) -> dict[str, object]:
    entry = {
        "type": "application" if component.description.startswith("program") else "library",
        "name": component.name,
        "version": component.version,
        "description": component.description,
        "purl": component.purl,
        "licenses": [{"expression": component.licence}],
        "components": [
            {"type": "library", "name": name, "version": version, "purl": purl("golang", name, version)}
            for name, version in component.go_modules
        ],
    }
    return {key: value for key, value in entry.items() if value}


def render_licences(version: str, components: list[Component]) -> bytes:
    """A table of the components, then each text once with the components that carry it."""
    lines = [f"The components of Hearth {version}", ""]
    carriers: dict[str, list[str]] = {}
    for component in components:
        title = f"{component.name} {component.version}".strip()
        lines.append(f"{title:44} {component.description:36} {component.licence}")
        for path in component.texts:
            carriers.setdefault(path.read_text("utf-8", "replace").strip(), []).append(title)
    for text, titles in carriers.items():
        lines += ["", "=" * 80, *titles, "=" * 80, "", text]
    return "\n".join([*lines, ""]).encode()
