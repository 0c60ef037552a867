"""Filtered search beside qdrant-edge-py, with a new filter for each query: `./waggle bench rivals_filtered`.

Waggle's time is a whole request over HTTP, and the library's a search in process.
"""

import tempfile

from support import datasets, engines, equal_recall, harness, rival_engines
from support.report import Report

SHARES = (0.5, 0.1, 0.01, 0.001)
TARGET = 1.5


def main() -> None:
    report = Report("rivals_filtered", f"Filtered search at a recall@10 of {equal_recall.RECALL}, one core")
    for data in datasets.chosen(("minilm-384",)):
        data.add_filter_values()
        with harness.data_directory() as root:
            node = engines.Waggle(tempfile.mkdtemp(dir=root)).never_again()
            library = rival_engines.PythonLibrary(tempfile.mkdtemp(dir=root), "qdrant-edge", engines.M)
            with rival_engines.filled(report, [node], [library], data) as built:
                if library not in built:
                    continue
                for where, share in ((where, share) for where in data.values for share in SHARES):
                    ours, theirs = equal_recall.timed([node, library], data, (where, share))
                    report.row(
                        data=data.name,
                        where=where,
                        matching=share,
                        recall_at_10=ours.recall,
                        cpu_us=ours.median_us,
                        qdrant_recall=theirs.recall,
                        qdrant_cpu_us=theirs.median_us,
                        ratio=ours.times_as_fast_as(theirs),
                        target=TARGET,
                    )
    report.write(x="matching", y="ratio", line="where", panel="data")


if __name__ == "__main__":
    main()
