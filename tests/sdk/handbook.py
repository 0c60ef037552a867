"""A node with a collection of documents to search, a model and a reranker."""

import contextlib

from model_server import ModelServer, providers_setting
from node import Node

# Each is a chunk. The mock reranker counts the query's last letter, so for "wax" the section on combs scores highest.
SECTIONS = [
    "# Spring\n\nScouts dance for a site.\n\n",
    "# Combs\n\nSix boxes of wax, next to six extra boxes.\n\n",
    "# Autumn\n\nDrones leave the hive.\n\n",
    "# Winter\n\nThe cluster warms the wax.\n",
]
# The page break makes the last two sections page 2.
MANUAL = "".join(SECTIONS[:2]) + "\f" + "".join(SECTIONS[2:])


@contextlib.contextmanager
def handbook_node(tmp_path_factory):
    with ModelServer() as models:
        settings = providers_setting(tmp_path_factory.mktemp("models"), models.embedder(), models.reranker())
        with Node(tmp_path_factory.mktemp("node"), settings) as node:
            client = node.start().client()
            client.ok("POST", "/collections", {"name": "handbook", "embedding_provider": "small"})
            documents = [
                {"id": "manual", "text": MANUAL, "metadata": {"file_path": "bees/manual.pdf", "readers": ["ada"]}},
                {"id": "shop", "text": "We sell wax.", "metadata": {"readers": ["bob"]}},
            ]
            client.ok("POST", "/collections/handbook/documents", {"documents": documents})
            for document in documents:
                found = client.ok("GET", f"/collections/handbook/documents/{document['id']}?wait_ms=20000")
                assert found["status"] == "ready"
            yield node
