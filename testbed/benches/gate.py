#!/usr/bin/env python3
"""Measures what the Docker gate adds to small calls: gate.py HEARTH LOCAL_IMAGE [ROUNDS]

Each call goes to Docker's socket and to the gate in turn, on a new connection as Hearth makes them.
"""
import os
import socket
import statistics
import subprocess
import sys
import tempfile
import time

DOCKER = "/var/run/docker.sock"
WARM_UP = 50


def call(address, line):
    """Returns the milliseconds until the end of the response, and the response."""
    start = time.perf_counter()
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(address)
        connection.sendall(f"{line} HTTP/1.1\r\nHost: docker\r\nConnection: close\r\n\r\n".encode())
        response = b"".join(iter(lambda: connection.recv(1 << 16), b""))
    elapsed = (time.perf_counter() - start) * 1000
    assert response[9:12] in (b"200", b"304"), response
    return elapsed, response


def compare(gate, title, line, rounds):
    times = {DOCKER: [], gate: []}
    for index in range(WARM_UP + rounds):
        for address in sorted(times, reverse=index % 2 == 0):
            times[address].append(call(address, line)[0])
    direct, gated = (statistics.quantiles(values[WARM_UP:], n=100) for values in times.values())
    figures = (direct[49], gated[49], gated[49] - direct[49], direct[98], gated[98])
    print(f"| {title} | " + " | ".join(f"{figure:.2f}" for figure in figures) + " |")


def measure(gate, container, image, rounds):
    minor = call(gate, "GET /_ping")[1].lower().split(b"api-version: 1.")[1][:2]
    version = f"/v1.{min(int(minor), 53)}"
    print("| ms | Docker p50 | gate p50 | added | Docker p99 | gate p99 |\n|---|---|---|---|---|---|")
    for title, line in [
        ("ping", "GET /_ping"),
        ("inspect a container", f"GET {version}/containers/{container}/json"),
        ("inspect an image", f"GET {version}/images/{image}/json"),
        ("stop a stopped container (the gate inspects it first)", f"POST {version}/containers/{container}/stop"),
    ]:
        compare(gate, title, line, rounds)


def main(hearth, image, rounds="2000"):
    prefix = f"bench{os.getpid()}"
    container = f"{prefix}_household_web"
    with tempfile.TemporaryDirectory() as folder:
        options = ["--data-dir", f"{folder}/data", "--run-dir", f"{folder}/run", "--account", "65534:65534"]
        with open(f"{folder}/hearth.toml", "w") as settings:
            settings.write(f'name-prefix = "{prefix}"\nlog = "error"\n')
        agent = subprocess.Popen([hearth, "agent", "--no-launch", "--config", settings.name, *options])
        try:
            subprocess.check_output(["docker", "create", "--name", container, "-l", "hearth.dev/uid=1", image, "true"])
            while agent.poll() is None and not os.path.exists(f"{folder}/run/docker.sock"):
                time.sleep(0.05)
            measure(f"{folder}/run/docker.sock", container, image, int(rounds))
        finally:
            agent.terminate()
            agent.wait()
            subprocess.check_output(["docker", "rm", "--force", "--volumes", container])


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) in (3, 4) else __doc__)
