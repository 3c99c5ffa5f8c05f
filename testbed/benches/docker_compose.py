"""Compares Hearth with Docker Compose; started by testbed/benches/docker-compose.

It runs and times both programs like a user. They alternate, so that other load on the machine affects both.
"""

import argparse
import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from docker_relay import Relay
from hold_check import measure_hold_check
from update_downtime import measure_maintenance

SERVICES = """services:
  web:
    image: {images}/web:1
    environment: {{ NAME: "{name}", DB_HOST: db }}
    expose: ["8080"]
    stop_grace_period: 1s
    healthcheck: {{ test: ["CMD", "check", "web"], interval: {interval}, timeout: 3s, retries: 10 }}
    depends_on: {depends}
  db:
    image: {images}/db:1
    volumes: ["./rows:/data"]
    stop_grace_period: 1s
    healthcheck: {{ test: ["CMD", "check", "db"], interval: {interval}, timeout: 3s, retries: 10 }}
"""
MIGRATE = """  migrate:
    image: {images}/migrate:1
    restart: "no"
    volumes: ["./migrations:/data"]
    depends_on: {{ db: {{ condition: service_healthy }} }}
"""
WORKER = """  worker-{number}:
    image: {images}/db:1
    stop_grace_period: 1s
    volumes: ["./worker-{number}:/data"]
"""
# Hearth reuses a scan of a container's files for at least 10 seconds, which a periodic resync could never do. The extra
# second makes the rounds meet the apps' health checks, which run every 10 seconds, at different moments.
RESYNC_PAUSE = 11
# For a minute, Hearth polls the sockets of a new service that has neither a health check nor a port.
STARTUP = 70


def startup_app(images, name):
    """Three services with health checks and a job, which start in order of their dependencies."""
    depends = "{ db: { condition: service_healthy }, migrate: { condition: service_completed_successfully } }"
    text = SERVICES.format(images=images, name=name, interval="1s", depends=depends)
    return text + MIGRATE.format(images=images)


def running_app(images, name):
    """Five services that keep running."""
    text = SERVICES.format(images=images, name=name, interval="10s", depends="[db]")
    return text + "".join(WORKER.format(images=images, number=number) for number in range(3))


class Hearth:
    """A server with its own data directory, ports and name prefix, and its command line."""

    def __init__(self, args, folder):
        self.args, self.folder = args, folder
        self.config = folder / "data" / "admin.kubeconfig"
        self.process = None

    def serve(self, docker="unix:///var/run/docker.sock"):
        ports = self.args.port
        command = [
            self.args.hearth, "serve", "--data-dir", self.folder / "data", "--listen", f"127.0.0.1:{ports}",
            "--edge-http-port", str(ports + 1), "--edge-https-port", str(ports + 2), "--docker", docker,
            "--caddy-image", self.args.caddy_image, "--name-prefix", "bench", "--network-pool", "10.210.0.0/16",
        ]
        log = open(self.folder / "serve.log", "ab")
        started_at = time.monotonic()
        # As the agent starts the server.
        environment = os.environ | {"MALLOC_ARENA_MAX": "1"}
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=log, env=environment)
        if self.process.stdout.readline().strip() != b"ready":
            sys.exit(f"Hearth did not start; see {self.folder}/serve.log")
        return time.monotonic() - started_at

    def stop(self):
        if self.process:
            self.process.terminate()
            self.process.wait()
            self.process = None

    def run(self, *words):
        return run_program([self.args.hearth, "--kubeconfig", self.config, *words])

    def apply(self, name, compose, wait=False):
        app = {
            "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": {"name": name, "namespace": "household"},
            "spec": {"slug": name, "state": "Running", "mainService": "web", "compose": compose},
        }
        path = self.folder / f"{name}.json"
        path.write_text(json.dumps(app))
        return self.run("apply", "-f", str(path), *(["--wait", "--timeout", "600s"] if wait else []))

    def resident(self, field="VmRSS"):
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        return int(next(line for line in status.splitlines() if line.startswith(field)).split()[1]) / 1024

    def processor_seconds(self):
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


class Compose:
    """Projects of Docker Compose. Each has its own subnet, since Docker's default pools end at about 31 networks."""

    def __init__(self, args, folder):
        self.args, self.folder = args, folder / "compose"

    def declare(self, number, name, services):
        network = f'networks: {{ default: {{ ipam: {{ config: [{{ subnet: "10.211.{number}.0/24" }}] }} }} }}\n'
        folder = self.folder / name
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "compose.yaml").write_text(services + network)

    def run(self, name, *words):
        command = [self.args.compose, "--project-name", f"bench-{name}", "--progress", "quiet", *words]
        run_program(command, self.folder / name)

    def down(self, name):
        self.run(name, "down", "--volumes", "--timeout", "1")


