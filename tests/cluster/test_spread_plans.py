"""The stages of a plan give a distributed collection the answers of an undistributed one."""

from test_spread_answers import NEAR, RED, twins  # noqa: F401


def test_queries_and_diversity_without_shown_vectors(twins):  # noqa: F811
    expanded = {"collections": ["@"], "query": "heath inlet", "mmr_lambda": 0.3}
    diverse = twins("POST", "/intelligent_search", expanded)["results"]
    assert twins("POST", "/intelligent_search", expanded | {"mmr_enabled": False})["results"] != diverse

    sparse = {"indices": [3, 9], "values": [1, 2]}
    for asked in ({"vector": NEAR}, {"text": "cedar"}, {"sparse": sparse}, {"text": '"birch cedar"', "vector": NEAR}):
        for stages in (
            {"filter": RED, "offset": 2, "with_vector": True},
            {"diversity": 0.7},
            {"group_by": "file_path", "group_size": 9, "limit": 2, "offset": 1},
            {"group_by": "parent_id", "diversity": 0.4, "with_payload": ["n"]},
        ):
            assert twins("POST", "/collections/@/query", asked | stages)["results"]
