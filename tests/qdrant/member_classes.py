"""The class of each member of the Qdrant client's request types: it works, is refused, or is a tuning hint."""

NEAR = [1, 0]
NESTED_QUERY = {"prefetch": {"query": NEAR}, "query": NEAR}
SPARSE = {"indices": [1], "values": [1]}
POINT = {"id": 1, "vector": [5, 5]}
CONDITION = {"key": "n", "match": {"value": 1}}
PLACE = {"lon": 0, "lat": 0}
RING = {"points": [PLACE, {"lon": 1, "lat": 0}, {"lon": 1, "lat": 1}, PLACE]}
BOUNDS = ("lt", "lte", "gt", "gte")
ALIAS = {"alias_name": "now", "collection_name": "docs"}
RENAME = {"old_alias_name": "then", "new_alias_name": "now"}
SET_PAYLOAD = {"payload": {"n": 7}, "points": [1]}
DELETE_VECTORS = {"points": [1], "vector": [""]}
PAIR = {"positive": 1, "negative": 2}
NAIVE = {"a": 1, "b": 1, "c": 1}
FEEDBACK = {"target": 1, "feedback": [{"example": 2, "score": 1}], "strategy": {"naive": NAIVE}}
DEFAULTS = {"place": PLACE, "time": "2026-01-01"}
SEARCH = "filter params limit with_payload with_vector score_threshold"
INDEX_TYPES = ("keyword", "integer", "float", "geo", "text", "bool", "datetime", "uuid")
NO_STOPWORDS = (
    "arabic azerbaijani basque bengali catalan chinese greek hebrew hinglish indonesian japanese kazakh nepali "
    "romanian slovene tajik"
)

