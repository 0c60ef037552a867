"""Downloads and uploads of snapshots on the Qdrant routes. `api` is a `qdrant_routes.Qdrant`."""

FORM = {"Content-Type": "multipart/form-data; boundary=cut-here"}


def form(*parts):
    """A body for FORM, of (name, content) pairs."""
    head = '--cut-here\r\nContent-Disposition: form-data; name="{}"; filename="a.snapshot"\r\n\r\n'
    return b"".join(head.format(name).encode() + content + b"\r\n" for name, content in parts) + b"--cut-here--\r\n"


def download(api, snapshot, name="docs"):
    answer = api.request("GET", f"/collections/{name}/snapshots/{snapshot}")
    assert (answer.status, answer.headers["Content-Type"]) == (200, "application/octet-stream"), answer
    return answer.body


def file_of(api, name="docs"):
    """The collection as it is now. No stored snapshot is left behind."""
    snapshot = api.ok("POST", f"/collections/{name}/snapshots")["name"]
    file = download(api, snapshot, name)
    api.ok("DELETE", f"/collections/{name}/snapshots/{snapshot}")
    return file


def upload(api, file, name="docs", query=""):
    path = f"{api.mount}/collections/{name}/snapshots/upload{query}"
    return api.client.post(path, form(("snapshot", file)), headers=FORM)


def restore(api, file, name="docs", query=""):
    answer = upload(api, file, name, query)
    assert answer.status == 200 and answer.json()["result"] is True, answer


def all_points(api, name="docs"):
    body = {"limit": 10000, "with_vector": True, "with_payload": True}
    return api.ok("POST", f"/collections/{name}/points/scroll", body)["points"]


def fill_large(api, rng, name="docs", points=3000, shards=3):
    """A collection whose file has many frames."""
    api.collection(name, 256, "Dot", shard_number=shards)
    for first in range(0, points, 500):
        vectors = rng.integers(-999, 999, (500, 256)).tolist()
        api.upsert(*((first + n, vector, {"n": first + n}) for n, vector in enumerate(vectors)), name=name)
