"""The task `manuals` of `quality`: Waggle's default pipeline beside LangChain's splitter and exact search."""

import contextlib
import json
import math
import os
import resource
import shutil
import statistics
import subprocess
import sys
import threading
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import numpy
from numpy.typing import NDArray

from support import harness, manuals, pypi, relevance
from support.embedder import PROGRAM, Embedder, running_embedder
from support.relevance import K, Ranking, Task
from support.report import Report
from support.variables import whole_number

TOOLS = Path(harness.ROOT, "tools/embedder")
#: The second has the sizes of LangChain's RAG tutorial, which suit a window of 256 tokens better.
SPLITTERS: dict[str, dict[str, int]] = {
    "LangChain, defaults": {},
    "LangChain, 1000/200": {"chunk_size": 1000, "chunk_overlap": 200},
}
QUERY_OPTIONS: dict[str, dict[str, str]] = {"Waggle, defaults": {}, "Waggle, semantic": {"mode": "semantic"}}


@dataclass
class Traffic:
    """The texts that the node sent to the model, and those of the calls that the model answered."""

    url: str = ""
    sent: set[str] = field(default_factory=set)
    embedded: list[str] = field(default_factory=list)


@contextlib.contextmanager
def recording_proxy(embedder: Embedder) -> Iterator[Traffic]:
    traffic = Traffic()

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            request = urllib.request.Request(embedder.url + self.path, body, {"Content-Type": "application/json"})
            try:
                response = urllib.request.urlopen(request)
            except urllib.error.HTTPError as refusal:
                response = refusal
            with response:
                answer = response.read()
            if (call := json.loads(body)).get("input_type") == "document":
                traffic.sent.update(call["input"])
                traffic.embedded.extend(call["input"] if response.status == 200 else [])
            self.send_response_only(response.status)
            self.send_header("Content-Length", str(len(answer)))
            self.end_headers()
            self.wfile.write(answer)

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        traffic.url = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield traffic
        finally:
            server.shutdown()


def token_counts(model: str, texts: Iterable[str]) -> list[int]:
    python = subprocess.check_output([PROGRAM, "--install"], text=True).strip()
    command = [python, "-m", "tools.bench.support.token_counts"]
    request = json.dumps([model, list(texts)]).encode()
    return list(json.loads(subprocess.check_output(command, input=request, cwd=harness.ROOT)))


