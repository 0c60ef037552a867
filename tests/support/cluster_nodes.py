"""Several nodes that are one database, started and members of one another."""
import os
import time

from client import Disconnected
from ports import free_port

# An instrumented node takes several times as long for everything, and stalls for longer than the short election timeout.
INSTRUMENTED = "TSAN_OPTIONS" in os.environ
PATIENCE = 180.0 if INSTRUMENTED else 60.0
ELECTION_TIMEOUT_MS = 3000 if INSTRUMENTED else 600


class Cluster:
    """Nodes that are started and members of one another. `nodes[0]` has founded it."""

    def __init__(self, make_node, count, settings=None, machines=None, headers=None, each=()):
        """`machines`: one for each node; none: all run here. `headers`: the operator's, where nodes let in nobody else. `each`: what make_node
        is told of one node and not of the others."""
        self.make_node, self.settings, self.nodes, self.addresses, self.headers = make_node, settings or {}, [], [], headers
        self.each = each
        for i in range(count):
            self.add(self.token() if i else None, machine=machines[i] if machines else None)
        self.wait_until(lambda: len(self.voters()) == count)

    def add(self, token=None, start=True, machine=None):
        address = f"{machine.address}:15003" if machine else f"127.0.0.1:{free_port()}"
        settings = {"cluster.listen": address, "cluster.node_id": f"n{len(self.nodes) + 1}", "server.threads": 1,
                    "cluster.election_timeout_ms": ELECTION_TIMEOUT_MS, "cluster.heartbeat_ms": 100, **self.settings}
        node = self.make_node(settings=settings, **dict(self.each[len(self.nodes)] if len(self.nodes) < len(self.each) else {}))
        node.machine = machine
        if token is not None:
            file = node.directory / "token"
            file.write_text(token)
            file.chmod(0o600)
            node.settings |= {"cluster.peers": self.addresses[0], "cluster.join_token_file": file}
        self.nodes.append(node)
        self.addresses.append(address)
        return node.start() if start else node

    def token(self):
        return self.any().ok("POST", "/cluster/tokens")["token"]

    def alive(self):
        return [node for node in self.nodes if node.running]

    def any(self):
        return self.alive()[0].client(headers=self.headers)

    def members(self):
        return self.any().ok("GET", "/cluster/nodes")["nodes"]

    def voters(self):
        return [m for m in self.members() if m["status"] == "active"]

    def rebalance(self):
        """Returns when tenants and replicas have moved, and all replicas vote."""
        operator = self.any()
        operator.ok("POST", "/cluster/rebalance")
        self.wait_until(lambda: operator.ok("GET", "/cluster/rebalance/status")["status"] == "completed")

    def leader(self):
        """The node that says so of itself."""
        found = []
        self.wait_until(lambda: found.extend(n for n in self.alive() if self.role(n) == "leader") or found)
        return found[0]

    def shards(self, tenant=None):
        """{shard: number of the node that leads it}, as any node sees it."""
        of_tenant = f"?tenant_id={tenant}" if tenant else ""
        told = self.any().ok("GET", "/cluster/shard-distribution" + of_tenant)["shard_to_node"]
        return {line["shard_id"]: line["node_id"] for line in told if line["role"] == "leader"}

    def wait_for_balanced_leaders(self):
        """Until then a leadership can move at any time. It needs as many nodes as groups."""
        self.wait_until(lambda: len(set(leaders := list(self.shards().values()))) == len(leaders) > 1)

    def leader_of(self, tenant):
        """The node that leads the shard in which the tenant is at home."""
        found = []

        def look():
            names = {m["id"]: m["name"] for m in self.members()}
            found.extend(n for number in self.shards(tenant).values() for n in self.alive() if n.settings["cluster.node_id"] == names[number])
            return found
        self.wait_until(look)
        return found[0]

    def role(self, node):
        try:
            return node.client(timeout=5, headers=self.headers).ok("GET", "/cluster/role")["role"]
        except Disconnected:
            return None

    @staticmethod
    def wait_until(true, seconds=PATIENCE):
        limit = time.monotonic() + seconds
        while not true():
            assert time.monotonic() < limit, "it does not happen"
            time.sleep(0.02)

    def points(self, node, collection, consistency="strong"):
        """id → vector and payload, as this node shows them."""
        found, offset = {}, 0
        client = node.client()
        while True:
            page = client.ok("GET", f"/collections/{collection}/vectors?limit=1000&offset={offset}&consistency={consistency}")
            found |= {v["id"]: (v["vector"], v["payload"], v["version"]) for v in page["vectors"]}
            offset += len(page["vectors"])
            if not page["vectors"] or offset >= page["total"]:
                return found

    def all_agree(self, collection):
        """After a quiet moment every node holds what the leader has."""
        truth = self.points(self.leader(), collection)
        for node in self.alive():
            # A follower that lags may not have the collection yet.
            self.wait_until(lambda node=node: node.client().get(f"/collections/{collection}/vectors?limit=1&consistency=eventual").status != 404)
            self.wait_until(lambda node=node: self.points(node, collection, "eventual") == truth)
        return truth
