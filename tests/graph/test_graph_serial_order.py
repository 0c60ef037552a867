"""Each history of concurrent transactions on three nodes equals some serial order of those that committed."""

import collections
import copy
import itertools
import random
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field

import pytest

from client import Client
from cypher_client import Cypher, RefusedError
from mock_hub import bearer

KEYS = 5
ITEM = "MATCH (i:Item {k: $k}) "
STATEMENTS = {
    "read": ITEM + "RETURN i.v",
    "above": "MATCH (i:Item) WHERE i.v >= $v RETURN i.k ORDER BY i.k",
    "count": "MATCH (i:Item) RETURN count(i)",
    "degree": ITEM + "RETURN COUNT { (i)-[:LINK]-() }",
    "targets": ITEM + "MATCH (i)-[:LINK]->(other) RETURN other.k, other.v ORDER BY other.k",
    "put": ITEM + "SET i.v = $v RETURN count(i)",
    "add": ITEM + "SET i.v = i.v + 1",
    "merge": "MERGE (i:Item {k: $k}) ON CREATE SET i.v = $v RETURN i.v",
    "delete": ITEM + "DETACH DELETE i RETURN count(*)",
    "link": ITEM + "MATCH (other:Item {k: $other}) MERGE (i)-[:LINK]->(other) RETURN count(*)",
}
Step = collections.namedtuple("Step", "kind k v other", defaults=(0, 0, 0))


@dataclass
class Model:
    """Each method returns the rows of the statement of its name."""

    items: dict = field(default_factory=dict)
    links: set = field(default_factory=set)

    def read(self, step):
        return [[self.items[step.k]]] if step.k in self.items else []

    def above(self, step):
        return sorted([k] for k, v in self.items.items() if v >= step.v)

    def count(self, _):
        return [[len(self.items)]]

    def degree(self, step):
        return [[sum(step.k in link for link in self.links)]] if step.k in self.items else []

    def targets(self, step):
        return sorted([end, self.items[end]] for start, end in self.links if start == step.k)

    def put(self, step):
        if found := step.k in self.items:
            self.items[step.k] = step.v
        return [[int(found)]]

    def add(self, step):
        if step.k in self.items:
            self.items[step.k] += 1
        return []

    def merge(self, step):
        return [[self.items.setdefault(step.k, step.v)]]

    def delete(self, step):
        self.links = {link for link in self.links if step.k not in link}
        return [[int(self.items.pop(step.k, None) is not None)]]

    def link(self, step):
        if found := {step.k, step.other} <= self.items.keys():
            self.links.add((step.k, step.other))
        return [[int(found)]]


def has_serial_order(before, committed, after):
    """A transaction is a list of steps, each with the rows that it returned."""

    def explains(order):
        model = copy.deepcopy(before)
        return all(getattr(model, step.kind)(step) == rows for one in order for step, rows in one) and model == after

    return any(map(explains, itertools.permutations(committed)))


def stored(graph):
    items = graph.rows("MATCH (i:Item) RETURN i.k, i.v")
    links = graph.rows("MATCH (a)-[:LINK]->(b) RETURN a.k, b.k")
    model = Model(dict(items), set(map(tuple, links)))
    assert (len(model.items), len(model.links)) == (len(items), len(links))
    return model


def transaction(graph, steps, committed):
    """Pauses between its requests."""
    seen, running = [], graph if len(steps) == 1 else graph.begin()
    try:
        for step in steps:
            yield
            seen.append((step, running.run(STATEMENTS[step.kind], step._asdict()).rows))
        yield
        if running is not graph and (response := running.commit()).status != 200:
            raise RefusedError(response)
    except RefusedError as refused:
        assert refused.response.code == "TRANSACTION_CONFLICT"
    else:
        committed.append(seen)


def draw(rng):
    k, other = rng.sample(range(KEYS), 2)
    return Step(rng.choice([*STATEMENTS, "merge", "link"]), k, rng.randrange(10), other)


def interleave(running, rng):
    while running:
        if next(one := rng.choice(running), "ended"):
            running.remove(one)


def in_threads(running, _):
    with ThreadPoolExecutor(len(running)) as pool:
        list(pool.map(list, running))


SKEW = [Step("read", 0), Step("put", 1, 5)], [Step("read", 1), Step("put", 0, 5)]
PHANTOM = [Step("above", v=8), Step("merge", 2, 9)], [Step("above", v=8), Step("merge", 3, 9)]
NEW_NEIGHBOUR = [Step("degree", 0), Step("link", 0, other=1)], [Step("degree", 0), Step("link", 1, other=0)]
SAME_KEY = [Step("read", 0), Step("merge", 4, 1)], [Step("read", 1), Step("merge", 4, 2)]
ANOMALIES = (SKEW, PHANTOM, NEW_NEIGHBOUR, SAME_KEY)


@pytest.mark.parametrize("pair", ANOMALIES)
def test_the_checker_rejects_what_snapshot_isolation_allows(pair):
    before, after, history = Model({0: 1, 1: 1}), Model({0: 1, 1: 1}), []
    for steps in pair:
        snapshot = copy.deepcopy(before)
        history.append([(step, getattr(snapshot, step.kind)(step)) for step in steps])
        getattr(after, steps[-1].kind)(steps[-1])
    assert not has_serial_order(before, history, after)


@pytest.mark.parametrize("rounds", [25, pytest.param(300, marks=pytest.mark.full)])
def test_each_history_has_a_serial_order(start_cluster, rounds):
    world, cluster = start_cluster({"cluster.groups": 3})
    cluster.wait_for_balanced_leaders()
    graphs = [Cypher(Client(cluster.nodes[n % 3].port, headers=bearer(world.keys["acme"]))) for n in range(5)]
    first, ended = graphs[0], collections.Counter()
    for schema in ([], ["CONSTRAINT FOR (i:Item) REQUIRE i.k IS UNIQUE", "INDEX FOR (i:Item) ON (i.v)"]):
        for statement in schema:
            first.run("CREATE " + statement)
        for pair in ANOMALIES:
            first.run("MATCH (n) DETACH DELETE n")
            first.run("CREATE (:Item {k: 0, v: 1}), (:Item {k: 1, v: 1})")
            before, committed = stored(first), []
            list(itertools.zip_longest(*(transaction(graphs[n], steps, committed) for n, steps in enumerate(pair))))
            assert len(committed) == 1 and has_serial_order(before, committed, stored(first)), pair
        for seed, schedule in itertools.product(range(rounds), (interleave, in_threads)):
            rng, before, committed = random.Random(f"{seed} {len(schema)} {schedule.__name__}"), stored(first), []
            plans = [[draw(rng) for _ in range(rng.randint(1, 4))] for _ in graphs]
            schedule([transaction(graph, steps, committed) for graph, steps in zip(graphs, plans, strict=True)], rng)
            assert has_serial_order(before, committed, stored(first)), (seed, before, committed)
            ended.update(committed=len(committed), refused=len(graphs) - len(committed))
    assert ended["committed"] > ended["refused"] > 0
