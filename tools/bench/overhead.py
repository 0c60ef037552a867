"""The rate that multi-tenant mode loses against standalone, for the requests of a small, freshly written tenant.

Three nodes take turns of a second on the same core: a standalone one, one that has this tenant alone, and one that it
shares with a quiet neighbour, which makes its handlers queue. BENCH_SECONDS is the number of rounds.
"""

import json
import random
import statistics
from dataclasses import dataclass
from typing import Any

from support import graph_floods, harness
from support.report import Report

import tenants

POINTS, DIMENSION, PEOPLE, FRIENDS, BODIES = 3000, 384, 5000, 5, 200
TARGET_PERCENT = 15


@dataclass(frozen=True)
class Workload:
    name: str
    method: str
    path: str
    bodies: list[dict[str, Any]]

    def script(self) -> str:
        """Each request is built once, so that the load generator is never the slower side."""
        bodies = ",".join(f"[==[{json.dumps(body)}]==]" for body in self.bodies)
        return f"""
            local requests, n = {{{bodies}}}, 0
            init = function()
              for i, body in ipairs(requests) do requests[i] = wrk.format("{self.method}", nil, nil, body) end
            end
            request = function() n = n % #requests + 1 return requests[n] end"""


def point(rng: random.Random, number: int) -> dict[str, Any]:
    text = " ".join(f"word{rng.randrange(5000)}" for _ in range(40))
    return {"id": str(number), "vector": tenants.vector(rng, DIMENSION), "payload": {"text": text, "page": number}}


def fill(node: harness.Node) -> None:
    rng = random.Random(1)
    node.call("POST", "/collections", {"name": "docs", "dimension": DIMENSION})
    for first in range(0, POINTS, 100):
        node.call("PUT", "/collections/docs/points", {"points": [point(rng, n) for n in range(first, first + 100)]})
    for query in (
        "CREATE INDEX FOR (p:Person) ON (p.id)",
        f"UNWIND range(0, {PEOPLE - 1}) AS id CREATE (:Person {{id: id, name: 'person ' + id, visits: 0}})",
        f"MATCH (a:Person) UNWIND range(1, {FRIENDS}) AS k MATCH (b:Person {{id: (a.id * 31 + k) % {PEOPLE}}}) "
        "CREATE (a)-[:KNOWS]->(b)",
    ):
        node.call("POST", "/cypher", {"query": query})


def workloads() -> list[Workload]:
    rng = random.Random(2)

    def cypher(name: str, query: str) -> Workload:
        bodies = [{"query": query, "parameters": {"id": rng.randrange(PEOPLE)}} for _ in range(BODIES)]
        return Workload(name, "POST", "/cypher", bodies)

    searches = [{"vector": tenants.vector(rng, DIMENSION), "limit": 10} for _ in range(BODIES)]
    return [
        Workload("search", "POST", "/collections/docs/search", searches),
        cypher("graph look-up", "MATCH (p:Person {id: $id}) RETURN p.name"),
        cypher("graph, two hops", "MATCH (:Person {id: $id})-[:KNOWS]->()-[:KNOWS]->(p) RETURN p.name"),
        cypher("graph write", "MATCH (p:Person {id: $id}) SET p.visits = p.visits + 1"),
        Workload("upsert", "PUT", "/collections/docs/points", [{"points": [point(rng, n)]} for n in range(BODIES)]),
    ]


def compare(nodes: list[harness.Node], workload: Workload, connections: int) -> dict[str, Any]:
    script = workload.script()
    rates: dict[harness.Node, list[float]] = {node: [] for node in nodes}
    for number in range(max(1, round(harness.SECONDS))):
        nodes[-1].call("GET", "/collections", headers=tenants.key("birch"))
        for node in [nodes[1], nodes[0], nodes[2]][:: 1 if number % 2 else -1]:
            load = node.load(connections, workload.path, script, seconds=1)
            if load.errors:
                raise SystemExit(f"{workload.name}: {load.errors} requests failed")
            rates[node].append(load.rate)
    standalone, *others = rates.values()
    row: dict[str, Any] = {"standalone_per_s": statistics.median(standalone)}
    for name, own in zip(("alone", "shared"), others, strict=True):
        lost = sorted(100 * (1 - ours / base) for base, ours in zip(standalone, own, strict=True))
        quarter = len(lost) // 4
        row[f"{name}_lost_%"] = statistics.median(lost)
        row[f"{name}_quartiles"] = f"{lost[quarter]:.0f} to {lost[-1 - quarter]:.0f}"
    return row


def main() -> None:
    report = Report("overhead", f"Multi-tenant mode against standalone, one core (target: under {TARGET_PERCENT} %)")
    seed = f"{harness.ROOT}/tools/mock-hub/example.yml"
    with (
        harness.mock_hub("--seed-file", seed, "--service-key", tenants.SERVICE_KEY) as (url, _),
        harness.data_directory() as root,
    ):
        settings = {"hub.enabled": "true", "hub.api_url": url, **tenants.LIMITS, **graph_floods.QUOTAS}
        options = [f"{key}={value}" for key, value in settings.items()]
        access = {"environment": tenants.HUB, "headers": tenants.key("acme")}
        with (
            harness.Node(f"{root}/standalone") as standalone,
            harness.Node(f"{root}/alone", *options, port=harness.free_port(), **access) as alone,
            harness.Node(f"{root}/shared", *options, port=harness.free_port(), **access) as shared,
        ):
            nodes = [standalone, alone, shared]
            for node in nodes:
                fill(node)
            for workload in workloads():
                for connections in (1, 16):
                    report.row(request=workload.name, connections=connections, **compare(nodes, workload, connections))
    report.write()


if __name__ == "__main__":
    main()
