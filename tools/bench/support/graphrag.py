"""GraphRAG's work: chunks with embeddings, entities that several writers merge, and searches with two hops."""

import base64
import collections
import sys
import time
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import NDArray

from support.cypher_engines import Cost, Engine

DIMENSIONS, LATENT_DIMENSIONS, K = 1536, 24, 10
WRITERS, SEARCHERS, ENTITIES_PER_CHUNK, ROUNDS = 8, 8, 3, 5
SCHEMA = (
    "CREATE CONSTRAINT FOR (c:Chunk) REQUIRE c.id IS UNIQUE",
    "CREATE CONSTRAINT FOR (e:Entity) REQUIRE e.name IS UNIQUE",
    "CREATE VECTOR INDEX chunks FOR (c:Chunk) ON c.embedding OPTIONS "
    f"{{indexConfig: {{`vector.dimensions`: {DIMENSIONS}, `vector.similarity_function`: 'cosine'}}}}",
    "CALL db.awaitIndexes()",
)
LOAD = """UNWIND $rows AS row MERGE (c:Chunk {id: row.id}) SET c.text = row.text
WITH c, row CALL db.create.setNodeVectorProperty(c, 'embedding', row.embedding)"""
MERGE = """MATCH (c:Chunk {id: $id}) UNWIND $names AS name
MERGE (e:Entity {name: name}) ON CREATE SET e.mentions = 1 ON MATCH SET e.mentions = e.mentions + 1
MERGE (c)-[:MENTIONS]->(e)"""
SEARCH = f"""CALL db.index.vector.queryNodes('chunks', {K}, $vector) YIELD node
OPTIONAL MATCH (node)-[:MENTIONS]->()<-[:MENTIONS]-(other) RETURN node.id, count(DISTINCT other)"""
# Neo4j's heap does not hold this as one transaction.
SET_ONE = "MATCH (c:Chunk) CALL (c) { SET c.community = c.id % 100 } IN TRANSACTIONS OF 5000 ROWS"
TOTALS = "MATCH (e:Entity) RETURN count(e), sum(e.mentions), sum(COUNT { (e)<--() })"
Parameters = dict[str, Any]
Costs = dict[Engine, list[Cost]]


def packed(vector: NDArray[np.float32]) -> Parameters:
    return {"float32s": base64.b64encode(vector.tobytes()).decode()}


def disk_mib(directory: Path) -> float:
    """Hard links count once."""
    files = (path.stat() for path in directory.rglob("*") if path.is_file())
    return sum({file.st_ino: file.st_size for file in files}.values()) / 2**20


class Corpus:
    """Its vectors lie near a subspace, as those of a model do. Entities are mentioned by a power law."""

    def __init__(self, chunks: int) -> None:
        self.rng = np.random.default_rng(1)
        self.basis = self.rng.standard_normal((LATENT_DIMENSIONS, DIMENSIONS), np.float32)
        self.vectors = self.draw(chunks)
        drawn = (self.rng.random((chunks, ENTITIES_PER_CHUNK)) ** 2 * (chunks / 2)).astype(int)
        # In one order, so that Neo4j's locks do not deadlock.
        self.names = [sorted({f"entity {n}" for n in row}) for row in drawn]
        self.chunks_of = collections.defaultdict[str, set[int]](set)
        for chunk, names in enumerate(self.names):
            for name in names:
                self.chunks_of[name].add(chunk)

    def draw(self, count: int) -> NDArray[np.float32]:
        vectors: NDArray[np.float32] = self.rng.standard_normal((count, LATENT_DIMENSIONS), np.float32) @ self.basis
        vectors += self.rng.standard_normal(vectors.shape, np.float32)
        vectors /= np.linalg.norm(vectors, axis=1, keepdims=True)
        return vectors

    def two_hops(self, chunk: int) -> int:
        return len({other for name in self.names[chunk] for other in self.chunks_of[name]}) - 1


class GraphRag:
    """Gives the servers the same work in turns. Each method's first round warms up, and is not returned."""

    def __init__(self, corpus: Corpus, *servers: Engine) -> None:
        self.corpus, self.servers = corpus, servers
        self.recall = dict.fromkeys(servers, 0.0)

    def parts(self) -> list[range]:
        count = len(self.corpus.names)
        return [range(n * count // (ROUNDS + 1), (n + 1) * count // (ROUNDS + 1)) for n in range(ROUNDS + 1)]

    def load(self) -> Costs:
        """Waggle indexes in the background, so a round lasts until the server is idle."""
        costs: Costs = {server: [] for server in self.servers}
        for server in self.servers:
            for statement in SCHEMA:
                server.ask(statement)
        for part in self.parts():
            rows = [{"id": n, "text": f"chunk {n} " * 20, "embedding": packed(self.corpus.vectors[n])} for n in part]
            batches = [{"rows": rows[first : first + 200]} for first in range(0, len(rows), 200)]
            for server in self.servers:
                cost, before = server.run(LOAD, batches)[0], server.cpu_seconds()
                wait_until_idle(server)
                cpu = cost.cpu_seconds + server.cpu_seconds() - before
                costs[server].append(Cost(len(rows), max(cost.seconds, cpu), cpu))
        return {server: rounds[1:] for server, rounds in costs.items()}

    def merge(self) -> Costs:
        costs: Costs = {server: [] for server in self.servers}
        for part in self.parts():
            asked = [{"id": n, "names": self.corpus.names[n]} for n in part]
            for server in self.servers:
                costs[server].append(server.run(MERGE, asked, WRITERS)[0])
        mentions = sum(map(len, self.corpus.names))
        for server in self.servers:
            if (found := server.ask(TOTALS)) != [[len(self.corpus.chunks_of), mentions, mentions]]:
                sys.exit(f"{server.name} has the entities, mentions and relationships {found}")
        return {server: rounds[1:] for server, rounds in costs.items()}

    def search(self, count: int) -> Costs:
        costs: Costs = {server: [] for server in self.servers}
        for number in range(ROUNDS + 1):
            queries = self.corpus.draw(count if number else 3 * count)
            nearest = [set(map(int, np.argpartition(-row, K)[:K])) for row in queries @ self.corpus.vectors.T]
            for server in self.servers:
                cost, answers = server.run(SEARCH, [{"vector": packed(query)} for query in queries], SEARCHERS)
                if any(found != self.corpus.two_hops(chunk) for rows in answers for chunk, found in rows):
                    sys.exit(f"{server.name} finds other chunks in two hops")
                hits = sum(chunk in best for rows, best in zip(answers, nearest, strict=True) for chunk, _ in rows)
                if number:
                    costs[server].append(cost)
                    self.recall[server] += hits / (K * count * ROUNDS)
        return costs

    def set_one_property(self) -> Costs:
        costs = {server: server.run(SET_ONE, [{}])[0] for server in self.servers}
        return {
            server: [Cost(len(self.corpus.names), cost.seconds, cost.cpu_seconds)] for server, cost in costs.items()
        }


def wait_until_idle(server: Engine) -> None:
    before = -1.0
    while (now := server.cpu_seconds()) - before > 0.1:
        before = now
        time.sleep(1)
