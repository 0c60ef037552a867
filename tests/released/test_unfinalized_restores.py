"""Before an upgrade is finalized, restores lose nothing either."""

import pytest

from cypher_client import Cypher


@pytest.mark.parametrize("unpacked", ["595121a/standalone"], indirect=True)
def test_snapshots_stay_and_an_emptied_graph_is_filled(upgraded):
    client = upgraded.operator()
    graph = Cypher(client)
    graph.rows("CREATE (:Kept)")
    client.ok("POST", "/collections", {"name": "guarded", "dimension": 2})
    wanted = {"backup_id": client.ok("POST", "/hub/backups", {"name": "now"})["backup"]["id"]}
    graph.rows("MATCH (n) DETACH DELETE n")
    assert client.ok("POST", "/hub/backups/restore", wanted)["restore_result"]["collections_restored"] == [":graph"]
    assert graph.value("MATCH (k:Kept) RETURN count(k)") == 1

    snapshot = client.ok("POST", "/collections/guarded/snapshot")["id"]
    wanted |= {"collections": ["guarded"], "overwrite": True}
    assert client.ok("POST", "/hub/backups/restore", wanted)["success"]
    client.ok("POST", f"/collections/guarded/snapshots/{snapshot}/restore")
