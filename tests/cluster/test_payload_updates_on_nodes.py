"""Each replica keeps the rows of a large payload update by itself."""

from cluster_nodes import Cluster
from disk_collections import segment_files
from updated_collection import UpdatedCollection, payload_files

EVENTUAL = {"X-Waggle-Consistency": "eventual"}


def test_followers_and_a_new_member_use_the_leaders_segment(make_cluster):
    cluster = make_cluster(2, **{"cluster.groups": "1"})
    docs = UpdatedCollection(cluster.leader().client())
    Cluster.wait_until(lambda: all(map(segment_files, cluster.alive())))
    docs.set({"tag": "second"})
    cluster.add(cluster.token())
    Cluster.wait_until(lambda: len(cluster.voters()) == 3)
    # A read before its first poll would have the new member build for itself (ADR 0065).
    Cluster.wait_until(lambda: all(map(segment_files, cluster.alive())))

    def has_kept_the_rows(node):
        answer = node.client(headers=EVENTUAL).post("/qdrant/collections/docs/facet", {"key": "tag"})
        return "second" in answer.text and len(segment_files(node)) == len(payload_files(node)) == 1

    Cluster.wait_until(lambda: all(map(has_kept_the_rows, cluster.alive())))
    for node in cluster.alive():
        docs.check(node.client(headers=EVENTUAL))
    cluster.leader().kill9()
    docs.client = cluster.leader().client()
    docs.delete(range(100))
    docs.client.seal("docs")
    Cluster.wait_until(lambda: not any(map(payload_files, cluster.alive())))
    docs.check()
