"""The tests' own clients do not use up a node's connections."""


def test_a_client_that_is_dropped_frees_its_connection(make_node):
    node = make_node(settings={"server.max_connections": 200}).start()
    assert {node.client().get("/health").status for _ in range(600)} == {200}
