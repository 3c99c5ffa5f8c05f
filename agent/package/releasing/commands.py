"""The command line of agent/package/release, and the checks of what it is given."""

import os
import re
import signal
import sys
from argparse import ArgumentParser, BooleanOptionalAction, Namespace
from collections.abc import Sequence
from pathlib import Path

from .apt import ARCHITECTURES
from .artifacts import APPLIANCE_ARCHITECTURE, Recipe
from .directory import ReleaseDirectory
from .keys import Keys, create_keys, gnupg_home
from .manifest import MAX_NOTES_BYTES
from .pins import choose_pins
from .system import REPOSITORY, ReleaseError, run
from .versions import find_notes, load_source_version, parse_version


def main() -> None:
    arguments = make_parser().parse_args()
    # A web server must be able to read the result.
    os.umask(0o022)
    # Ending by an exception removes the temporary copy of the key.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        if arguments.command == "keys":
            create_keys(arguments.folder)
            print(f"Created the keys in {arguments.folder}. Keep them secret, and keep a copy.")
        else:
            change_directory(arguments)
    except (ReleaseError, OSError, UnicodeDecodeError) as error:
        sys.exit(f"error: {error}")
    except KeyboardInterrupt:
        sys.exit("error: interrupted; repeat the command")


def make_parser() -> ArgumentParser:
    settings = ArgumentParser(add_help=False)
    for name, kind, meaning in (
        ("out", absolute_path, "the release directory"),
        ("url", str, "where a web server offers that directory"),
        ("keys", absolute_path, "the folder of the signing keys"),
    ):
        variable = f"HEARTH_RELEASE_{name.upper()}"
        default = os.environ.get(variable) or None
        meaning = f"{meaning} (${variable})"
        settings.add_argument(f"--{name}", type=kind, default=default, required=not default, help=meaning)

    parser = ArgumentParser(prog="agent/package/release", description="Builds, signs and withdraws releases.")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("keys", help="creates the signing keys").add_argument("folder", type=absolute_path)
    add = commands.add_parser("add", parents=[settings], help="builds a version and adds it to the directory")
    add.add_argument("--version", help="that of Cargo.toml; another one needs --binary")
    add.add_argument("--architecture", action="append", choices=ARCHITECTURES, help="instead of both")
    add.add_argument("--changelog", type=Path, default=REPOSITORY / "CHANGELOG.md", metavar="FILE")
    add.add_argument("--notes", metavar="TEXT", help="instead of the version's section of the changelog")
    add.add_argument("--images", type=absolute_path, metavar="FILE", help="results.json of agent/package/try-images")
    add.add_argument(
        "--allow-unpinned",
        action="extend",
        type=lambda text: text.replace(",", " ").split(),
        default=[],
        metavar="NAME,NAME|all",
        help="releases these packages by their tags if their images have not passed",
    )
    add.add_argument(
        "--benchmark", action=BooleanOptionalAction, help="checks the agent's memory (default without --binary)"
    )
    image = add.add_mutually_exclusive_group()
    image.add_argument("--no-image", action="store_true", help="leaves the appliance out")
    image.add_argument("--appliance", type=absolute_path, metavar="DIR", help="for tests: a ready appliance")
    tests = add.add_argument_group("for tests")
    tests.add_argument(
        "--binary",
        action="append",
        type=absolute_path,
        metavar="FILE",
        help="one for each --architecture, packed without compression; implies --allow-stand-ins",
    )
    tests.add_argument("--caddy", type=absolute_path, metavar="FILE", help="another Caddy, for one architecture")
    tests.add_argument("--allow-stand-ins", action="store_true", help="accepts programs that others have built")
    withdraw = commands.add_parser("withdraw", parents=[settings], help="stops offering versions")
    withdraw.add_argument("versions", nargs="+", metavar="VERSION")
    commands.add_parser("sign", parents=[settings], help="writes and signs the manifest and apt's files again")
    return parser


def absolute_path(text: str) -> Path:
    return Path(text).resolve()


