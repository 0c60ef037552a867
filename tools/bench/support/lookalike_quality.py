"""The task `lookalikes` of `quality`: each mode of `/query` on imported files that resemble each other."""

import contextlib
import json
import os
from pathlib import Path
from typing import Any

from support import harness, lookalike_tasks, manuals, relevance
from support.embedder import running_embedder
from support.lookalike_tasks import FileTask
from support.manuals_quality import TOOLS, import_folder
from support.relevance import K
from support.report import Report

SEARCHES: dict[str, dict[str, Any]] = {
    "keyword": {"mode": "keyword"},
    "semantic": {"mode": "semantic"},
    "default": {},
    "reranked": {"rerank": True},
}
THRESHOLDS = {"default": 0.3, "reranked": 0.01}


def hits_of(node: harness.Node, text: str, options: dict[str, Any]) -> list[dict[str, Any]]:
    return list(node.call("POST", "/collections/manuals/query", {"text": text, "limit": K, **options})["results"])


def measure(report: Report, node: harness.Node, name: str, task: FileTask) -> None:
    """A question's first right chunk counts."""
    for search, options in SEARCHES.items():
        found = [hits_of(node, question.text, options) for question in task.questions]
        right = [
            [question.is_answered_by(hit["payload"]) for hit in hits]
            for question, hits in zip(task.questions, found, strict=True)
        ]
        ndcg, _ = relevance.measures([list(map(int, marks)) for marks in right], [1] * len(right))
        first = sum(marks[:1] == [True] for marks in right)
        report.row(task=name, search=search, questions=len(right), right_first=first, ndcg_at_10=ndcg)
        if least := THRESHOLDS.get(search):
            bounded = options | {"threshold": least}
            refused = sum(not hits_of(node, text, bounded) for text in lookalike_tasks.UNRELATED)
            stage = "rerank" if "rerank" in options else "vector"
            kept = sum(any(hit["scores"].get(stage, -1) >= least for hit in hits) for hits in found)
            report.note(
                f"{name}, {search}, threshold {least}: nothing found for {refused} of "
                f"{len(lookalike_tasks.UNRELATED)} unrelated questions; {kept} of {len(found)} real ones keep a hit"
            )


def run() -> None:
    cache = Path(os.environ.get("BENCH_CACHE", f"{harness.ROOT}/build/bench"), "manuals")
    manuals.unpack(cache)
    tasks = {
        "leases": lookalike_tasks.leases(),
        "tables": lookalike_tasks.tables(),
        "tools": lookalike_tasks.tool_pages(cache / "postgresql-doc-15"),
    }
    providers = json.loads((TOOLS / "providers.json").read_text())
    report = Report("quality_lookalikes", "files that resemble each other")
    with contextlib.ExitStack() as stack:
        root = Path(stack.enter_context(harness.data_directory()))
        embedder = stack.enter_context(running_embedder(*(provider["model"] for provider in providers)))
        settings = json.dumps(providers).replace("http://127.0.0.1:15020", embedder.url)
        (root / "providers.json").write_text(settings)
        node = stack.enter_context(harness.Node(f"{root}/data", f"embedding.providers_file={root}/providers.json"))
        for name, task in tasks.items():
            (root / name / name).mkdir(parents=True)
            for file, content in task.files.items():
                (root / name / name / file).write_bytes(content)
            import_folder(node, embedder, root / name)
            measure(report, node, name, task)
            node.call("DELETE", "/collections/manuals")
    report.write()
