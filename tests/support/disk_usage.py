"""Collections whose data does not compress, and what a node's files occupy."""

import base64
import contextlib
import os
import random


def stored_bytes(node):
    sizes = {}  # by inode, so that hard links count once
    for directory, _, names in os.walk(node.data_dir):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                status = os.stat(os.path.join(directory, name))
                sizes[status.st_ino] = status.st_size
    return sum(sizes.values())


def noise_points(ids, payload_bytes):
    return [
        {
            "id": f"p{i}",
            "vector": [1, i],
            "payload": {"noise": base64.b64encode(random.Random(i).randbytes(payload_bytes * 3 // 4)).decode()},
        }
        for i in ids
    ]


def fill_with_noise(client, name, points, payload_bytes):
    client.ok("POST", "/collections", {"name": name, "dimension": 2, "metric": "Euclidean"})
    for first in range(0, points, 500):
        batch = noise_points(range(first, min(first + 500, points)), payload_bytes)
        client.ok("POST", f"/collections/{name}/points", {"points": batch})


def delete_points(client, name, ids):
    client.ok("POST", "/batch_delete", {"collection": name, "ids": [f"p{i}" for i in ids]})


def nearest(client, name, i):
    return client.ok("POST", f"/collections/{name}/search", {"vector": [1, i], "limit": 1})["results"][0]["id"]
