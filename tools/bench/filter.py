#!/usr/bin/env python3
"""Searches with filters, by the share of rows that match and by where these are: anywhere, near the queries, or far from them. Beside the
node itself when no filter comes twice and when it looks at every row that matches, hnswlib whose many answers are filtered afterwards, and with --peers other databases.
`./waggle bench filter`."""
from support import datasets, peers
from support.engines import Library, Waggle, compare, filled
from support.harness import data_directory
from support.report import Report

SHARES = (0.5, 0.1, 0.01, 0.001)
EF, QUERIES = 128, 200


def main():
    report = Report("filter", f"Search with filters, k 10, ef {EF}: one core for what searches, another for the load")
    for data in datasets.chosen(("glosses-128",)):
        data.add_filter_values(QUERIES)
        with data_directory() as root:
            waggle, afterwards = Waggle(root), Library(root, "hnswlib", "hnswlib, then filtered")
            served = [waggle, *peers.installed(report, root, data.metric)]
            unfiltered = ("of_unfiltered", lambda: waggle.load(EF))
            with filled([*served, afterwards], data):
                compare(report, [*served, afterwards], data, EF, matching=1.0, where="anywhere")
                for where in data.values:
                    for share in SHARES:
                        compare(report, [*served, waggle.never_again(), waggle.exactly(), afterwards], data, EF, (where, share), unfiltered,
                                matching=share, where=where)
    report.write(x="matching", y="queries_per_s", line="engine", panel="where")


if __name__ == "__main__":
    main()
