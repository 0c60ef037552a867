"""A vector's own graph and quantization settings stand above those of its collection."""

import pytest

DOCS = "/collections/docs"
VECTOR = {"size": 2, "distance": "Dot"}
INT8 = {"scalar": {"type": "int8", "quantile": 0.9, "always_ram": True}}


def config(api):
    return api.ok("GET", DOCS)["config"]


def in_force(api):
    """Of the default vector."""
    native = api.client.ok("GET", DOCS)
    return native["hnsw"]["m"], native["hnsw"]["ef_construction"], native["quantization"]["type"]


@pytest.mark.parametrize("name", ["", "a"])
def test_a_vector_inherits_only_what_it_does_not_set(api, name):
    def shown():
        both = config(api)
        own = both["params"]["vectors"].get(name, both["params"]["vectors"])
        return [(one["hnsw_config"]["m"], one.get("quantization_config")) for one in (both, own)]

    api.ok("PUT", DOCS, {"vectors": {name: {**VECTOR, "hnsw_config": {"m": 24}}}, "hnsw_config": {"m": 8}})
    assert shown() == [(8, None), (24, None)]
    api.ok("PATCH", DOCS, {"quantization_config": INT8, "hnsw_config": {"m": 12, "ef_construct": 50}})
    assert (shown(), in_force(api)) == ([(12, INT8), (24, None)], (24, 50, "sq8"))
    api.ok("PATCH", DOCS, {"vectors": {name: {"hnsw_config": {"m": 32}, "quantization_config": {"binary": {}}}}})
    assert (shown(), in_force(api)) == ([(12, INT8), (32, {"binary": {}})], (32, 50, "binary"))
    api.ok("PATCH", DOCS, {"config": {"quantization_config": "Disabled"}})
    assert (shown(), in_force(api)) == ([(12, None), (32, {"binary": {}})], (32, 50, "binary"))


def test_m_of_zero_leaves_the_graph_as_good_as_it_is(api):
    api.collection(hnsw_config={"m": 0, "payload_m": 16})
    assert in_force(api)[0] == config(api)["hnsw_config"]["m"] == 16
    api.ok("PATCH", DOCS, {"hnsw_config": {"m": 24}})
    api.ok("PATCH", DOCS, {"hnsw_config": {"m": 0}})
    assert in_force(api)[0] == 24


def test_a_new_quantization_forgets_the_old_hints_and_shows_no_malformed_one(api):
    api.collection(quantization_config=INT8)
    api.ok("PATCH", DOCS, {"quantization_config": {"scalar": {"type": "int8", "memory": 7}}})
    assert config(api)["quantization_config"] == {"scalar": {"type": "int8"}}


def test_quantization_under_its_short_name(api):
    api.collection(quantization=INT8)
    assert (config(api)["quantization_config"], in_force(api)[2]) == (INT8, "sq8")
    assert "turbo" in api.refused("PATCH", DOCS, {"quantization": {"turbo": {"bits": "bits3"}}})["message"]
    api.ok("PATCH", DOCS, {"quantization": "Disabled"})
    assert in_force(api)[2] == "none"


def test_contradicting_settings_get_a_warning(api):
    api.ok("PUT", DOCS, {"vectors": {"a": VECTOR, "b": {**VECTOR, "quantization_config": INT8}}})
    assert "warnings" not in api.ok("GET", DOCS)
    api.ok("PATCH", DOCS, {"hnsw_config": {"inline_storage": True}})
    (warning,) = api.ok("GET", DOCS)["warnings"]
    assert "'a'" in warning["message"]
