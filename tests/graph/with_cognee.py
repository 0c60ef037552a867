"""A session of Cognee's Neo4jAdapter, without its metrics, which need GDS. The environment has its GRAPH_DATABASE_*."""

import asyncio
from uuid import NAMESPACE_OID, uuid4, uuid5

from cognee.infrastructure.databases.graph import get_graph_engine
from cognee.infrastructure.databases.provenance import EdgeIdentity, make_source_ref_key
from cognee.infrastructure.engine import DataPoint

from word_counts import embed


class Named(DataPoint):
    name: str


class Entity(Named):
    scent: list[float] | None = None


class EntityType(Named):
    pass


class NodeSet(Named):
    pass


class TextDocument(Named):
    pass


class DocumentChunk(Named):
    pass


KINDS = {
    **dict.fromkeys(("Ada", "Bo", "North"), Entity),
    "keeper": EntityType,
    "apiary": NodeSet,
    "diary": TextDocument,
    "page": DocumentChunk,
}
ID = {name: str(uuid5(NAMESPACE_OID, name)) for name in KINDS}
NAME = {id_: name for name, id_ in ID.items()}
KEEPS, IS_A = ("Ada", "keeps", "North"), ("Ada", "is_a", "keeper")
CONTAINS, PART_OF = ("page", "contains", "Ada"), ("page", "is_part_of", "diary")
BELONGS = ("North", "belongs_to_set", "apiary")
EDGES = sorted((KEEPS, IS_A, CONTAINS, PART_OF, BELONGS))


def point(name, **more):
    return KINDS[name](id=ID[name], name=name, **more)


def edge(source, label, target, **properties):
    return ID[source], ID[target], label, properties


def names(nodes):
    return sorted(node["name"] for node in nodes)


def contents(data):
    nodes, edges = data
    triples = sorted((NAME[source], label, NAME[target]) for source, target, label, _ in edges)
    return names(properties for _, properties in nodes), triples


async def fill(graph):
    await graph.add_nodes([point(name) for name in KINDS])
    await graph.add_edges([edge(*one) for one in EDGES])


async def nodes(graph):
    await graph.add_node(point("Ada", scent=embed("wax"), belongs_to_set=["a"]))
    await graph.add_nodes([point("Ada", scent=embed("honey"), belongs_to_set=["b", "a"]), point("Bo")])
    ada = await graph.get_node(ID["Ada"])
    assert (ada["type"], ada["scent"], sorted(ada["belongs_to_set"])) == ("Entity", embed("honey"), ["a", "b"]), ada
    assert await graph.extract_node(ID["Ada"]) == ada and await graph.get_node(ID["North"]) is None
    assert await graph.has_node(ID["Bo"]) and not await graph.has_node(ID["North"]) and not await graph.is_empty()
    assert names(await graph.get_nodes(list(NAME))) == ["Ada", "Bo"]
    assert sorted(await graph.get_node_labels()) == ["Entity", "__Node__"]
    await graph.remove_belongs_to_set_tags(["a"])
    assert (await graph.get_node(ID["Ada"]))["belongs_to_set"] == ["b"]
    assert await graph.set_node_feedback_weights({ID["Bo"]: 0.75}) == {ID["Bo"]: True}
    await graph.add_node(point("Bo"))
    assert await graph.get_node_feedback_weights([ID["Ada"], ID["Bo"]]) == {ID["Ada"]: 0.5, ID["Bo"]: 0.75}


async def edges(graph):
    await fill(graph)
    await graph.add_edges([edge(*KEEPS, since=2019, weights={"trust": 0.5}, edge_object_id="e")])
    for _ in range(2):
        await graph.add_edge(*edge("Bo", "helps", "Ada", days=[6, 7]))
    assert await graph.get_graph_counts() == (7, 6)
    assert await graph.has_edge(*edge(*KEEPS)[:3]) and not await graph.has_edge(ID["North"], ID["Ada"], "keeps")
    assert await graph.has_edges([edge(*KEEPS), edge("Bo", "keeps", "North")]) == [edge(*KEEPS)[:3]]
    assert await graph.get_edges(ID["Bo"]) == [(ID["Bo"], ID["Ada"], {"relationship_name": "helps"})]
    assert await graph.set_edge_feedback_weights({"e": 0.25, "none": 1}) == {"e": True, "none": False}
    (ada, keeps, north), (_, belongs, apiary) = await graph.get_connections(ID["North"])
    assert names([ada, north, apiary]) == ["Ada", "North", "apiary"] and belongs["relationship_name"] == BELONGS[1]
    assert (keeps["since"], keeps["weight_trust"], keeps["feedback_weight"]) == (2019, 0.5, 0.25), keeps


