"""The other nodes know where a node's audit log stood: a tail that is cut leaves a chain that holds, and shows all the same."""
import subprocess

from node import built


def verify(node, *arguments):
    command = [str(built("tools/wagglectl/wagglectl")), "audit", "verify", "--dir", str(node.data_dir / "_node" / "audit"), *arguments]
    return subprocess.run(command, capture_output=True, timeout=60).returncode


def test_a_cut_tail_shows_and_a_crash_does_not(company):
    cluster = company().cluster
    witness, cut, killed = cluster.nodes

    def kept(node):
        return next(m for m in cluster.members() if m["name"] == node.settings["cluster.node_id"]).get("audit", {"seq": 0})

    def record_and_wait(*nodes):
        before = [kept(node) for node in nodes]
        for node in nodes:
            for _ in range(3):
                assert node.client().get("/collections").status == 401
        cluster.wait_until(lambda: all(kept(node)["seq"] > 0 and kept(node) != old for node, old in zip(nodes, before)))

    record_and_wait(cut, killed)
    killed.kill9()
    killed.start()
    assert cut.stop() == 0
    head = kept(cut)
    assert verify(cut, "--anchor", head["hash"]) == 0
    for file in (cut.data_dir / "_node" / "audit").iterdir():
        text = file.read_text()
        if (at := text.find(f'"hash":"{head["hash"]}"')) >= 0:
            file.write_text(text[:text.rfind("\n", 0, at) + 1])
    assert verify(cut) == 0 and verify(cut, "--anchor", head["hash"]) == 1

    cut.start()
    record_and_wait(cut, killed)
    assert (kept(cut)["losses"], kept(cut)["lost"]) == (1, {"seq": head["seq"], "hash": head["hash"]})
    cluster.wait_until(lambda: "waggle_audit_tail_losses_total 1" in cut.client(headers=cluster.headers).get("/metrics").text)
    record_and_wait(cut)
    assert [kept(node)["losses"] for node in (witness, cut, killed)] == [0, 1, 0]

    # Under a node that runs, and has nothing more to record.
    for file in (killed.data_dir / "_node" / "audit").iterdir():
        file.unlink()
    cluster.wait_until(lambda: kept(killed)["losses"] == 1)