def children_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def import_folder(node: harness.Node, embedder: Embedder, folder: Path) -> dict[str, float]:
    """The CPU seconds of each process."""

    def clocks() -> dict[str, float]:
        model = harness.cpu_seconds(embedder.pid)
        return {"embedder": model, "node": node.cpu_seconds(), "client_and_extractor": children_cpu_seconds()}

    subprocess.run([TOOLS / "waggle-extract", "--install"], stdout=subprocess.DEVNULL, check=True)
    command = [harness.program("wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{node.port}", "import"]
    command += [*sorted(os.listdir(folder)), "--collection", "manuals", "--create", "--embedding-provider", "minilm"]
    environment = {**os.environ, "WAGGLE_EXTRACT": str(TOOLS / "waggle-extract")}
    before = clocks()
    subprocess.run(command, cwd=folder, env=environment, stdout=subprocess.DEVNULL, check=True)
    return {name: seconds - before[name] for name, seconds in clocks().items()}


def pages_of(chunks: Iterable[int]) -> Ranking:
    """Each page counts at its best chunk."""
    return list(dict.fromkeys(chunks))


def searched(node: harness.Node, task: Task, options: dict[str, str]) -> list[Ranking]:
    positions = {page: position for position, page in enumerate(task.documents)}
    answers = (node.call("POST", "/collections/manuals/query", {"text": text, **options}) for text in task.queries)
    return [pages_of(positions[hit["payload"]["file_path"]] for hit in answer["results"]) for answer in answers]


def split(texts: Sequence[str], options: dict[str, int]) -> tuple[list[str], list[int]]:
    """The chunks, and the position of each one's text."""
    sys.path.extend(pypi.installed(name) for name in ("frameworks", "qdrant-client"))
    splitter = pypi.module("langchain-splitters", "langchain_text_splitters").RecursiveCharacterTextSplitter(**options)
    pairs = [(chunk, position) for position, text in enumerate(texts) for chunk in splitter.split_text(text)]
    return [chunk for chunk, _ in pairs], [position for _, position in pairs]


def exact_search(queries: NDArray[numpy.float32], chunks: NDArray[numpy.float32], pages: list[int]) -> list[Ranking]:
    return [pages_of(pages[at] for at in numpy.argsort(-(chunks @ query), kind="stable")[:K]) for query in queries]


def report_rankings(report: Report, rankings: dict[str, list[Ranking]], answers: list[int]) -> None:
    gains = {
        name: [relevance.measures([ranking], [answer])[0] for ranking, answer in zip(found, answers, strict=True)]
        for name, found in rankings.items()
    }
    reference = next(iter(SPLITTERS))
    for name, found in rankings.items():
        ndcg, mrr = relevance.measures(found, answers)
        leads = [ours - theirs for ours, theirs in zip(gains[name], gains[reference], strict=True)]
        lead, error = statistics.fmean(leads), statistics.pstdev(leads) / math.sqrt(len(leads))
        report.row(pipeline=name, ndcg_at_10=ndcg, mrr_at_10=mrr, ndcg_lead=lead, standard_error=error)
    report.note(f"`ndcg lead` is over '{reference}', query by query; the target for 'Waggle, defaults' is at least 0")


def report_window(report: Report, model: str, window: int, chunks: dict[str, list[str]]) -> None:
    for name, texts in chunks.items():
        counts = token_counts(model, texts)
        report.row(
            texts_of=name,
            texts=len(counts),
            beyond_window=statistics.fmean(count > window for count in counts),
            tokens_unread=sum(max(0, count - window) for count in counts) / sum(counts),
            mean_fill=statistics.fmean(min(count, window) for count in counts) / window,
        )


def report_rate(report: Report, embedder: Embedder, texts: list[str], seconds: dict[str, float]) -> None:
    before = harness.cpu_seconds(embedder.pid)
    embedder.vectors(texts)
    alone, total = harness.cpu_seconds(embedder.pid) - before, sum(seconds.values())
    for name, spent in (("the embedder alone", alone), ("the whole import", total)):
        report.row(work=name, cpu_seconds=spent, texts_per_cpu_second=len(texts) / spent, of_model=alone / spent)
    parts = ", ".join(f"{name.replace('_', ' ')} {spent:.1f}" for name, spent in seconds.items())
    report.note(f"CPU seconds of the import: {parts}; the target for `of model` is 0.8")


def run() -> None:
    cache = Path(os.environ.get("BENCH_CACHE", f"{harness.ROOT}/build/bench"), "manuals")
    pages_max = whole_number("BENCH_PAGES", 300)
    manuals.unpack(cache)
    task = manuals.task(cache, pages_max)
    if not task.queries:
        sys.exit("no entry of an index links to this sample; raise BENCH_PAGES")
    provider = json.loads((TOOLS / "providers.json").read_text())[0]
    with contextlib.ExitStack() as stack:
        root = Path(stack.enter_context(harness.data_directory()))
        for page in task.documents:
            (root / "pages" / page).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(cache / page, root / "pages" / page)
        embedder = stack.enter_context(running_embedder(provider["model"]))
        traffic = stack.enter_context(recording_proxy(embedder))
        (root / "providers.json").write_text(json.dumps([provider | {"url": f"{traffic.url}/v1/embeddings"}]))
        node = stack.enter_context(harness.Node(f"{root}/data", f"embedding.providers_file={root}/providers.json"))
        seconds = import_folder(node, embedder, root / "pages")
        paths = (f"/collections/manuals/documents/{urllib.parse.quote(page, safe='')}" for page in task.documents)
        texts = [node.call("GET", path)["text"] for path in paths]
        megabytes = sum(len(text.encode()) for text in texts) / 1e6
        title = f"{len(task.queries)} index entries, {len(texts)} pages of manuals with {megabytes:.2f} MB of text"
        report = Report("quality_manuals", title)
        report_rate(report, embedder, traffic.embedded, seconds)
        rankings = {name: searched(node, task, options) for name, options in QUERY_OPTIONS.items()}
        chunks = {"Waggle, sent": sorted(traffic.sent), "Waggle, embedded": traffic.embedded}
        queries = embedder.vectors(task.queries)
        for name, options in SPLITTERS.items():
            chunks[name], pages = split(texts, options)
            rankings[name] = exact_search(queries, embedder.vectors(chunks[name]), pages)
    report_rankings(report, rankings, task.answers)
    report_window(report, provider["model"], provider["max_tokens"], chunks)
    report.write()