# A valid value of each object type. Its members work.
EXAMPLES = {
    "CreateCollection": {"vectors": {"size": 2, "distance": "Dot"}},
    "VectorParams": {"size": 2, "distance": "Dot"},
    "MultiVectorConfig": {"comparator": "max_sim"},
    "DenseVectorNameConfig": {"dense": {"size": 2, "distance": "Dot"}},
    "DenseVectorConfig": {"size": 2, "distance": "Dot"},
    "SparseVectorNameConfig": {"sparse": {}},
    "StrictModeConfig": {"enabled": True},
    "StrictModeMultivector": {"max_vectors": 2},
    "StrictModeSparse": {"max_length": 2},
    "ScalarQuantization": {"scalar": {"type": "int8"}},
    "ScalarQuantizationConfig": {"type": "int8"},
    "TurboQuantization": {"turbo": {}},
    "ProductQuantization": {"product": {}},
    "BinaryQuantization": {"binary": {}},
    "ChangeAliasesOperation": {"actions": []},
    "CreateAliasOperation": {"create_alias": ALIAS},
    "CreateAlias": ALIAS,
    "DeleteAliasOperation": {"delete_alias": {"alias_name": "now"}},
    "DeleteAlias": {"alias_name": "now"},
    "RenameAliasOperation": {"rename_alias": RENAME},
    "RenameAlias": RENAME,
    "CreateFieldIndex": {"field_name": "n", "field_schema": "integer"},
    **{f"{kind.title()}IndexParams": {"type": kind} for kind in INDEX_TYPES},
    "SnowballParams": {"type": "snowball", "language": "english"},
    "StopwordsSet": {"custom": ["the"]},
    "SnapshotRecover": {"location": "SNAPSHOT"},
    "PointsList": {"points": [POINT]},
    "PointStruct": {**POINT, "payload": {}},
    "PointsBatch": {"batch": {"ids": [1], "vectors": [NEAR]}},
    "Batch": {"ids": [1], "vectors": [NEAR], "payloads": [{}]},
    "PointIdsList": {"points": [1]},
    "FilterSelector": {"filter": {}},
    "UpdateVectors": {"points": [POINT]},
    "PointVectors": POINT,
    "DeleteVectors": DELETE_VECTORS,
    "SetPayload": SET_PAYLOAD,
    "DeletePayload": {"keys": ["n"], "points": [1]},
    "UpdateOperations": {"operations": []},
    "UpsertOperation": {"upsert": {"points": [POINT]}},
    "DeleteOperation": {"delete": {"points": [1]}},
    "SetPayloadOperation": {"set_payload": SET_PAYLOAD},
    "OverwritePayloadOperation": {"overwrite_payload": SET_PAYLOAD},
    "DeletePayloadOperation": {"delete_payload": {"keys": ["n"], "points": [1]}},
    "ClearPayloadOperation": {"clear_payload": {"points": [1]}},
    "UpdateVectorsOperation": {"update_vectors": {"points": [POINT]}},
    "DeleteVectorsOperation": {"delete_vectors": DELETE_VECTORS},
    "PointRequest": {"ids": [1]},
    "PayloadSelectorInclude": {"include": ["n"]},
    "PayloadSelectorExclude": {"exclude": ["n"]},
    "FacetRequest": {"key": "n"},
    "SearchRequest": {"vector": NEAR},
    "SearchGroupsRequest": {"vector": NEAR, "group_by": "n"},
    "NamedVector": {"name": "", "vector": NEAR},
    "RecommendRequest": {"positive": [1]},
    "RecommendGroupsRequest": {"positive": [1], "group_by": "n"},
    "DiscoverRequest": {"target": 1, "context": [PAIR]},
    "ContextExamplePair": PAIR,
    "WithLookup": {"collection": "docs", "with_payload": True, "with_vectors": True},
    "SearchMatrixRequest": {"sample": 3, "limit": 2},
    "QueryRequest": NESTED_QUERY,
    "QueryGroupsRequest": {**NESTED_QUERY, "group_by": "n"},
    "Prefetch": NESTED_QUERY,
    **{f"{kind}RequestBatch": {"searches": []} for kind in ("Search", "Recommend", "Discover", "Query")},
    "LookupLocation": {"collection": "docs", "vector": ""},
    "NearestQuery": {"nearest": NEAR, "mmr": {}},
    "Mmr": {"diversity": 0.3, "candidates_limit": 5},
    "DiscoverQuery": {"discover": {"target": 1, "context": []}},
    "DiscoverInput": {"target": 1, "context": []},
    "ContextQuery": {"context": []},
    "ContextPair": PAIR,
    "RelevanceFeedbackQuery": {"relevance_feedback": FEEDBACK},
    "RelevanceFeedbackInput": FEEDBACK,
    "FeedbackItem": FEEDBACK["feedback"][0],
    "NaiveFeedbackStrategy": {"naive": NAIVE},
    "NaiveFeedbackStrategyParams": NAIVE,
    "RecommendQuery": {"recommend": {"positive": [1]}},
    "RecommendInput": {"positive": [1], "negative": [2], "strategy": "best_score"},
    "OrderByQuery": {"order_by": "n"},
    "OrderBy": {"key": "n", "direction": "desc", "start_from": 2},
    "FusionQuery": {"fusion": "rrf"},
    "RrfQuery": {"rrf": {}},
    "Rrf": {"k": 3, "weights": [2]},
    "SampleQuery": {"sample": "random"},
    "FormulaQuery": {"formula": 1, "defaults": DEFAULTS},
    "GeoDistance": {"geo_distance": {"origin": PLACE, "to": "place"}},
    "GeoDistanceParams": {"origin": PLACE, "to": "place"},
    "DatetimeExpression": {"datetime": "2026-01-01"},
    "DatetimeKeyExpression": {"datetime_key": "time"},
    **{f"{f.title()}DecayExpression": {f"{f}_decay": {"x": 1}} for f in ("lin", "exp", "gauss")},
    "DecayParamsExpression": {"x": 1, "target": 2, "scale": 3, "midpoint": 0.4},
    **{f"{name.title()}Expression": {name: 1} for name in ("neg", "abs", "sqrt", "exp", "log10", "ln")},
    **{f"{name.title()}Expression": {name: [1, 2]} for name in ("sum", "mult")},
    "DivExpression": {"div": {"left": 1, "right": 2}},
    "DivParams": {"left": 1, "right": 2, "by_zero_default": 3},
    "PowExpression": {"pow": {"base": 1, "exponent": 2}},
    "PowParams": {"base": 1, "exponent": 2},
    "MinShould": {"conditions": [CONDITION], "min_count": 1},
    "FieldCondition": CONDITION,
    "IsEmptyCondition": {"is_empty": {"key": "n"}},
    "IsNullCondition": {"is_null": {"key": "n"}},
    "PayloadField": {"key": "n"},
    "HasIdCondition": {"has_id": [1]},
    "HasVectorCondition": {"has_vector": ""},
    "NestedCondition": {"nested": {"key": "n", "filter": {}}},
    "Nested": {"key": "n", "filter": {}},
    "MatchValue": {"value": 1},
    "MatchText": {"text": "a"},
    "MatchTextAny": {"text_any": "a"},
    "MatchPhrase": {"phrase": "a"},
    "MatchAny": {"any": [1]},
    "MatchExcept": {"except": [1]},
    "Range": dict.fromkeys(BOUNDS, 1),
    "DatetimeRange": dict.fromkeys(BOUNDS, "2026-01-01T00:00:00Z"),
    "ValuesCount": dict.fromkeys(BOUNDS, 1),
    "GeoBoundingBox": {"top_left": PLACE, "bottom_right": PLACE},
    "GeoRadius": {"center": PLACE, "radius": 1},
    "GeoPolygon": {"exterior": RING, "interiors": []},
    "GeoLineString": RING,
    "GeoPoint": PLACE,
}

