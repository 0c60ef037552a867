#!/usr/bin/env python3
"""Many tenants on one node in cluster mode: what one costs that sleeps, its first request, a restart; throughput when requests come
from one, from hundred and from ten thousand of them (Zipf); and how often HiveHub (mock-hub) is asked.
`./waggle bench many_tenants`; BENCH_TENANTS (100000) of 100 points each, with BENCH_DIMENSION (16)."""
import concurrent.futures
import http.client
import json
import os
import random
import time
import uuid

from support.harness import Node, data_directory, mock_hub

TENANTS = int(os.environ.get("BENCH_TENANTS", "100000"))
DIMENSION = int(os.environ.get("BENCH_DIMENSION", "16"))
POINTS, FIRST_REQUESTS, KEYED, ZIPF_ROUNDS = 100, 2000, 100, 31
SERVICE_KEY, SECRET = "bench-service-key", "inbound-secret-of-the-bench-0123456789"
SETTINGS = {"hub.enabled": "true", "hub.paths.get_quota": "", "hub.paths.get_user": "", "tenancy.idle_hibernate_seconds": 20,
            "rate_limiting.default_requests_per_minute": 10**9, "rate_limiting.default_requests_per_hour": 10**9,
            "rate_limiting.default_requests_per_day": 10**9, "quotas.defaults.collection_count": 10**6,
            "quotas.defaults.vector_count": 10**9, "quotas.defaults.storage_bytes": 2**40,
            "metrics.tenant_labels": "none", "hub.usage_report_interval": 3600}
ENVIRONMENT = {"HIVEHUB_SERVICE_API_KEY": SERVICE_KEY, "HIVEHUB_INBOUND_SERVICE_SECRET": SECRET}
QUERY = json.dumps({"vector": [0.5] * DIMENSION, "limit": 10})
OPERATOR = {"x-hivehub-service": SECRET}


def tenant(n):
    return str(uuid.UUID(int=(0x77 << 120) | (0x4 << 76) | (0x8 << 60) | n))


def acting(n):
    return {"x-hivehub-service": SECRET, "x-hivehub-user-id": tenant(n), "Content-Type": "application/json"}


def in_threads(count, work):
    with concurrent.futures.ThreadPoolExecutor(count) as threads:
        list(threads.map(work, range(count)))  # what fails there, fails here


def points_of(n):
    rng = random.Random(n)
    return {"points": [{"id": str(i), "vector": [round(rng.gauss(0, 1), 3) for _ in range(DIMENSION)]} for i in range(POINTS)]}


def fill(node):
    shared = json.dumps(points_of(0))  # what they hold is alike: only who holds it counts here
    writers = 16

    def work(first):
        connection = node.connect()
        for n in range(first, TENANTS, writers):
            node.call("POST", "/collections", {"name": "c", "dimension": DIMENSION}, connection=connection, headers=acting(n))
            node.call("PUT", "/collections/c/points", shared, connection=connection, headers=acting(n))

    began = time.time()
    in_threads(writers, work)
    print(f"{TENANTS} tenants with {POINTS} points of {DIMENSION} each, made in {time.time() - began:.0f} s")


def states(node):
    """How many of the first thousand sleep, and of how many."""
    listed = node.call("GET", "/cluster/tenants?limit=1000", headers=OPERATOR)["tenants"]
    return sum(t["state"] == "hibernated" for t in listed), len(listed)


def sleep_all(node):
    while True:
        asleep, of = states(node)
        if asleep == of:
            break
        time.sleep(1)
    time.sleep(45)  # timers of those who slept last, and idle accounts, go


def first_requests(node):
    rng, times = random.Random(4), []
    connection = node.connect()
    for n in rng.sample(range(TENANTS), min(TENANTS, FIRST_REQUESTS)):
        began = time.perf_counter()
        answer = node.call("POST", "/collections/c/search", QUERY, connection=connection, headers=acting(n))
        times.append(1000 * (time.perf_counter() - began))
        assert len(answer["results"]) == 10
    times.sort()
    print(f"first search of a tenant that sleeps: p50 {times[len(times) // 2]:.2f} ms, p99 {times[len(times) * 99 // 100]:.2f} ms "
          "(target 5)")


def zipf_script(places):
    """Searches in these (tenant, collection), the nth a nth as often as the first. Each run draws anew, so all of them are asked."""
    listed = ",".join(f"{{'{t}','{c}'}}" for t, c in places)
    return f"""
        local requests, sums = {{}}, {{[0] = 0}}
        init = function()
          math.randomseed(os.time())
          for n, p in ipairs({{{listed}}}) do
            local headers = {{['x-hivehub-service'] = '{SECRET}', ['x-hivehub-user-id'] = p[1], ['Content-Type'] = 'application/json'}}
            requests[n], sums[n] = wrk.format('POST', '/collections/' .. p[2] .. '/search', headers, [[{QUERY}]]), sums[n - 1] + 1 / n
          end
        end
        request = function()
          local low, high, drawn = 1, #requests, math.random() * sums[#requests]
          while low < high do
            local middle = math.floor((low + high) / 2)
            if sums[middle] < drawn then low = middle + 1 else high = middle end
          end
          return requests[low]
        end"""


