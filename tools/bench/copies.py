"""What it costs to copy a collection, or to set a key on all of its points, against its import.

BENCH_ROWS chunks of BENCH_DIMENSION dimensions, in the files of BENCH_FILES (plain, encrypted). BENCH_STEPS names
the steps after the import. BENCH_BASE names another build directory to measure in the same run; it makes no forks.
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
COUNT = "/qdrant/collections/c/points/count"


def finish(node: Any, path: str, body: Any, headers: dict[str, str]) -> Any:
    """Repeats a request whose work goes on after its deadline."""
    while True:
        told = json.loads(node.call("POST", path, body, raw=True, headers=headers))
        if "code" not in told:
            return told
        if told["code"] not in ("DEADLINE_EXCEEDED", "NOT_READY"):
            raise SystemExit(f"{path}: {told}")
        time.sleep(0.1)


def fork(node: Any) -> str:
    node.call("POST", "/collections/c/fork", {"new_name": "fork"})
    return "fork"


def clone(node: Any) -> str:
    node.call("POST", "/collections", {"name": "other"}, headers=acting(2))  # The target has to be known.
    body = {"migration_type": "clone", "target_tenant_id": tenant(2)}
    told = finish(node, f"/hub/tenant/{tenant(1)}/migrate", body, OPERATOR)
    if not told.get("success"):
        raise SystemExit(f"clone: {told}")
    node.headers = acting(2)
    seal(node, "c")
    return "c"


def snapshot(node: Any) -> str:
    finish(node, "/collections/c/snapshot", None, node.headers | {"X-Waggle-Request-Id": "snapshot"})
    return "c"


def backup(node: Any) -> str:
    finish(node, "/hub/backups", {"name": "saved", "format": "native"}, node.headers)
    return "c"


def restore(node: Any) -> str:
    (saved,) = node.call("GET", "/hub/backups")["backups"]
    told = finish(node, "/hub/backups/restore", {"backup_id": saved["id"], "target_suffix": "-restored"}, node.headers)
    if not told["success"]:
        raise SystemExit(f"restore: {told}")
    seal(node, "c-restored")
    return "c-restored"


def set_key(node: Any) -> str:
    everything = {"must_not": [{"is_empty": {"key": "content"}}]}
    body = {"filter": everything, "patch": {"reviewed": True}, "with_results": False}
    # Without a request id, which would make the node remember every point's outcome.
    told = json.loads(node.call("POST", "/collections/c/vectors/bulk_update_metadata", body, raw=True))
    if told.get("updated") != ROWS and told.get("status_code") != 504:
        raise SystemExit(f"set_key: {told}")
    reviewed = {"filter": {"must": [{"key": "reviewed", "match": {"value": True}}]}}
    while "updated" not in told and finish(node, COUNT, reviewed, node.headers)["result"]["count"] != ROWS:
        time.sleep(0.5)
    return "c"


# In this order, so that the clone and the backup find one collection.
STEPS = {step.__name__: step for step in (set_key, clone, backup, restore, fork, snapshot)}


def rest(node: Any) -> None:
    """Until the node has taken next to no CPU for longer than it defers any work."""
    while True:
        before = node.cpu_seconds()
        time.sleep(7)
        if node.cpu_seconds() - before < 0.3:
            return


def written_bytes(node: Any) -> int:
    return int(re.findall(r"^write_bytes: (\d+)", Path(f"/proc/{node.process.pid}/io").read_text("ascii"), re.M)[0])


def disk_bytes(node: Any) -> float:
    return float(harness.disk_mib(node.command[node.command.index("--data-dir") + 1])) * 2**20


def measure(node: Any, make: Callable[[Any], str], queries: Any, nearest: Any) -> dict[str, float]:
    """The seconds end with a first search's answer; CPU and writes when it rests; disk, after a full compaction."""
    cpu, written, disk, began = node.cpu_seconds(), written_bytes(node), disk_bytes(node), time.perf_counter()
    name = make(node)
    searches = [{"vector": packed(query), "limit": 10} for query in queries]
    node.call("POST", f"/collections/{name}/search", searches[0])
    seconds = time.perf_counter() - began
    rest(node)
    cpu, written = node.cpu_seconds() - cpu, written_bytes(node) - written
    answers = (node.call("POST", f"/collections/{name}/search", search)["results"] for search in searches)
    hits = sum(len({int(hit["id"]) for hit in found} & set(best)) for found, best in zip(answers, nearest, strict=True))
    before_compaction = node.cpu_seconds()
    compact(node, OPERATOR)
    return {
        "seconds": seconds,
        "cpu_seconds": cpu,
        "compaction_cpu_seconds": node.cpu_seconds() - before_compaction,
        "written_mib": written / 2**20,
        "disk_mib": (disk_bytes(node) - disk) / 2**20,
        "recall_at_10": hits / (10 * QUERIES),
    }


def main() -> None:
    report = Report("copies", f"{ROWS:,} chunks of {DIMENSION} dimensions, two cores")
    builds = {"this": harness.BUILD} | ({"base": base} if (base := os.environ.get("BENCH_BASE")) else {})
    wanted = os.environ.get("BENCH_STEPS", ",".join(STEPS)).split(",")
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
                    for step, make in ({"import": load} | {step: STEPS[step] for step in wanted}).items():
                        node.headers = acting(1)
                        if name == "this" or step != "fork":
                            report.row(build=name, files=files, step=step, **measure(node, make, queries, nearest))
    report.write()


if __name__ == "__main__":
    main()
