"""What a tenant writes, in a form that is found again in the files of a node."""
import os
import secrets
import struct

import pytest

VECTOR = [1.234567, -7.654321, 3.141592, 2.718281]  # its bytes are looked for


def leave(client, mark, points=300):
    """Traces in a payload, an id and a vector; some of them in a segment file, some in a log, some in a backup."""
    client.ok("POST", "/collections", {"name": "docs", "dimension": 4, "metric": "euclidean"})
    for first in range(0, points, 100):
        client.ok("PUT", "/collections/docs/points", {"points": [
            {"id": f"id-{mark}-{n}", "vector": VECTOR, "payload": {"note": f"payload-{mark}-{secrets.token_hex(40)}"}} for n in range(first, first + 100)]})
    client.seal("docs")
    client.ok("POST", "/hub/backups", {"name": f"backup-{mark}"})
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": f"id-{mark}-last", "vector": VECTOR, "payload": {"note": f"payload-{mark}-last"}}]})


def found(directory, mark):
    """Which traces are in which files."""
    texts = {"payload": f"payload-{mark}".encode(), "id": f"id-{mark}".encode(), "vector": struct.pack("<4f", *VECTOR)}
    seen = set()
    for folder, _, files in os.walk(directory):
        for name in files:
            path = os.path.join(folder, name)
            try:
                data = open(path, "rb").read()
            except FileNotFoundError:
                continue
            seen |= {(what, os.path.relpath(path, directory)) for what, text in texts.items() if text in data}
    return seen


def check(client, mark, points=300):
    assert client.ok("GET", "/collections/docs")["vector_count"] == points + 1
    for id in (f"id-{mark}-0", f"id-{mark}-last"):
        one = client.ok("GET", f"/collections/docs/vectors/{id}")
        assert one["vector"] == pytest.approx(VECTOR) and f"payload-{mark}" in str(one)
    hits = client.ok("POST", "/collections/docs/search", {"vector": VECTOR, "limit": 1000})["results"]
    assert len(hits) == points + 1
