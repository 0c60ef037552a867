"""This build starts on an earlier release's log of writes to lost vectors, which could keep 0.2.0 from starting."""

import pytest

from cluster_nodes import Cluster
from damaged_points import LOST, NEW, VECTORS, create, fill, lose_vectors, share, vector_of
from earlier_release import BEFORE, IS_PREVIOUS, needs_earlier_release
from shared_vectors import write


@needs_earlier_release
@pytest.mark.parametrize(
    ("path", "body"),
    [
        ("/collections/docs/snapshot", None),
        ("/collections/docs/vectors/copy", {"destination": "other", "ids": ["p1"]}),
        ("/collections/docs/points", {"points": [{"id": "p1", "vector": NEW.tolist()}]}),
        ("/update", {"collection": "docs", "id": "p1", "payload": {"new": 1}}),
    ],
)
def test_writes_to_lost_vectors_by_an_earlier_release_stop_no_start(make_node, path, body):
    old = make_node({"backup.pitr.enabled": "true"}, program=BEFORE).start()
    client = old.client()
    create(client, "other")
    fill(client)
    share(old, client)
    Cluster.wait_until(lambda: client.get("/hub/restore-points").json().get("latest"))
    lose_vectors(old)
    client.post(path, body)
    assert IS_PREVIOUS or old.logged("applying failed")
    old.kill9()
    node = make_node(old.settings, directory=old.directory).start()
    client = node.client()
    assert [vector_of(client, 0), vector_of(client, 1, "other")] == [None, None]
    write(client, dict.fromkeys(LOST, NEW))
    node.stop()
    client = (old if IS_PREVIOUS else node).start().client()
    assert [vector_of(client, 1), vector_of(client, 100)] == [NEW.tolist(), VECTORS[100].tolist()]