async def neighbours(graph):
    await fill(graph)
    assert names(await graph.get_neighbors(ID["Ada"])) == ["North", "keeper", "page"]
    assert names(await graph.get_predecessors(ID["Ada"])) == ["page"]
    assert names(await graph.get_successors(ID["Ada"], "keeps")) == ["North"]
    assert await graph.get_entity_type_names([ID["Ada"], ID["Bo"]]) == {ID["Ada"]: "keeper"}
    assert await graph.get_top_degree_node_ids(1) == [ID["Ada"]]
    assert names(await graph.get_degree_one_nodes("EntityType")) == ["keeper"]
    # Cognee counts a node into its own component only if it lies on a cycle.
    await graph.add_edges([edge("North", "feeds", "Ada")])
    (bo,) = await graph.query("MATCH (n {name: 'Bo'}) RETURN id(n) AS id")
    assert await graph.get_disconnected_nodes() == [bo["id"]]


async def subgraphs(graph):
    await fill(graph)
    assert contents(await graph.get_graph_data()) == (sorted(KINDS), EDGES)
    around_north = (["Ada", "North", "apiary"], [KEEPS, BELONGS])
    assert contents(await graph.get_neighborhood([ID["apiary"]], depth=2)) == around_north
    assert contents(await graph.get_neighborhood([ID["Ada"]], 3, ["keeps", "belongs_to_set"])) == around_north
    assert contents(await graph.get_id_filtered_graph_data([ID["North"]])) == around_north
    assert contents(await graph.get_filtered_graph_data([{"type": ["Entity"]}])) == (["Ada", "Bo", "North"], [KEEPS])
    for operator in ("OR", "AND"):
        found = await graph.get_nodeset_subgraph(NodeSet, ["apiary"], operator)
        assert contents(found) == (["North", "apiary"], [BELONGS]), operator
    document = {key: names(found) for key, found in (await graph.get_document_subgraph(ID["diary"])).items()}
    orphans = {"orphan_entities": ["Ada"], "orphan_types": ["keeper"]}
    assert document == {"document": ["diary"], "chunks": ["page"], "made_from_nodes": [], **orphans}, document
    batch = [(row["start_node"]["id"], row["end_node"]["id"]) for row in await graph.get_triplets_batch(1, 3)]
    assert batch == sorted(edge(*one)[:2] for one in EDGES)[1:4], batch


async def provenance(graph):
    dataset, run = uuid4(), str(uuid4())
    first, second = (make_source_ref_key(dataset, uuid4()) for _ in range(2))
    keeps = EdgeIdentity(source_id=ID["Ada"], target_id=ID["North"], relationship_name="keeps")
    for key in (first, first, second):
        await graph.add_nodes([point("Ada"), point("North")], key, run)
        await graph.add_edges([edge(*KEEPS)], key, run)
    await graph.remove_node_source_refs([ID["Ada"]], [first])
    assert await graph.find_nodes_by_source_ref(first) == [ID["North"]]
    by_node = await graph.find_node_source_refs_by_dataset(str(dataset))
    assert by_node == {ID["Ada"]: [second], ID["North"]: [first, second]}, by_node
    assert await graph.find_edge_source_refs_by_pipeline_run(run) == {keeps: [first, second]}
    await graph.remove_edge_source_refs([keeps], [second])
    assert (await graph.get_edge_delete_data([keeps]))[keeps].source_ref_keys == [first]
    await graph.set_graph_metadata({"version": "1"})
    assert await graph.get_graph_metadata() == {"version": "1"}


async def deletes(graph):
    await fill(graph)
    await graph.delete_edge_triples(
        [EdgeIdentity(source_id=ID["Ada"], target_id=ID["keeper"], relationship_name="is_a")]
    )
    await graph.remove_belongs_to_set_tags(["apiary"])
    await graph.delete_node(ID["Bo"])
    await graph.delete_nodes([ID["page"], ID["diary"]])
    assert contents(await graph.get_graph_data()) == (["Ada", "North", "apiary", "keeper"], [KEEPS])


async def main():
    graph = await get_graph_engine()
    for part in (nodes, edges, neighbours, subgraphs, provenance, deletes):
        await graph.delete_graph()
        assert await graph.is_empty()
        await part(graph)
    await graph.close()


asyncio.run(main())
