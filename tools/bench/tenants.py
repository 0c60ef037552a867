#!/usr/bin/env python3
"""What tenancy costs, and what neighbours cost each other: the same search standalone and in cluster mode (keys, permissions,
limits, quotas, metering, audit), then a quiet tenant alone and beside one that floods. HiveHub's part is played by mock-hub.
`./waggle bench tenants`."""
import contextlib
import http.client
import itertools
import json
import os
import random
import threading
import time

from support.harness import PORT, SECONDS, Node, data_directory, free_port, mock_hub
from support.turns import Client, in_turns, post

ROWS, DIMENSION, ROUNDS, QUIET_PER_SECOND = 20_000, 64, 3, 100
DEFAULT_DIMENSION, STARTS = 512, 11  # of a collection that names none; of each node
SMALL = ("small", 1000, 4)  # a search in it takes next to nothing: what is left is the request
FLOOD_BEGINS = 1.0  # the load makes its connections and its requests; the quiet tenant comes after that, and goes before it ends
SERVICE_KEY = "bench-service-key"
KEYS = {"acme": "hh_test_00000000000000000000000000000001", "birch": "hh_test_00000000000000000000000000000003"}
LIMITS = {"rate_limiting.default_requests_per_minute": 10**9, "rate_limiting.default_requests_per_hour": 10**9,
          "rate_limiting.default_requests_per_day": 10**9, "quotas.defaults.vector_count": 10**9,
          "quotas.defaults.storage_bytes": 2**40, "hub.paths.get_quota": ""}
HUB = {"HIVEHUB_SERVICE_API_KEY": SERVICE_KEY}


def vector(rng, dimension=DIMENSION):
    return [round(rng.gauss(0, 1), 3) for _ in range(dimension)]


def search_script(limit):
    rng = random.Random(2)
    bodies = ",".join(f"[[{json.dumps({'vector': vector(rng), 'limit': limit})}]]" for _ in range(50))
    return ("wrk.method = 'POST'\nwrk.headers['Content-Type'] = 'application/json'\n"
            f"local bodies = {{{bodies}}}\nlocal n = 0\n"
            "request = function() n = n + 1 return wrk.format(nil, nil, nil, bodies[n % 50 + 1]) end\n")


def flood_script():
    """Searches for a thousand results, and every eighth time a batch of a hundred points for another collection."""
    rng = random.Random(6)
    batches = ",".join("[[" + json.dumps({"points": [{"id": f"{b}-{i}", "vector": vector(rng)} for i in range(100)]}) + "]]"
                       for b in range(20))
    return search_script(1000) + (
        f"local batches = {{{batches}}}\nlocal search = request\nlocal m = 0\n"
        "request = function() m = m + 1\n if m % 8 > 0 then return search() end\n"
        " return wrk.format('PUT', '/collections/bulk/points', nil, batches[m / 8 % 20 + 1]) end\n")


def key(who):
    return {"X-API-Key": KEYS[who]} if who else {}


def fill(node, who, name="c", rows=ROWS, dimension=DIMENSION):
    rng = random.Random(1)
    node.call("POST", "/collections", {"name": name, "dimension": dimension}, headers=key(who))
    for at in range(0, rows, 1000):
        points = [{"id": str(i), "vector": vector(rng, dimension)} for i in range(at, at + 1000)]
        node.call("PUT", f"/collections/{name}/points", {"points": points}, headers=key(who))
    while not node.call("POST", f"/collections/{name}/force-save", headers=key(who))["flushed"]:
        pass


