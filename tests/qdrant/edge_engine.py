"""Qdrant's own engine, qdrant-edge-py, behind the JSON of its REST API."""

import functools
import importlib
import itertools
import sys

from python_clients import installed


@functools.cache
def engine():
    sys.path.append(str(installed("qdrant-edge")))
    return importlib.import_module("qdrant_edge")


def camel(name):
    return name.title().replace("_", "")


def text_options(options):
    """Of a text index, or of the BM25 model."""
    e, made = engine(), {key: value for key, value in options.items() if key != "type"}
    if "tokenizer" in made:
        made["tokenizer"] = getattr(e.TokenizerType, camel(made["tokenizer"]))
    if isinstance(made.get("stopwords"), str):
        made["stopwords"] = getattr(e.Language, camel(made["stopwords"]))
    elif "stopwords" in made:
        made["stopwords"] = e.StopwordsSet(custom=set(made["stopwords"]["custom"]))
    if language := made.get("stemmer", {}).get("language"):
        made["stemmer"] = e.SnowballParams(getattr(e.SnowballLanguage, camel(language)))
    elif "stemmer" in made:
        made["stemmer"] = e.DisabledStemmer()
    return made


def field_condition(given):
    e = engine()
    ((name, test),) = (item for item in given.items() if item[0] != "key")
    if name == "match":
        ((kind, value),) = test.items()
        made = getattr(e, "Match" + camel(kind))(value)
    elif name == "range":
        made = (e.RangeDateTime if isinstance(next(iter(test.values())), str) else e.RangeFloat)(**test)
    elif name == "geo_radius":
        made = e.GeoRadius(e.GeoPoint(**test["center"]), test["radius"])
    else:
        made = e.ValuesCount(**test)
    return e.FieldCondition(given["key"], **{name: made})


def condition(given):
    e = engine()
    if "key" in given:
        return field_condition(given)
    if "nested" in given:
        return e.NestedCondition(given["nested"]["key"], condition(given["nested"]["filter"]))
    if "has_id" in given:
        return e.HasIdCondition(set(given["has_id"]))
    for name in given.keys() & {"is_empty", "is_null"}:
        return getattr(e, camel(name) + "Condition")(given[name]["key"])
    clauses = {name: [condition(one) for one in listed] for name, listed in given.items() if name != "min_should"}
    if some := given.get("min_should"):
        # Spelled out, because the engine's own `min_should` matches too much if an indexed condition is repeated.
        subsets = itertools.combinations(some["conditions"], some["min_count"])
        clauses.setdefault("must", []).append(condition({"should": [{"must": subset} for subset in subsets]}))
    return e.Filter(**clauses)


class EdgeCollection:
    """Ids come back as strings."""

    def __init__(self, directory, dimension):
        e = engine()
        directory.mkdir()
        vectors = e.EdgeVectorParams(size=dimension, distance=e.Distance.Dot)
        self.shard = e.EdgeShard.create(str(directory), e.EdgeConfig(vectors=vectors, max_search_threads=1))

    def update(self, name, *arguments):
        self.shard.update(getattr(engine().UpdateOperation, name)(*arguments))

    def index(self, key, schema):
        e = engine()
        if isinstance(schema, str):
            self.update("create_field_index", key, getattr(e.PayloadSchemaType, camel(schema)))
        else:
            self.update("create_field_index", key, e.TextIndexParams(**text_options(schema)))

    def write(self, operation):
        e = engine()
        ((name, given),) = operation.items()
        if name == "upsert":
            self.update("upsert_points", [e.Point(**point) for point in given["points"]])
        elif name == "update_vectors":
            self.update(name, [e.PointVectors(**point) for point in given["points"]])
        else:
            name = "delete_points" if name == "delete" else name
            change = [given[key] for key in ("payload", "keys") if key in given]
            if "filter" in given:
                self.update(name + "_by_filter", condition(given["filter"]), *change)
            else:
                self.update(name, given["points"], *change)

    def payloads(self, accept):
        page, _ = self.shard.scroll(engine().ScrollRequest(limit=1000, filter=condition(accept), with_payload=True))
        return {str(point.id): point.payload or {} for point in page}

    def facet(self, key, accept):
        hits = self.shard.facet(engine().FacetRequest(key, 1000, True, condition(accept)))
        return {str(hit.value): hit.count for hit in hits if hit.count}

    def nearest(self, vector, accept, limit):
        e = engine()
        hits = self.shard.query(e.QueryRequest(limit, query=e.Query.Nearest(vector), filter=condition(accept)))
        return {str(hit.id): hit.score for hit in hits}
