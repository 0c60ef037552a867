"""Plans and the gateway's headers on three nodes."""

from cluster_nodes import Cluster
from gateway_checks import GATEWAY_ADDRESS, PERMISSION, check_every_protocol_is_narrowed, from_gateway_address
from mock_hub import bearer
from ports import free_port
from sdk_hub import ENVIRONMENT, OPERATOR, SdkHub, fill, insert, through_gateway, until


def test_a_plan_and_a_narrowing_hold_on_every_node_and_after_a_failover(make_node):
    def node_with_grpc(settings):
        return make_node(settings | {"qdrant.grpc_listen": f"127.0.0.1:{free_port()}"}, ENVIRONMENT)

    def limits(node):
        answer = through_gateway(node, user).get("/hub/usage/quota")
        quota = answer.json().get("quota")
        return quota and (quota["plan"], quota["storage"]["limit"], quota["rate_limits"]["requests_per_hour"])

    with SdkHub() as hub:
        plans = {"plans.pro.storage_bytes": 100, "plans.pro.requests_per_hour": 50_000, "cluster.groups": 3}
        cluster = Cluster(node_with_grpc, 3, hub.settings(**plans), headers=OPERATOR)
        user = hub.control("POST", "/users", {"name": "acme", "plan": "pro"})["id"]
        fill(through_gateway(cluster.nodes[1], user), "docs", 1)
        for node in cluster.nodes:
            assert limits(node) == ("pro", 100, 50_000)
            check_every_protocol_is_narrowed(node, OPERATOR | {"x-hivehub-user-id": user})

        hub.fault("status", status=503)
        cluster.leader_of(user).kill9()
        for node in cluster.alive():
            node.restart()  # Nothing that HiveHub has said is left in memory.
        for node in cluster.alive():
            until(lambda node=node: limits(node))
            assert limits(node) == ("pro", 100, 50_000)
            assert insert(through_gateway(node, user), "docs", range(20)).code == "QUOTA_EXCEEDED"


def test_only_the_gateways_address_names_a_user_through_any_node(company):
    world = company()
    user, nodes = world.users["acme"], world.cluster.nodes
    reader = bearer(world.hub.key(user, "READ_ONLY")) | {"x-hivehub-user-id": user}
    fill(world.client("acme"), "docs", 1)
    for node in nodes:
        node.settings |= {f"hub.inbound.{name}": "true" for name in ("allow_literal_true", "allow_user_header")}
        node.settings["hub.inbound.allowed_peers"] = GATEWAY_ADDRESS
        node.restart()
    for node in nodes:
        gateway = from_gateway_address(node, {"x-hivehub-user-id": user})
        until(lambda gateway=gateway: gateway.get("/readyz").status == 200)
        assert insert(gateway, "docs", [1]).status == 200
        assert gateway.get("/collections", headers={"x-hivehub-service": "true"}).status == 200
        assert gateway.delete("/collections/docs", headers={PERMISSION: "READ_ONLY"}).code == "FORBIDDEN"
        assert node.client(headers={"x-hivehub-user-id": user}).get("/collections").status == 401
        assert world.service(user).get("/collections").code == "AUTH_SERVICE_REJECTED"
        assert insert(node.client(headers=reader), "docs", [2]).code == "FORBIDDEN"
        assert node.client(headers=reader).get("/collections").status == 200
