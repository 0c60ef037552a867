"""Random graphs and patterns, against a matcher that tries every combination and knows nothing of plans or indexes."""

import collections
import itertools
import operator
import random
from dataclasses import dataclass

import pytest

VALUES = [0, 1, 1.0, 2, 2.5, "a", "ab", "b", None]
OPERATORS = {"=": operator.eq, "<>": operator.ne, "<": operator.lt, "<=": operator.le, ">": operator.gt}
INDEXES = ["(n:A) ON (n.x)", "(n:B) ON (n.x, n.y)", "(n:B) ON (n.y)", "()-[r:S]-() ON (r.x)"]


@dataclass
class Link:
    name: str
    left: str
    right: str
    arrow: str
    types: str
    lengths: tuple | None

    def text(self):
        length = f"*{self.lengths[0]}..{self.lengths[1]}" if self.lengths else ""
        inside = f"[{self.name}{':' if self.types else ''}{'|'.join(self.types)}{length}]"
        return f"({self.left}){'<' * (self.arrow == '<')}-{inside}-{'>' * (self.arrow == '>')}({self.right})"


class Model:
    """Entities are dicts. They are written twice, so that indexes have to follow changes and deletions."""

    def __init__(self, rng, graph, nodes, relationships):
        for index in rng.sample(INDEXES, rng.randrange(5)):
            graph.run(f"CREATE INDEX FOR {index}")

        def properties(i):
            return {"i": i, "x": rng.choice(VALUES), "y": rng.choice(VALUES)}

        self.nodes = {i: properties(i) | {"labels": rng.sample("AB", rng.randrange(3))} for i in range(nodes + 1)}
        self.relationships = [
            properties(i) | {"type": rng.choice("ST"), "ends": rng.choices(range(nodes + 1), k=2)}
            for i in range(relationships)
        ]
        graph.rows("UNWIND $rows AS row CREATE (n:A:B) SET n = row", rows=[properties(i) for i in self.nodes])
        graph.rows(
            "UNWIND $rows AS row MATCH (a {i: row.ends[0]}), (b {i: row.ends[1]}) "
            "CREATE (a)-[r:$(row.type) {x: 1}]->(b) SET r = row",
            rows=self.relationships,
        )
        graph.rows(
            "UNWIND $rows AS row MATCH (n {i: row.i}) REMOVE n:A:B SET n = row, n:$(row.labels)",
            rows=list(self.nodes.values()),
        )
        graph.rows("MATCH (n {i: $i}) DETACH DELETE n", i=nodes)
        del self.nodes[nodes]
        self.relationships = [r for r in self.relationships if nodes not in r["ends"]]

    def trails(self, link, start, trail=()):
        least, most = link.lengths or (1, 1)
        if len(trail) >= least:
            yield trail, start
        for r in self.relationships if len(trail) < most else []:
            if r in trail or (link.types and r["type"] not in link.types):
                continue
            tail, head = r["ends"]
            ways = {">": {(tail, head)}, "<": {(head, tail)}, "-": {(tail, head), (head, tail)}}[link.arrow]
            for near, far in ways:
                if near == start:
                    yield from self.trails(link, far, (*trail, r))

    def matches(self, names, links, row):
        free = [name for name in names if name not in row]
        for nodes in itertools.product(self.nodes.values(), repeat=len(free)):
            bound = row | dict(zip(free, nodes, strict=True))
            choices = [
                [trail for trail, end in self.trails(link, bound[link.left]["i"]) if end == bound[link.right]["i"]]
                for link in links
            ]
            for trails in itertools.product(*choices):
                used = [r["i"] for trail in trails for r in trail]
                if len(used) == len(set(used)):
                    yield bound | {k.name: t if k.lengths else t[0] for k, t in zip(links, trails, strict=True)}


def holds(sign, a, b):
    if a is None or b is None:
        return False
    return sign == "<>" if isinstance(a, str) != isinstance(b, str) else OPERATORS[sign](a, b)


def random_condition(rng, nodes, entities):
    """Its text, and a function of a row that says whether it is true."""
    name, other, key, sign = (
        rng.choice(entities),
        rng.choice(entities),
        rng.choice("xxy"),
        rng.choice([*"====", *OPERATORS]),
    )
    node, label, constant, some = (
        rng.choice(nodes),
        rng.choice("AB"),
        rng.choice(VALUES[:-1]),
        rng.sample(VALUES[:-1], 3),
    )
    return rng.choice(
        [
            (f"{node}:{label}", lambda row: label in row[node]["labels"]),
            (f"{node}:{label} AND {node}.{key} {sign} {constant!r}",
             lambda row: label in row[node]["labels"] and holds(sign, row[node][key], constant)),
            (f"{constant!r} {sign} {name}.{key}", lambda row: holds(sign, constant, row[name][key])),
            (f"{name}.{key} {sign} {other}.x", lambda row: holds(sign, row[name][key], row[other]["x"])),
            (f"{name}.{key} = {other}.x", lambda row: holds("=", row[name][key], row[other]["x"])),
            (f"{name}.{key} IN {some!r}", lambda row: any(holds("=", row[name][key], item) for item in some)),
            (f"{name}.{key} STARTS WITH 'a'", lambda row: str(row[name][key]).startswith("a")),
        ]
    )  # fmt: skip


def random_link(rng, name, nodes):
    lengths = rng.choice([None, None, None, (0, 1), (1, 2), (2, 2)])
    return Link(name, *rng.choices(nodes, k=2), rng.choice("<>-"), rng.choice(["", "S", "S", "T", "ST"]), lengths)


