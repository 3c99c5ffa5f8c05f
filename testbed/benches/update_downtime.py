"""How long a page is away while its app is updated; part of docker_compose.py."""

import http.client
import threading
import time

SERVICES = """services:
  web:
    image: {images}/web:{version}
    expose: ["8080"]
    volumes: {volumes}
    stop_grace_period: 1s
    healthcheck: {{ test: ["CMD", "check", "web"], interval: 1s, timeout: 3s, retries: 10 }}
"""


def is_served(address, host):
    connection = http.client.HTTPConnection(address, timeout=0.5)
    try:
        connection.request("GET", "/healthz", headers={"Host": host})
        return connection.getresponse().read() == b"ok\n"
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()


def time_away(address, host, update):
    """The longest time between two responses of the app while `update` runs."""
    responses, is_updated = [time.monotonic()], threading.Event()

    def visit():
        while True:
            is_last = is_updated.is_set()
            if is_served(address, host):
                responses.append(time.monotonic())
                if is_last:
                    return
            time.sleep(0.02)

    visitor = threading.Thread(target=visit, daemon=True)
    visitor.start()
    update()
    is_updated.set()
    visitor.join()
    return max(later - earlier for earlier, later in zip(responses, responses[1:]))


def measure_updates(args, hearth, compose, has_data):
    times = {"hearth": [], "compose": []}
    volumes, port = '["./data:/data"]' if has_data else "[]", args.port + 3
    old, new = (SERVICES.format(images=args.images, version=version, volumes=volumes) for version in (1, 2))
    published = f'    ports: ["127.0.0.1:{port}:8080"]\n'
    for number in range(args.rounds):
        name = f"{'stateful' if has_data else 'stateless'}-{number}"

        def pull_and_up():
            compose.run(name, "pull")
            compose.run(name, "up", "--detach")

        hearth.apply(name, old, wait=True)
        proxy = f"127.0.0.1:{args.port + 1}"
        times["hearth"].append(time_away(proxy, f"{name}.local", lambda: hearth.apply(name, new, wait=True)))
        hearth.run("delete", f"app/{name}", "--wait")
        compose.declare(199, name, old + published)
        compose.run(name, "up", "--detach", "--wait")
        compose.declare(199, name, new + published)
        times["compose"].append(time_away(f"127.0.0.1:{port}", name, pull_and_up))
        compose.down(name)
    return times
