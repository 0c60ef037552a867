#!/usr/bin/env python3
"""Memory of a whole node for each encoding of vectors, as a multiple of what their float32 take, with recall and rate; hnswlib's and
faiss's indexes, too. A node counts after a restart, when searches have touched what they need, and it has rested; `data/raw` is without what
a node takes that has no data. `./waggle bench memory`."""
import time

from support import datasets
from support.engines import Waggle, compare, filled, libraries
from support.harness import data_directory
from support.report import Report

ENCODINGS = ("none", "sq8", "binary", "pq")  # pq last: its codes stay in the file
EFS = (64, 128, 300)
REST = 25  # seconds: an idle node has given back by then what it does not need


def measure(report, engine, data, rest=0):
    engine.found(max(EFS))
    time.sleep(rest)
    mib, before = engine.mib()
    raw = data.rows.nbytes / 2**20
    for ef in EFS:
        compare(report, [engine], data, ef, mib=mib, all_per_raw=mib / raw, data_per_raw=(mib - before) / raw)


def encode(waggle, encoding):
    waggle.name = f"waggle, {encoding}"
    while waggle.node.call("POST", "/collections/c/reencode", {"target_encoding": encoding.replace("none", "fp32")})["state"] != "completed":
        time.sleep(0.2)
    waggle.node.call("POST", "/collections/c/force-save")
    waggle.node.restart()


def main():
    report = Report("memory", "Resident memory as a multiple of the vectors' float32")
    for data in datasets.chosen():
        with data_directory() as root:
            with filled([waggle := Waggle(root)], data):
                for encoding in ENCODINGS:
                    encode(waggle, encoding)
                    measure(report, waggle, data, REST)
            for library in libraries(root):
                with filled([library], data):
                    measure(report, library, data)
    report.write(x="recall_at_10", y="queries_per_s", line="engine", panel="data")


if __name__ == "__main__":
    main()
