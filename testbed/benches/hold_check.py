"""Measures what the hold check at the start of an app's route costs; part of docker_compose.py.

Hearth would repair a route without the check. So a second Caddy, with the same image and mounts, serves Hearth's routes
twice: unchanged on one port, and without their hold checks on another.
"""

import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

PROXY = "bench-system_caddy"
COPY = "bench-hold-check"
PAGE = "served by the app"
SECONDS = 3


def run(*command: str | Path) -> str:
    done = subprocess.run(command, check=False, capture_output=True, text=True)
    if done.returncode:
        sys.exit(f"{' '.join(map(str, command))}: {done.stdout}{done.stderr}")
    return done.stdout


def is_hold_check(handler: Any) -> bool:
    """The check is a subroute whose only route has a `file` matcher. Another one counts WebSockets separately."""
    match handler:
        case {"handler": "subroute", "routes": [{"match": [{"file": _} | {"header": {"Upgrade": _}}]}]}:
            return True
    return False


def copy_config(value: Any, upstream: str, has_check: bool) -> Any:
    """Copies a part of Caddy's configuration without its IDs, which must be unique, and points apps to `upstream`."""
    if isinstance(value, list):
        return [copy_config(item, upstream, has_check) for item in value if has_check or not is_hold_check(item)]
    if not isinstance(value, dict):
        return value
    if "dial" in value and not value["dial"].startswith("unix/"):
        return value | {"dial": upstream}
    return {key: copy_config(item, upstream, has_check) for key, item in value.items() if key != "@id"}


def build_config(folder: Path, addresses: dict[str, str], upstream: str) -> dict[str, Any]:
    """The upstream is a fixed response, because a slow app would hide the cost."""
    socket = folder / "data/instances/caddy/data/run/admin.sock"
    url = "http://caddy/config/apps/http/servers/hearth/routes"
    routes = json.loads(run("curl", "-fsS", "--noproxy", "*", "--unix-socket", socket, "-H", "Origin: http://hearth", url))
    copies = {side: copy_config(routes, upstream, has_check=side == "with") for side in addresses}
    if copies["with"] == copies["without"]:
        sys.exit("Hearth's routes have no subroute with a `file` matcher, so there is no hold check to measure")
    copies["app"] = [{"handle": [{"handler": "static_response", "body": PAGE}]}]
    servers = {
        name: {"listen": [address], "routes": copies[name], "automatic_https": {"disable": True}}
        for name, address in (addresses | {"app": upstream}).items()
    }
    return {"admin": {"disabled": True, "config": {"persist": False}}, "apps": {"http": {"servers": servers}}}


def count_requests(address: str, host: str) -> float:
    """Returns the requests per second."""
    options = ("--threads", "1", "--connections", "16", "--duration", f"{SECONDS}s", "--header", f"Host: {host}")
    output = run("wrk", *options, f"http://{address}/")
    rate = re.search(r"Requests/sec:\s+([\d.]+)", output)
    if not rate or "Non-2xx" in output or "Socket errors" in output:
        sys.exit(f"requests to {address} failed: {output}")
    return float(rate[1])


def measure_hold_check(folder: Path, image: str, host: str, first_port: int, rounds: int) -> dict[str, list[float]]:
    """Returns each round's requests per second to the running app at `host`. It needs three ports."""
    addresses = {"with": f"127.0.0.1:{first_port}", "without": f"127.0.0.1:{first_port + 1}"}
    config = folder / "hold-check.json"
    config.write_text(json.dumps(build_config(folder, addresses, f"127.0.0.1:{first_port + 2}")))
    mounts = json.loads(run("docker", "inspect", "--format", "{{json .Mounts}}", PROXY))
    binds = [f"--volume={mount['Source']}:{mount['Destination']}:ro" for mount in mounts if mount["Type"] == "bind"]
    run(
        "docker", "run", "--detach", "--pull", "never", "--name", COPY, "--network", "host", *binds,
        "--volume", f"{config}:/hold-check.json:ro", "--env", "XDG_DATA_HOME=/tmp", "--env", "XDG_CONFIG_HOME=/tmp",
        image, "caddy", "run", "--config", "/hold-check.json",
    )
    for address in addresses.values():
        options = ("-fsS", "--noproxy", "*", "--retry", "5", "--retry-connrefused", "-H", f"Host: {host}")
        if run("curl", *options, f"http://{address}/") != PAGE:
            sys.exit(f"the copy of Hearth's routes at {address} does not lead to the app")
        # The first run opens the connections to the upstream.
        count_requests(address, host)
    rates: dict[str, list[float]] = {side: [] for side in addresses}
    sides = list(addresses)
    for _ in range(rounds):
        for side in sides:
            rates[side].append(count_requests(addresses[side], host))
        sides.reverse()
    run("docker", "rm", "--force", COPY)
    return rates