def median(values):
    return sorted(values)[len(values) // 2]


def mode(directory, hub_url, port=PORT):
    if not hub_url:
        return Node(directory, port=port)
    settings = [f"{k}={v}" for k, v in {"hub.enabled": "true", "hub.api_url": hub_url, **LIMITS}.items()]
    return Node(directory, *settings, environment=HUB, headers=key("acme"), port=port)


def searches(who, name, dimension):
    rng = random.Random(2)
    return itertools.cycle([post(f"/collections/{name}/search", {"vector": vector(rng, dimension), "limit": 10}, key(who)) for _ in range(50)])


@contextlib.contextmanager
def both_modes(root, hub_url, name, rows, dimension):
    """Two nodes with the same data on the same core, to be asked in turn; and what makes a client for each."""
    with mode(f"{root}/{name}-standalone", None) as plain, mode(f"{root}/{name}-cluster", hub_url, free_port()) as cluster:
        asked = ((plain, None), (cluster, "acme"))
        for node, who in asked:
            fill(node, who, name, rows, dimension)
        yield plain, cluster, lambda connections: [Client(node, searches(who, name, dimension), connections) for node, who in asked]


def cost_of_a_request(root, hub_url):
    with both_modes(root, hub_url, *SMALL) as (_, cluster, clients):
        before = cluster.cpu_seconds(), cluster.thread_seconds("audit")
        (base, _), (ours, _) = in_turns(clients(16), 16, 3 * SECONDS)
        chain = ours * (cluster.thread_seconds("audit") - before[1]) / (cluster.cpu_seconds() - before[0])
        (_, base_p50), (_, our_p50) = in_turns(clients(1), 100, 2 * SECONDS)
    later, size = median([b - a for a, b in zip(base_p50, our_p50)]), f"{SMALL[1]} x {SMALL[2]}"
    print(f"{'10 results, one core':48s}{'standalone':>12s}{'cluster mode':>14s}\n"
          f"{f'{size}, 16 connections: CPU us':48s}{base:12.1f}{ours:14.1f}  {ours - base:+.1f}, of that {chain:.1f} for hashing and writing the audit log\n"
          f"{f'{size}, 1 connection: p50 us':48s}{median(base_p50):12.1f}{median(our_p50):14.1f}  {later:+.1f} in the same turn (target +5)")


def saturated(root, hub_url, dimension):
    """A saturated core answers as many requests as its time has room for. Two processes with the same data differ by some percent, by where it lies in
    memory: so both are started again and again."""
    rounds = []
    with both_modes(root, hub_url, f"d{dimension}", ROWS, dimension) as (plain, cluster, clients):
        for _ in range(STARTS):
            plain.restart()
            cluster.restart()
            rounds.append([cpu for cpu, _ in in_turns(clients(16), 32, SECONDS / 2)])
    fewer = sorted(100 * (1 - base / ours) for base, ours in rounds)
    base, ours = (median(column) for column in zip(*rounds))
    print(f"{f'{ROWS} x {dimension}, 16 connections: CPU us':48s}{base:12.1f}{ours:14.1f}  "
          f"{median(fewer):.1f} % fewer searches/s in the same round (target 3 %); {STARTS} starts had {fewer[0]:.1f} to {fewer[-1]:.1f}")


class Quiet(threading.Thread):
    """A hundred searches a second, each at its time whether or not the last one was answered late."""

    def __init__(self, after=0.0):
        super().__init__()
        self.after, self.times = after, []
        self.start()

    def run(self):
        time.sleep(self.after)
        rng = random.Random(3)
        connection = http.client.HTTPConnection("127.0.0.1", PORT, timeout=60)
        began = time.perf_counter()
        for i in range(int(QUIET_PER_SECOND * (SECONDS - FLOOD_BEGINS - 0.2))):
            due = began + i / QUIET_PER_SECOND
            time.sleep(max(0.0, due - time.perf_counter()))
            connection.request("POST", "/collections/c/search", json.dumps({"vector": vector(rng), "limit": 10}), key("birch"))
            answer = connection.getresponse()
            answer.read()
            assert answer.status == 200, answer.status
            self.times.append(time.perf_counter() - due)

    def p99_ms(self):
        self.join()
        return 1000 * sorted(self.times)[len(self.times) * 99 // 100]


def neighbours(root, hub_url):
    with mode(f"{root}/shared", hub_url) as node:
        for who in KEYS:
            fill(node, who)
        node.call("POST", "/collections", {"name": "bulk", "dimension": DIMENSION}, headers=key("acme"))

        def flood():
            load = node.load(64, "/collections/c/search", flood_script())
            assert not load.errors
            return load
        quiet_alone, flood_alone = [], []
        beside = []
        for _ in range(ROUNDS):
            quiet_alone.append(Quiet().p99_ms())
            flood_alone.append(flood().rate)
            quiet = Quiet(after=FLOOD_BEGINS)
            busy = flood().rate
            beside.append((quiet.p99_ms(), busy))
    alone, flooded = median(quiet_alone), median([b[0] for b in beside])
    share = median([b[1] for b in beside]) / median(flood_alone)
    print(f"\na tenant with {QUIET_PER_SECOND} searches/s: p99 {alone:.2f} ms alone, {flooded:.2f} ms beside 64 connections of another's "
          f"heaviest searches and batch inserts ({flooded / alone:.1f} x, target 2 x)\n"
          f"the other: {median(flood_alone):.0f}/s alone, {100 * share:.0f} % of that beside (target 80 %)")


def main():
    os.sched_setaffinity(0, {1})  # the node has core 0 to itself
    with mock_hub("--seed-file", "tools/mock-hub/example.yml", "--service-key", SERVICE_KEY) as (url, _), data_directory() as root:
        cost_of_a_request(root, url)
        for dimension in (DIMENSION, DEFAULT_DIMENSION):
            saturated(root, url, dimension)
        neighbours(root, url)


if __name__ == "__main__":
    main()
