"""Three nodes under a HiveHub that speaks its SDK's protocol."""

import subprocess
import sys

from cluster_nodes import Cluster
from node import REPOSITORY
from sdk_hub import (
    ENVIRONMENT,
    OPERATOR,
    SdkHub,
    cypher,
    gateway,
    insert,
    quota_of,
    recount,
    through_gateway,
    until,
    wagglectl,
)
from spread_collections import make_spread

SAMPLES = {"acme": ("verb.weather", "snow"), "birch": ("verb.consumption", "drink")}
SPARE_VECTORS = 20


def import_sample(hub, node, name, directory):
    """Creates a user whose plan has little room beyond its part of WordNet, and imports that through the gateway."""
    lexfile, word = SAMPLES[name]
    lines = subprocess.check_output(
        [sys.executable, REPOSITORY / "tools/sample/wordnet.py", "--pos", "verb", "--lexfile", lexfile], text=True
    )
    (directory / f"{name}.jsonl").write_text(lines)
    user = hub.user(name, collection_count=2, vector_count=lines.count("\n") + SPARE_VECTORS, node_count=6)
    client = through_gateway(node, user)
    quota_of(client)
    with gateway(node, {name: user}) as proxy:
        options = ["--collection", "glosses", "--create", "--embedding-provider", "bm25"]
        done = wagglectl(proxy.port, directory, "import", f"{name}.jsonl", *options, WAGGLE_TOKEN=name)
    assert done.returncode == 0, done.stdout + done.stderr
    hits = client.ok("POST", "/collections/glosses/search/text", {"query": word, "limit": 3})["results"]
    assert word in str(hits[0])
    assert all(hit["id"] in lines for hit in hits)
    return user


def meet_quotas(cluster, client):
    make_spread(cluster, client, shards=2)
    assert insert(client, "docs", range(SPARE_VECTORS)).status == 200
    assert cypher(client, "UNWIND range(1, 3) AS n CREATE (:Bee {n: n})-[:VISITS]->(:Flower)").status == 200
    assert insert(client, "docs", [SPARE_VECTORS]).code == "QUOTA_EXCEEDED"
    assert client.post("/collections", {"name": "third", "dimension": 2}).code == "QUOTA_EXCEEDED"
    assert cypher(client, "CREATE ()").code == "QUOTA_EXCEEDED"


def test_figures_equal_a_recount_after_an_outage_and_a_failover(make_node, tmp_path):
    with SdkHub() as hub:
        settings = hub.settings(**{"hub.usage_report_interval": 10, "cluster.groups": 3})
        cluster = Cluster(lambda settings: make_node(settings, ENVIRONMENT), 3, settings, headers=OPERATOR)
        acme, birch = (import_sample(hub, cluster.nodes[n], name, tmp_path) for n, name in enumerate(SAMPLES))

        def client(user):
            return through_gateway(cluster.alive()[-1], user)

        def await_figures(user, records):
            until(lambda: hub.records(user) == records and hub.figures(user) == recount(client(user)))

        for user in (acme, birch):
            meet_quotas(cluster, client(user))
        await_figures(acme, {"glosses": 81, "docs": SPARE_VECTORS})
        await_figures(birch, {"glosses": 243, "docs": SPARE_VECTORS})

        hub.fault("status", status=503)
        client(acme).ok("DELETE", "/collections/glosses")
        assert cypher(client(acme), "MATCH (b:Bee {n: 1}) DETACH DELETE b").status == 200
        client(birch).ok("DELETE", "/collections/docs")
        client(birch).ok("DELETE", "/graph")
        leader = cluster.leader_of(acme)
        leader.logged("HiveHub has not taken all usage", seconds=120)
        leader.kill9()
        until(lambda: insert(client(acme), "docs", range(30)).status == 200)
        assert hub.records(acme) == {"glosses": 81, "docs": SPARE_VECTORS}

        hub.heal()
        await_figures(acme, {"glosses": 0, "docs": 30})
        await_figures(birch, {"glosses": 243, "docs": 0})
        assert [hub.figures(user)["node_count"] for user in (acme, birch)] == [5, 0]
