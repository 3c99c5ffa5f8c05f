"""What a trial records about a package, and the table of these results."""

import json
from pathlib import Path
from typing import Literal, TypedDict

from ..system import REPOSITORY, ReleaseError

FORMAT = 1
PACKAGES = REPOSITORY / "charts/packages"
STEPS = ("install", "images", "first page", "restart", "backup", "restore", "removal")

# A package is incomplete if nothing failed, but a step or something that it requires could not be tried.
Verdict = Literal["passed", "failed", "incomplete"]


class Step(TypedDict):
    name: str
    outcome: Literal["passed", "failed", "not tried"]
    # The cause, or what a step that passed has shown.
    detail: str


class Image(TypedDict):
    reference: str
    # Of the index, so that it holds for all architectures.
    digest: str
    architectures: list[str]
    # The image of a shared database belongs to no package.
    isInPackage: bool


class Subject(TypedDict):
    """The Hearth that was tried."""

    version: str
    # As `agent/package/source-id` prints it.
    source: str
    # Whether its executable was a ready one, or the images came from a registry of the tests.
    isForTests: bool


class Result(TypedDict):
    package: str
    verdict: Verdict
    hearth: Subject
    finishedAt: str
    steps: list[Step]
    images: list[Image]
    # Requests of the package that it ran without.
    notTried: list[str]


def list_packages() -> list[str]:
    return sorted(path.parent.name for path in PACKAGES.glob("*/package.yaml"))


def encode(results: list[Result]) -> bytes:
    return json.dumps({"format": FORMAT, "results": results}, indent=1).encode() + b"\n"


def load_results(path: Path) -> list[Result]:
    try:
        content = json.loads(path.read_bytes())
        results: list[Result] = content["results"]
        if content["format"] == FORMAT and all(result.keys() >= Result.__required_keys__ for result in results):
            return results
    except (ValueError, LookupError, TypeError, AttributeError):
        pass
    raise ReleaseError(f"{path} has no results of this version of agent/package/try-images; run that again")


def list_causes(result: Result) -> list[str]:
    """Why the package has not passed."""
    failures = [step for step in result["steps"] if step["outcome"] == "failed"]
    omissions = [step for step in result["steps"] if step["outcome"] == "not tried"]
    causes = [f"{step['name']} {step['outcome']}: {step['detail']}" for step in failures or omissions]
    return causes or [f"not tried: {request}" for request in result["notTried"]]


def render_table(results: list[Result]) -> str:
    """In Markdown, with columns that also line up in a terminal."""
    rows = [["package", "result", *STEPS]]
    rows += [[it["package"], it["verdict"], *(step["outcome"] for step in it["steps"])] for it in results]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    rows.insert(1, ["-" * width for width in widths])
    lines = ["| " + " | ".join(map(str.ljust, row, widths)) + " |" for row in rows]
    missing = [name for name in list_packages() if all(result["package"] != name for result in results)]
    if missing:
        lines += ["", f"Not run: {', '.join(missing)}."]
    for subject in sorted({describe_subject(result["hearth"]) for result in results}):
        lines += ["", subject]
    for result in results:
        lines += ["", f"**{result['package']}**", ""]
        lines += [f"- {step['name']} {step['outcome']}: {step['detail']}" for step in result["steps"] if step["detail"]]
        lines += [f"- not tried: {request}" for request in result["notTried"]]
        lines += [f"- `{image['reference']}@{image['digest']}`" for image in result["images"]]
    return "\n".join(lines) + "\n"


def describe_subject(subject: Subject) -> str:
    warning = " **These results are only for tests.**" if subject["isForTests"] else ""
    return f"Tried with Hearth {subject['version']} of the commit {subject['source']}.{warning}"
