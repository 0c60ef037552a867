"""A collection that exceeds the machine's memory is not loaded, and the node serves the rest."""

import subprocess

# The node asks for the machine's memory with sysconf.
MACHINE_OF_4_MIB = """
#include <unistd.h>
long __sysconf(int name);
long sysconf(int name) { return name == _SC_PHYS_PAGES ? (4 << 20) / getpagesize() : __sysconf(name); }
"""
VECTOR = [1] * 1024


def test_a_collection_that_cannot_fit_is_refused_until_it_has_shrunk(make_node, tmp_path):
    shim = tmp_path / "small_machine.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-o", shim, "-"], input=MACHINE_OF_4_MIB, text=True, check=True)
    node = make_node({"tenancy.memory_budget_mb": 512}).start()
    for name, count in (("large", 1000), ("small", 1)):
        points = [{"id": n, "vector": VECTOR} for n in range(count)]
        node.client().ok("PUT", f"/collections/{name}/points", {"points": points})
    assert node.stop() == 0
    node.environment = {**node.environment, "LD_PRELOAD": str(shim)}
    client = node.start().client()

    refusal = client.post("/collections/large/search", {"vector": VECTOR})
    assert refusal.status == 429
    assert "this machine's memory allows 3 MiB" in refusal.text
    assert client.ok("POST", "/collections/small/search", {"vector": VECTOR})["results"]
    client.ok("POST", "/qdrant/collections/large/points/delete", {"points": list(range(900))})
    assert client.ok("POST", "/collections/large/search", {"vector": VECTOR})["results"]
