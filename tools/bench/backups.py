#!/usr/bin/env python3
"""Backups of 100,000 x 128 with payloads: native and JSON, one that adds 1 % of changes, the memory they take, searches meanwhile, and a restore.
`./waggle bench backups`."""
import json
import os
import random
import threading
import time

from support.harness import SECONDS, Node, data_directory

ROWS, DIMENSION, ROUNDS, PER_SECOND = 100_000, 128, 5, 100
WORDS = "honey wax comb brood queen drone nectar pollen swarm hive smoke frame meadow clover linden heather".split()


def vector(rng):
    return [round(rng.gauss(0, 1), 3) for _ in range(DIMENSION)]


def point(i, rng):
    return {"id": f"doc-{i:06}", "vector": vector(rng),
            "payload": {"title": " ".join(rng.choices(WORDS, k=8)), "n": i, "price": round(rng.uniform(1, 100), 2), "tags": rng.sample(WORDS, 3)}}


def put(node, numbers, seed):
    """Writes points; how many bytes of data they are."""
    rng, size = random.Random(seed), 0
    for at in range(0, len(numbers), 1000):
        points = [point(i, rng) for i in numbers[at:at + 1000]]
        node.call("PUT", "/collections/c/points", {"points": points})
        size += sum(len(p["id"]) + 4 * DIMENSION + len(json.dumps(p["payload"], separators=(",", ":"))) for p in points)
    return size


