"""Random points, filters, writes and queries in the JSON of Qdrant's API, from one seed."""

import random
import uuid

COLOURS = ["red", "green", "blue", "black"]
WORDS = ["honey", "comb", "queen", "drone", "nectar"]
ID_COUNT = 90


class RandomRequests:
    def __init__(self, seed):
        self.rng = rng = random.Random(seed)
        self.dimension = rng.choice([3, 8, 17])
        self.ids = [n if n % 3 else str(uuid.UUID(int=rng.getrandbits(128))) for n in range(ID_COUNT)]
        self.stored = []

    def vector(self):
        return [round(self.rng.gauss(0, 1), 3) for _ in range(self.dimension)]

    def place(self):
        return {"lat": round(self.rng.uniform(48, 53), 4), "lon": round(self.rng.uniform(8, 14), 4)}

    def time(self):
        return f"2026-{self.rng.randint(1, 12):02}-{self.rng.randint(1, 28):02}T{self.rng.randint(0, 23):02}:30:00Z"

    def payload(self):
        rng = self.rng
        whole = {
            "colour": rng.choice(COLOURS),
            "tags": rng.sample(WORDS, rng.randint(0, 3)),
            "count": rng.randint(0, 9),
            "price": round(rng.uniform(1, 100), 3),
            "fresh": rng.random() < 0.5,
            "place": self.place(),
            "made": self.time(),
            "note": None if rng.random() < 0.3 else " ".join(rng.sample(WORDS, 2)),
            "parts": [{"kind": rng.choice(COLOURS), "size": rng.randint(0, 4)} for _ in range(rng.randint(0, 3))],
        }
        return {key: value for key, value in whole.items() if rng.random() < 0.85}

    def points(self, count):
        return [
            {"id": one, "vector": self.vector(), "payload": self.payload()} for one in self.rng.sample(self.ids, count)
        ]

    def condition(self, depth=0):
        rng = self.rng
        part = {"must": [{"key": "kind", "match": {"value": rng.choice(COLOURS)}}, {"key": "size", "range": {"gt": 1}}]}
        choices = [
            {"key": "colour", "match": {"value": rng.choice(COLOURS)}},
            {"key": "colour", "match": {"except": rng.sample(COLOURS, 2)}},
            {"key": "tags", "match": {"any": rng.sample(WORDS, 2)}},
            {"key": "tags", "values_count": {"gte": rng.randint(1, 3)}},
            {"key": "count", "match": {"value": rng.randint(0, 9)}},
            {"key": "price", "range": {rng.choice(["lt", "lte", "gt", "gte"]): rng.uniform(1, 100)}},
            {"key": "fresh", "match": {"value": rng.random() < 0.5}},
            {"key": "made", "range": {rng.choice(["lt", "gte"]): self.time()}},
            {"key": "place", "geo_radius": {"center": self.place(), "radius": rng.uniform(5e4, 3e5)}},
            {"key": "note", "match": {"text": rng.choice(WORDS)}},
            {"key": "parts[].kind", "match": {"value": rng.choice(COLOURS)}},
            {"nested": {"key": "parts", "filter": part}},
            {"is_empty": {"key": rng.choice(["tags", "note"])}},
            {"is_null": {"key": "note"}},
            {"has_id": rng.sample(self.ids, 30)},
            {"slice": {"total": 3, "index": rng.randrange(3)}},
        ]
        return self.filter(depth + 1) if depth < 2 and rng.random() < 0.15 else rng.choice(choices)

    def filter(self, depth=0):
        clauses = self.rng.sample(["must", "should", "must_not", "min_should"], self.rng.choice([1, 1, 2]))
        made = {name: [self.condition(depth) for _ in range(2 if "should" in name else 1)] for name in clauses}
        if "min_should" in made:
            made["min_should"] = {"conditions": made["min_should"] + [self.condition(depth)], "min_count": 2}
        return made

    def write(self):
        """One operation of a batch."""
        rng = self.rng
        listed = {"points": rng.sample(self.stored, 4)}
        chosen = rng.choice([listed, {"filter": self.filter()}])
        few = {"filter": {"must": [self.condition(), {"key": "count", "match": {"value": rng.randint(0, 9)}}]}}
        return rng.choice(
            [
                {"upsert": {"points": self.points(8)}},
                {"delete": rng.choice([listed, few])},
                {"set_payload": {"payload": {"count": rng.randint(0, 9), "colour": rng.choice(COLOURS)}, **chosen}},
                {"overwrite_payload": {"payload": self.payload(), **listed}},
                {"delete_payload": {"keys": ["fresh"], **chosen}},
                {"clear_payload": listed},
                {"update_vectors": {"points": [{"id": one, "vector": self.vector()} for one in listed["points"]]}},
            ]
        )

    def examples(self, count):
        return [self.rng.choice([one, self.vector()]) for one in self.rng.sample(self.stored, count)]

    def pairs(self):
        examples = self.examples(2 * self.rng.randint(1, 3))
        return [{"positive": a, "negative": b} for a, b in zip(examples[::2], examples[1::2], strict=True)]

    def prefetch(self):
        return {
            "query": self.vector(),
            "limit": self.rng.randint(5, 30),
            "filter": self.rng.choice([None, self.filter()]),
        }

    def expression(self, depth=0):
        rng = self.rng
        decay = rng.choice(["lin_decay", "exp_decay", "gauss_decay"])
        midpoint = rng.choice([0.25, 0.5, 0.75])
        distance = {"geo_distance": {"origin": self.place(), "to": "place"}}
        age = {"x": {"datetime_key": "made"}, "target": {"datetime": self.time()}, "scale": 2**23}
        leaves = [
            "$score",
            "$score[1]",
            "count",
            round(rng.uniform(-2, 2), 2),
            {"key": "colour", "match": {"value": rng.choice(COLOURS)}},
            {rng.choice(["ln", "log10", "sqrt"]): "price"},
            {decay: {"x": "price", "target": 50, "scale": 20, "midpoint": midpoint}},
            {decay: {"x": distance, "scale": 200000}},
            {decay: age},
        ]
        if depth == 2:
            return rng.choice(leaves)
        a, b = self.expression(depth + 1), self.expression(depth + 1)
        square = {"pow": {"base": a, "exponent": 2}}
        quotient = {"div": {"left": a, "right": "count", "by_zero_default": 7}}
        return rng.choice([{"sum": [a, b]}, {"sum": [a, {"neg": b}]}, {"mult": [a, {"abs": b}]}, square, quotient])

    def query(self, kind):
        """The members `query` and `prefetch` of a request."""
        rng = self.rng
        if kind in ("rrf", "dbsf", "formula"):
            lists = [self.prefetch(), self.prefetch()]
            defaults = {"count": 1, "price": 10, "place": self.place(), "made": self.time()}
            weights = rng.choice([None, [rng.choice([0.5, 1, 3]) for _ in lists]])
            queries = {
                "rrf": {"rrf": {"k": rng.choice([1, 2, 60]), "weights": weights}},
                "dbsf": {"fusion": "dbsf"},
                "formula": {"formula": self.expression(), "defaults": defaults},
            }
            return {"query": queries[kind], "prefetch": lists}
        target, *others = self.examples(5)
        feedback = [{"example": one, "score": rng.random()} for one in others]
        naive = {"a": rng.uniform(0, 1), "b": rng.uniform(0, 2), "c": rng.uniform(0, 1)}
        mmr = {"diversity": rng.choice([0.2, 0.5, 0.9]), "candidates_limit": rng.randint(10, 40)}
        queries = {
            "nearest": {"nearest": target},
            "mmr": {"nearest": self.vector(), "mmr": mmr},
            "discover": {"discover": {"target": target, "context": self.pairs()}},
            "context": {"context": self.pairs()},
            "feedback": {"relevance_feedback": {"target": target, "feedback": feedback, "strategy": {"naive": naive}}},
        }
        recommend = {"positive": [target, *others[:1]], "negative": others[rng.randint(1, 4) :], "strategy": kind}
        return {"query": queries.get(kind, {"recommend": recommend})}
