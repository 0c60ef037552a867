"""Every SDK's documents and `reembed`: on a node, and against a scripted server for full and stalled backlogs."""

import hashlib
from urllib.parse import parse_qs, urlsplit

import pytest

from model_server import ModelServer, providers_setting
from node import Node
from scripted_http import response

DOCUMENTS = [{"id": "a", "text": "wax"}]
FULL = response({"code": "QUEUE_FULL", "message": "Full"}, 429, "Retry-After: 1\r\n")


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    with ModelServer() as models:
        providers = models.embedder(), models.embedder(name="other", model="text-other")
        settings = providers_setting(tmp_path_factory.mktemp("models"), *providers)
        with Node(tmp_path_factory.mktemp("node"), settings | {"limits.max_backlog_chunks": "4"}) as node:
            yield node.start(), models


@pytest.fixture
def models(sdk, running):
    """Connects the SDK to a node without the collection `c`."""
    node, models = running
    node.client().delete("/collections/c")
    sdk.connect(f"http://127.0.0.1:{node.port}")
    models.calls = []
    yield models
    models.held = False


def backlog(chunks, **more):
    return response({"documents": chunks, "chunks": chunks, "failed": 1, "chunks_max": 100, **more})


def step(state, chunks=0, **more):
    return response({"collection": "c", "state": state, "total": 7, "copied": 7, "chunks_to_embed": chunks, **more})


def accept(request):
    return response({"documents": [{"id": each["id"], "status": "pending"} for each in request.body["documents"]]})


def drop(_):
    raise ConnectionAbortedError


def test_a_document_is_put_awaited_read_and_deleted(sdk, models):
    sdk.ok("create_collection", name="c", embedding_provider="small")
    id, text, metadata = "hive/50% é?.md", "# Wax\n\nWorkers build the comb.", {"someKey": 2**63 - 1, "other_key": 1}
    document = {"id": id, "text": text, "metadata": metadata, "source": "a b", "syntax": "plain"}
    models.held = True
    put = sdk.ok("put_document", collection="c", document=document)
    assert put == {"id": id, "status": "pending", "changed": True, "chunks": 1, "chunks_to_embed": 1, "warnings": []}
    pending = sdk.ok("get_document", collection="c", id=id, with_text=False, wait=0.05)
    assert (pending["status"], pending["searchable"]) == ("pending", False) and not pending.get("text")
    waiting = sdk.ok("backlog", collection="c", wait=30, until_chunks=1)
    assert (waiting["documents"], waiting["chunks"], waiting["chunks_max"]) == (1, 1, 4)

    models.held = False
    models.go.release()
    assert sdk.ok("wait_until_embedded", collection="c")["documents"] == 0
    found = sdk.ok("get_document", collection="c", id=id)
    assert (found["status"], found["text"], found["metadata"], found["source"]) == ("ready", text, metadata, "a b")
    assert found["hash"] == hashlib.sha256(text.encode()).hexdigest()
    assert not sdk.ok("put_document", collection="c", document=document)["changed"]
    patched = sdk.ok("patch_document", collection="c", id=id, metadata={"other_key": None, "newKey": 2})
    assert (patched["id"], patched["metadata"]) == (id, {"someKey": 2**63 - 1, "newKey": 2})
    assert sdk.ok("delete_document", collection="c", id=id) is None
    for op in ("get_document", "delete_document"):
        assert sdk.fails("NotFound", op, collection="c", id=id)["code"] == "VECTOR_NOT_FOUND"
        sdk.fails("Argument", op, collection="c", id="")


def test_more_documents_than_the_backlog_holds_are_put_and_listed(sdk, models):
    sdk.ok("create_collection", name="c", embedding_provider="small")
    ids = [f"d{n:02}" for n in range(12)]
    documents = [{"id": id, "text": f"bee {id}", "source": f"s&{n % 2}", "hash": id} for n, id in enumerate(ids)]
    error = sdk.fails(
        "Batch", "put_documents", collection="c", documents=[*documents, {"id": "a#b", "text": "x"}], batch_size=5
    )
    assert [(failure["index"], failure["code"]) for failure in error["failures"]] == [(12, "VALIDATION_ERROR")]
    assert error["partial"]["ids"] == [*ids, None]
    assert sdk.ok("wait_until_embedded", collection="c")["failed"] == 0
    assert sum(len(call["input"]) for call in models.calls) == 12

    assert [each["hash"] for each in sdk.ok("list_documents", collection="c", page_size=5)] == ids
    odd = sdk.ok("list_documents", collection="c", page_size=5, source="s&1", status="ready")
    assert [each["id"] for each in odd] == ids[1::2]
    assert sdk.ok("list_documents", collection="c", status="failed") == []
    first = sdk.ok("page_documents", collection="c", limit=11)
    last = sdk.ok("page_documents", collection="c", cursor=first["next_cursor"])
    assert [each["id"] for each in last["documents"]] == ids[-1:] and not last["next_cursor"]


