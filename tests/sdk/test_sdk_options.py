"""Each SDK has every option that /openapi.json gives a query, an upsert and a new collection."""

import json
import re

import pytest

import npm_packages
from model_server import ModelServer, providers_setting
from node import REPOSITORY, Node
from scripted_http import response
from sdk_packages import SOURCES

# The SDKs' types, their schemas, and what they leave out: arguments, other forms of a member, what only an import
# states, and what returns 501.
TYPES = {
    "QueryOptions": ("Query", set()),
    "Rerank": ("Rerank", set()),
    "Point": ("NewPoint", {"embedding", "auto_chunk", "chunk_size", "chunk_overlap"}),
    "Chunking": ("Upsert", {"points", "batch", "continue_on_error"}),
    "CollectionConfig": ("NewCollection", {"name", "config", "vectors", "graph", "vector_source"}),
    "TextAnalysis": ("TextAnalysis", set()),
}
SCALARS = {"string": "some_text", "integer": 3, "number": 0.5, "boolean": True}


def sample(schema, schemas):
    """A value with every member. Of a union it takes the last form, which is the richest."""
    if "$ref" in schema:
        name = schema["$ref"].rpartition("/")[2]
        return {"must_not": [{"has_id": [1]}]} if name == "Filter" else sample(schemas[name], schemas)
    if "anyOf" in schema:
        return sample([form for form in schema["anyOf"] if form.get("type") != "null"][-1], schemas)
    if "const" in schema:
        return schema["const"]
    if "properties" in schema:
        return {name: sample(member, schemas) for name, member in schema["properties"].items()}
    if "items" in schema:
        return [sample(schema["items"], schemas)]
    return {"key": [0.5]} if schema["type"] == "object" else SCALARS[schema["type"]]


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    with ModelServer() as models:
        settings = providers_setting(tmp_path_factory.mktemp("models"), models.embedder())
        with Node(tmp_path_factory.mktemp("node"), settings) as node:
            yield node.start()


@pytest.fixture(scope="module")
def samples(running):
    schemas = running.client().ok("GET", "/openapi.json")["components"]["schemas"]
    made = {
        type: {name: value for name, value in sample(schemas[schema], schemas).items() if name not in left_out}
        for type, (schema, left_out) in TYPES.items()
    }
    made["TextAnalysis"]["fields"] = made["CollectionConfig"]["text_analysis"]["fields"] = {"key": 3}
    made["CollectionConfig"]["named_vectors"] = {"key": {"dimension": 3}}
    del made["CollectionConfig"]["quantization"]["enabled"]  # Vectorizer's spelling of the type `none`
    return made


def test_every_option_of_the_document_is_sent(sdk, serve, samples):
    """Go, Rust and C# read the arguments into their types, so they drop an option that they lack."""
    server = serve(response({"code": "VALIDATION_ERROR", "message": "Refused"}, 400))
    sdk.connect(server.url)
    upsert, config = {"points": [samples["Point"]], **samples["Chunking"]}, {"name": "c", **samples["CollectionConfig"]}
    sdk.fails("InvalidRequest", "query", collection="c", **samples["QueryOptions"])
    sdk.fails("InvalidRequest", "upsert_points", collection="c", **upsert)
    sdk.fails("InvalidRequest", "create_collection", **config)
    assert [(request.path, request.body) for request in server.requests] == [
        ("/collections/c/query", samples["QueryOptions"]),
        ("/collections/c/points", {**upsert, "continue_on_error": True}),
        ("/collections", config),
    ]


def test_python_declares_exactly_these_options(python_sdk, samples):
    members = f"{{name: sorted(getattr(waggle_client, name).__annotations__) for name in {list(TYPES)}}}"
    declared = python_sdk.run(python_sdk.example[0], "-c", f"import json, waggle_client; print(json.dumps({members}))")
    assert json.loads(declared) == {type: sorted(value) for type, value in samples.items()}


