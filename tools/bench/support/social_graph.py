"""The data and the statements of the graph benchmark: people who know each other, a few of them very many."""

import csv
import json
import random
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy

Parameters = dict[str, Any]
Rows = list[list[Any]]

MEAN_DEGREE, CITIES, AGES, YEARS = 10, 100, (18, 80), (1990, 2026)
SYLLABLES = [consonant + vowel for consonant in "bdfgklmnprstvz" for vowel in "aeiou"]
CONNECTIONS = 16

SCHEMA = (
    "CREATE CONSTRAINT person_id FOR (p:Person) REQUIRE p.id IS UNIQUE",
    "CREATE INDEX person_city FOR (p:Person) ON (p.city)",
)
LOAD_PEOPLE = "UNWIND $rows AS row CREATE (:Person {id: row[0], name: row[1], age: row[2], city: row[3]})"
LOAD_RELATIONSHIPS = (
    "UNWIND $rows AS row MATCH (a:Person {id: row[0]}), (b:Person {id: row[1]}) "
    "CREATE (a)-[:KNOWS {since: row[2]}]->(b)"
)
CHECKSUM = "MATCH (a)-[r:{type}]->(b) RETURN count(*), sum(3 * a.id + b.id + r.since)"


def checksum(relationships: Rows) -> Rows:
    """What CHECKSUM must return."""
    return [[len(relationships), sum(3 * a + b + since for a, b, since in relationships)]]


def city(rng: random.Random) -> str:
    return f"City {rng.randrange(CITIES):02}"


def name(rng: random.Random) -> str:
    return " ".join("".join(rng.choices(SYLLABLES, k=rng.randint(2, 4))).title() for _ in range(2))


class SocialGraph:
    """Chung and Lu's model, with a power law of exponent 3 for both ends.

    Two people have at most one relationship. So three hops cannot use one twice, and engines that allow that agree.
    """

    def __init__(self, relationships: int, seed: int = 1) -> None:
        if relationships < 1000:
            raise ValueError("the graph needs at least 1,000 relationships")
        count, rng, drawing = relationships // MEAN_DEGREE, random.Random(seed), numpy.random.RandomState(seed)
        self.people: Rows = [[n, name(rng), rng.randrange(*AGES), city(rng)] for n in range(count)]
        weights = drawing.permutation(numpy.arange(1, count + 1) ** -0.5)
        pairs = drawing.choice(count, size=(2 * relationships, 2), p=weights / weights.sum())
        pairs = pairs[pairs[:, 0] != pairs[:, 1]]
        first = numpy.unique(pairs.min(axis=1) * count + pairs.max(axis=1), return_index=True)[1]
        pairs = pairs[numpy.sort(first)[:relationships]]
        dated: Any = numpy.column_stack([pairs, drawing.randint(*YEARS, len(pairs))])
        self.relationships: Rows = dated.tolist()
        self.largest_degree = int(numpy.bincount(pairs.ravel()).max())

    def write_csv(self, directory: Path) -> tuple[Path, Path]:
        """The files of people and of relationships, without headers."""
        files = directory / "people.csv", directory / "knows.csv"
        for path, rows in zip(files, (self.people, self.relationships), strict=True):
            with path.open("w", newline="") as file:
                csv.writer(file, lineterminator="\n").writerows(rows)
        return files


@dataclass(frozen=True)
class Workload:
    name: str
    statement: str
    draw: Callable[[random.Random, int], Parameters]  # from so many people
    connections: int = CONNECTIONS
    ladybug_statement: str = ""  # where its dialect differs

    @property
    def writes(self) -> bool:
        return " CREATE " in self.statement

    def differences(self, answers: list[Rows], expected: list[Rows]) -> list[int]:
        """Their positions. There may be fewer answers than were expected."""

        def canonical(rows: Rows) -> list[str]:
            texts = [json.dumps(row) for row in rows]  # which keeps 1, 1.0 and true apart
            return texts if " ORDER BY " in self.statement else sorted(texts)

        return [n for n, rows in enumerate(answers) if canonical(rows) != canonical(expected[n])]


def one_person(rng: random.Random, people: int) -> Parameters:
    return {"id": rng.randrange(people)}


def two_people(rng: random.Random, people: int) -> Parameters:
    return dict(zip(("id", "other"), rng.sample(range(people), 2), strict=True))


def new_relationship(rng: random.Random, people: int) -> Parameters:
    return {**two_people(rng, people), "year": rng.randrange(*YEARS)}


BOTH = "MATCH (a:Person {id: $id}), (b:Person {id: $other})"
WRITE = BOTH + " CREATE (a)-[:LIKES {since: $year}]->(b) RETURN b.name"
READS = (
    Workload("point look-up", "MATCH (p:Person {id: $id}) RETURN p.name, p.age, p.city", one_person),
    Workload("1 hop", "MATCH (:Person {id: $id})-[k:KNOWS]->(f) RETURN f.id, f.name, k.since", one_person),
    Workload(
        "2 hops",
        "MATCH (:Person {id: $id})-[:KNOWS]->()-[:KNOWS]->(f) "
        "RETURN f.id AS id, count(*) AS paths ORDER BY paths DESC, id LIMIT 10",
        one_person,
    ),
    Workload("3 hops", "MATCH (:Person {id: $id})-[:KNOWS*1..3]->(f) RETURN count(DISTINCT f)", one_person),
    Workload(
        "shortest path",
        BOTH + " MATCH path = shortestPath((a)-[:KNOWS*..6]-(b)) RETURN length(path)",
        two_people,
        ladybug_statement="MATCH (:Person {id: $id})-[k:KNOWS* SHORTEST 1..6]-(:Person {id: $other}) RETURN length(k)",
    ),
    Workload(
        "aggregation of nodes",
        "MATCH (p:Person) WHERE p.age >= $age "
        "RETURN p.city AS city, count(*) AS people, sum(p.age) AS years ORDER BY people DESC, city LIMIT 10",
        lambda rng, _: {"age": rng.randrange(*AGES)},
    ),
    Workload(
        "aggregation of relationships",
        "MATCH (:Person {city: $city})-[k:KNOWS]->(f) "
        "RETURN f.city AS city, count(*) AS links, min(k.since) AS earliest ORDER BY links DESC, city LIMIT 10",
        lambda rng, _: {"city": city(rng)},
    ),
)
WRITES = (
    Workload("durable write", WRITE, new_relationship),
    Workload("durable write, 1 connection", WRITE, new_relationship, connections=1),
)
