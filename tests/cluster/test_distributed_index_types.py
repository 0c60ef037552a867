"""All shards of a distributed collection read a declared index alike."""

from qdrant_routes import Qdrant
from spread_collections import make_spread

DOCS = "/collections/docs"
PAYLOADS = [{"n": 2, "t": "cafe"}, {"n": 2.0, "t": "café"}, {"n": 1.5, "x": [None]}, {"n": "2"}]
TWO = {"key": "n", "match": {"value": 2}}


def answers(api):
    conditions = (TWO, {"key": "t", "match": {"text": "cafe"}}, {"is_null": {"key": "x"}})
    counts = [api.ok("POST", f"{DOCS}/points/count", {"filter": {"must": [one]}})["count"] for one in conditions]
    facet = {hit["value"]: hit["count"] for hit in api.ok("POST", f"{DOCS}/facet", {"key": "n"})["hits"]}
    return counts, facet, api.ids("scroll", {"order_by": "n", "limit": 2})


def test_index_types_apply_in_all_shards(make_cluster):
    cluster = make_cluster()
    make_spread(cluster, cluster.any())
    api, everywhere = Qdrant(cluster.any()), [Qdrant(node.client()) for node in cluster.nodes]
    for key, schema in (("n", "integer"), ("t", {"type": "text", "tokenizer": "multilingual"})):
        api.ok("PUT", f"{DOCS}/index", {"field_name": key, "field_schema": schema})
    api.upsert(*((n, [n, 1], PAYLOADS[n % 4]) for n in range(80)))
    strict = {"strict_mode_config": {"enabled": True, "require_tenant_filter": True}}
    cluster.wait_until(lambda: [answers(one) for one in everywhere] == 3 * [([40, 40, 20], {2: 40}, [0, 1])])
    api.ok("PATCH", DOCS, strict)
    api.ok("POST", f"{DOCS}/points/delete", {"filter": {"must_not": [TWO]}})
    assert api.ids("scroll", {"limit": 99}) == [n for n in range(80) if n % 4 < 2]
