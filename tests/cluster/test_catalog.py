"""What collections have beside their points, with several nodes: aliases, and points that end."""
import time

from qdrant_routes import Qdrant


def create(alias, collection):
    return {"create_alias": {"alias_name": alias, "collection_name": collection}}


def test_aliases_are_everybodys(make_cluster):
    cluster = make_cluster()
    one, two, three = (Qdrant(node.client()) for node in cluster.nodes)
    for name in ("docs", "papers"):
        one.collection(name, metadata={"of": name})
    one.upsert((1, [1, 0]), name="docs")
    assert two.ok("POST", "/collections/aliases", {"actions": [create("now", "docs")]}) is True
    assert three.ok("GET", "/aliases") == {"aliases": [{"alias_name": "now", "collection_name": "docs"}]}
    for node in cluster.nodes:
        assert node.client().ok("GET", "/collections/now")["name"] == "docs"
        # A replica that answers for itself knows it, too.
        cluster.wait_until(lambda node=node: node.client().get("/collections/now/vectors/1?consistency=eventual").status == 200)
    # One step changes where it leads, and who leads next knows it.
    two.ok("POST", "/collections/aliases", {"actions": [create("now", "papers")]})
    cluster.leader().kill9()
    cluster.leader()
    left = Qdrant(cluster.any())
    cluster.wait_until(lambda: left.request("GET", "/collections/now/points/1").status == 404)
    assert left.ok("GET", "/collections/now")["config"]["metadata"] == {"of": "papers"}


def test_points_end_on_every_node(make_cluster):
    cluster = make_cluster()
    client = cluster.nodes[0].client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": n, "vector": [1, n], "payload": {"t": "x"}} for n in range(40)]})
    at = int(time.time() * 1000) + 2500
    for n in range(30):
        cluster.nodes[n % 3].client().ok("PATCH", f"/collections/docs/vectors/{n}/expiry", {"expires_at": at})
    for node in cluster.nodes:  # on a slow machine, points may expire between two reads
        cluster.wait_until(lambda node=node: cluster.points(node, "docs", "eventual") == cluster.points(cluster.leader(), "docs"))
    cluster.leader().kill9()  # whoever leads next frees them
    cluster.leader()
    time.sleep(max(0, at / 1000 - time.time()))
    kept = {str(n) for n in range(30, 40)}
    for node in cluster.alive():
        for how in ("eventual", "strong"):
            client = node.client()
            found = client.ok("POST", f"/collections/docs/search?consistency={how}", {"vector": [1, 1], "limit": 100})["results"]
            assert {hit["id"] for hit in found} == kept
            assert client.ok("GET", f"/collections/docs/vectors?consistency={how}")["total"] == 10

    def freed(node):
        return node.client().ok("GET", "/collections/docs?consistency=eventual")["size"]["payload_bytes"] == 10 * len('{"t":"x"}')
    for node in cluster.alive():
        cluster.wait_until(lambda node=node: freed(node))
    assert cluster.all_agree("docs").keys() == kept
