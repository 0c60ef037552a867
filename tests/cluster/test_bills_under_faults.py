"""200 tenants on three nodes, while calls to HiveHub fail, hang or are refused, and leaders are killed."""

import random
import uuid

import pytest

from cluster_nodes import Cluster
from sdk_hub import (
    ENVIRONMENT,
    OPERATOR,
    PathsHub,
    SdkHub,
    cypher,
    fill,
    insert,
    quota_of,
    recount,
    rejected_tenants,
    through_gateway,
    until,
)

TENANTS = 200
FAULTS = (
    {"kind": "status", "status": 500, "probability": 0.04},
    {"kind": "status", "status": 502, "when": "after", "probability": 0.04},
    {"kind": "reset", "when": "after", "probability": 0.04},
    {"kind": "hang", "probability": 0.005},
    {"kind": "hang", "when": "after", "probability": 0.005},
)
# Each value of each meaning occurs in some run.
OPTIONS = ("--graph-usage", "--vector-usage", "--vector-limit", "--projects")
MEANINGS = {
    "totals": ("totals", "totals", "user", "any"),
    "increments": ("increments", "increments", "user", "checked"),
    "mixed": ("mixed", "totals", "collection", "checked"),
    "paths": (),
}


def is_billed(hub, user, counted, exact_graph_bytes):
    held, wanted = hub.figures(user), dict(counted)
    graph_bytes = wanted.pop("graph_storage_bytes")
    if hub.protocol == "sdk":
        close = abs(held.pop("graph_storage_bytes") - graph_bytes) <= (0 if exact_graph_bytes else 1 << 20)
        return close and held == wanted
    usage = hub.control("GET", f"/usage/{user}")
    assert (usage["altered"], usage["overlaps"], usage["gaps"]) == (0, 0, [])
    sums, stored = usage["totals"], (wanted["vector_count"], wanted["storage_bytes"] + graph_bytes)
    by_deltas = (sums.get("vectors_inserted"), sums.get("storage_added", 0) - sums.get("storage_freed", 0))
    return (held["vector_count"], held["storage_bytes"]) == by_deltas == stored


def see_every_refusal(cluster, refused):
    """A tenant whose last attempt met another fault shows as unanswered, so they need not show at once."""
    seen = set()

    def look():
        shown = rejected_tenants(*cluster.alive())
        seen.update(shown)
        return shown <= refused <= seen

    until(look)


@pytest.mark.full
@pytest.mark.timeout(900)
@pytest.mark.parametrize("run", MEANINGS)
def test_the_hubs_figures_equal_a_recount(make_node, run):
    chance, meanings = random.Random(run), MEANINGS[run]
    arguments = [word for pair in zip(OPTIONS, meanings, strict=False) for word in pair]
    with (SdkHub if meanings else PathsHub)(*arguments) as hub:
        settings = hub.settings(**{"hub.usage_report_interval": 10, "hub.timeout_seconds": 3, "cluster.groups": 3})
        settings["hub.cache.quota_ttl_seconds"] = 20
        cluster = Cluster(lambda settings: make_node(settings, ENVIRONMENT), 3, settings, headers=OPERATOR)
        ids = [str(uuid.UUID(int=chance.getrandbits(128), version=4)) for _ in range(TENANTS + 1)]
        projects = {hub.user(f"user{n}", [project], vector_count=30): project for n, project in enumerate(ids)}
        *users, newcomer = projects
        refused = set(chance.sample(users, 8))
        # The gateway names no project for these.
        projectless = set(sorted(refused)[:4] if "checked" in meanings else ())
        for user in refused - projectless:
            hub.fault("status", operation="create_collection" if meanings else "report_usage", about=user, status=403)
        for fault in FAULTS:
            hub.fault(**fault)

        def visit(user, work):
            project = None if user in projectless else projects[user]
            client = through_gateway(chance.choice(cluster.alive()), user, project)
            try:
                return work(client)
            finally:
                client.close()

        def begin(client):
            fill(client, "docs", chance.randint(1, 9))
            if chance.random() < 0.2:
                fill(client, "notes", chance.randint(1, 9))
            assert cypher(client, "CREATE ()-[:R]->()").status == 200

        def grow(client):
            until(lambda: insert(client, "docs", range(chance.randint(5, 20))).status == 200)
            until(lambda: cypher(client, "MERGE (:Late)").status == 200)

        for user in users:
            visit(user, begin)
        for victim in (min(refused), max(refused)):
            see_every_refusal(cluster, refused)
            for node in cluster.nodes:
                if not node.running:
                    node.start()
            cluster.leader_of(victim).kill9()
            for user in chance.sample(users, TENANTS // 4):
                visit(user, grow)
        see_every_refusal(cluster, refused)

        counted = {user: visit(user, recount) for user in users}
        hub.heal()
        for user in projectless:
            cluster.any().ok("PUT", f"/hub/tenant/{user}/project", {"project_id": projects[user]})
        until(lambda: all(is_billed(hub, user, counted[user], run == "totals") for user in users))
        until(lambda: not rejected_tenants(*cluster.alive()))

        def meet_the_limit(client):
            assert quota_of(client)["vectors"].get("limit_per_collection") == (30 if "collection" in meanings else None)
            fill(client, "docs", 30)
            assert insert(client, "docs", [30]).code == "QUOTA_EXCEEDED"
            assert insert(client, "notes", [0]).status == (200 if "collection" in meanings else 429)

        visit(newcomer, meet_the_limit)
