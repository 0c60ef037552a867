"""Lost vectors can keep release 0.2.0 from starting. This build starts on its data, and 0.2.0 does again afterwards."""

import pytest

from cluster_nodes import Cluster
from damaged_points import LOST, NEW, VECTORS, create, fill, lose_vectors, share, vector_of
from earlier_release import BEFORE, is_first_release, needs_earlier_release
from node import NodeFailed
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
def test_a_node_that_an_earlier_release_cannot_start_starts(make_node, path, body):
    if is_first_release():
        pytest.skip("release 0.1.0 stores vectors twice")
    old = make_node({"backup.pitr.enabled": "true"}, program=BEFORE).start()
    client = old.client()
    create(client, "other")
    fill(client)
    share(old, client)
    Cluster.wait_until(lambda: client.get("/hub/restore-points").json().get("latest"))
    lose_vectors(old)
    client.post(path, body)
    assert old.logged("applying failed")
    old.kill9()
    with pytest.raises(NodeFailed):
        old.start()
    node = make_node(old.settings, directory=old.directory).start()
    client = node.client()
    assert [vector_of(client, 0), vector_of(client, 1, "other")] == [None, None]
    write(client, dict.fromkeys(LOST, NEW))
    node.stop()
    assert [vector_of(old.start().client(), 1), vector_of(old.client(), 100)] == [NEW.tolist(), VECTORS[100].tolist()]
