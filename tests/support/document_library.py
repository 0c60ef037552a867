"""A collection of documents, texts to put into it, and a model that a test can switch off."""

import random
import time
import urllib.parse

from embedding_server import embedding
from model_server import ModelServer


class SwitchedModel(ModelServer):
    """Is down once it has embedded `budget` more texts, and answers `refusal` for a text that `refuses` names."""

    def __init__(self):
        super().__init__()
        self.budget, self.refuses, self.embedded = None, lambda _: False, []
        self.refusal = lambda _: (400, {"error": {"message": "too long"}})

    def answer(self, path, body):
        if "input" not in body:
            return super().answer(path, body)
        if any(map(self.refuses, body["input"])):
            return self.refusal(body["input"])
        if self.budget is not None:
            if self.budget <= 0:
                return 503, {}
            self.budget -= len(body["input"])
        answer = super().answer(path, body)
        self.embedded += body["input"]
        return answer

    def stop(self, after=0):
        self.budget = after

    def resume(self):
        self.budget = None

    def take(self):
        """What it has embedded since the last call."""
        embedded, self.embedded = self.embedded, []
        return embedded


def paragraphs(count, seed=0, mark=""):
    """Each differs from all others, and has 100 to 350 bytes."""
    rng = random.Random(seed)
    words = ["bee", "comb", "drone", "honey", "larva", "nectar", "pollen", "queen", "swarm", "wax", "winter"]

    def sentence():
        return " ".join(rng.choices(words, k=rng.randint(6, 9))).capitalize() + "."

    return [f"Part {seed}x{n} {mark}" + " ".join(sentence() for _ in range(rng.randint(2, 5))) for n in range(count)]


def prose(count, seed=0, mark=""):
    return "\n\n".join(paragraphs(count, seed, mark)) + "\n"


class Library:
    def __init__(self, client, name="docs"):
        self.client, self.name, self.path = client, name, f"/collections/{name}"

    def create(self, **settings):
        self.client.ok("POST", "/collections", {"name": self.name, "embedding_provider": "small", **settings})
        return self

    def url(self, id_):
        return f"{self.path}/documents/{urllib.parse.quote(id_, safe='')}"

    def put(self, id_, text, **more):
        return self.client.ok("PUT", self.url(id_), {"text": text, **more})

    def put_all(self, texts):
        body = {"documents": [{"id": id_, "text": text} for id_, text in texts.items()]}
        return self.client.ok("POST", f"{self.path}/documents", body)["documents"]

    def get(self, id_):
        return self.client.ok("GET", self.url(id_))

    def list(self, query="", limit=100):
        found, cursor = [], ""
        while cursor is not None:
            page = self.client.ok("GET", f"{self.path}/documents?limit={limit}&cursor={cursor}&{query}")
            assert len(page["documents"]) <= limit
            found += page["documents"]
            cursor = page.get("next_cursor")
        return found

    def backlog(self):
        return self.client.ok("GET", f"{self.path}/backlog")

    def wait(self):
        deadline = time.monotonic() + 120
        while (backlog := self.client.ok("GET", f"{self.path}/backlog?wait_ms=5000"))["chunks"]:
            assert time.monotonic() < deadline, backlog
        return backlog

    def reembed(self, provider):
        deadline, body = time.monotonic() + 120, {"embedding_provider": provider}
        while (progress := self.client.ok("POST", f"{self.path}/reembed", body))["state"] != "completed":
            assert time.monotonic() < deadline, progress
            body["cursor"] = progress["cursor"]
        return progress

    def points(self, id_=None):
        """What a search can find, in order."""
        body = {"vector": embedding("bee"), "limit": 1000, "exact": True, "with_vector": True}
        if id_:
            body["filter"] = {"must": [{"key": "parent_id", "match": {"value": id_}}]}
        hits = self.client.ok("POST", f"{self.path}/query", body)["results"]
        return sorted(hits, key=lambda hit: (hit["payload"]["parent_id"], hit["payload"]["chunk_index"]))

    def texts(self):
        """Each document as searches see it."""
        texts = {}
        for hit in self.points():
            payload = hit["payload"]
            texts[payload["parent_id"]] = texts.get(payload["parent_id"], "") + payload["content"]
        return texts

    def check_vectors(self):
        """Of documents without headings."""
        for hit in self.points():
            text = hit["payload"].get("chunk_context", "") + " " + hit["payload"]["content"]
            assert hit["vector"] == embedding(text), hit["id"]