def test_typescript_declares_exactly_these_options(typescript_sdk, samples):
    lines = ['import type * as sdk from "./node_modules/waggle-client/dist/models.js";']
    for type, value in samples.items():
        literal = re.sub(r"_([a-z])", lambda found: found[1].upper(), json.dumps(value))
        lines.append(f'export const of{type}: Required<Omit<sdk.{type}, "requestId">> = {literal};')
    (typescript_sdk.directory / "options.ts").write_text("\n".join(lines))
    tsc = npm_packages.installed(SOURCES / "typescript") / "node_modules/typescript/bin/tsc"
    assert typescript_sdk.run("node", tsc, "--strict", "--noEmit", "--skipLibCheck", "options.ts") == ""


def test_vectors_and_texts_are_written_and_found(sdk, running):
    running.client().delete("/collections/c")
    running.client().ok("POST", "/collections", {"name": "c", "dimension": 64, "embedding_provider": "small"})
    sdk.connect(f"http://127.0.0.1:{running.port}")
    points = [
        {"id": 2**64 - 1, "vector": [1, 0] * 32},
        {"id": 'a"b', "vector": [0, 1] * 32},
        {"id": "long", "text": "wax comb " * 40, "payload": {"hive": 1}},
        {"vector": [1] * 64, "text": "a little wax on a warm day", "payload": {"hive": 2}},
    ]
    *given, fresh = sdk.ok("upsert_points", collection="c", points=points, batch_size=2, chunk_size=128)["ids"]
    assert given == [str(2**64 - 1), 'a"b', "long"]
    assert sdk.ok("get", collection="c", id=fresh)["vector"] == [1] * 64
    assert len(sdk.ok("query", collection="c", text="comb", mode="keyword")["hits"]) > 2
    hits = sdk.ok("query", collection="c", text="wax", mode="keyword", group_by="parent_id", with_payload=["hive"])[
        "hits"
    ]
    assert [(hit["group"], hit["payload"]) for hit in hits] == [("long", {"hive": 1}), (fresh, {"hive": 2})]
    assert not any(hit.get("vector") for hit in hits)

    more = [{"id": n, "vector": [1] if n == 3 else [1, n] * 32} for n in range(6)]
    error = sdk.fails("Batch", "upsert_points", collection="c", points=more, batch_size=2)
    assert error["partial"]["ids"] == ["0", "1", "2", None, "4", "5"]
    assert error["partial"]["created_collection"] is None
    sdk.fails("NotFound", "get", collection="c", id=3)


def test_an_upsert_tells_of_the_collection_that_it_created_and_a_point_of_its_expiry(sdk, running):
    running.client().delete("/collections/new")
    sdk.connect(f"http://127.0.0.1:{running.port}")
    points = [{"id": "a", "vector": [1, 2], "expires_at": 2**42}, {"id": "b", "vector": [2, 1]}]
    created = sdk.ok("upsert_points", collection="new", points=points, batch_size=1)["created_collection"]
    found = running.client().ok("GET", "/collections/new")
    assert created == {name: found[name] for name in ("name", "dimension", "metric", "embedding_provider")}
    assert [point["expires_at"] or None for point in sdk.ok("scroll", collection="new")] == [2**42, None]
    assert sdk.ok("get", collection="new", id="a")["expires_at"] == 2**42


def test_an_upsert_is_retried_under_its_id_and_needs_a_result_for_each_point(sdk, serve):
    done = {"results": [{"status": "ok", "id": "1"}]}
    server = serve(response({}, 503), response(done), response({}), response({"results": []}))
    sdk.connect(server.url)
    call = {"collection": "c", "points": [{"id": 1, "vector": [1]}]}
    assert sdk.ok("upsert_points", **call, request_id="r")["ids"] == ["1"]
    assert [request.headers["X-Waggle-Request-Id"] for request in server.requests] == ["r.0", "r.0"]
    for _ in range(2):
        assert sdk.fails("Protocol", "upsert_points", **call)["outcome_unknown"]


def test_the_packages_hold_the_licence(python_sdk, typescript_sdk):
    (wheel,) = python_sdk.directory.glob("venv/lib/*/*/waggle_client-*/licenses/LICENSE")
    copies = [wheel, typescript_sdk.directory / "node_modules/waggle-client/LICENSE"]
    copies += [SOURCES / sdk / "LICENSE" for sdk in ("go", "rust", "csharp")]
    assert {copy.read_text() for copy in copies} == {(REPOSITORY / "LICENSE").read_text()}