# The other members and enum values that work.
WORKS = {
    "CreateCollection": "shard_number sharding_method write_consistency_factor hnsw_config "
    "quantization_config metadata strict_mode_config sparse_vectors",
    "UpdateCollection": "vectors sparse_vectors params hnsw_config quantization_config metadata strict_mode_config",
    "StrictModeConfig": "max_query_limit max_timeout unindexed_filtering_retrieve unindexed_filtering_update "
    "search_max_hnsw_ef search_allow_exact search_max_oversampling upsert_max_batchsize search_max_batchsize "
    "max_collection_vector_size_bytes max_collection_payload_size_bytes max_points_count filter_max_conditions "
    "condition_max_size max_payload_index_count multivector_config sparse_config read_rate_limit write_rate_limit",
    "VectorParams": "hnsw_config quantization_config datatype multivector_config",
    "DenseVectorConfig": "datatype multivector_config",
    "MultiVectorComparator": "max_sim",
    "SparseVectorParams": "index modifier",
    "SparseVectorConfig": "modifier",
    "Modifier": "none idf",
    "VectorStorageDatatype": "float32 float16 uint8",
    "VectorParamsDiff": "hnsw_config quantization_config",
    "HnswConfigDiff": "m ef_construct",
    "Distance": "Cosine Euclid Dot Manhattan",
    "Datatype": "float32 float16 uint8",
    "ShardingMethod": "auto",
    "ScalarType": "int8",
    "Disabled": "Disabled",
    "BinaryQuantizationConfig": "encoding",
    "BinaryQuantizationEncoding": "one_bit one_and_half_bits two_bits",
    "TurboQuantQuantizationConfig": "bits",
    "TurboQuantBitSize": "bits1 bits1_5 bits2 bits4",
    "PayloadSchemaType": " ".join(INDEX_TYPES),
    **{f"{kind.title()}IndexType": kind for kind in INDEX_TYPES},
    "TextIndexParams": "tokenizer min_token_len max_token_len lowercase ascii_folding stopwords stemmer",
    "TokenizerType": "prefix whitespace word multilingual",
    "StopwordsSet": "languages",
    "Language": "danish dutch english finnish french german hungarian italian norwegian portuguese russian spanish "
    "swedish turkish",
    "Snowball": "snowball",
    "SnowballLanguage": "arabic armenian danish dutch english finnish french german greek hungarian italian norwegian "
    "portuguese romanian russian spanish swedish tamil turkish",
    "SnapshotRecover": "priority",
    "SnapshotPriority": "snapshot",
    "PointsList": "update_mode update_filter",
    "PointsBatch": "update_mode update_filter",
    "UpdateVectors": "update_filter",
    "UpdateMode": "upsert insert_only update_only",
    "SetPayload": "filter key",
    "DeletePayload": "filter",
    "DeleteVectors": "filter",
    "PointRequest": "with_payload with_vector",
    "ScrollRequest": "offset limit filter with_payload with_vector order_by",
    "CountRequest": "filter",
    "FacetRequest": "filter limit",
    "SearchRequest": f"{SEARCH} offset",
    "SearchGroupsRequest": f"{SEARCH} group_size with_lookup",
    "RecommendGroupsRequest": f"{SEARCH} group_size with_lookup negative strategy using lookup_from",
    "DiscoverRequest": "filter params limit offset with_payload with_vector using lookup_from",
    "SearchMatrixRequest": "filter using",
    "RecommendRequest": f"{SEARCH} offset negative strategy using lookup_from",
    "QueryRequest": f"{SEARCH} offset using lookup_from",
    "QueryGroupsRequest": f"{SEARCH} group_size using lookup_from with_lookup",
    "Prefetch": "filter params limit score_threshold using lookup_from",
    "SearchParams": "hnsw_ef exact",
    "RecommendStrategy": "average_vector best_score sum_scores",
    "Direction": "asc desc",
    "Fusion": "rrf dbsf",
    "Sample": "random",
    "Filter": "must should must_not min_should",
    "FieldCondition": "range geo_bounding_box geo_radius geo_polygon values_count is_empty is_null",
}

