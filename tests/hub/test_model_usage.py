"""Tenants take turns at a model, and their use of it is metered."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from model_server import ModelServer, providers_setting
from test_cluster_backups import back_up, ctl, start_anew
from test_points_that_end import stats, until
from test_usage_reports import report_all, told_of

COUNTERS = ("embedded_texts", "embedded_bytes", "reranked_texts", "reranked_bytes")


@pytest.fixture
def models():
    with ModelServer() as server:
        yield server


def used(counters):
    return tuple(counters.get(name) for name in COUNTERS)


def test_use_is_counted_reported_and_restored(start_world, models, tmp_path):
    providers = providers_setting(tmp_path, models.embedder(batch_max=2), models.reranker())
    world = start_world(**providers, **{"backup.cluster_dir": str(tmp_path / "safe")})
    acme, birch = world.client("acme"), world.client("birch")
    acme.ok("POST", "/collections", {"name": "docs", "dimension": 64, "embedding_provider": "small"})
    acme.ok(
        "POST", "/insert_texts", {"collection": "docs", "texts": [{"text": text} for text in ("bee", "wäx", "comb")]}
    )
    acme.ok("POST", "/collections/docs/search/text", {"query": "honey", "rerank": True})
    models.script = [(401, {})]
    assert acme.post("/embed", {"text": "not billed", "model": "small"}).status == 503
    birch.ok("POST", "/collections", {"name": "docs", "embedding_provider": "bm25"})
    birch.ok("POST", "/insert", {"collection": "docs", "text": "the built-in provider is no model"})
    expected = (4, 11 + 5, 3, 11 + 3 * 5)
    assert (used(stats(acme)), used(stats(birch))) == (expected, (0, 0, 0, 0))

    report_all(world)
    assert used(told_of(world, "acme")["totals"]) == expected
    assert used(told_of(world, "birch")["totals"]) == (None,) * 4
    world.client("acme").ok("POST", "/embed", {"text": "two", "model": "small"})
    expected = (5, 19, *expected[2:])
    report_all(world)
    assert used(told_of(world, "acme")["totals"]) == used(stats(world.client("acme"))) == expected

    saved = back_up(world.service())
    start_anew(world)
    code, said = ctl(world, "cluster", "restore", saved["backup_id"])
    assert code == 0, said
    assert used(stats(world.client("acme"))) == expected


def test_a_backlog_of_one_tenant_does_not_hold_back_another(start_world, models, tmp_path):
    world = start_world(**providers_setting(tmp_path, models.embedder(concurrency=1)))
    backlog = 8

    def embed(who):
        return world.client(who).post("/embed", {"text": who, "model": "small"}).status

    def waiting():
        metrics = world.service().get("/metrics").text
        return next(
            float(line.split()[1]) for line in metrics.splitlines() if line.startswith("waggle_model_calls_waiting")
        )

    models.held = True
    with ThreadPoolExecutor(backlog + 2) as pool:
        answers = [pool.submit(embed, "acme") for _ in range(backlog)]
        until(lambda: waiting() == backlog - 1 and len(models.calls) == 1)
        answers += [pool.submit(embed, "birch") for _ in range(2)]
        until(lambda: waiting() == backlog + 1)
        assert len(models.calls) == 1
        models.go.release(len(answers))
        assert [answer.result() for answer in answers] == [200] * len(answers)
    assert [call["input"][0] for call in models.calls] == ["acme", "acme", "birch", "acme", "birch"] + ["acme"] * 5
    assert waiting() == 0


def test_a_node_stops_while_calls_wait_for_their_turn(start_world, models, tmp_path):
    world = start_world(**providers_setting(tmp_path, models.embedder(concurrency=1, timeout_ms=2000)))
    models.held = True
    with ThreadPoolExecutor(4) as pool:
        for _ in range(4):
            pool.submit(world.client("acme").post, "/embed", {"text": "bee", "model": "small"})
        until(lambda: models.calls)
        assert world.node.stop() == 0
