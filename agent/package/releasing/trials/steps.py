"""The steps of a trial. Each does what a user would do, checks the effect, and returns what it has shown."""

import json
import re
import secrets
from functools import partial
from typing import Any
from urllib.parse import urlsplit

from ..apt import ARCHITECTURES
from . import markers
from .box import Box, TrialError, retry
from .results import Image

# The proxy learns of a new container a moment after the app is ready.
PAGE_SECONDS = 30


class NotTriedError(Exception):
    """Why a step cannot be tried."""


class Installation:
    """One package in a box."""

    def __init__(self, box: Box, name: str) -> None:
        self.box, self.name = box, name
        self.images: list[Image] = []
        self.not_tried: list[str] = []
        self.lacks_required = False
        self.has_answered = False
        self.markers: list[markers.Marker] = []
        self.marker_value = secrets.token_hex(16)

    def load_app(self) -> Any:
        return self.box.read("get", f"app/{self.name}")

    def load_package(self) -> Any:
        return self.box.read("get", f"package/{self.name}")["spec"]

    def list_owned(self, kind: str) -> list[Any]:
        items = self.box.read("get", kind)["items"]
        return [item for item in items if item["metadata"].get("labels", {}).get("hearth.dev/app") == self.name]

    def install(self) -> str:
        """Takes the default answers and grants. A box has no devices, so they are declined."""
        # The plan omits a request such as /dev/serial/by-id/* if nothing matches it.
        for device in self.load_package().get("permissions", {}).get("devices", []):
            self.run_without(f"the device {device['path']}", device.get("need", "Required"))
        refusals = []
        for grant in self.box.read("install", self.name, "--dry-run")["plan"]["grants"]:
            kind, _, subject = grant["id"].partition(":")
            if kind == "device":
                refusals += ["--deny", grant["id"]]
            elif kind == "app" and grant["need"] == "Required":
                Installation(self.box, subject).install()
            elif kind == "app" or not grant["isGranted"]:
                self.run_without(f"the permission {grant['id']}", grant["need"])
        # The sign-in of Hearth would answer in the place of the app.
        self.box.run("hearth", "install", self.name, "--yes", "--no-wait", "--access", "everyone", *refusals)
        self.box.run("hearth", "confirm-setup", self.name)
        self.wait_until_ready()
        return ""

    def run_without(self, request: str, need: str) -> None:
        self.not_tried.append(f"{request} ({need.lower()})")
        self.lacks_required |= need == "Required"

    def wait_until_ready(self) -> None:
        approved: set[str] = set()
        while True:
            try:
                self.box.wait("wait", f"app/{self.name}")
                return
            except TrialError as error:
                waiting = set(self.list_awaiting_approval()) - approved
                if not waiting:
                    raise TrialError(self.describe_status() or str(error)) from None
            for container in waiting:
                self.box.run("hearth", "agent", "approve", f"container/household/{container}", "--yes")
            approved |= waiting
            retry(120, partial(self.check_approved, waiting))

    def list_awaiting_approval(self) -> list[str]:
        containers = self.list_owned("containers")
        return [it["metadata"]["name"] for it in containers if it.get("status", {}).get("reason") == "ApprovalRequired"]

    def check_approved(self, containers: set[str]) -> None:
        if waiting := containers.intersection(self.list_awaiting_approval()):
            raise TrialError(f"{', '.join(waiting)} still waits after its approval")

    def describe_status(self) -> str:
        status = self.load_app().get("status", {})
        return " ".join(f"{status['reason']}: {status.get('message', '')}".split()) if "reason" in status else ""

    def record_images(self) -> str:
        """Only one architecture runs, so the registry is asked whether the same digest also has the others."""
        app = self.load_app()
        revision = self.box.read("get", f"revision/{app['status']['revision']}")
        words = re.findall(r"[\w./:-]+", app["spec"]["compose"])
        for image in revision["spec"]["images"]:
            reference, digest = image["reference"].partition("@")[0], image["digest"]
            if any(known["reference"] == reference for known in self.images):
                continue
            url = f"http://docker/distribution/{reference}@{digest}/json"
            answer = self.box.run("curl", "-sS", "--fail-with-body", "--unix-socket", "/run/docker.sock", url)
            platforms = json.loads(answer)["Platforms"] or []
            found = sorted({it["architecture"] for it in platforms if it["os"] == "linux"})
            self.images.append(
                Image(reference=reference, digest=digest, architectures=found, isInPackage=reference in words)
            )
        promised = self.load_package().get("architectures", ARCHITECTURES)
        for known in self.images:
            if lacking := [it for it in promised if it not in known["architectures"]]:
                raise TrialError(
                    f"{known['reference']} does not exist for {', '.join(lacking)}; set `architectures` in package.yaml"
                )
        return ""

    def open_first_page(self) -> str:
        retry(PAGE_SECONDS, self.visit)
        self.has_answered = True
        return "" if "mainPort" in self.load_app()["spec"] else "it has no pages, and its ports accepted a connection"

    def visit(self) -> None:
        app = self.load_app()
        if "mainPort" in app["spec"]:
            self.load_page(app["status"]["url"])
            return
        granted = app["spec"].get("permissions", {}).get("ports", [])
        ports = [port["hostPort"] for port in granted if port.get("protocol", "TCP") == "TCP"]
        if not ports:
            raise NotTriedError("it has neither pages nor a TCP port")
        for port in ports:
            # At the loopback address Docker itself would accept the connection.
            self.box.shell('timeout 30 bash -c ": </dev/tcp/$1/$2"', self.box.address(), str(port))

    def load_page(self, url: str) -> None:
        """Follows redirects through Hearth's proxy, and trusts only the home's own authority."""
        script = """
            curl -fsS --max-time 60 --resolve "hearth.local:80:$2" -o /root/ca.crt hearth.local/hearth/v1/authority.crt
            curl -sS --max-time 60 --resolve "*:80:$2" --resolve "*:443:$2" --cacert /root/ca.crt --location \\
                --cookie '' --header Accept:text/html --user-agent Mozilla/5.0 -o /dev/null \\
                --write-out '%{http_code} %{size_download} %{url_effective}' "$1"
        """
        code, size, final_url = self.box.shell(script, url, self.box.address()).split(" ", 2)
        if urlsplit(final_url).hostname != urlsplit(url).hostname:
            raise TrialError(f"{url} leads to {final_url}")
        if code != "200" or size == "0":
            raise TrialError(f"{final_url} answered with the status {code} and {size} bytes")

    def check_working(self) -> None:
        self.wait_until_ready()
        if self.has_answered:
            retry(PAGE_SECONDS, self.visit)

    def restart(self) -> str:
        before = self.load_start_times()
        self.box.run("hearth", "restart", self.name)
        self.check_working()
        if before & self.load_start_times():
            raise TrialError("a container ran on through the restart")
        return ""

    def load_start_times(self) -> set[str]:
        ids = [it["status"]["containerId"] for it in self.list_owned("containers") if it["spec"].get("type") != "Job"]
        return set(self.box.run("docker", "inspect", "--format", "{{.State.StartedAt}}", *ids).split())

    def back_up(self) -> str:
        self.markers = self.list_markers()
        for marker in self.markers:
            marker.write(self.marker_value)
        self.box.wait("backup", "now", f"app/{self.name}")
        self.check_working()
        return ""

    def list_markers(self) -> list[markers.Marker]:
        """One for each data directory that is backed up, and for each database on a shared PostgreSQL."""
        classes = {data["path"]: data["class"] for data in self.load_app()["status"].get("data", [])}
        found = []
        for volume in self.list_owned("volumes"):
            path = volume["spec"]["path"]
            if classes.get(path) != "Cache" and not path.endswith("@dump"):
                found.append(markers.in_directory(self.box, path, volume["status"]["hostPath"]))
        for database in self.list_owned("databases"):
            spec = database["spec"]
            if spec["engine"] == "PostgreSQL":
                found.append(markers.in_postgresql(self.box, database["status"]["server"], spec["account"]))
            elif "server" in database["status"]:
                self.run_without(f"the restore of its database on {spec['engine']}", "Required")
        return found

    def restore(self) -> str:
        if not self.markers:
            raise NotTriedError("it has no data")
        for marker in self.markers:
            marker.delete()
        self.box.wait("backup", "restore", f"app/{self.name}", "--yes")
        self.check_working()
        # A restore replaces directories and containers.
        restored = [marker.place for marker in self.list_markers() if marker.read() == self.marker_value]
        if lost := [marker.place for marker in self.markers if marker.place not in restored]:
            raise TrialError(f"{' and '.join(lost)} did not come back")
        return f"it brought back {' and '.join(restored)}"

    def remove(self) -> str:
        volumes = [it.get("status", {}).get("hostPath") for it in self.list_owned("volumes")]
        self.box.wait("uninstall", self.name, "--data", "--yes", "--wait")
        script = """
            docker ps --all --format 'the container {{.Names}}' --filter "label=hearth.dev/app=$1"
            docker network ls --format 'the network {{.Name}}' --filter "label=hearth.dev/app=$1"
            for directory in "${@:2}"; do [ ! -e "$directory" ] || echo "$directory"; done
        """

        def check_removed() -> None:
            if left := self.box.shell(script, self.name, *filter(None, volumes)):
                raise TrialError(f"it left {', '.join(left.splitlines())}")

        retry(60, check_removed)
        return ""
