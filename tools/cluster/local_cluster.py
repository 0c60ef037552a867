#!/usr/bin/env python3
"""Several nodes on loopback that are one database, with a double of HiveHub and its two users: up [--nodes N], status, demo, down.

`up` loads a sample for the first user. `demo` writes through all nodes while it kills the one that leads that user's shard, and says what that
cost; then it loses all disks and restores the archive. The programs come from the directory in WAGGLE_BUILD, the state lies in `.waggle/cluster` below the current directory.
"""
import argparse
import json
import os
import pathlib
import re
import signal
import socket
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.parse
import urllib.request

from tools.cluster.loss_demo import lose_and_restore

STATE = pathlib.Path(".waggle/cluster")
FIRST_PORT, FIRST_PEER_PORT = 15002, 15102
BUILD = pathlib.Path(os.environ.get("WAGGLE_BUILD", "build/release"))
PATIENCE = 60.0
# Of tools/mock-hub/example.yml.
OPERATOR, ACME, BIRCH = "hh_admin_00000000000000000000000000000009", "hh_test_00000000000000000000000000000001", "hh_test_00000000000000000000000000000003"
ACME_ID = "11111111-1111-4111-8111-111111111111"
SERVICE_KEY = "service-key-of-the-mock-hub"


def call(port, method, path, body=None, key=OPERATOR, timeout=15):
    """The JSON answer, or None when there was no good one."""
    data = None if body is None else json.dumps(body).encode()
    headers = {"Content-Type": "application/json", "Authorization": f"Bearer {key}"}
    request = urllib.request.Request(f"http://127.0.0.1:{port}{path}", data, headers, method=method)
    try:
        with urllib.request.urlopen(request, timeout=timeout) as answer:
            return json.load(answer)
    except (OSError, ValueError, urllib.error.HTTPError):
        return None


def ctl(port, key, *arguments):
    """wagglectl as this user; its exit status."""
    command = [BUILD / "tools/wagglectl/wagglectl", "--endpoint", f"http://127.0.0.1:{port}", *arguments]
    return subprocess.run(command, check=False, env={**os.environ, "WAGGLE_TOKEN": key}).returncode


class Program:
    """Started in the background; found again by its pid file, if it is still ours."""

    def __init__(self, name, program):
        self.name, self.program = name, program
        self.pid_file, self.log = STATE / f"{name}.pid", STATE / f"{name}.log"

    def pid(self):
        try:
            pid = int(self.pid_file.read_text())
            return pid if os.readlink(f"/proc/{pid}/exe").removesuffix(" (deleted)").endswith("/" + self.program) else None
        except (OSError, ValueError):
            return None

    def spawn(self, *arguments):
        command = [BUILD / "tools" / self.program / self.program, *arguments]
        with open(self.log, "ab") as log:
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True,
                                       env={**os.environ, "HIVEHUB_SERVICE_API_KEY": SERVICE_KEY})
        self.pid_file.write_text(str(process.pid))
        return process

    def stop(self):
        if pid := self.pid():
            os.kill(pid, signal.SIGTERM)
            wait_until(lambda: not self.pid(), f"{self.name} to stop")
            print(f"stopped {self.name}")


class Hub(Program):
    def __init__(self):
        super().__init__("hub", "mock-hub")

    def url(self):
        found = re.findall(r"listens on (\S+?),", self.log.read_text() if self.log.exists() else "")
        return found[-1] if found else None

    def start(self):
        if self.pid():
            return
        self.log.unlink(missing_ok=True)
        self.spawn("--listen", "127.0.0.1:0", "--control", "127.0.0.1:0", "--seed-file", "tools/mock-hub/example.yml")
        wait_until(self.url, "the double of HiveHub to answer")


class Node(Program):
    def __init__(self, number):
        super().__init__(f"n{number}", "waggled")
        self.number, self.port, self.peer_port = number, FIRST_PORT + number - 1, FIRST_PEER_PORT + number - 1
        self.directory = STATE / self.name

    def start(self, hub, token=None):
        settings = {"cluster.listen": f"127.0.0.1:{self.peer_port}", "cluster.node_id": self.name, "cluster.election_timeout_ms": 600,
                    "cluster.heartbeat_ms": 100, "rate_limiting.default_requests_per_minute": 100000, "hub.enabled": "true", "hub.api_url": hub.url(),
                    "archive.dir": STATE / "archive"}
        if token:
            file = STATE / f"{self.name}.token"
            file.touch(mode=0o600)
            file.write_text(token)
            settings |= {"cluster.peers": f"127.0.0.1:{FIRST_PEER_PORT}", "cluster.join_token_file": file}
        arguments = ["--data-dir", self.directory, "--port", str(self.port)]
        for key, value in settings.items():
            arguments += ["--set", f"{key}={value}"]
        process = self.spawn(*arguments)
        wait_until(lambda: process.poll() is not None or call(self.port, "GET", "/cluster/role"), f"node {self.name} to answer")
        if process.poll() is not None:
            sys.exit(f"node {self.name} ended; its log: {self.log}")


def require_free_ports(nodes):
    for port in (port for node in nodes if not node.pid() for port in (node.port, node.peer_port)):
        with socket.socket() as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                sys.exit(f"port {port} is taken; if ./waggle up started that node, stop it with ./waggle down")