def median(values):
    return sorted(values)[len(values) // 2]


class Memory(threading.Thread):
    """The most that the node has beside mapped files, looked at every 2 ms."""

    def __init__(self, node):
        super().__init__()
        self.path, self.most, self.on = f"/proc/{node.process.pid}/status", 0.0, True
        self.start()

    def now(self):
        with open(self.path, encoding="ascii") as f:
            return next(int(line.split()[1]) for line in f if line.startswith("RssAnon")) / 1024

    def run(self):
        while self.on:
            self.most = max(self.most, self.now())
            time.sleep(0.002)

    def end(self):
        self.on = False
        self.join()
        return self.most


def save(node, **how):
    """The backup, seconds until it was there, and CPU seconds of the node."""
    cpu, began = node.cpu_seconds(), time.perf_counter()
    made = node.call("POST", "/hub/backups", {"name": "bench", **how})["backup"]
    while made["status"] == "creating":
        time.sleep(0.01)
        made = node.call("GET", f"/hub/backups/{made['id']}")["backup"]
    seconds = time.perf_counter() - began
    assert made["status"] == "active", made
    return made, seconds, node.cpu_seconds() - cpu


def let_rest(node):
    """Until it builds nothing any more of what was written."""
    spent = -1.0
    while node.cpu_seconds() - spent > 0.02:
        spent = node.cpu_seconds()
        time.sleep(0.5)


def forget(node, made):
    node.call("DELETE", f"/hub/backups/{made['id']}")


def formats(node, raw):
    print("format   seconds   MB/s of data   CPU s   MB per CPU s   size MB   memory above idle MiB")
    full = ()
    for how in ("native", "json"):
        rounds = []
        for _ in range(ROUNDS if how == "native" else 2):
            memory = Memory(node)
            idle = memory.now()
            made, seconds, cpu = save(node, format=how)
            rounds.append((seconds, cpu, memory.end() - idle))
            forget(node, made)
        seconds, cpu = median([r[0] for r in rounds]), median([r[1] for r in rounds])
        above = max(r[2] for r in rounds)
        print(f"{how:7s} {seconds:8.2f} {raw / seconds / 1e6:14.0f} {cpu:7.2f} {raw / cpu / 1e6:14.0f} {made['size_bytes'] / 1e6:9.1f} {above:23.0f}")
        if how == "native":
            full = seconds, made["size_bytes"], cpu
    print("target: native 100 MB/s, 64 MiB")
    return full


def incremental(node, full):
    base, rounds = save(node, format="native")[0], []
    for seed in range(ROUNDS):
        put(node, random.Random(seed).sample(range(ROWS), ROWS // 100), seed)
        let_rest(node)
        made, seconds, cpu = save(node, mode="incremental")
        assert made["base_id"] == base["id"]
        rounds.append((seconds, made["size_bytes"], cpu))
        base = made
    seconds, size, cpu = (median(column) for column in zip(*rounds))
    print(f"after 1 % was written anew: {1000 * seconds:.0f} ms ({100 * seconds / full[0]:.1f} % of a full one), "
          f"{1000 * cpu:.0f} ms of CPU ({100 * cpu / full[2]:.1f} %), {size / 1e6:.2f} MB "
          f"({100 * size / full[1]:.1f} %); target 5 % of both")


def searches(node, seconds):
    """p99 in ms of searches that are due at fixed times."""
    rng, end = random.Random(3), time.perf_counter() + seconds
    bodies = [{"vector": vector(rng), "limit": 10} for _ in range(int(PER_SECOND * seconds))]
    times, _ = node.paced("/collections/c/search", bodies, PER_SECOND, lambda: time.perf_counter() < end)
    return 1000 * sorted(times)[len(times) * 99 // 100]


def beside(node):
    on, made = True, 0

    def keep_saving():
        nonlocal made
        while on:
            forget(node, save(node, format="native")[0])
            made += 1

    alone, meanwhile = [], []
    for _ in range(3):
        alone.append(searches(node, SECONDS))
        on = True
        saver = threading.Thread(target=keep_saving)
        saver.start()
        meanwhile.append(searches(node, SECONDS))
        on = False
        saver.join()
    print(f"{PER_SECOND} searches/s: p99 {median(alone):.2f} ms alone, {median(meanwhile):.2f} ms while {made} backups are made "
          f"({median(meanwhile) / median(alone):.1f} x, target 1.5 x)")


def seal(node, name):
    while not node.call("POST", f"/collections/{name}/force-save")["flushed"]:
        pass


def restore(node):
    """Beside an import of the same points, whose requests are ready before it begins. Builds give way to it: it does not wait for a graph."""
    rng = random.Random(1)
    batches = [json.dumps({"points": [point(i, rng) for i in range(at, at + 1000)]}) for at in range(0, ROWS, 1000)]
    queries = [{"vector": vector(rng), "limit": 10} for _ in range(100)]
    made = save(node, format="native")[0]

    def by_import():
        node.call("POST", "/collections", {"name": "c2", "dimension": DIMENSION})
        for batch in batches:
            node.call("PUT", "/collections/c2/points", batch)

    def by_restore():
        assert node.call("POST", "/hub/backups/restore", {"backup_id": made["id"], "target_suffix": "2"})["success"]

    def ids(query, **params):
        return {hit["id"] for hit in node.call("POST", "/collections/c2/search", {**query, "params": params})["results"]}

    def figures(fill):
        began, seconds = time.perf_counter(), []
        for step in (fill, lambda: ids(queries[0]), lambda: seal(node, "c2")):
            step()
            seconds.append(time.perf_counter() - began)
        recall = sum(len(ids(q, ef=200) & ids(q, exact=True)) for q in queries) / (10 * len(queries))
        node.call("DELETE", "/collections/c2")
        let_rest(node)
        return *seconds, recall

    rounds = [(figures(by_import), figures(by_restore)) for _ in range(3)]
    imported, restored = ([median(column) for column in zip(*way)] for way in zip(*rounds))
    print("seconds until   written   first search   all is in a graph   recall@10 at ef 200")
    for name, row in (("import", imported), ("restore", restored)):
        print("{:13s} {:9.2f} {:14.2f} {:19.2f} {:21.3f}".format(name, *row))
    print(f"a restore until its first search takes {restored[1] / imported[0]:.1f} x an import until it is written (target 2 x)")
    forget(node, made)


def main():
    os.sched_setaffinity(0, {1})  # the node has core 0 to itself
    with data_directory() as root, Node(f"{root}/data", "backup.max_backups_per_user=0") as node:
        node.call("POST", "/collections", {"name": "c", "dimension": DIMENSION})
        raw = put(node, range(ROWS), 1)
        seal(node, "c")
        node.restart()  # memory that filling it took is no longer there to be used again
        print(f"{ROWS} x {DIMENSION} with payloads, {raw / 1e6:.0f} MB of data, one core, medians, and the most memory", flush=True)
        let_rest(node)
        full = formats(node, raw)
        beside(node)
        restore(node)
        incremental(node, full)


if __name__ == "__main__":
    main()