def timed(call):
    started_at = time.monotonic()
    call()
    return time.monotonic() - started_at


def measure_cold_starts(args, hearth, compose):
    """From the command until every service is healthy. The images are already on the machine."""
    hearth_times, compose_times = [], []
    for number in range(args.rounds + 1):
        name = f"cold-{number}"
        services = startup_app(args.images, name)
        compose.declare(200 + number, name, services)
        hearth_time = timed(lambda: hearth.apply(name, services, wait=True))
        compose_time = timed(lambda: compose.run(name, "up", "--detach", "--wait"))
        compose.down(name)
        hearth.run("delete", f"app/{name}", "--wait")
        # The first round pulls the images.
        if number > 0:
            hearth_times.append(hearth_time)
            compose_times.append(compose_time)
    return hearth_times, compose_times


def measure_idle(args, hearth):
    """Processor time and memory of an idle server."""
    time.sleep(STARTUP)
    before, started_at = hearth.processor_seconds(), time.monotonic()
    time.sleep(args.idle)
    used, elapsed = hearth.processor_seconds() - before, time.monotonic() - started_at
    memory = {"resident_mib": hearth.resident(), "data_mib": hearth.resident("RssAnon")}
    return memory | {"processor_percent": 100 * used / elapsed}


def measure_resyncs(args, hearth, compose, names):
    """A resync of every app without differences."""
    hearth_times, compose_times = [], []
    for _ in range(args.rounds):
        time.sleep(RESYNC_PAUSE)
        output = {}
        hearth_times.append(timed(lambda: output.update(text=hearth.run("reconcile", "--all").stderr)))
        if " and 0 steps " not in output["text"]:
            sys.exit(f"the resync changed something: {output['text']}")
        # Scans that Hearth has not waited for would slow down Compose.
        time.sleep(2)
        compose_times.append(timed(lambda: [compose.run(name, "up", "--detach") for name in names]))
    return hearth_times, compose_times


def measure_throughput(args, hearth):
    """Requests per second through an app's route, with and without the hold check."""
    hearth.apply("busy", running_app(args.images, "busy"), wait=True)
    rates = measure_hold_check(hearth.folder, args.caddy_image, "busy.local", args.port + 4, 2 * args.rounds)
    hearth.run("delete", "app/busy", "--wait")
    return rates


def measure_repairs(args, hearth, names):
    """From a die event until Hearth requests the start of the container."""
    hearth.stop()
    relay = Relay(hearth.folder / "relay.sock", "/var/run/docker.sock")
    relay.start()
    hearth.serve(docker=f"unix://{relay.path}")
    hearth.run("reconcile", "--all")
    time.sleep(5)
    times = []
    for number in range(args.kills):
        name = f"bench_household_{names[number % len(names)]}-db"
        times.append(relay.time_repair(name, lambda: docker("kill", name)))
        time.sleep(0.3)
    return times


def docker(*words):
    return run_program(["docker", *words]).stdout


def run_program(command, folder=None):
    """Runs a program, which must succeed."""
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    if done.returncode:
        sys.exit(f"{' '.join(map(str, command))}: {done.stdout}{done.stderr}")
    return done


def percentile(values, share):
    return sorted(values)[min(len(values) - 1, int(len(values) * share))]


def measure(args, hearth, compose):
    versions = [
        run_program([args.hearth, "--version"]).stdout,
        "Docker " + docker("version", "--format", "{{.Server.Version}}"),
        "storage driver " + docker("info", "--format", "{{.Driver}}"),
        "Compose " + run_program([args.compose, "version", "--short"]).stdout,
        f"{os.cpu_count()} cores with a load of {os.getloadavg()[0]:.1f}",
    ]
    figures = {"apps": args.apps, "machine": ", ".join(text.strip() for text in versions)}
    hearth.serve()
    hearth_times, compose_times = measure_cold_starts(args, hearth, compose)
    figures["cold_start_s"] = {"hearth": hearth_times, "compose": compose_times}
    figures["maintenance"] = measure_maintenance(args, hearth, compose)
    figures["requests_per_s"] = measure_throughput(args, hearth)
    names = [f"app-{number}" for number in range(args.apps)]
    services = {name: running_app(args.images, name) for name in names}
    started_at = time.monotonic()
    for name in names:
        hearth.apply(name, services[name])
    for name in names:
        hearth.run("wait", f"app/{name}", "--for=ready", "--timeout", "900s")
    figures["install_all_s"] = time.monotonic() - started_at
    figures["idle"] = measure_idle(args, hearth)
    for number, name in enumerate(names):
        compose.declare(number, name, services[name])
        compose.run(name, "up", "--detach")
    hearth_times, compose_times = measure_resyncs(args, hearth, compose, names)
    figures["resync_s"] = {"hearth": hearth_times, "compose": compose_times}
    for name in names:
        compose.down(name)
    times = measure_repairs(args, hearth, names)
    figures["repair_ms"] = [1000 * whole for whole, _ in times]
    figures["repair_since_answer_ms"] = [1000 * own for _, own in times]
    hearth.stop()
    figures["start_s"] = hearth.serve()
    return figures