def wait_until(true, what):
    limit = time.monotonic() + PATIENCE
    while not (found := true()):
        if time.monotonic() > limit:
            sys.exit(f"waited {PATIENCE:.0f} s for {what}")
        time.sleep(0.05)
    return found


def known_nodes():
    return [Node(int(file.stem[1:])) for file in sorted(STATE.glob("n*.pid"))]


def voters(port):
    return [n for n in (call(port, "GET", "/cluster/nodes") or {"nodes": []})["nodes"] if n["status"] == "active"]


def status():
    alive = [n for n in known_nodes() if n.pid()]
    if not alive:
        sys.exit("no cluster is running; ./waggle cluster up starts one")
    ctl(alive[0].port, OPERATOR, "members")


def load_sample(node):
    if call(node.port, "GET", "/collections/glosses", key=ACME):
        return
    file = STATE / "verbs.jsonl"
    with open(file, "wb") as out:
        subprocess.run([sys.executable, "tools/sample/wordnet.py", "--pos", "verb"], stdout=out, check=True)
    if ctl(node.port, ACME, "import", str(file), "--collection", "glosses", "--create") != 0:
        sys.exit("the sample is not loaded")


def start_all(nodes, hub):
    for node in nodes:
        if node.pid():
            continue
        fresh = not (node.directory / "_node" / "peer.json").exists()
        node.start(hub, call(nodes[0].port, "POST", "/cluster/tokens")["token"] if fresh and node is not nodes[0] else None)
    wait_until(lambda: len(voters(nodes[0].port)) == len(nodes), "all nodes to vote")


def up(count):
    STATE.mkdir(parents=True, exist_ok=True)
    hub = Hub()
    nodes = known_nodes() or [Node(i) for i in range(1, count + 1)]
    require_free_ports(nodes)
    if not any(node.pid() for node in nodes):
        hub.stop()  # nobody needs the old one
    hub.start()
    start_all(nodes, hub)
    load_sample(nodes[0])
    status()
    last = f"http://127.0.0.1:{nodes[-1].port}"
    print(f"\nAny node takes any request: {' '.join(f'http://127.0.0.1:{n.port}' for n in nodes)}",
          f"keys: Acme {ACME}  Birch {BIRCH}  operator {OPERATOR}", f"for wagglectl: export WAGGLE_TOKEN={OPERATOR}\n",
          f"curl -s {last}/collections/glosses/query -H 'Authorization: Bearer {ACME}' -H 'Content-Type: application/json' "
          "-d '{\"text\":\"make honey\",\"limit\":2}'", sep="\n")


def down():
    for program in [*known_nodes(), Hub()]:
        program.stop()


def demo():
    nodes = [n for n in known_nodes() if n.pid()]
    if len(nodes) < 3 or len(nodes) < len(known_nodes()):
        sys.exit("the demonstration needs all nodes running, and three at least: ./waggle cluster up")
    call(nodes[0].port, "POST", "/collections", {"name": "demo", "dimension": 2, "metric": "euclidean"}, key=ACME)
    places = call(nodes[0].port, "GET", f"/cluster/shard-distribution?tenant_id={ACME_ID}")["shard_to_node"]
    leads = next(place["node_id"] for place in places if place["role"] == "leader")
    leader = next(n for n in nodes if call(n.port, "GET", "/cluster/role")["node_id"] == leads)
    asked = [n for n in nodes if n is not leader]
    acked, failed, gap, ended = [], 0, 0.0, threading.Event()

    def write():
        nonlocal failed, gap
        last, run = time.monotonic(), time.time_ns()
        for i in range(10**9):
            if ended.wait(0.02):  # Acme may ask 1,000 times a minute
                return
            point = {"id": f"{run}-{i}", "vector": [i, 1]}
            if call(asked[i % len(asked)].port, "POST", "/collections/demo/points", {"points": [point]}, key=ACME):
                acked.append(point["id"])
                gap, last = max(gap, time.monotonic() - last), time.monotonic()
            else:
                failed += 1

    writer = threading.Thread(target=write)
    writer.start()
    time.sleep(2)
    print(f"killing {leader.name}, which leads Acme's shard, while points are written through the others")
    os.kill(leader.pid(), signal.SIGKILL)
    time.sleep(5)
    ended.set()
    writer.join()
    leader.start(Hub())
    held, cursor = set(), ""
    while cursor is not None:
        page = wait_until(lambda: call(asked[0].port, "GET", f"/collections/demo/vectors?limit=1000{cursor}", key=ACME), "the points to be read")
        held |= {v["id"] for v in page["vectors"]}
        cursor = f"&cursor={urllib.parse.quote(page['next_cursor'])}" if page.get("next_cursor") else None
    there = sum(i in held for i in acked)
    print(f"{len(acked)} points acknowledged, {there} of them there, {failed} requests failed, longest pause {gap * 1000:.0f} ms")
    wait_until(lambda: len(voters(asked[0].port)) == len(nodes), "the killed node to come back")
    status()
    return 0 if there == len(acked) and lose_and_restore(sys.modules[__name__], nodes) else 1


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", choices=["up", "status", "demo", "down"])
    parser.add_argument("--nodes", type=int, default=3, choices=range(1, 8))
    chosen = parser.parse_args()
    if chosen.command == "up":
        up(chosen.nodes)
    else:
        sys.exit({"status": status, "demo": demo, "down": down}[chosen.command]())