def ids_of(entity):
    if isinstance(entity, tuple | list):
        return tuple(r if isinstance(r, int) else r["i"] for r in entity)
    return entity["i"] if isinstance(entity, dict) else entity


def random_query(rng, model):
    """Its text and its rows. A second clause, which may be optional, continues from the first."""
    text, rows, columns, entities = "", [{}], {}, []
    for clause, names in enumerate([rng.choice(["ab", "abc"]), rng.choice(["ad", "abd", "de"])][: rng.randint(1, 2)]):
        links = [random_link(rng, f"r{clause}{i}", names) for i in range(rng.randrange(3))]
        entities += [*names, *(link.name for link in links if not link.lengths)]
        conditions = [random_condition(rng, names, entities) for _ in range(rng.randrange(4))]
        optional = clause == 1 and rng.random() < 0.5
        parts = [link.text() for link in links] + [f"({name})" for name in names]
        rng.shuffle(parts)
        text += f"{'OPTIONAL ' * optional}MATCH {', '.join(parts)} "
        text += f"WHERE {' AND '.join(condition for condition, _ in conditions)} " * bool(conditions)
        columns |= {name: f"{name}.i" for name in entities}
        columns |= {link.name: f"[r IN {link.name} | r.i]" for link in links if link.lengths}
        rows = [
            result
            for row in rows
            for result in [m for m in model.matches(names, links, row) if all(test(m) for _, test in conditions)]
            or [row] * optional
        ]
    return f"{text}RETURN {', '.join(columns.values())}", [[row.get(name) for name in columns] for row in rows]


def as_multiset(rows):
    return collections.Counter(tuple(map(ids_of, row)) for row in rows)


@pytest.mark.parametrize("seeds", [range(12), pytest.param(range(12, 200), marks=pytest.mark.full)])
def test_every_plan_finds_the_same_matches(graph, seeds):
    operators, with_rows = set(), 0
    for seed in seeds:
        rng = random.Random(seed)
        graph.reset()
        model = Model(rng, graph, nodes=4, relationships=9)
        for _ in range(40):
            query, expected = random_query(rng, model)
            assert as_multiset(graph.rows(query)) == as_multiset(expected), (seed, query)
            if expected:
                operators |= set(graph.operators(query))
                with_rows += 1
    assert with_rows > len(seeds) * 10
    assert operators >= {
        "NodeIndexSeek",
        "RelationshipIndexSeek",
        "HashJoin",
        "ExpandInto",
        "VarLengthExpand",
        "Optional",
    }


@pytest.mark.parametrize("seed", range(6))
def test_shortest_paths_are_the_shortest_that_meet_the_condition(graph, seed):
    rng = random.Random(seed)
    model = Model(rng, graph, nodes=7, relationships=16)
    conditions = {
        "true": lambda trail: True,
        "all(x IN r WHERE x.i % 3 > 0)": lambda trail: all(r["i"] % 3 for r in trail),
        "none(x IN relationships(p) WHERE x.i < 3)": lambda trail: all(r["i"] >= 3 for r in trail),
        "all(x IN nodes(p) WHERE x.i <> 2)": lambda trail: all(2 not in r["ends"] for r in trail),
        "length(p) > 2": lambda trail: len(trail) > 2,
    }
    for (condition, test), arrow in itertools.product(conditions.items(), "<>-"):
        link = Link("r", "a", "b", arrow, rng.choice(["", "", "S"]), (1, rng.randint(2, 4)))
        by_ends = collections.defaultdict(list)
        for start in model.nodes:
            for trail, end in model.trails(link, start):
                if end != start and test(trail):
                    by_ends[start, end].append(trail)
        expected = as_multiset(
            [*ends, trail]
            for ends, trails in by_ends.items()
            for trail in trails
            if len(trail) == min(map(len, trails))
        )
        rest = f"({link.text()}) WHERE a <> b AND {condition} RETURN a.i, b.i, [x IN relationships(p) | x.i]"
        assert as_multiset(graph.rows(f"MATCH p = allShortestPaths{rest}")) == expected, rest
        one_each = as_multiset(graph.rows(f"MATCH p = shortestPath{rest}"))
        assert one_each <= expected
        assert sorted(row[:2] for row in one_each) == sorted(by_ends), rest


@pytest.mark.parametrize("seed", range(12))
def test_reachable_nodes_are_the_ends_of_trails(graph, seed):
    model = Model(random.Random(seed), graph, nodes=7, relationships=6 + seed % 6)
    for arrow, least, most in itertools.product("<>-", range(2), range(6)):
        link = Link("", "a", "b", arrow, "", (least, most))
        expected = sorted({(a, b) for a in model.nodes for _, b in model.trails(link, a)})
        query = f"MATCH {link.text()} RETURN DISTINCT a.i, b.i"
        assert "Reachable" in graph.operators(query)
        assert sorted(map(tuple, graph.rows(query))) == expected, query
        assert sorted(map(tuple, graph.rows(f"MATCH (a), (b) WHERE {link.text()} RETURN a.i, b.i"))) == expected, query


def test_the_first_rows_are_those_of_a_stable_sort(graph):
    rng = random.Random(1)
    rows = [[rng.randrange(8), rng.randrange(4), i] for i in range(200)]
    expected = sorted(rows, key=lambda row: (-row[0], row[1]))
    for skip, limit in [(0, 0), (0, 1), (3, 7), (50, 60), (190, 50), (2**63 - 1, 2**63 - 1)]:
        query = "UNWIND $rows AS r RETURN r ORDER BY r[0] DESC, r[1] SKIP $skip LIMIT $limit"
        assert [row[0] for row in graph.rows(query, rows=rows, skip=skip, limit=limit)] == expected[skip : skip + limit]
