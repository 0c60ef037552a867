"""A session of LightRAG's Neo4JStorage. The environment has NEO4J_URI, _USERNAME, _PASSWORD and _DATABASE."""

import asyncio
import logging.handlers

from lightrag.kg.neo4j_impl import Neo4JStorage
from lightrag.kg.shared_storage import initialize_share_data
from lightrag.utils import logger

NAMES = ["Ada", "Bo", "Clover", "Meadow", "North"]
EDGES = [("Ada", "Bo"), ("Ada", "North"), ("Bo", "North"), ("North", "Clover"), ("Clover", "Meadow")]
# LightRAG catches most errors, logs a warning, and gets its result in a slower way.
WARNINGS = logging.handlers.BufferingHandler(capacity=10_000)
WARNINGS.setLevel(logging.WARNING)


def entity(name, **more):
    return {"entity_id": name, "entity_type": "thing", "description": f"About {name}", "source_id": "chunk-1", **more}


def relation(weight=1.0):
    return {"weight": weight, "description": "is near", "keywords": "place", "source_id": "chunk-1"}


async def opened(workspace):
    storage = Neo4JStorage("chunk_entity_relation", {"max_graph_nodes": 1000}, None, workspace)
    await storage.initialize()
    return storage


async def fill(storage):
    await storage.upsert_nodes_batch([(name, entity(name)) for name in NAMES])
    await storage.upsert_edges_batch([(*edge, relation()) for edge in EDGES])


async def subgraph(storage, start, **limits):
    found = await storage.get_knowledge_graph(start, **limits)
    names = {node.id: node.labels[0] for node in found.nodes}
    assert all(node.properties == entity(names[node.id]) for node in found.nodes), found
    assert all(edge.properties == relation() for edge in found.edges), found
    edges = sorted((names[edge.source], names[edge.target]) for edge in found.edges)
    return sorted(names.values()), edges, found.is_truncated


async def upserts(storage):
    await fill(storage)
    await storage.upsert_node("Ada", {"entity_id": "Ada", "description": "A keeper"})
    await storage.upsert_edge("Bo", "Ada", {"weight": 2.5})
    assert await storage.get_node("Ada") == entity("Ada", description="A keeper")
    assert await storage.get_edge("Ada", "Bo") == await storage.get_edge("Bo", "Ada") == relation(2.5)
    assert await storage.get_node("Cy") is None and await storage.get_edge("Ada", "Meadow") is None
    assert await storage.has_node("Bo") and not await storage.has_node("Cy")
    assert await storage.has_edge("North", "Ada") and not await storage.has_edge("Ada", "Clover")
    assert sorted(node["id"] for node in await storage.get_all_nodes()) == NAMES
    listed = sorted((edge["source"], edge["target"]) for edge in await storage.get_all_edges())
    assert listed == sorted(EDGES), listed


async def concurrent_upserts(storage):
    """No constraint guards these, and each entity and edge is written twice at once."""
    cells = [f"cell {number:02}" for number in range(12)]
    await asyncio.gather(*(storage.upsert_node(name, entity(name)) for name in ["comb", *cells] * 2))
    assert sorted(node["id"] for node in await storage.get_all_nodes()) == [*cells, "comb"]
    edges = [edge for cell in cells for edge in (("comb", cell), (cell, "comb"))]
    await asyncio.gather(*(storage.upsert_edge(*edge, relation()) for edge in edges))
    assert await storage.node_degrees_batch(["comb", *cells]) == {"comb": len(cells)} | dict.fromkeys(cells, 1)


async def batch_reads(storage):
    await fill(storage)
    assert await storage.has_nodes_batch(["Ada", "Cy", "Bo"]) == {"Ada", "Bo"}
    assert await storage.get_nodes_batch(["Ada", "Cy", "Bo"]) == {"Ada": entity("Ada"), "Bo": entity("Bo")}
    pairs = [{"src": "North", "tgt": "Ada"}, {"src": "Ada", "tgt": "Meadow"}]
    assert await storage.get_edges_batch(pairs) == {("North", "Ada"): relation()}
    assert sorted(await storage.get_node_edges("Clover")) == [("Clover", "Meadow"), ("Clover", "North")]
    found = await storage.get_nodes_edges_batch(["Bo", "Cy"])
    assert sorted(found["Bo"]) == [("Ada", "Bo"), ("Bo", "North")] and found["Cy"] == [], found
    assert await storage.node_degree("North") == 3 and await storage.edge_degree("North", "Clover") == 5
    assert await storage.edge_degrees_batch(EDGES[-2:]) == {("North", "Clover"): 5, ("Clover", "Meadow"): 3}
    assert await storage.get_all_labels() == NAMES
    assert await storage.get_popular_labels(3) == ["North", "Ada", "Bo"]


async def knowledge_graphs(storage):
    await fill(storage)
    triangle = (["Ada", "Bo", "North"], EDGES[:3])
    assert await subgraph(storage, "Ada", max_depth=1) == (*triangle, False)
    assert await subgraph(storage, "Ada", max_depth=3, max_nodes=3) == (*triangle, True)
    assert await subgraph(storage, "Meadow", max_depth=2) == (NAMES[2:], sorted(EDGES[3:]), False)
    assert await subgraph(storage, "Cy") == ([], [], False)
    assert await subgraph(storage, "*") == (NAMES, sorted(EDGES), False)
    assert await subgraph(storage, "*", max_nodes=3) == (*triangle, True)


async def label_search(storage):
    names = ["Honey", "Honeycomb", "Wild honey", "Wax", "蜜蜂", "中华蜜蜂", "黄蜂"]
    await storage.upsert_nodes_batch([(name, entity(name)) for name in names])
    assert await storage.search_labels("honey") == ["Honey", "Honeycomb", "Wild honey"]
    assert await storage.search_labels("HONEYC") == ["Honeycomb"]
    assert await storage.search_labels("honey", limit=1) == ["Honey"]
    assert await storage.search_labels("(wax)") == ["Wax"]
    # The analyzer `cjk` indexes pairs of characters. The standard one would find the wasp, too, by its second.
    assert await storage.search_labels("蜜蜂") == ["蜜蜂", "中华蜜蜂"]


async def deletes(storage):
    await fill(storage)
    await storage.remove_edges([("North", "Ada")])
    await storage.delete_node("Meadow")
    await storage.remove_nodes(["Bo", "Cy"])
    assert await subgraph(storage, "*") == (["Ada", "Clover", "North"], [("North", "Clover")], False)
    assert await storage.search_labels("meadow") == []


async def workspaces(storage):
    await fill(storage)
    other = await opened("other")
    await other.upsert_node("Ada", entity("Ada"))
    assert await subgraph(other, "Ada") == (["Ada"], [], False)
    assert (await other.drop())["status"] == "success" and await other.get_all_labels() == []
    await other.finalize()
    reopened = await opened(storage.workspace)
    assert await reopened.search_labels("ada") == ["Ada"]
    await reopened.finalize()


async def main():
    logger.addHandler(WARNINGS)
    initialize_share_data()
    storage = await opened("base")
    for part in (upserts, concurrent_upserts, batch_reads, knowledge_graphs, label_search, deletes, workspaces):
        assert (await storage.drop())["status"] == "success"
        await part(storage)
        assert not WARNINGS.buffer, [record.getMessage() for record in WARNINGS.buffer]
    await storage.finalize()


asyncio.run(main())
