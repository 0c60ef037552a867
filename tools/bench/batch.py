#!/usr/bin/env python3
"""Many at once: the same queries one by one and by `batch_search`, in a collection that is too small for a graph, where they share a pass
over its rows, and in one with a graph, where they share their request only. `./waggle bench batch`."""
from support import datasets
from support.engines import CONNECTIONS, Waggle, compare, filled, ids
from support.harness import data_directory, posts
from support.report import Report

EF, QUERIES, SIZES, FLAT_ROWS = 128, 320, (4, 32), 4000


class Batches(Waggle):
    """A filled node, asked for `size` queries in each request; rates and CPU are of queries."""

    def __init__(self, waggle, size):
        vars(self).update(vars(waggle), name=f"{size} in a batch", size=size)

    def batches(self, ef):
        bodies = self.bodies(ef)
        return [{"collection": "c", "queries": bodies[at:at + self.size]} for at in range(0, len(bodies), self.size)]

    def found(self, ef, accept=None):
        return [ids(one) for batch in self.batches(ef) for one in self.node.call("POST", "/batch_search", batch)["results"]]

    def load(self, ef, accept=None):
        load = self.node.load(CONNECTIONS, "/batch_search", posts(self.batches(ef)), seconds=1)
        assert not load.errors, f"{load.errors} batches failed"
        return load.rate * self.size, load.cpu_us / self.size


def main():
    report = Report("batch", f"Queries one by one and in batches, k 10, ef {EF}: one core for the node, another for the load")
    for whole in datasets.chosen(("glosses-128", "clustered-768")):
        for rows in (whole.rows[:FLAT_ROWS], whole.rows):
            data = datasets.DataSet(f"{whole.name}, {len(rows)}", rows, whole.queries[:QUERIES], whole.metric)
            with data_directory() as root, filled([waggle := Waggle(root, "one by one")], data):
                compare(report, [waggle, *(Batches(waggle, size) for size in SIZES)], data, EF)
    report.write(x="recall_at_10", y="queries_per_s", line="engine", panel="data")


if __name__ == "__main__":
    main()
