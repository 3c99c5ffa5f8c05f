"""Reads the test runners' reports: how many tests ran on which backend, which
were the slowest, and whether every real suite really ran.

    summary.py RUST.xml BROWSER.xml CHECKS_PASSED CHECKS_FAILED --quick|--all|--long|--box [FAILED_CHECK...]

Ends with "N passed, N failed" on its own line; exits 1 if anything failed, a
real suite ran no test, or a real test was skipped. With --long, which runs one
part, no test may be skipped.
"""

import os
import re
import sys
import xml.etree.ElementTree as xml

SLOWEST = 20
BOX_SUITE = "package in a box"

# The first pattern that matches "BINARY TEST" names the suite.
REAL_SUITES = {
    "end to end": r"hearth-testbed::it \S*::(long_)?real",
    "docker": r"\S+ \S*real_docker",
    "caddy": r"\S+ \S*real_caddy",
    "knot and pebble": r"\S+ \S*real_domain",
    "avahi": r"\S+ \S*real_avahi",
    "linux": r"\S+ \S*real_linux",
    "accounts": r"\S+ \S*real_accounts",
    "samba": r"\S+ \S*real_samba",
    "full disk": r"hearth-engine\S* \S*real_full_disk",
    BOX_SUITE: r"\S*installed/\S+\.e2e\.ts ",
    "browser, real machine": r"real\S*\.e2e\.ts ",
    "browser, fake machine": r"\S+\.e2e\.ts ",
}
OTHER_SUITES = {
    "house rules": r"hearth-testbed::it (floor_plan|interface|layering|licences|machine|manual|names|parity|reference|schemas|tidy)::",
    "fake backends": r"(hearth-fake|hearth-testbed)\b",
    "units and the rest": r"",
}


def suite_of(test):
    suites = REAL_SUITES | OTHER_SUITES
    return next(name for name, pattern in suites.items() if re.match(pattern, test))


def cases_in(reports):
    for report in filter(os.path.isfile, reports):
        yield from xml.parse(report).iter("testcase")


def main(reports, passed, failed, mode, failed_checks):
    required = {"--quick": [], "--long": [], "--box": [BOX_SUITE]}.get(mode, REAL_SUITES)
    counts = {name: [0, 0] for name in REAL_SUITES | OTHER_SUITES}
    complaints, times = [], []
    spent = dict.fromkeys(counts, 0.0)
    for case in cases_in(reports):
        test = f"{case.get('classname')} {case.get('name')}"
        suite = suite_of(test)
        output = "\n".join(case.itertext())
        has_not_run = case.find("skipped") is not None
        is_skipped = has_not_run or re.search(r"(^|\.\.\. )skipped: ", output, re.MULTILINE)
        if is_skipped and (mode == "--long" or suite in required):
            complaints.append(f"{test} was skipped")
        if has_not_run:
            continue
        times.append((float(case.get("time", 0)), test))
        is_bad = case.find("failure") is not None or case.find("error") is not None
        counts[suite][is_bad] += 1
        spent[suite] += times[-1][0]
    if not times and passed + failed == 0:
        complaints.append("no test ran")

    print(f"\nThe {SLOWEST} slowest tests:")
    for seconds, test in sorted(times, reverse=True)[:SLOWEST]:
        print(f"    {seconds:6.1f} s  {test}")
    print("\nTests per backend, with the sum of their times:")
    for suite, (good, bad) in counts.items():
        if good + bad > 0:
            print(f"    {suite:<34}{good:>5} passed {bad:>4} failed {spent[suite]:6.0f} s")
        if suite in required and good + bad == 0:
            complaints.append(f"the real suite '{suite}' ran no test")
    print(f"    {'checks (format, lints, ...)':<34}{passed:>5} passed {failed:>4} failed")
    for name in failed_checks:
        print(f"error: the check '{name}' failed")
    for complaint in complaints:
        print(f"error: {complaint}")

    passed += sum(good for good, _ in counts.values())
    failed += sum(bad for _, bad in counts.values()) + len(complaints)
    print(f"{passed} passed, {failed} failed", flush=True)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:3], int(sys.argv[3]), int(sys.argv[4]), sys.argv[5], sys.argv[6:]))