# With a value to send. A name without a type stands for that member of every type.
REFUSED = {
    "shard_key": "eu",
    "StrictModeConfig.max_resident_memory_percent": 50,
    "CollectionParamsDiff.write_consistency_factor": 2,
    "SnapshotRecover.checksum": "0" * 64,
    **dict.fromkeys(f"Language.{name}" for name in NO_STOPWORDS.split()),
    **dict.fromkeys(("ShardingMethod.custom", "SnapshotPriority.replica")),
}

# Types that are refused as a whole: a value, and what the error must name. A sparse vector is refused where the
# collection's vector is dense, as it is here, and a document whose model the node lacks.
REFUSED_TYPES = {
    "SparseVector": (SPARSE, "sparse"),
    "NamedSparseVector": ({"name": "", "vector": SPARSE}, "sparse"),
    "Document": ({"text": "bees", "model": "m"}, "model"),
    "Image": ({"image": "bees", "model": "m"}, "model"),
    "InferenceObject": ({"object": "bees", "model": "m"}, "model"),
}


def members(of, names, value=None):
    return {f"{of}.{name}": value for name in names.split()}


HINTS = {
    **dict.fromkeys(("on_disk", "on_disk_payload", "always_ram", "is_tenant", "is_principal"), True),
    "enable_hnsw": False,
    "replication_factor": 2,
    "optimizers_config": {},
    "wal_config": {},
    **members("HnswConfigDiff", "full_scan_threshold max_indexing_threads payload_m", 10),
    "HnswConfigDiff.inline_storage": True,
    "SparseIndexParams.full_scan_threshold": 10,
    **dict.fromkeys(("SparseIndexParams.datatype", "SparseVectorConfig.datatype"), "float16"),
    **members("WalConfigDiff", "wal_capacity_mb wal_segments_ahead wal_retain_closed", 2),
    **members("OptimizersConfigDiff", "vacuum_min_vector_number default_segment_number max_segment_size", 100),
    **members("OptimizersConfigDiff", "memmap_threshold indexing_threshold flush_interval_sec", 100),
    **members("OptimizersConfigDiff", "deleted_threshold max_optimization_threads", 1),
    "OptimizersConfigDiff.prevent_unoptimized": True,
    **members("MaxOptimizationThreadsSetting", "auto"),
    **members("CollectionParamsDiff", "read_fan_out_factor read_fan_out_delay_ms", 1),
    "ScalarQuantizationConfig.quantile": 0.9,
    "ProductQuantizationConfig.compression": "x4",
    **members("CompressionRatio", "x4 x8 x16 x32 x64"),
    "BinaryQuantizationConfig.query_encoding": "binary",
    **members("BinaryQuantizationQueryEncoding", "default binary scalar4bits scalar8bits"),
    **members("IntegerIndexParams", "lookup range", False),
    "TextIndexParams.phrase_matching": True,
    "SnapshotRecover.api_key": "only for a location that is a URL",
    **members("SnapshotPriority", "no_sync"),
    "CountRequest.exact": False,
    "FacetRequest.exact": False,
    **members("SearchParams", "quantization acorn", {}),
    "SearchParams.indexed_only": True,
    **members("QuantizationSearchParams", "ignore rescore", False),
    "QuantizationSearchParams.oversampling": 2,
    "AcornSearchParams.enable": True,
    "AcornSearchParams.max_selectivity": 0.5,
}

# No query parameter of the client selects data. `wait`, `timeout` and `consistency` have tests of their own.
PARAMETERS = {
    "wait": "true",
    "timeout": "30",
    "consistency": "majority",
    "ordering": "weak",
    "anonymize": "true",
    "details_level": "2",
    "per_collection": "true",
}
