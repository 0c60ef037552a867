"""`./waggle up --semantic` with the real models and the whole dictionary, and the manual's examples that need them."""

import json
import os
import signal
import time

import pytest

from client import Client
from embedder_service import wait_for
from manual import block
from node import REPOSITORY
from test_manual_commands import Terminal, abridges, examples, needs_the_model, write_small_sample

pytestmark = [pytest.mark.full, pytest.mark.timeout(3600)]


class Reader(Terminal):
    """With this process's environment, which says how to reach PyPI and the Hub and where their caches are."""

    seconds_max = 3000

    def __init__(self, directory):
        super().__init__(directory)
        self.environment = {**os.environ, **self.environment, "HOME": os.path.expanduser("~")}
        self.environment["PATH"] += f":{directory}/build/release/tools/wagglectl"
        (directory / "docs").symlink_to(REPOSITORY / "docs")
        self.client = Client(self.port, timeout=300)

    def embedder(self, what):
        return int((self.directory / ".waggle" / f"embedder.{what}").read_text())

    def count(self):
        self.client.close()
        return self.client.ok("GET", "/collections/dictionary")["vector_count"]

    def search(self, query, collection="dictionary", **more):
        self.client.close()
        return self.client.post(f"/collections/{collection}/search/text", {"query": query, "limit": 5, **more})

    def words(self, query, **more):
        response = self.search(query, **more)
        assert response.status == 200, response
        return [word for hit in response.json()["results"] for word in hit["payload"]["words"]]


def has_ended(pid):
    try:
        with open(f"/proc/{pid}/cmdline", "rb") as file:
            return not file.read()
    except FileNotFoundError, ProcessLookupError:
        return True


@pytest.fixture(scope="module")
def reader(tmp_path_factory):
    directory = tmp_path_factory.mktemp("reader")
    write_small_sample(directory / ".waggle" / "sample")
    reader = Reader(directory)
    try:
        reader.first_output = reader.run("./waggle up --semantic")
        reader.count_at_first = reader.count()
        yield reader
    finally:
        reader.client.close()
        reader.run("./waggle down")


def follow_the_examples(reader):
    found = [
        each for page in ("README.md", "docs/quickstart.md") for each in examples(page) if needs_the_model(each[0])
    ]
    assert found
    rerank = block("embedder", "/v1/rerank")
    found.append((rerank.text.replace("15020", str(reader.embedder("port"))), json.loads(rerank.output)))
    for commands, shown in found:
        output = reader.run(commands)
        assert shown is None or abridges(shown, json.loads(output)), f"{commands}\n{output}"


def test_the_examples_work_while_the_sample_is_embedded(reader):
    assert reader.count_at_first < 18596
    follow_the_examples(reader)


def test_down_interrupts_the_embedding_and_up_continues_it(reader):
    marker = reader.directory / "data" / "dictionary-loading"
    pid = int((reader.directory / ".waggle" / "dictionary.pid").read_text())
    assert "stopped embedding the sample" in reader.run("./waggle down")
    assert has_ended(pid) and marker.exists()
    assert "embedding 18596" in reader.run("./waggle up --semantic")
    deadline = time.monotonic() + reader.seconds_max
    while marker.exists() and time.monotonic() < deadline:
        time.sleep(1)
    assert not marker.exists(), (reader.directory / ".waggle" / "dictionary.log").read_text()


def test_the_sample_is_searched_by_meaning(reader):
    assert reader.count() == 18596
    assert "honeybee" in reader.words("insect that makes honey")
    assert "pediatrician" in reader.words("doctor who treats kids")
    assert "honeybee, Apis mellifera:" in reader.first_output and "pediatrician" in reader.first_output


def test_the_reranker_puts_them_first(reader):
    assert "honeybee" in reader.words("insect that makes honey", rerank=True, limit=1)
    assert "pediatrician" in reader.words("doctor who treats kids", rerank=True, limit=1)


def test_the_examples_of_the_manual(reader):
    follow_the_examples(reader)


def test_up_restarts_an_embedder_that_has_died(reader):
    pid = reader.embedder("pid")
    os.kill(pid, signal.SIGKILL)
    wait_for(lambda: has_ended(pid))
    assert reader.search("honey").status == 503
    assert reader.search("honey", "glosses").json()["results"]
    assert "embedding 18596" not in reader.run("./waggle up --semantic")
    assert "honeybee" in reader.words("insect that makes honey")


def test_down_stops_the_embedder_and_the_sample_stays(reader):
    pid = reader.embedder("pid")
    reader.run("./waggle down")
    assert has_ended(pid)
    reader.run("./waggle up")
    with pytest.raises(AssertionError, match="runs without the embedder"):
        reader.run("./waggle up --semantic")
    assert "embedding 18596" not in reader.run("./waggle down; ./waggle up --semantic")
    assert "pediatrician" in reader.words("doctor who treats kids")


def test_up_says_what_keeps_the_dictionary_from_answering(reader):
    assert "without its model" in reader.run("./waggle down; ./waggle up")
    reader.client.close()
    reader.client.ok("DELETE", "/collections/dictionary")
    reader.client.ok("POST", "/collections/dictionary/points", {"points": [{"id": "own", "text": "honey"}]})
    assert "does not use the model" in reader.run("./waggle down; ./waggle up --semantic")
    assert reader.count() == 1
