"""A replayed text write costs nothing in a cluster, and replicas agree on the request ids."""

from embedding_server import embedding
from model_server import ModelServer, providers_setting
from spread_collections import make_spread
from test_spread import COMPARED
from test_tenant_moves import SETTINGS, assert_alike


def test_a_replay_to_a_distributed_collection(company, tmp_path):
    with ModelServer() as models:
        world = company(**SETTINGS, **COMPARED, **providers_setting(tmp_path, models.embedder(batch_max=2)))
        client = world.client("acme")
        make_spread(world.cluster, client, "docs", 3, dimension=64, embedding_provider="small")
        body = {"collection": "docs", "texts": [{"id": f"t{n}", "text": f"bee {n}"} for n in range(20)]}
        first, again = (
            client.ok("POST", "/insert_texts", body, headers={"X-Waggle-Request-Id": "once"}) for _ in range(2)
        )
        assert first["inserted"] == 20 and again["results"] == first["results"]
        assert len(models.calls) == 10
        assert client.ok("GET", "/hub/usage/statistics")["stats"]["embedded_texts"] == 20
        assert client.ok("GET", "/collections/docs/vectors/t7")["vector"] == embedding("bee 7")
        own = embedding("own")
        mixed = {"points": [{"id": f"m{n}", "text": f"wax {n}"} if n % 2 else {"vector": own} for n in range(12)]}
        first, again = (
            client.ok("PUT", "/collections/docs/points", mixed, headers={"X-Waggle-Request-Id": "mixed"})["ids"]
            for _ in range(2)
        )
        assert again == first and len(models.calls) == 13
        assert client.ok("GET", "/hub/usage/statistics")["stats"]["embedded_texts"] == 26
        vectors = [client.ok("GET", f"/collections/docs/vectors/{point}")["vector"] for point in first]
        assert vectors == [embedding(f"wax {n}") if n % 2 else own for n in range(12)]
        assert_alike(world.cluster)