def fill_one(node, collections):
    """As many collections as there are tenants, all of one of them: what is then slower has nothing to do with tenants."""
    shared = json.dumps(points_of(0))

    def work(first):
        connection = node.connect()
        for n in range(first, collections, 16):
            node.call("POST", "/collections", {"name": f"c{n}", "dimension": DIMENSION}, connection=connection, headers=acting(TENANTS))
            node.call("PUT", f"/collections/c{n}/points", shared, connection=connection, headers=acting(TENANTS))

    in_threads(16, work)


def wake(node, count):
    connection = node.connect()
    for n in range(count):
        node.call("POST", "/collections/c/search", QUERY, connection=connection, headers=acting(n))
        node.call("POST", f"/collections/c{n}/search", QUERY, connection=connection, headers=acting(TENANTS))


def zipf(node):
    """In turn, a second each, because a host's mood lasts longer than that."""
    most = min(10_000, TENANTS)
    fill_one(node, most)
    scripts = {f"{count} tenants": zipf_script([(tenant(n), "c") for n in range(count)]) for count in (1, 100, most)}
    one = "1 tenants"
    scripts[f"1 tenant, {most} collections"] = zipf_script([(tenant(TENANTS), f"c{n}") for n in range(most)])

    def searches(who):
        load = node.load(16, "/", scripts[who], headers={}, seconds=1)
        assert not load.errors
        return load.rate

    wake(node, most)
    rounds = [{who: searches(who) for who in scripts} for _ in range(ZIPF_ROUNDS)]
    print(f"searches/s, 16 connections, Zipf, medians of {ZIPF_ROUNDS} rounds (target for {most} tenants: within 10 % of one)")
    for who in scripts:
        rate, share = (sorted(f)[ZIPF_ROUNDS // 2] for f in ([r[who] for r in rounds], [r[who] / r[one] for r in rounds]))
        print(f"{who:32s} {rate:10.0f}   {100 * (share - 1):+.1f} % in the same round")
    *_, tenants, collections = scripts
    print(f"{tenants} beside {collections}: "
          f"{100 * (sorted(r[tenants] / r[collections] for r in rounds)[ZIPF_ROUNDS // 2] - 1):+.1f} %")


def hub_calls(node, control):
    """Steady traffic of keys, each validated by HiveHub."""
    def post(path, body):
        c = http.client.HTTPConnection("127.0.0.1", int(control), timeout=30)
        c.request("GET" if body is None else "POST", "/__mock" + path, None if body is None else json.dumps(body))
        return json.loads(c.getresponse().read())

    keys = [post("/keys", {"user_id": post("/users", {"name": f"t{n}"})["id"], "permissions": ["ADMIN"]})["key"] for n in range(KEYED)]
    chosen = ",".join(f"'{k}'" for k in keys)
    script = (f"local keys = {{{chosen}}}\nlocal n = 0\n"
              f"request = function() n = n + 1 return wrk.format('GET', nil, {{['X-API-Key'] = keys[n % {KEYED} + 1]}}) end\n")
    before = sum(post("/journal", None)["counts"].values())
    requests = 0
    for _ in range(3):
        load = node.load(16, "/collections", script, headers={})
        assert not load.errors
        requests += load.requests
    calls = sum(post("/journal", None)["counts"].values()) - before
    print(f"{KEYED} tenants with keys: {requests} requests, {calls} calls to HiveHub: {100 * (1 - calls / requests):.3f} % fewer (target 99.9 %)")


def main():
    with mock_hub("--service-key", SERVICE_KEY) as (url, control):
        settings = [f"{k}={v}" for k, v in {**SETTINGS, "hub.api_url": url}.items()]
        with data_directory() as root, Node(f"{root}/many", *settings, cores="0,1", environment=ENVIRONMENT, headers=OPERATOR) as node:
            empty = node.rss_mib()
            fill(node)
            full = node.rss_mib()
            sleep_all(node)
            asleep = node.rss_mib()
            print(f"RSS: {empty:.0f} MiB empty, {full:.0f} MiB after writing, {asleep:.0f} MiB when all sleep: "
                  f"{(asleep - empty) * 1024 / TENANTS:.2f} KiB each (target 8)")
            node.restart()
            print(f"restart: ready after {node.seconds_to_ready:.2f} s (target 10), RSS {node.rss_mib():.0f} MiB: "
                  f"{(node.rss_mib() - empty) * 1024 / TENANTS:.2f} KiB each")
            first_requests(node)
            node.stop()
            node.command[2] = "0"  # throughput on one core
            node.command[node.command.index("tenancy.idle_hibernate_seconds=20")] = "tenancy.idle_hibernate_seconds=3600"  # of tenants that are awake
            node.start()
            zipf(node)
            hub_calls(node, control)


if __name__ == "__main__":
    main()
