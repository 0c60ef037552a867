"""Programs that list every field of a released Go or Rust struct still compile."""

GO = """package main

import "waggle.example/waggle"

func main() {
    var limit waggle.Limit
    _ = waggle.Point{waggle.StringID("a"), nil, nil, nil, nil, 0}
    _ = waggle.SearchOptions{"", 0, 0, nil, nil, nil, false, nil}
    _ = waggle.CollectionConfig{3, "", "", nil, nil, "", nil, "", nil, 0}
    _ = waggle.Collection{"", "", "", 0, "", nil, "", 0, 0, 0, ""}
    _ = waggle.Hit{"a", 1, nil, nil, nil, nil}
    _ = waggle.Quota{"", limit, limit, limit, limit, nil}
}
"""
RUST = """use waggle_client::{CollectionConfig, Point, SearchOptions};

fn main() {
    let _ = Point { id: None, vector: None, payload: None, named_vectors: [].into(), sparse: None, expires_at: None };
    let _ = SearchOptions {
        using: None, limit: None, offset: None, filter: None, threshold: None, params: None,
        include_vectors: false, include_payload: None,
    };
    let _ = CollectionConfig {
        dimension: None, metric: None, datatype: None, hnsw: None, quantization: None, description: None,
        named_vectors: [].into(), embedding_provider: None, sharding: None, write_consistency_factor: None,
    };
}
"""


def test_unkeyed_go_literals(go_sdk):
    go_sdk.run(*go_sdk.compile("literals", GO))


def test_exhaustive_rust_literals(rust_sdk):
    rust_sdk.run(*rust_sdk.compile("literals", RUST))
