"""What every SDK tells of a search: its mode, and each hit's scores and neighbours."""

import pytest

from handbook import handbook_node


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    with handbook_node(tmp_path_factory) as node:
        yield node


@pytest.fixture
def search(sdk, running):
    """Gives the result of `query`, after checking that `search_batch` has the same."""
    sdk.connect(f"http://127.0.0.1:{running.port}")

    def search(**options):
        result = sdk.ok("query", collection="handbook", **options)
        assert sdk.ok("search_batch", collection="handbook", queries=[options]) == [result]
        return result

    return search


def test_a_hit_brings_its_neighbours(search, running):
    options = {"text": "drones", "mode": "keyword", "window": 2}
    (hit,) = search(**options)["hits"]
    (sent,) = running.client().ok("POST", "/collections/handbook/query", options)["results"]
    assert (hit["before"], hit["after"]) == (sent["before"], sent["after"])
    headings = [[each["payload"]["heading"] for each in hit[side]] for side in ("before", "after")]
    assert headings == [["Spring", "Combs"], ["Winter"]]
    assert hit["payload"]["chunk_context"] == "manual.pdf > Autumn"

    (bare,) = search(**options, with_payload=False)["hits"]
    assert [(each["id"], each["payload"] or {}) for each in bare["after"]] == [(sent["after"][0]["id"], {})]
    (alone,) = search(text="drones", mode="keyword")["hits"]
    assert not alone["before"] and not alone["after"]


def test_a_result_has_its_mode_and_the_scores_of_each_stage(search, running):
    keyword = search(text="wax", mode="keyword")
    assert (keyword["mode"], [hit["scores"] for hit in keyword["hits"]]) == ("keyword", [None] * 3)

    for options in ({"text": "wax"}, {"text": "wax", "rerank": {}}):
        result = search(**options)
        sent = running.client().ok("POST", "/collections/handbook/query", options)["results"]
        assert result["mode"] == "hybrid"
        absent = dict.fromkeys(("vector", "text", "rerank"))
        assert [hit["scores"] for hit in result["hits"]] == [pytest.approx(absent | hit["scores"]) for hit in sent]
    assert None not in result["hits"][0]["scores"].values()

    (best,) = search(text="wax", rerank={}, threshold=2)["hits"]
    assert (best["payload"]["heading"], best["scores"]["rerank"]) == ("Combs", 7)
