"""Two tenants with graphs, and what an operator does to them."""

import time

from cluster_world import World
from cypher_client import Cypher

NO_LIMITS = {
    "auth.brute_force.failures": 10_000,
    "hub.paths.get_quota": "",
    **{f"rate_limiting.default_requests_per_{window}": 1_000_000 for window in ("minute", "hour", "day")},
}


def eventually(find, seconds=120):
    deadline = time.monotonic() + seconds
    while not (found := find()):
        assert time.monotonic() < deadline, "it does not happen"
        time.sleep(0.02)
    return found


def finished(client, path, body):
    """The response to a job's request, which is repeated while the job outlives its deadline."""
    while (response := client.post(path, body)).status == 504:
        pass
    return response


class GraphTenants(World):
    def graph(self, who):
        return Cypher(self.client(who))

    def stats(self, who):
        return self.client(who).ok("GET", "/graph/stats")

    def usage(self, who):
        return self.client(who).ok("GET", "/hub/usage/statistics")["stats"]

    def hibernate(self, who):
        operator = self.service()
        eventually(lambda: operator.post(f"/hub/tenant/{self.users[who]}/hibernate").status == 200)

    def migrate(self, kind, **more):
        """Of acme, and to birch unless it is an export."""
        target = {} if kind == "export" else {"target_tenant_id": self.users["birch"]}
        body = {"migration_type": kind, **target, **more}
        return finished(self.service(), f"/hub/tenant/{self.users['acme']}/migrate", body)

    def crash(self):
        self.node.kill9()
        self.node.start()

    def metric(self, series):
        """The sum of the series that start like this."""
        lines = self.service().get("/metrics").text.splitlines()
        return sum(float(line.split()[-1]) for line in lines if line.startswith(series))
