"""The usage history and an operator's audit records, through any node, after a move and after a failover."""

from mock_hub import bearer
from test_tenant_moves import everywhere, move
from usage_history import EVERYTHING, Calendar, add_points, by_day, pages, statement


def test_the_history_follows_its_tenant(company):
    calendar = Calendar()
    world = everywhere(company, environment=calendar.clock(0))
    cluster, acme = world.cluster, world.users["acme"]

    def tenant(node):
        return node.client(headers=bearer(world.keys["acme"]))

    def insist(ids):
        points = {"points": [{"id": f"p{n}", "vector": [n, 1]} for n in ids]}
        cluster.wait_until(lambda: tenant(cluster.alive()[0]).put("/collections/docs/points", points).status == 200)

    def reported():
        answer = cluster.any().get(f"/hub/usage/reports?user_id={acme}&{EVERYTHING}")
        taken = [one for one in answer.json().get("reports", []) if one["outcome"] == "acknowledged"]
        return sum(one["body"]["deltas"]["vectors_inserted"] for one in taken)

    def check(expected):
        cluster.wait_until(lambda: reported() == sum(expected.values()))
        for node in cluster.alive():
            cluster.wait_until(lambda node=node: tenant(node).get("/hub/usage/days").status == 200)
            assert by_day(statement(tenant(node)), "vectors_inserted") == expected
            operator = node.client(headers=cluster.headers)
            everybody = {one["tenant_id"]: one for one in pages(operator, "/cluster/usage/days?limit=1", "tenants")}
            assert set(everybody) == set(world.users.values())
            assert by_day(everybody[acme], "vectors_inserted") == expected
            assert acme in {one["tenant_id"] for one in pages(operator, "/cluster/usage/reports?limit=2", "reports")}

    add_points(tenant(cluster.nodes[1]), range(3))
    move(cluster, acme)
    insist([3])
    check({calendar.date(0): 4})
    for node in cluster.nodes:
        moves = tenant(node).ok("GET", "/auth/audit?action=move")["entries"]
        assert ("tenant.move", 202) in [(one["action"], one["status"]) for one in moves]
    for node in cluster.nodes:
        calendar.restart(node, 1)
    insist([4, 5])
    cluster.leader_of(acme).kill9()
    insist([6])
    check({calendar.date(0): 4, calendar.date(1): 3})
