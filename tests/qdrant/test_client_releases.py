"""Old and new releases of Qdrant's Python client, and the members that only the newest has."""

import json
import os
import pathlib
import subprocess
import sys

import pytest

from node import Node
from ports import free_port
from python_clients import installed, qdrant_client
from qdrant_routes import Qdrant

SESSION = pathlib.Path(__file__).resolve().parent / "frameworks" / "with_any_client.py"
NEWEST = "1.21"


@pytest.fixture(scope="module")
def served(tmp_path_factory):
    listeners = {name: f"127.0.0.1:{free_port()}" for name in ("qdrant.listen", "qdrant.grpc_listen")}
    with Node(tmp_path_factory.mktemp("node"), listeners) as running:
        yield running.start()


def connection(node, protocol):
    rest, grpc = (int(node.settings[name].split(":")[1]) for name in ("qdrant.listen", "qdrant.grpc_listen"))
    ports = {"port": rest, "grpc_port": grpc, "grpc_options": {"grpc.enable_http_proxy": 0}}
    return {"host": "127.0.0.1", "prefer_grpc": protocol == "grpc", "timeout": 60, **ports}


@pytest.mark.parametrize("release", ["1.9", "1.12", "1.15", NEWEST])
def test_one_session_over_rest_and_grpc(served, release):
    Qdrant(served.client()).ok("DELETE", "/collections/docs")
    lists = ["qdrant-client"] if release == NEWEST else ["qdrant-client-" + release.replace(".", "-"), "qdrant-client"]
    done = subprocess.run(
        [sys.executable, SESSION, release, *(json.dumps(connection(served, one)) for one in ("rest", "grpc"))],
        env={"PYTHONPATH": os.pathsep.join(str(installed(name)) for name in lists)},
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert "compatib" not in done.stderr, done.stderr


@pytest.fixture
def m():
    return qdrant_client().models


@pytest.fixture(params=["rest", "grpc"])
def client(request, served, m):
    made = qdrant_client().QdrantClient(**connection(served, request.param), check_compatibility=False)
    made.delete_collection("docs")
    made.create_collection(
        "docs",
        {"": m.VectorParams(size=2, distance="Dot")},
        sparse_vectors_config={"words": m.SparseVectorParams()},
        hnsw_config=m.HnswConfigDiff(indexing_effort="xhigh", indexing_algorithm="hnsw"),
        id_tracker=m.IdTrackerParams(memory="cold"),
        rescoring_strategy="by_segment",
    )
    names = enumerate(["honeycomb", "Comb", "combine"], 1)
    made.upsert("docs", [m.PointStruct(id=n, vector=[n, 4 - n], payload={"name": name, "n": n}) for n, name in names])
    yield made
    made.close()


def test_hints_come_back(client, m):
    client.create_payload_index("docs", "name", m.TextIndexParams(type="text", scoring=True))
    info = client.get_collection("docs")
    assert info.payload_schema["name"].params.scoring
    config = info.config
    assert (config.hnsw_config.indexing_effort, config.hnsw_config.indexing_algorithm) == ("xhigh", "hnsw")
    assert (config.params.id_tracker.memory, config.rescoring_strategy) == ("cold", "by_segment")
    assert (config.params.vectors[""].size, config.hnsw_config.on_disk) == (2, False)


def test_new_queries_are_served(client, m):
    lists = [m.Prefetch(query=[1.0, 0.0]), m.Prefetch(query=[0.0, 1.0])]

    def scores(query):
        return {hit.id: hit.score for hit in client.query_points("docs", query, prefetch=lists).points}

    assert scores(m.FormulaQuery(formula=m.MaxExpression(max=["n", 2.0]))) == {1: 2, 2: 2, 3: 3}
    assert scores(m.FormulaQuery(formula=m.MinExpression(min=["n", 2.0]))) == {1: 1, 2: 2, 3: 2}
    assert scores(m.FormulaQuery(formula=m.AcoshExpression(acosh="n")))[2] == pytest.approx(1.3169579)
    assert scores(m.DbsfQuery(dbsf=m.Dbsf(weights=[3, 6]))) == pytest.approx({1: 5, 2: 4.5, 3: 4})
    inside = m.Filter(must=[m.FieldCondition(key="name", match=m.MatchSubstring(substring="comb"))])
    assert [point.id for point in client.scroll("docs", scroll_filter=inside)[0]] == [1, 3]
    plain = m.QueryRequest(query=[1.0, 0.0], limit=1, with_prefetch_scores=False)
    assert client.query_batch_points("docs", [plain], on_error="fail_batch")[0].points[0].id == 3


def test_a_tenant_filter_can_be_required(client, m):
    client.create_payload_index("docs", "name", m.KeywordIndexParams(type="keyword", is_tenant=True))
    client.update_collection("docs", strict_mode_config=m.StrictModeConfig(enabled=True, require_tenant_filter=True))
    own = m.Filter(must=[m.FieldCondition(key="name", match=m.MatchValue(value="Comb"))])
    assert [hit.id for hit in client.query_points("docs", [1.0, 0.0], query_filter=own).points] == [2]
    with pytest.raises(Exception, match="tenant"):
        client.query_points("docs", [1.0, 0.0])


def test_members_without_an_effect_are_accepted(client, m):
    words, pruned = m.SparseVector(indices=[1, 2], values=[1, 2]), m.SearchParams(max_sparse_dims=1)
    client.update_vectors("docs", [m.PointVectors(id=1, vector={"words": words})])
    assert client.query_points("docs", words, using="words", search_params=pruned).points[0].score == 5
    assert client.query_points("docs", [1.0, 0.0], with_prefetch_scores=True).points[0].id == 3
    batch = [m.QueryRequest(query=[1.0, 0.0])]
    assert client.query_batch_points("docs", batch, on_error="fail_query")[0].points[0].id == 3
    client.create_payload_index("docs", "a[].b", m.GeoIndexParams(type="geo", nested="a"))
    assert client.get_collection("docs").payload_schema["a[].b"].params.nested == "a"


def test_a_text_query_needs_a_model(client, m):
    with pytest.raises(Exception, match=r"(?s)(501|UNIMPLEMENTED).*query\.text"):
        client.query_points("docs", m.TextQuery(text="comb"), using="name")


def test_documents_need_no_model_in_the_client(client, m):
    def document(text):
        return m.Document(text=text, model="Qdrant/bm25", options={"avg_len": 2, "min_token_len": 2})

    texts = {4: "The honey bees", 5: "A wasp's nest"}
    client.upsert("docs", [m.PointStruct(id=n, vector={"words": document(text)}) for n, text in texts.items()])
    client.update_vectors("docs", [m.PointVectors(id=1, vector={"words": document("bee dances")})])
    hits = client.query_points("docs", document("honey bee"), using="words").points
    assert [(hit.id, hit.score) for hit in hits] == [(4, 2), (1, 1)]


def test_a_missing_prefix_is_named(served, m):
    api = Qdrant(served.client())
    api.ok("DELETE", "/collections/docs")
    api.collection()
    lost = qdrant_client().QdrantClient(url=f"http://127.0.0.1:{served.port}", check_compatibility=False, timeout=60)
    for call in (
        lost.get_collections,
        lambda: lost.collection_exists("docs"),
        lambda: lost.create_collection("new", m.VectorParams(size=2, distance="Dot")),
        lambda: lost.delete_collection("docs"),
    ):
        with pytest.raises(Exception, match="under /qdrant"):
            call()
    assert api.ok("GET", "/collections") == {"collections": [{"name": "docs"}]}
    assert "under /qdrant" in api.client.post("/collections/docs/points/query", {}).text
    assert "qdrant" not in api.client.get("/nowhere").text
