"""Collections whose shards lie in several replication groups."""
import re


def groups_of(client, name="docs"):
    """By shard; None while it is at home."""
    return client.ok("GET", f"/collections/{name}")["sharding"].get("groups")


def make_spread(cluster, client, name="docs", shards=4, **more):
    client.ok("POST", "/collections", {"name": name, "dimension": 2, "sharding": {"shard_count": shards}, **more})
    cluster.wait_until(lambda: groups_of(client, name))
    return groups_of(client, name)


def points_of(client, name="docs", consistency="strong"):
    """id → vector and payload."""
    found, cursor = {}, ""
    while cursor is not None:
        page = client.ok("GET", f"/collections/{name}/vectors?limit=1000&consistency={consistency}&cursor={cursor}")
        found |= {v["id"]: (v["vector"], v["payload"]) for v in page["vectors"]}
        cursor = page.get("next_cursor")
    return found


def metric(cluster, series):
    """Of all nodes that run, together."""
    pages = [node.client(headers=cluster.headers).get("/metrics").text for node in cluster.alive()]
    return sum(float(n) for page in pages for n in re.findall(rf"^{re.escape(series)} (\S+)", page, re.M))
