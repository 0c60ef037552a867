"""A text is embedded and metered once, and only if it is stored."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from embedding_server import embedding
from model_server import ModelServer, providers_setting
from test_points_that_end import stats, until

KEYED = {"X-Waggle-Request-Id": "once"}
DOCS = {"name": "docs", "dimension": 64, "embedding_provider": "small", "sharding": {"shard_count": 3}}
LONG = " ".join(f"word{n}" for n in range(600))


class RefusingModels(ModelServer):
    """Answers a call that has one of the texts in `refused` with that text's status."""

    def __init__(self):
        super().__init__()
        self.refused = {}

    def answer(self, path, body):
        statuses = [self.refused[text] for text in body["input"] if text in self.refused]
        return (statuses[0], {}) if statuses else super().answer(path, body)

    def embedded(self):
        return [text for call in self.calls for text in call["input"]]


@pytest.fixture
def models():
    with RefusingModels() as server:
        yield server


@pytest.fixture
def world(start_world, models, tmp_path):
    provider = models.embedder(batch_max=2, concurrency=3, timeout_ms=300_000)
    world = start_world(**providers_setting(tmp_path, provider), **{"quotas.defaults.vector_count": "40"})
    for who in ("acme", "birch"):
        world.client(who).ok("POST", "/collections", DOCS)
    return world


def texts(count, member="texts", word="bee"):
    return {"collection": "docs", member: [{"id": f"t{n}", "text": f"{word} {n}"} for n in range(count)]}


def metered(client):
    return stats(client)["embedded_texts"]


def vector_of(client, point):
    return client.ok("GET", f"/collections/docs/vectors/{point}")["vector"]


def test_a_replay_is_neither_embedded_nor_metered(world, models):
    writes = [
        ("POST", "/insert", {"collection": "docs", "text": "no id"}),
        ("POST", "/insert", {"collection": "docs", "id": "long", "text": LONG}),
        ("POST", "/insert_texts", texts(7)),
        ("POST", "/batch_update", texts(5, "updates", "wax")),
        ("PUT", "/collections/docs/vectors/t0", {"text": "honey"}),
        ("PUT", "/collections/docs/vectors/long", {"text": LONG.upper()}),
    ]

    def send():
        client = world.client("acme")
        answers = [client.ok(*write, headers={"X-Waggle-Request-Id": f"w{n}"}) for n, write in enumerate(writes)]
        return [{name: value for name, value in answer.items() if not name.endswith("_ms")} for answer in answers]

    first, embedded = send(), models.embedded()
    assert send() == first
    world.node.restart()
    assert send() == first
    acme = world.client("acme")
    assert acme.post("/insert_texts", texts(2), headers={"X-Waggle-Request-Id": "w0"}).code == "CONFLICT"
    assert models.embedded() == embedded
    assert (metered(acme), stats(acme)["embedded_bytes"]) == (len(embedded), sum(map(len, embedded)))
    assert [vector_of(acme, f"t{n}") for n in (0, 4, 6)] == [embedding(text) for text in ("honey", "wax 4", "bee 6")]


def test_stored_texts_are_metered_whatever_happens_after_the_write(world):
    for done in range(1, 4):
        world.client("acme").ok("POST", "/insert_texts", texts(5))
        world.node.kill9()
        world.node.start()
        assert metered(world.client("acme")) == 5 * done


def test_two_attempts_at_once_are_metered_once(world, models):
    models.held = True
    with ThreadPoolExecutor(2) as pool:
        answers = [pool.submit(world.client("acme").post, "/insert_texts", texts(2), headers=KEYED) for _ in range(2)]
        until(lambda: len(models.calls) == 2)
        models.go.release(2)
        assert [answer.result().status for answer in answers] == [200, 200]
    assert metered(world.client("acme")) == 2


def test_a_failed_write_is_free_and_its_retry_continues(world, models):
    acme = world.client("acme")
    models.refused = {"bee 19": 500}
    assert acme.post("/insert_texts", texts(20), headers=KEYED).status == 503
    assert (len(models.embedded()), metered(acme)) == (18, 0)
    models.refused = {}
    world.client("birch").ok("POST", "/insert_texts", texts(20), headers=KEYED)
    assert len(models.embedded()) == 38, "another tenant shares nothing"
    acme.ok("POST", "/insert_texts", texts(20), headers=KEYED)
    assert (len(models.embedded()), metered(acme)) == (40, 20)
    assert all(vector_of(acme, f"t{n}") == embedding(f"bee {n}") for n in range(20))


def test_a_write_beyond_the_quota_is_free(world):
    acme = world.client("acme")
    assert acme.post("/insert_texts", texts(41)).code == "QUOTA_EXCEEDED"
    assert metered(acme) == 0


def test_failed_items_are_free_and_a_replay_reports_them(world, models):
    acme = world.client("acme")
    acme.ok("POST", "/insert_texts", texts(5))
    models.refused = {"wax 1": 400}
    body = texts(6, "updates", "wax")
    body["updates"][5]["metadata"] = {"is": "missing"}
    for _ in range(2):
        results = acme.ok("POST", "/batch_update", body, headers=KEYED)["results"]
        assert [n for n, result in enumerate(results) if result["status"] == "error"] == [1, 5]
        assert metered(acme) == 5 + 4
    assert vector_of(acme, "t1") == embedding("bee 1")


@pytest.mark.parametrize(("path", "member"), [("/insert_texts", "texts"), ("/batch_update", "updates")])
def test_calls_run_side_by_side_up_to_the_concurrency(world, models, path, member):
    acme = world.client("acme")
    acme.ok("POST", "/insert_texts", texts(30))
    models.calls.clear()
    models.held = True
    with ThreadPoolExecutor(1) as pool:
        answer = pool.submit(acme.post, path, texts(30, member, "wax"))
        for answered, in_flight in enumerate([1, 2, 3, 3, 3]):
            until(lambda calls=answered + in_flight: len(models.calls) == calls)
            models.go.release()
        models.go.release(15)
        assert answer.result().status == 200
    assert all(vector_of(acme, f"t{n}") == embedding(f"wax {n}") for n in range(30))
