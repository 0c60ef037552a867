"""A write by filter changes only points that match when it is applied."""

from concurrent.futures import ThreadPoolExecutor

from qdrant_routes import Qdrant


def test_one_of_several_workers_claims_each_point(api, module_node):
    api.collection()
    api.upsert(*((n, [1, n], {"state": "free"}) for n in range(2000)))
    free = {"must": [{"key": "state", "match": {"value": "free"}}]}

    def claim(worker):
        body = {"filter": free, "payload": {"state": "taken", worker: True}}
        Qdrant(module_node.client()).ok("POST", "/collections/docs/points/payload?wait=true", body)

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(claim, "abcd"))
    points = api.ok("POST", "/collections/docs/points/scroll", {"limit": 2000})["points"]
    assert {len(point["payload"]) for point in points} == {2}
