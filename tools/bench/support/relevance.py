"""A retrieval task with public ground truth, and its measures: WordNet's example sentences find their definitions."""

import collections
import math
import random
import re
import statistics
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

DICTIONARY = "/usr/share/wordnet"
K = 10
SEED = 42
# Shorter examples are phrases such as "a red apple", which fit many senses.
QUERY_WORDS_MIN = 5

#: Positions in `Task.documents`, best first.
Ranking = list[int]


@dataclass
class Task:
    """Query i has one relevant document, at the position `answers[i]`."""

    documents: list[str]
    queries: list[str]
    answers: list[int]


def entry(line: str) -> tuple[str, list[str]]:
    """A line of a data file, as wndb(5WN) describes it: its words with their definition, and its examples."""
    head, gloss = line.split(" | ", 1)
    fields = head.split()
    words = [word.partition("(")[0].replace("_", " ") for word in fields[4 : 4 + 2 * int(fields[3], 16) : 2]]
    start = re.search(r'[;:,]\s*"', gloss)
    end = start.start() if start else len(gloss)
    # With a quote missing, there is no telling where an example ends.
    examples = re.findall(r'"([^"]*)"', gloss[end:]) if gloss[end:].count('"') % 2 == 0 else []
    return f"{', '.join(words)}: {gloss[:end].strip()}", [example.strip() for example in examples]


def all_entries() -> Iterator[tuple[str, list[str]]]:
    for part in ("noun", "verb", "adj", "adv"):
        with open(f"{DICTIONARY}/data.{part}", encoding="utf-8") as lines:
            yield from (entry(line) for line in lines if not line.startswith("  "))


def wordnet(rows: int, queries: int) -> Task:
    """A sample of at most so many definitions, and one example each of at most so many of them."""
    chance, entries = random.Random(SEED), list(all_entries())
    uses = collections.Counter(example for _, examples in entries for example in examples)
    entries = chance.sample(entries, min(rows, len(entries)))
    pairs = []
    for position, (_, examples) in enumerate(entries):
        # An asterisk is query syntax, which the references do not have.
        usable = [e for e in examples if uses[e] == 1 and len(e.split()) >= QUERY_WORDS_MIN and "*" not in e]
        if usable:
            pairs.append((chance.choice(usable), position))
    pairs = pairs[:queries]
    return Task([text for text, _ in entries], [query for query, _ in pairs], [answer for _, answer in pairs])


def measures(rankings: Sequence[Ranking], answers: Sequence[int]) -> tuple[float, float]:
    """nDCG and MRR, both of the first K results. With one relevant document, the ideal DCG is 1."""
    pairs = zip(rankings, answers, strict=True)
    ranks = [ranking.index(answer) + 1 if answer in ranking[:K] else math.inf for ranking, answer in pairs]
    return statistics.fmean(1 / math.log2(rank + 1) for rank in ranks), statistics.fmean(1 / rank for rank in ranks)


def fused(*rankings: Ranking) -> Ranking:
    """Reciprocal rank fusion with the constant 60 (Cormack, Clarke and Büttcher 2009). The first list breaks ties."""
    scores: dict[int, float] = collections.defaultdict(float)
    for ranking in rankings:
        for rank, document in enumerate(ranking, 1):
            scores[document] += 1 / (60 + rank)
    return sorted(scores, key=lambda document: -scores[document])
