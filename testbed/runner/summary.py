"""Summarizes a run of testbed/test: the results and the CPU time of each suite.

    summary.py DIRECTORY quick|default|all|long|box

Ends with the line "N passed, N failed". Exits with 1 if anything failed, or if a suite that the mode requires ran no
test or skipped one. In a part of the long run, no test may be skipped.
"""

import re
import sys
from collections import Counter, defaultdict
from pathlib import Path

from reports import CHECK, Outcome, Result, load_cpu_seconds, load_results

COSTLIEST = 20
BOX_SUITE = "package in a box"
STORY_SUITE = "browser, real machine"
# The row of cpu.tsv with the time of all processes, including Docker's.
MACHINE = "machine"

# The first pattern that matches a test names its suite.
REAL_SUITES = {
    "stories, real machine": r"hearth-testbed::it \S*::(long_)?real",
    "docker": r"\S+ \S*real_docker",
    "caddy": r"\S+ \S*real_caddy",
    "knot and pebble": r"\S+ \S*real_domain",
    "avahi": r"\S+ \S*real_avahi",
    "linux": r"\S+ \S*real_linux",
    "restic": r"\S+ \S*real_backups",
    "disks": r"\S+ \S*real_disks",
    "accounts": r"\S+ \S*real_accounts",
    "samba": r"\S+ \S*real_samba",
    "full disk": r"hearth-engine\S* \S*real_full_disk",
    BOX_SUITE: r"\S*installed/\S+\.e2e\.ts ",
    STORY_SUITE: r"real\S*\.e2e\.ts ",
    "browser, fake machine": r"\S+\.e2e\.ts ",
}
OTHER_SUITES = {
    "other real backends": r"\S+ (\S*::)?(long_)?real_",
    "simulations": r"hearth-testbed::simulation ",
    "scenarios": r"hearth-testbed::it scenarios::",
    "stories, fake machine": r"hearth-testbed::it (stories|third_party_controller)::",
    "house rules": r"hearth-testbed::it ",
    "CLI": r"hearth(-cli)?::it ",
    "API": r"hearth-server::it ",
    "units and crates": r"hearth",
}
REQUIRED_SUITES = {"default": [STORY_SUITE], "all": list(REAL_SUITES), "box": [BOX_SUITE]}


def suite_of(name: str) -> str:
    """A check, or a step such as the build, is a suite of its own."""
    return next((suite for suite, pattern in (REAL_SUITES | OTHER_SUITES).items() if re.match(pattern, name)), name)


def find_gaps(results: dict[str, Result], mode: str) -> list[str]:
    required = REQUIRED_SUITES.get(mode, [])
    skipped = [name for name, result in results.items() if result.outcome is Outcome.SKIPPED]
    tried = {suite_of(name) for name, result in results.items() if result.outcome is not Outcome.SKIPPED}
    gaps = [f"{name} was skipped" for name in skipped if mode == "long" or suite_of(name) in required]
    gaps += [f"the suite '{suite}' ran no test" for suite in required if suite not in tried]
    return gaps if tried else [*gaps, "no test ran"]


def print_costliest(results: dict[str, Result], cpu: dict[str, float]) -> None:
    tests = [name for name in cpu if name in results and not name.startswith(CHECK)]
    if tests:
        print(f"\nThe {COSTLIEST} Rust tests with the most CPU time:")
    for name in sorted(tests, key=cpu.__getitem__, reverse=True)[:COSTLIEST]:
        print(f"    {cpu[name]:6.1f} s  {name}")


def print_suites(results: dict[str, Result], cpu: dict[str, float]) -> None:
    counts = Counter((suite_of(name), result.outcome) for name, result in results.items())
    spent: dict[str, float] = defaultdict(float, {suite: 0 for suite, _ in counts})
    for name, seconds in cpu.items():
        spent[suite_of(name)] += seconds
    total = spent.pop(MACHINE, 0)
    print(f"\n    {'SUITE':<34}PASSED  FAILED  CPU TIME")
    for suite, seconds in sorted(spent.items(), key=lambda row: -row[1]):
        passed, failed = (counts[suite, outcome] or "" for outcome in (Outcome.PASSED, Outcome.FAILED))
        print(f"    {suite:<34}{passed:>6}  {failed:>6}  {f'{seconds:.0f} s' if seconds else '':>8}")
    print(f"    {'set-up, Docker and other processes':<50}{max(total - sum(spent.values()), 0):>6.0f} s")
    print(f"    {'the whole machine':<50}{total:>6.0f} s")


def main(directory: Path, mode: str) -> int:
    results, cpu = load_results(directory), load_cpu_seconds(directory)
    print_costliest(results, cpu)
    print_suites(results, cpu)
    errors = [f"{name} failed" for name, result in results.items() if result.outcome is Outcome.FAILED]
    errors += find_gaps(results, mode)
    for error in errors:
        print(f"error: {error}")
    passed = sum(result.outcome is Outcome.PASSED for result in results.values())
    print(f"{passed} passed, {len(errors)} failed", flush=True)
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), sys.argv[2]))
