"""Exact answers to the workload's reads, by brute force in NumPy, and the comparison of an engine's with them."""

import functools
import itertools
import math
from collections.abc import Callable, Sequence
from typing import Any

import numpy

from support.workload_model import BEST_DOCUMENTS, HITS_PER_DOCUMENT, PREFETCH, RRF_K, Model, Read, keyword

BM25_K1, BM25_B = 1.2, 0.75
TIE, SCORE_TOLERANCE = 1e-6, 1e-4
#: Id, score and payload.
Hit = tuple[int, float, dict[str, Any]]
#: Returns an answer's recall, or raises WrongAnswerError.
Check = Callable[[Any], float]


class WrongAnswerError(Exception):
    """More than the missed neighbour that an approximate search is allowed."""


def require(condition: Any, complaint: str) -> None:
    if not condition:
        raise WrongAnswerError(complaint)


def best(scores: Any, count: int) -> Any:
    """Positions, best first."""
    some = numpy.argpartition(scores, -count)[-count:] if len(scores) > count else numpy.arange(len(scores))
    return some[numpy.argsort(-scores[some])]


def check_count(expected: int, answer: int) -> float:
    require(answer == expected, f"a count of {answer} instead of {expected}")
    return 1.0


def check_facet(groups: Any, limit: int, answer: list[tuple[str, int]]) -> float:
    counts = {keyword("group", n): count for n, count in enumerate(map(int, numpy.bincount(groups))) if count}
    require(len(dict(answer)) == len(answer) and set(answer) <= counts.items(), "a wrong count of a value")
    require([n for _, n in answer] == sorted(counts.values(), reverse=True)[:limit], "not the most frequent values")
    return 1.0


