"""Takes one package through all steps, in a box of its own, so that no failure can affect another package."""

from collections.abc import Callable
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path

from ..manifest import timestamp
from .box import Box, TrialError
from .results import STEPS, Result, Step, Subject, Verdict
from .steps import Installation, NotTriedError

DIAGNOSIS = """
    exec 2>&1
    set +e -x
    hearth describe "app/$1"
    hearth logs "app/$1" --tail 200
    docker image ls --digests
    docker logs --tail 100 hearth-server
    journalctl --unit hearth-agent --lines 100
    true
"""


class Trial:
    def __init__(self, name: str, log: Path) -> None:
        self.box = Box(f"trial-{name}")
        self.app = Installation(self.box, name)
        self.log = log
        self.steps: list[Step] = []

    def run(self, deb: Path, mirror: str | None, subject: Subject) -> Result:
        try:
            self.take_steps(deb, mirror)
        finally:
            with suppress(TrialError):
                self.box.remove()
        return Result(
            package=self.app.name,
            verdict=self.judge(),
            hearth=subject,
            finishedAt=timestamp(datetime.now(UTC)),
            steps=self.steps,
            images=self.app.images,
            notTried=list(dict.fromkeys(self.app.not_tried)),
        )

    def take_steps(self, deb: Path, mirror: str | None) -> None:
        app = self.app

        def install() -> str:
            try:
                # A killed run may have left it.
                self.box.remove()
                self.box.start(deb, mirror)
            except TrialError as error:
                raise TrialError(f"cannot prepare a box with Hearth: {error}") from None
            return app.install()

        self.take("install", install)
        self.take("images", app.record_images, after="install")
        self.take("first page", app.open_first_page, after="install")
        self.take("restart", app.restart, after="install")
        self.take("backup", app.back_up, after="install")
        self.take("restore", app.restore, after="backup")
        self.take("removal", app.remove, after="install")
        assert tuple(step["name"] for step in self.steps) == STEPS

    def take(self, name: str, action: Callable[[], str], after: str | None = None) -> None:
        if any(step["name"] == after and step["outcome"] != "passed" for step in self.steps):
            self.steps.append(Step(name=name, outcome="not tried", detail=""))
            return
        try:
            step = Step(name=name, outcome="passed", detail=action())
        except NotTriedError as error:
            step = Step(name=name, outcome="not tried", detail=str(error))
        except TrialError as error:
            step = Step(name=name, outcome="failed", detail=str(error))
        except (LookupError, TypeError, ValueError) as error:
            step = Step(name=name, outcome="failed", detail=f"an answer could not be read: {error!r}")
        self.steps.append(step)
        print(f"    {name} {step['outcome']}{': ' if step['detail'] else ''}{step['detail']}", flush=True)
        if step["outcome"] == "failed":
            with self.log.open("a", encoding="utf-8") as log, suppress(TrialError):
                log.write(f"=== {name} failed: {step['detail']}\n")
                log.write(f"{self.box.shell(DIAGNOSIS, self.app.name)}\n")

    def judge(self) -> Verdict:
        outcomes = {step["outcome"] for step in self.steps}
        if "failed" in outcomes:
            return "failed"
        return "incomplete" if "not tried" in outcomes or self.app.lacks_required else "passed"