def test_a_collection_of_words_gets_a_model(sdk, models):
    analysis = {"fields": {"content": 1, "pageTitle": 3, "sub_title": 2}}
    sdk.ok("create_collection", name="c", embedding_provider="none", text_analysis=analysis)
    assert sdk.ok("get_collection", name="c")["vector_source"] == "none"
    sdk.ok("put_documents", collection="c", documents=[{**DOCUMENTS[0], "metadata": {"pageTitle": "Swarms"}}])
    assert [hit["id"] for hit in sdk.ok("query", collection="c", text="swarms")["hits"]] == ["a"]
    assert sdk.ok("reembed", collection="c", provider="other") == {"collection": "c", "total": 1}
    found = sdk.ok("get_collection", name="c")
    assert (found["embedding_provider"], found["vector_source"]) == ("other", "model")


def test_a_new_collection_names_no_provider_by_default(sdk, serve):
    server = serve(response({}, 400))
    sdk.connect(server.url)
    sdk.fails("InvalidRequest", "create_collection", name="c")
    assert server.requests[0].body == {"name": "c"}


def test_large_documents_make_smaller_batches(sdk, serve):
    server = serve(accept)
    sdk.connect(server.url)
    sdk.ok("put_documents", collection="c", documents=[{"id": id, "text": "x" * 400_000} for id in "abc"])
    assert [len(request.body["documents"]) for request in server.requests] == [2, 1]


def test_a_full_backlog_is_waited_for_beyond_the_retries(sdk, serve):
    server = serve(FULL, backlog(120), backlog(90), backlog(75), accept)
    sdk.connect(server.url, retries=0)
    assert sdk.ok("put_documents", collection="c", documents=DOCUMENTS)["ids"] == ["a"]
    first, _, wait, _, second = server.requests
    assert parse_qs(urlsplit(wait.path).query) == {"wait_ms": ["10000"], "until_chunks": ["75"]}
    assert first.headers["X-Waggle-Request-Id"] == second.headers["X-Waggle-Request-Id"]


def test_a_full_queue_is_reported_if_waiting_is_useless_or_unwanted(sdk, serve):
    for answers, options in [([FULL, backlog(0)] * 2, {}), ([FULL], {"max_retry_after": 0})]:
        server = serve(*answers)
        sdk.connect(server.url, retries=0, **options)
        assert sdk.fails("RateLimit", "put_documents", collection="c", documents=DOCUMENTS)["code"] == "QUEUE_FULL"
        assert len(server.requests) == len(answers)


def test_a_put_that_ends_in_a_stall_keeps_its_unknown_outcome(sdk, serve):
    sdk.connect(serve(drop, FULL, backlog(100, stalled="The model is down")).url, retries=1)
    error = sdk.fails("Unavailable", "put_documents", collection="c", documents=DOCUMENTS, request_id="r")
    assert "The model is down" in error["message"]
    assert (error["outcome_unknown"], error["request_id"], error["partial"]["ids"]) == (True, "r", [None])


def test_only_a_lasting_stall_ends_a_wait(sdk, serve):
    server = serve(
        *(backlog(chunks, stalled="Slow") for chunks in (3, 2, 2, 1)), backlog(0), backlog(5, stalled="Down")
    )
    sdk.connect(server.url, retries=1)
    assert sdk.ok("wait_until_embedded", collection="c")["failed"] == 1
    assert "Down" in sdk.fails("Unavailable", "wait_until_embedded", collection="c")["message"]
    assert len(server.requests) == 7


def test_reembed_passes_the_last_cursor_on(sdk, serve):
    stalled = step("running", 5, cursor="y", stalled="Down")
    server = serve(step("running", cursor="x"), stalled, step("completed"), stalled)
    sdk.connect(server.url, retries=1)
    assert sdk.ok("reembed", collection="c", provider="p") == {"collection": "c", "total": 7}
    cursors = [{}, {"cursor": "x"}, {"cursor": "y"}]
    assert [request.body for request in server.requests] == [{"embedding_provider": "p", **each} for each in cursors]
    assert "Down" in sdk.fails("Unavailable", "reembed", collection="c", provider="p")["message"]
    assert len(server.requests) == 5


def test_an_answer_that_is_not_waggles_ends_a_wait(sdk, serve):
    sdk.connect(serve(response({})).url)
    sdk.fails("Protocol", "wait_until_embedded", collection="c")
    sdk.fails("Protocol", "reembed", collection="c", provider="p")
    sdk.fails("Protocol", "list_documents", collection="c")
    assert sdk.fails("Protocol", "put_documents", collection="c", documents=DOCUMENTS)["outcome_unknown"]
