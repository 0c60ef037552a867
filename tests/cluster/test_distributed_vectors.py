"""Named vectors in a collection whose shards no single node has."""

import numpy as np

from mock_hub import bearer
from qdrant_routes import Qdrant
from spread_collections import groups_of
from test_placement import on_two_of_three
from test_tenants_together import FAST
from vector_oracle import (
    COLLECTION,
    check_native_batch,
    check_native_hybrid,
    check_searches,
    check_stored,
    random_points,
    random_vector,
    with_texts,
)

POINTS = "/collections/docs/points"


def test_every_node_answers_as_one_collection_would(company):
    world = on_two_of_three(company, **FAST)
    apis = [Qdrant(node.client(headers=bearer(world.keys["acme"]))) for node in world.cluster.nodes]
    api, rng = apis[0], np.random.default_rng(4)
    points = with_texts(random_points(rng, range(150)))
    api.ok("DELETE", "/collections/docs")
    for name, shards in (("docs", 5), ("twin", 1)):
        api.ok("PUT", f"/collections/{name}", COLLECTION | {"shard_number": shards})
        api.ok("PUT", f"/collections/{name}/points", {"points": points})
    world.cluster.wait_until(lambda: groups_of(api.client))
    for other in apis:
        check_searches(other, points)
        check_stored(other, points)
        check_native_batch(other.client, points)
        check_native_hybrid(other.client, points)

    def found(collection, body):
        hits = api.ok("POST", f"/collections/{collection}/points/query", body)["points"]
        return [(hit["id"], round(hit["score"], 4)) for hit in hits]

    for name in ("words", "tokens", "half"):
        near, far = random_vector(rng, name), random_vector(rng, name)
        examples = {"recommend": {"positive": [near], "negative": [far], "strategy": "sum_scores"}}
        rescoring = {"prefetch": {"query": random_vector(rng, ""), "limit": 60}, "query": near}
        for body in ({"query": examples, "filter": {"must": {"has_vector": ""}}, "limit": 3}, rescoring):
            assert found("docs", body | {"using": name}) == found("twin", body | {"using": name}) != []

    # The shards hear of a new name with the first write that has it.
    api.ok("PUT", "/collections/docs/vectors/late", {"dense": {"size": 2, "distance": "Dot"}})
    apis[1].ok("PUT", POINTS + "/vectors", {"points": [{"id": i, "vector": {"late": [i, 0]}} for i in range(20)]})
    assert found("docs", {"query": [1, 0], "using": "late", "limit": 30}) == [(i, i) for i in range(19, -1, -1)]
    apis[2].ok("DELETE", "/collections/docs/vectors/late")
    assert api.ok("POST", POINTS + "/count", {"filter": {"must": {"has_vector": "late"}}})["count"] == 0
    check_stored(api, points)