def compare(title, values, baselines, unit, goal=None):
    """Prints both medians and their ratio. The range of the rounds' ratios shows whether that ratio can be repeated."""
    value, baseline = statistics.median(values), statistics.median(baselines)
    ratios = [own / other for own, other in zip(values, baselines)]
    print(f"{title:<44} {value:9.3f} {unit} {baseline:9.3f} {unit}   {value / baseline:6.3f} times "
          f"(rounds: {min(ratios):.2f} to {max(ratios):.2f})" + (f"   (goal {goal})" if goal else ""))


def report_maintenance(results):
    goals = {"update without data": "at most 0.5", "update with data": "at most 1.5"}
    print("Hearth's longest wait of a request, against Compose's downtime:")
    for operation, sides in results.items():
        waits = [result["longest_wait_s"] for result in sides["hearth"]]
        downtimes = [result["downtime_s"] for result in sides["compose"]]
        compare(f"  {operation}", waits, downtimes, "s", goals.get(operation))
    print("failed requests in all rounds (goal 0):")
    for operation, sides in results.items():
        counts = [
            f"{sum(result['failed'] for result in rounds)} of {sum(result['requests'] for result in rounds)}"
            for rounds in (sides["hearth"], sides["compose"])
        ]
        print(f"  {operation:<40} {counts[0]:>13} {counts[1]:>11}")


def report(figures):
    def pair(title, key, goal):
        compare(title, figures[key]["hearth"], figures[key]["compose"], "s", goal)

    print(figures["machine"])
    print(f"{'median':<44} {'Hearth':>11} {'Compose':>11}")
    pair("cold start of three services", "cold_start_s", "at most 0.7")
    pair(f"resync of {figures['apps']} apps without differences", "resync_s", "at most 0.35")
    report_maintenance(figures["maintenance"])
    rates = figures["requests_per_s"]
    compare("requests with and without the hold check", rates["with"], rates["without"], "/s", "at least 0.95")
    for title, key in (("die event to start request", "repair_ms"),
                       ("  since Docker responded about the container", "repair_since_answer_ms")):
        times = figures[key]
        print(f"{title}: p50 {statistics.median(times):.1f} ms, p99 {percentile(times, 0.99):.1f} ms "
              f"of {len(times)}   (goal p99 under 20 ms)")
    idle = figures["idle"]
    print(f"idle: {idle['resident_mib']:.1f} MiB resident (goal 40), of which {idle['data_mib']:.1f} are data, "
          f"{idle['processor_percent']:.2f} % of a core (goal 0.2)")
    print(f"installing {figures['apps']} apps of five services: {figures['install_all_s']:.0f} s; "
          f"start of the server with them: {figures['start_s']:.2f} s")


def clean_up(folder):
    """Removes all containers, networks and files of the benchmark."""
    filters = ("--quiet", "--filter", "name=^bench[_-]")
    if found := docker("ps", "--all", *filters).split():
        docker("rm", "--force", "--volumes", *found)
    shutil.rmtree(folder, ignore_errors=True)
    # Docker releases a network a moment after its last container.
    for _ in range(30):
        found = docker("network", "ls", *filters).split()
        if not found or not subprocess.run(["docker", "network", "rm", *found], capture_output=True).returncode:
            return
        time.sleep(1)
    print(f"error: these networks were not removed: {' '.join(found)}", file=sys.stderr)


def main():
    parser = argparse.ArgumentParser()
    for name in ("hearth", "compose", "images", "caddy-image"):
        parser.add_argument(f"--{name}", required=True)
    for name, default in (("apps", 50), ("rounds", 5), ("kills", 100), ("idle", 60), ("port", 18420)):
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--json", help="also write every measurement to this file")
    args = parser.parse_args()
    folder = Path(tempfile.mkdtemp(prefix="hearth-bench-"))
    hearth = Hearth(args, folder)
    try:
        figures = measure(args, hearth, Compose(args, folder))
        if args.json:
            Path(args.json).write_text(json.dumps(figures, indent=1))
        report(figures)
    finally:
        hearth.stop()
        clean_up(folder)


if __name__ == "__main__":
    main()
