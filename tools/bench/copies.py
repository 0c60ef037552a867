"""What it costs to copy a collection, against its import.

BENCH_ROWS chunks of BENCH_DIMENSION dimensions, in the files of BENCH_FILES (plain, encrypted). BENCH_BASE names
another build directory to measure in the same run; it makes no forks.
"""

import json
import os
import re
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import numpy
from many_tenants import ENVIRONMENT, OPERATOR, SETTINGS, acting, tenant
from support import harness, variables
from support.chunks import compact, node_of, seal, vectors_of, write
from support.engines import packed
from support.report import Report

ROWS = variables.whole_number("BENCH_ROWS", 200_000)
DIMENSION = variables.whole_number("BENCH_DIMENSION", 1536)
FILES = os.environ.get("BENCH_FILES", "plain,encrypted").split(",")
QUERIES = 20


def fork(node: Any) -> str:
    node.call("POST", "/collections/c/fork", {"new_name": "fork"})
    return "fork"


def clone(node: Any) -> str:
    node.call("POST", "/collections", {"name": "other"}, headers=acting(2))  # The target has to be known.
    body = {"migration_type": "clone", "target_tenant_id": tenant(2)}
    path = f"/hub/tenant/{tenant(1)}/migrate"
    while (told := json.loads(node.call("POST", path, body, raw=True, headers=OPERATOR))).get("status_code") == 504:
        pass
    if not told.get("success"):
        raise SystemExit(f"clone: {told}")
    node.headers = acting(2)
    seal(node, "c")
    return "c"


# In this order, or the clone would copy the fork, too.
COPIES: dict[str, Callable[[Any], str]] = {"clone": clone, "fork": fork}


def written_bytes(node: Any) -> int:
    return int(re.findall(r"^write_bytes: (\d+)", Path(f"/proc/{node.process.pid}/io").read_text("ascii"), re.M)[0])


def disk_bytes(node: Any) -> float:
    return float(harness.disk_mib(node.command[node.command.index("--data-dir") + 1])) * 2**20


def measure(node: Any, make: Callable[[Any], str], queries: Any, nearest: Any) -> dict[str, float]:
    """The seconds end with the answer to a first search; CPU and writes when it is indexed; disk, compacted."""
    cpu, written, disk, began = node.cpu_seconds(), written_bytes(node), disk_bytes(node), time.perf_counter()
    name = make(node)
    searches = [{"vector": packed(query), "limit": 10} for query in queries]
    node.call("POST", f"/collections/{name}/search", searches[0])
    seconds = time.perf_counter() - began
    seal(node, name)
    cpu, written = node.cpu_seconds() - cpu, written_bytes(node) - written
    answers = (node.call("POST", f"/collections/{name}/search", search)["results"] for search in searches)
    hits = sum(len({int(hit["id"]) for hit in found} & set(best)) for found, best in zip(answers, nearest, strict=True))
    compact(node, OPERATOR)
    return {
        "seconds": seconds,
        "cpu_seconds": cpu,
        "written_mib": written / 2**20,
        "disk_mib": (disk_bytes(node) - disk) / 2**20,
        "recall_at_10": hits / (10 * QUERIES),
    }


def main() -> None:
    report = Report("copies", f"{ROWS:,} chunks of {DIMENSION} dimensions, two cores")
    builds = {"this": harness.BUILD} | ({"base": base} if (base := os.environ.get("BENCH_BASE")) else {})
    vectors, queries = vectors_of(ROWS, DIMENSION, 1), vectors_of(QUERIES, DIMENSION, 2)
    nearest = numpy.argsort(-(queries @ vectors.T))[:, :10].tolist()

    def load(node: Any) -> str:
        write(node, "c", vectors, 1)
        seal(node, "c")
        return "c"

    with harness.mock_hub("--service-key", ENVIRONMENT["HIVEHUB_SERVICE_API_KEY"]) as (hub, _):
        given = SETTINGS | {"hub.api_url": hub, "tenancy.idle_hibernate_seconds": 3600}
        settings = [f"{key}={value}" for key, value in given.items()]
        for name, build in builds.items():
            for files in FILES:
                with node_of(build, files, *settings, environment=ENVIRONMENT, headers=OPERATOR) as node:
                    for step, make in ({"import": load} | COPIES).items():
                        node.headers = acting(1)
                        if name == "this" or step != "fork":
                            report.row(build=name, files=files, step=step, **measure(node, make, queries, nearest))
    report.write()


if __name__ == "__main__":
    main()
