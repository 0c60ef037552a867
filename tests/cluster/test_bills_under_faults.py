"""200 tenants on three nodes, while calls to HiveHub fail, hang or are refused, and a leader is killed."""

import random
import re

import pytest

from cluster_nodes import Cluster
from sdk_hub import ENVIRONMENT, OPERATOR, SdkHub, cypher, fill, insert, recount, through_gateway, until

TENANTS = 200
FAULTS = (
    {"kind": "status", "status": 500, "probability": 0.04},
    {"kind": "status", "status": 502, "when": "after", "probability": 0.04},
    {"kind": "reset", "when": "after", "probability": 0.04},
    {"kind": "hang", "probability": 0.005},
    {"kind": "hang", "when": "after", "probability": 0.005},
)


def rejected_tenants(cluster):
    text = "".join(node.client(headers=OPERATOR).get("/metrics").text for node in cluster.alive())
    return set(re.findall(r'^waggle_usage_failed_reports\{tenant_id="(.+)",cause="rejected"\} [1-9]', text, re.M))


@pytest.mark.full
@pytest.mark.timeout(900)
@pytest.mark.parametrize("meaning", ["totals", "increments", "mixed"])
def test_the_hubs_figures_equal_a_recount(make_node, meaning):
    chance = random.Random(meaning)
    with SdkHub("--graph-usage", meaning) as hub:
        settings = hub.settings(**{"hub.usage_report_interval": 10, "hub.timeout_seconds": 3, "cluster.groups": 3})
        cluster = Cluster(lambda settings: make_node(settings, ENVIRONMENT), 3, settings, headers=OPERATOR)
        users = [hub.user(f"user{n}") for n in range(TENANTS)]
        refused = set(chance.sample(users, 5))
        for user in refused:
            hub.fault("status", operation="create_collection", about=user, status=403)
        for fault in FAULTS:
            hub.fault(**fault)

        def visit(user, work):
            client = through_gateway(chance.choice(cluster.alive()), user)
            try:
                return work(client)
            finally:
                client.close()

        def begin(client):
            fill(client, "docs", chance.randint(1, 9))
            assert cypher(client, "CREATE ()-[:R]->()").status == 200

        def grow(client):
            until(lambda: insert(client, "docs", range(chance.randint(5, 20))).status == 200)
            until(lambda: cypher(client, "MERGE (:Late)").status == 200)

        for user in users:
            visit(user, begin)
        until(lambda: rejected_tenants(cluster) == refused)
        cluster.leader_of(min(refused)).kill9()
        for user in chance.sample(users, TENANTS // 2):
            visit(user, grow)
        until(lambda: rejected_tenants(cluster) == refused)

        counted = {user: visit(user, recount) for user in users}

        def is_billed(user):
            held, wanted = hub.figures(user), dict(counted[user])
            tolerance = 0 if meaning == "totals" else 1 << 20
            close = abs(held.pop("graph_storage_bytes") - wanted.pop("graph_storage_bytes")) <= tolerance
            return close and held == wanted

        hub.heal()
        until(lambda: all(map(is_billed, users)) and not rejected_tenants(cluster))