def change_directory(arguments: Namespace) -> None:
    url = parse_url(arguments.url)
    if arguments.keys.is_relative_to(arguments.out):
        raise ReleaseError(f"the keys would be published with {arguments.out}; move them out of it")
    recipe = make_recipe(arguments, url) if arguments.command == "add" else None
    with gnupg_home() as home:
        keys = Keys(arguments.keys, home)
        if recipe:
            arguments.out.mkdir(parents=True, exist_ok=True)
        directory = ReleaseDirectory(arguments.out, url, keys)
        if recipe:
            directory.add(recipe)
        elif arguments.command == "withdraw":
            directory.withdraw(arguments.versions)
        else:
            directory.sign()
    offered = [release["version"] for release in directory.releases if not release["withdrawn"]]
    print(f"{arguments.out} offers {', '.join(offered) or 'no version'}. Serve it at {url}")


def parse_url(text: str) -> str:
    if not re.fullmatch(r"https?://([\w.-]+|\[[0-9a-fA-F:]+\])(:\d+)?(/[\w.~%+/-]*)?", text, re.ASCII):
        raise ReleaseError("--url must be the https or http address of a folder, without a password or a query")
    return text.rstrip("/") + "/"


def make_recipe(arguments: Namespace, url: str) -> Recipe:
    source_version = load_source_version()
    version = source_version if arguments.version is None else arguments.version
    parse_version(version)
    if version != source_version and not arguments.binary:
        raise ReleaseError(f"Cargo.toml has the version {source_version}, not {version}; change it first")
    architectures = arguments.architecture or ARCHITECTURES
    binaries = arguments.binary or [None] * len(architectures)
    if len(binaries) != len(architectures):
        raise ReleaseError(f"give one --binary for each of {', '.join(architectures)}, or choose with --architecture")
    if arguments.caddy and len(architectures) > 1:
        raise ReleaseError("--caddy fits only one architecture; choose it with --architecture")
    for path in (*binaries, arguments.caddy):
        if path and not path.is_file():
            raise ReleaseError(f"{path} is not a file; check --binary and --caddy")
    if not arguments.no_image and APPLIANCE_ARCHITECTURE not in architectures:
        raise ReleaseError(f"the appliance needs {APPLIANCE_ARCHITECTURE}; add that architecture, or --no-image")
    if not arguments.no_image and not arguments.appliance and os.geteuid() != 0:
        raise ReleaseError("building the appliance needs root; run this with sudo, or add --no-image")
    is_for_tests = bool(arguments.allow_stand_ins or arguments.binary or arguments.caddy)
    if arguments.appliance and not is_for_tests:
        raise ReleaseError("a ready appliance lacks this release's package and its source of updates; omit --appliance")
    return Recipe(
        version=version,
        notes=load_notes(arguments, version),
        url=url,
        binaries=dict(zip(architectures, binaries, strict=True)),
        caddy=arguments.caddy,
        has_image=not arguments.no_image,
        ready_appliance=arguments.appliance,
        allows_stand_ins=is_for_tests,
        pins=choose_pins(arguments.images, arguments.allow_unpinned, version, is_for_tests),
        measured_architecture=choose_measured_architecture(arguments, architectures),
    )


def choose_measured_architecture(arguments: Namespace, architectures: Sequence[str]) -> str | None:
    is_wanted = not arguments.binary if arguments.benchmark is None else arguments.benchmark
    if not is_wanted:
        return None
    native = run("dpkg", "--print-architecture").decode().strip()
    if native not in architectures:
        raise ReleaseError(f"the benchmark runs the package for {native}; add that architecture, or --no-benchmark")
    if os.geteuid() != 0:
        raise ReleaseError("the benchmark needs root and Docker; run this with sudo, or add --no-benchmark")
    try:
        run("docker", "version")
    except ReleaseError as error:
        raise ReleaseError(f"the benchmark needs Docker; start it, or add --no-benchmark ({error})") from None
    return native


def load_notes(arguments: Namespace, version: str) -> str:
    notes: str | None = arguments.notes or find_notes(arguments.changelog.read_text("utf-8"), version)
    if not notes:
        raise ReleaseError(f"{arguments.changelog} says nothing under '## {version}'; rename '## Unreleased' to that")
    if len(notes.encode()) > MAX_NOTES_BYTES:
        raise ReleaseError(f"the notes of {version} exceed {MAX_NOTES_BYTES >> 10} KiB; shorten them")
    return notes