class Oracle:
    def __init__(self, model: Model) -> None:
        self.model = model
        self._frequencies: dict[tuple[int | None, int], int] = {}
        self._counted_at = model.next_id

    def checks(self, reads: Sequence[Read]) -> list[Check]:
        """For reads of one row. They hold until the model's next write."""
        model, first = self.model, reads[0]
        if first.kind in ("dense", "groups") and not first.match and not model.tenants:
            products = numpy.array([read.dense for read in reads]) @ model.vectors[: model.next_id].T
            return [self._check(read, row) for read, row in zip(reads, products, strict=True)]
        return [self._check(read, None) for read in reads]

    def _matches(self, read: Read) -> Any:
        values, mask = self.model.values, self.model.visible(read.tenant)
        if read.match:
            mask &= values[read.match[0]] == read.match[1]
        if read.dates:
            mask &= (values["date"] >= read.dates[0]) & (values["date"] < read.dates[1])
        if read.start_from:
            mask &= values["date"] <= read.start_from
        return numpy.flatnonzero(mask)

    def _check(self, read: Read, products: Any) -> Check:
        model, ids = self.model, self._matches(read)
        match read.kind:
            case "count":
                return functools.partial(check_count, len(ids))
            case "facet":
                return functools.partial(check_facet, model.values["group"][ids], read.limit)
            case "scroll":
                return functools.partial(self._check_listing, ids, -ids, read.limit)
            case "order":
                return functools.partial(self._check_listing, ids, model.values["date"][ids], read.limit)
            case "text" | "sparse":
                scores = self._bm25(read, ids) if read.kind == "text" else self._sparse(read, ids)
                return functools.partial(self._check_ranking, ids, scores, read)
        dense = model.vectors[ids] @ read.dense if products is None else products[ids]
        if read.kind == "groups":
            return functools.partial(self._check_groups, ids, dense)
        scores = self._fused(dense, self._sparse(read, ids)) if read.kind == "hybrid" else dense
        return functools.partial(self._check_ranking, ids, scores, read)

    def _sparse(self, read: Read, ids: Any) -> Any:
        return self.model.corpus.sparse_products(read.query)[self.model.parts[0, ids]] * self.model.sparse_scales[ids]

    @staticmethod
    def _fused(dense: Any, sparse: Any) -> Any:
        scores = numpy.zeros(len(dense))
        for ranking in (best(dense, PREFETCH), best(sparse, PREFETCH)[: numpy.count_nonzero(sparse)]):
            scores[ranking] += 1 / (RRF_K + numpy.arange(len(ranking)))
        return scores

    def _bm25(self, read: Read, ids: Any) -> Any:
        model, visible = self.model, self.model.visible(read.tenant)
        size = numpy.count_nonzero(visible)
        # Counting a term reads every point, so its frequency is kept until 1 % of them have changed.
        if model.next_id - self._counted_at > size // 100:
            self._frequencies, self._counted_at = {}, model.next_id
        all_parts, counted = (model.parts[:, visible], True) if model.tenants else (model.parts, visible)
        damping = BM25_K1 * (1 - BM25_B + BM25_B * model.lengths[ids] / model.lengths[visible].mean())
        scores, parts = numpy.zeros(len(ids)), model.parts[:, ids]
        for term in model.corpus.sparse(read.query)[0].tolist():
            occurrences, key = model.corpus.occurrences(term), (read.tenant, term)
            if key not in self._frequencies:
                self._frequencies[key] = int(((occurrences > 0).take(all_parts).any(axis=0) & counted).sum())
            frequency, times = self._frequencies[key], occurrences[parts].sum(axis=0)
            scores += math.log(1 + (size - frequency + 0.5) / (frequency + 0.5)) * times / (times + damping)
        return scores

    def _positions(self, ids: Any, hits: list[Hit]) -> Any:
        found = [point for point, _, _ in hits]
        require(len(set(found)) == len(found), "a point twice")
        positions = numpy.searchsorted(ids, numpy.array(found, int))
        for at, (point, _, payload) in zip(positions, hits, strict=True):
            require(at < len(ids) and ids[at] == point, f"point {point}, which is deleted or does not match")
            require(payload == self.model.payload(point), f"a wrong payload of point {point}")
        return positions

    def _check_listing(self, ids: Any, keys: Any, limit: int, hits: list[Hit]) -> float:
        found = keys[self._positions(ids, hits)]
        require(numpy.array_equal(found, keys[best(keys, limit)]), "other points, or another order")
        return 1.0

    @staticmethod
    def _check_scores(hits: list[Hit], expected: Any = None) -> None:
        scores = [score for _, score, _ in hits]
        require(scores == sorted(scores, reverse=True), "scores out of order")
        require(expected is None or numpy.allclose(scores, expected, SCORE_TOLERANCE, SCORE_TOLERANCE), "a wrong score")

    def _check_ranking(self, ids: Any, scores: Any, read: Read, hits: list[Hit]) -> float:
        found, wanted = scores[self._positions(ids, hits)], scores[best(scores, read.limit)]
        if read.kind in ("text", "sparse"):
            wanted = wanted[wanted > 0]
        require(len(hits) == len(wanted), f"{len(hits)} results instead of {len(wanted)}")
        # Each engine has its own scale for BM25, and a fused score changes with a missed neighbour.
        self._check_scores(hits, found if read.kind in ("dense", "sparse") else None)
        recall = float(numpy.mean(found >= wanted[-1] - TIE * max(1, wanted[-1]))) if hits else 1.0
        require(recall == 1 or read.kind != "sparse", "not the best sparse vectors")
        return recall

    def _check_groups(self, ids: Any, scores: Any, groups: list[tuple[str, list[Hit]]]) -> float:
        documents = self.model.values["document"][ids]
        candidates = best(scores, BEST_DOCUMENTS * int(numpy.bincount(documents).max()))
        leading = list(dict.fromkeys(documents[candidates].tolist()))[:BEST_DOCUMENTS]
        require(len(dict(groups)) == len(groups) == len(leading), "a wrong number of distinct groups")
        for name, hits in groups:
            require(0 < len(hits) <= HITS_PER_DOCUMENT, f"a group of {len(hits)}")
            self._check_scores(hits, scores[self._positions(ids, hits)])
            require(all(payload["document"] == name for _, _, payload in hits), "a point in another group")
        self._check_scores([hits[0] for _, hits in groups])
        members = (numpy.flatnonzero(documents == document) for document in leading)
        wanted = set(itertools.chain(*(ids[some[best(scores[some], HITS_PER_DOCUMENT)]] for some in members)))
        return len(wanted & {point for _, hits in groups for point, _, _ in hits}) / len(wanted)
