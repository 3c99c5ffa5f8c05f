"""A disposable machine of `testbed/box` with Hearth's package and a place for backups."""

import json
import re
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ..system import REPOSITORY
from .results import PACKAGES

BOX = REPOSITORY / "testbed/box"
PLATFORM = "debian-13"
# For a command of Hearth that waits. The longest first start of a package may take 15 minutes, after its download.
WAIT_SECONDS = 30 * 60
BACKUP_TARGET = "backuptarget/trial"


class TrialError(Exception):
    """The cause of a failed step, in one line."""


def retry(seconds: int, attempt: Callable[[], object]) -> None:
    """Repeats the attempt until it succeeds, or raises its last error."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            attempt()
            return
        except TrialError:
            if time.monotonic() > deadline:
                raise
        time.sleep(1)


def list_registries() -> list[str]:
    """Those that the packages name, which leaves out Docker Hub."""
    texts = (path.read_text("utf-8") for path in PACKAGES.glob("*/compose.yaml"))
    return sorted({host for text in texts for host in re.findall(r"image: (\w+\.[\w.-]+)/", text)})


class Box:
    def __init__(self, name: str) -> None:
        self.name = name

    def control(self, verb: str, *words: str | Path) -> str:
        """Runs a command of `testbed/box`, and returns its standard output."""
        command = [str(word) for word in (BOX, verb, self.name, *words)]
        limit = WAIT_SECONDS + 60
        try:
            result = subprocess.run(
                command, input="", capture_output=True, text=True, errors="replace", timeout=limit, check=False
            )
        except subprocess.TimeoutExpired:
            raise TrialError(f"'{' '.join(command[1:])}' did not end within {limit // 60} minutes") from None
        if result.returncode != 0:
            last_lines = (result.stderr.strip() or result.stdout.strip()).splitlines()[-3:]
            raise TrialError(" ".join(" ".join(last_lines).split()) or f"{command[3:]} ended with {result.returncode}")
        return result.stdout.strip()

    def run(self, *words: str) -> str:
        return self.control("exec", *words)

    def shell(self, script: str, *arguments: str) -> str:
        return self.run("bash", "-ec", script, "script", *arguments)

    def wait(self, *words: str) -> str:
        """Runs a command of Hearth that waits for its result."""
        return self.run("hearth", *words, "--timeout", f"{WAIT_SECONDS}s")

    def read(self, *words: str) -> Any:
        return json.loads(self.run("hearth", *words, "--output", "json"))

    def address(self) -> str:
        return self.run("hostname", "-i").split()[0]

    def start(self, deb: Path, mirror: str | None) -> None:
        """With a mirror, the box joins the network of that box, which has no way out."""
        self.control("up", "--platform", PLATFORM, *(("--neighbour", mirror) if mirror else ("--online",)))
        if mirror:
            self.control("copy", Path(__file__).with_name("use-mirror"), "/root/use-mirror")
            self.run("/root/use-mirror", Box(mirror).address(), *list_registries())
        self.control("install", deb)
        retry(300, lambda: self.run("hearth", "get", "apps"))
        self.add_backup_target()

    def add_backup_target(self) -> None:
        spec = {"folder": "/srv/backups"}
        target = {"apiVersion": "hearth.dev/v1", "kind": "BackupTarget", "metadata": {"name": "trial"}, "spec": spec}
        self.shell('mkdir /srv/backups; hearth apply -f - <<<"$1"', json.dumps(target))

        def approve_and_confirm() -> None:
            self.run("hearth", "agent", "approve", BACKUP_TARGET, "--yes")
            self.shell("set -o pipefail; key=$(hearth backup key); hearth backup key --confirm <<<${key: -9}")

        def check_first_backup() -> None:
            status = self.read("get", BACKUP_TARGET)["status"]
            if "lastSuccess" not in status:
                raise TrialError(f"the first backup did not succeed: {status.get('message')}")

        retry(300, approve_and_confirm)
        retry(300, check_first_backup)

    def remove(self) -> None:
        """Its images go with it."""
        self.control("down")
