"""The shards of a distributed collection analyse texts as their collection says."""

from mock_hub import bearer
from spread_collections import groups_of
from test_placement import on_two_of_three
from test_tenants_together import FAST

WORDS = ("Bäume", "Häuser", "Gärten", "Flüsse", "Wälder")


def test_every_node_scores_as_one_collection_would(company):
    world = on_two_of_three(company, **FAST)
    clients = [node.client(headers=bearer(world.keys["acme"])) for node in world.cluster.nodes]
    client = clients[0]
    texts = [{"id": f"t{n}", "text": f"die {WORDS[n % 5]} " + "grün " * (n % 4)} for n in range(60)]
    for name, shards in (("spread", 5), ("twin", 1)):
        settings = {"dimension": 2, "sharding": {"shard_count": shards}, "text_analysis": {"language": "german"}}
        client.ok("POST", "/collections", {"name": name, **settings})
        client.ok("POST", "/insert_texts", {"collection": name, "texts": texts})
    world.cluster.wait_until(lambda: groups_of(client, "spread"))

    def scored(through, name, query):
        results = through.ok("POST", f"/collections/{name}/search/text", {"query": query, "limit": 60})["results"]
        return [(hit["id"], hit["score"]) for hit in results]

    for through in clients:
        for query in ("Baum", "die Haus grun"):
            assert scored(through, "spread", query) == scored(through, "twin", query) != []

    for name in ("spread", "twin"):
        client.ok(
            "POST", f"/collections/{name}/reindex", {"text_analysis": {"language": "none", "stop_words": ["die"]}}
        )
    world.cluster.wait_until(lambda: scored(client, "spread", "die Baum") == scored(client, "twin", "die Baum") == [])
    world.cluster.wait_until(lambda: scored(client, "spread", "Baume") == scored(client, "twin", "Baume") != [])
