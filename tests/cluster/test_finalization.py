"""The nodes of a cluster finalize an upgrade together. tests/released/test_rollback.py uses a real earlier release."""

from cluster_nodes import Cluster
from earlier_release import PREVIOUS_RELEASE, mark_unfinalized


def states(cluster):
    return {node.client().ok("GET", "/cluster/upgrade")["state"] for node in cluster.alive()}


def test_new_nodes_follow_their_cluster_and_finalization_needs_every_member(make_node, tmp_path):
    upgraded = tmp_path / "upgraded"
    mark_unfinalized(upgraded / "data")
    cluster = Cluster(make_node, 3, {"cluster.groups": 1}, each=[{"directory": upgraded}])
    _, second, third = cluster.nodes
    assert states(cluster) == {"pending"}
    assert third.client().ok("POST", "/cluster/upgrade/hold")["rollback_to"] == PREVIOUS_RELEASE
    cluster.wait_until(lambda: cluster.any().ok("GET", "/cluster/upgrade")["held"])

    third.kill9()
    refused = second.client().post("/cluster/upgrade/finalize")
    assert refused.status == 409 and "node 3 does not answer" in refused.text, refused
    third.start()
    assert states(cluster) == {"pending"}
    cluster.wait_until(lambda: second.client().post("/cluster/upgrade/finalize").status == 200)
    cluster.add(cluster.token())
    cluster.wait_until(lambda: states(cluster) == {"finalized"})
    assert not cluster.any().ok("GET", "/cluster/upgrade")["held"]
