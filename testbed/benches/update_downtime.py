"""What an app's clients see while it is restarted, changed, updated and rolled back; part of docker_compose.py."""

import http.client
import re
import sys
import threading
import time
from collections import defaultdict, namedtuple

# The page is a new UUID after every start. The sample's own server would drop connections that arrive together.
SERVICES = """services:
  web:
    image: {images}/web:{version}
    command:
      - sh
      - -c
      - |
        trap 'exit 0' TERM
        {write_data}
        cat /proc/sys/kernel/random/uuid >/tmp/healthz
        httpd -f -p 8080 -h /tmp &
        wait
    environment: {{ SETTING: "{setting}" }}
    expose: ["8080"]
    volumes: {volumes}
    healthcheck: {{ test: ["CMD", "check", "web"], interval: 1s, timeout: 3s, retries: 10 }}
"""
WRITE_DATA = "test -e /data/notes || dd if=/dev/urandom of=/data/notes bs=1024 count=1024"
PAGE = re.compile(rb"[0-9a-f-]{36}\n")

CLIENTS = 4
PAUSE = 0.04
# Longer than Hearth lets a request wait. A short timeout would round the downtime to its multiples.
TIMEOUT = 40
# Lets the app's first health check and the work after an operation finish.
SETTLE = 2

# `page` is None if the request failed.
Request = namedtuple("Request", "sent_at ended_at page")


def send(address, host):
    connection, sent_at = http.client.HTTPConnection(address, timeout=TIMEOUT), time.monotonic()
    try:
        connection.request("GET", "/healthz", headers={"Host": host})
        body = connection.getresponse().read()
    except (OSError, http.client.HTTPException):
        body = b""
    finally:
        connection.close()
    return Request(sent_at, time.monotonic(), body if PAGE.fullmatch(body) else None)


def observe(address, host, operate):
    """Sends requests from before `operate` until the app serves every client after it. No request is repeated."""
    first = send(address, host)
    if not first.page:
        sys.exit(f"{host} does not respond at {address}")
    requests, has_ended = [first], threading.Event()

    def visit(number):
        time.sleep(PAUSE * number / CLIENTS)
        while True:
            is_last = has_ended.is_set()
            requests.append(request := send(address, host))
            if is_last and request.page:
                return
            time.sleep(PAUSE)

    clients = [threading.Thread(target=visit, args=(number,), daemon=True) for number in range(CLIENTS)]
    for client in clients:
        client.start()
    operate()
    has_ended.set()
    for client in clients:
        client.join(2 * TIMEOUT)
        if client.is_alive():
            sys.exit(f"{host} does not respond at {address} after the operation")
    served = sorted((request for request in requests if request.page), key=lambda request: request.ended_at)
    if served[-1].page == first.page:
        sys.exit(f"the operation did not restart {host}")
    return {
        "requests": len(requests),
        "failed": len(requests) - len(served),
        "longest_wait_s": max(request.ended_at - request.sent_at for request in requests),
        "downtime_s": max(later.ended_at - earlier.ended_at for earlier, later in zip(served, served[1:])),
    }


def list_operations(has_data):
    """Returns each operation's name, with the image version and the setting that it leads to."""
    if not has_data:
        return [("update without data", 2, "old")]
    return [("restart", 1, "old"), ("settings change", 1, "new"), ("update with data", 2, "new"), ("rollback", 1, "new")]


def render(args, has_data, version, setting):
    volumes, write_data = ('["./data:/data"]', WRITE_DATA) if has_data else ("[]", "true")
    return SERVICES.format(images=args.images, version=version, setting=setting, volumes=volumes, write_data=write_data)


def run_with_hearth(args, hearth, name, has_data):
    def operate(operation, services):
        if operation == "restart":
            hearth.run("restart", name, "--wait")
        elif operation == "rollback":
            hearth.run("rollback", name, "--yes")
        else:
            hearth.apply(name, services, wait=True)

    hearth.apply(name, render(args, has_data, 1, "old"), wait=True)
    results = run_operations(args, f"127.0.0.1:{args.port + 1}", f"{name}.local", has_data, operate)
    hearth.run("delete", f"app/{name}", "--wait")
    return results


def run_with_compose(args, compose, name, has_data):
    """Compose's rollback only starts the old image, and leaves the data as it is."""
    address = f"127.0.0.1:{args.port + 3}"
    published = f'    ports: ["{address}:8080"]\n'

    def operate(operation, services):
        compose.declare(199, name, services + published)
        if operation.startswith("update"):
            compose.run(name, "pull")
        compose.run(name, *(["restart"] if operation == "restart" else ["up", "--detach"]))

    compose.declare(199, name, render(args, has_data, 1, "old") + published)
    compose.run(name, "up", "--detach", "--wait")
    results = run_operations(args, address, name, has_data, operate)
    compose.down(name)
    return results


def run_operations(args, address, host, has_data, operate):
    results = {}
    time.sleep(SETTLE)
    for operation, version, setting in list_operations(has_data):
        services = render(args, has_data, version, setting)
        results[operation] = observe(address, host, lambda: operate(operation, services))
        time.sleep(SETTLE)
    return results


def measure_maintenance(args, hearth, compose):
    """Returns the result of each round, by operation and program. The programs take turns at going first."""
    results = defaultdict(lambda: {"hearth": [], "compose": []})
    sides = [("hearth", run_with_hearth, hearth), ("compose", run_with_compose, compose)]
    for number in range(args.rounds):
        for has_data in (True, False):
            name = f"{'stateful' if has_data else 'stateless'}-{number}"
            for side, run, program in sides:
                for operation, result in run(args, program, name, has_data).items():
                    results[operation][side].append(result)
        sides.reverse()
    return results
