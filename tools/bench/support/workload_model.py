"""The workload's points as the engines should hold them, and its requests, independent of any engine."""

import dataclasses
import random
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import numpy

from support.workload_corpus import Corpus, unit

K, PREFETCH, RRF_K, BEST_DOCUMENTS, HITS_PER_DOCUMENT = 10, 20, 2, 5, 3
CHUNKS, GROUPS, TENANT_GROUPS, TENANT_POINTS = 20, 100, 10, 100
#: So many definitions make 1 KB.
DEFINITIONS_PER_CHUNK = 12
FIRST_DATE, DATE_SPAN = 1_600_000_000, 100_000_000
UPSERT_BATCH, UPDATE_BATCH = 500, 1000
INDEXES = {"document": "keyword", "group": "keyword", "date": "integer"}


@dataclass(frozen=True)
class Row:
    title: str
    kind: str
    filter_key: str | None = None


READS = {
    "search": Row("search", "dense"),
    "filtered": Row("search in a group", "dense", "group"),
    "range": Row("search in a date range", "dense", "date"),
    "count": Row("count a group", "count", "group"),
    "chunks": Row("a document's chunks", "scroll", "document"),
    "newest": Row("the newest ten", "order"),
    "facet": Row("facet", "facet"),
    "range_facet": Row("facet in a date range", "facet", "date"),
    "grouped": Row("five best documents", "groups"),
    "text": Row("text in a group", "text", "group"),
    "sparse": Row("sparse in a group", "sparse", "group"),
    "hybrid": Row("hybrid in a group", "hybrid", "group"),
}


@dataclass
class Read:
    kind: str
    tenant: int | None
    #: The number of a text in the corpus, and that text in its three forms.
    query: int
    text: str
    dense: Any
    sparse: dict[str, Any]
    limit: int = K
    #: A keyword's key and the number of its value.
    match: tuple[str, int] | None = None
    #: The first is included, the second not.
    dates: tuple[int, int] | None = None
    start_from: int | None = None


@dataclass
class Write:
    """Deletes a document, then upserts points, then sets `reviewed` on others. Each step is optional."""

    tenant: int | None
    delete: str | None = None
    upsert: list[dict[str, Any]] = dataclasses.field(default_factory=list)
    review: list[int] = dataclasses.field(default_factory=list)


def keyword(key: str, number: int) -> str:
    return f"{key}-{number:03}"


class Model:
    """Arrays by point id. The ids from `size` on are for replacements, and do not affect the points before them."""

    def __init__(self, corpus: Corpus, size: int, tenants: int, replacements: int) -> None:
        self.corpus, self.size, self.tenants = corpus, size, tenants
        self.groups = TENANT_GROUPS if tenants else GROUPS
        self.next_id, self.reviewed = size, False
        self._random = random.Random(2)
        ids, rng = numpy.arange(size + replacements * CHUNKS), numpy.random.default_rng
        self.live = ids < size
        self.values = {
            "document": ids // CHUNKS,
            "group": rng(3).integers(self.groups, size=len(ids)),
            "date": FIRST_DATE + numpy.where(self.live, rng(4).integers(DATE_SPAN, size=len(ids)), DATE_SPAN + ids),
        }
        self._owners = ids // TENANT_POINTS
        topics = rng(5).permutation(corpus.definitions // CHUNKS)
        #: For each place in a text, every point's definition there. The first one gives a point its vectors.
        self.parts = rng(6).integers(corpus.definitions, size=(len(ids), DEFINITIONS_PER_CHUNK)).T.copy()
        self.parts[0] = topics[ids // CHUNKS % len(topics)] * CHUNKS + ids % CHUNKS
        self.lengths = corpus.lengths[self.parts].sum(axis=0)
        #: Equal sparse scores would leave the ranks of a fusion undefined.
        self.sparse_scales = 0.5 + rng(7).random(len(ids), numpy.float32)
        self.vectors = corpus.vectors[self.parts[0]]
        # Once the definitions are used up, a point's second one keeps its vector distinct.
        for first in range(len(topics) * CHUNKS, len(ids), UPSERT_BATCH):
            part = slice(first, first + UPSERT_BATCH)
            self.vectors[part] = unit(self.vectors[part] + 0.7 * corpus.vectors[self.parts[1, part]])

    def owners(self) -> list[int | None]:
        return list(range(self.tenants)) or [None]

    def visible(self, tenant: int | None) -> Any:
        return self.live.copy() if tenant is None else self.live & (self._owners == tenant)

    def payload(self, point: int) -> dict[str, Any]:
        return {
            **{key: keyword(key, int(self.values[key][point])) for key in ("document", "group")},
            "date": int(self.values["date"][point]),
            "content": ". ".join([self.corpus.texts[part] for part in map(int, self.parts[:, point])]),
            **({"reviewed": True} if self.reviewed else {}),
        }

    def _point(self, point: int) -> dict[str, Any]:
        terms, weights = self.corpus.sparse(int(self.parts[0, point]))
        words = {"indices": terms.tolist(), "values": (weights * self.sparse_scales[point]).tolist()}
        return {"id": point, "vector": {"": self.vectors[point], "words": words}, "payload": self.payload(point)}

    def _batches(self, size: int) -> Iterator[tuple[int | None, list[int]]]:
        for tenant in self.owners():
            ids = list(map(int, numpy.flatnonzero(self.visible(tenant))))
            yield from ((tenant, ids[first : first + size]) for first in range(0, len(ids), size))

    def imports(self) -> Iterator[Write]:
        return (Write(tenant, upsert=list(map(self._point, ids))) for tenant, ids in self._batches(UPSERT_BATCH))

    def review_all(self) -> list[Write]:
        self.reviewed = True
        return [Write(tenant, review=ids) for tenant, ids in self._batches(UPDATE_BATCH)]

    def _document(self, tenant: int | None) -> int:
        documents = (TENANT_POINTS if self.tenants else self.size) // CHUNKS
        return (tenant or 0) * documents + self._random.randrange(documents)

    def replace_document(self) -> Write:
        tenant = self._random.choice(self.owners())
        document, ids = self._document(tenant), range(self.next_id, self.next_id + CHUNKS)
        self.next_id += CHUNKS
        self.live[self.values["document"] == document] = False
        self.live[ids], self.values["document"][ids], self._owners[ids] = True, document, tenant or 0
        return Write(tenant, keyword("document", document), list(map(self._point, ids)))

    def read(self, row: Row, number: int) -> Read:
        """Consecutive numbers go through all queries, tenants and groups before one of them repeats."""
        corpus, tenant = self.corpus, number % self.tenants if self.tenants else None
        query = corpus.definitions + number % corpus.queries
        terms, weights = corpus.sparse(query)
        sparse = {"indices": terms.tolist(), "values": weights.tolist()}
        read = Read(row.kind, tenant, query, corpus.texts[query], corpus.vectors[query], sparse)
        date = FIRST_DATE + self._random.randrange(DATE_SPAN * 9 // 10)
        if row.filter_key == "group":
            read.match = "group", number // (self.tenants or 1) % self.groups
        elif row.filter_key == "document":
            read.match, read.limit = ("document", self._document(tenant)), 2 * CHUNKS
        elif row.filter_key == "date":
            read.dates = date, date + DATE_SPAN // 10
        if row.kind == "order" and number % 2:
            read.start_from = date + DATE_SPAN // 10
        elif row.kind == "facet":
            read.limit = self._random.randint(K - 5, K + 5)
        return read
