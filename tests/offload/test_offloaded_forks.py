"""Forks and the bucket."""

from test_search_in_place import answers, offload_large


def test_a_fork_of_an_offloaded_collection_is_offloaded_with_its_inherited_file(start_world, mock_bucket):
    world = start_world(mock_bucket)
    tenant, vectors, before, _ = offload_large(world)
    client = tenant.client()
    world.bucket.range_bytes_max = 1 << 40
    client.ok("POST", "/collections/docs/fork", {"new_name": "fork"})
    client.ok("DELETE", "/collections/docs?purge=true")
    client.ok("POST", "/collections/fork/rename", {"new_name": "docs"})
    assert answers(tenant, vectors) == before
    tenant.offload()
    assert answers(tenant, vectors) == before
    tenant.move("onload")
    assert answers(tenant, vectors) == before
    assert list(world.node.data_dir.glob("*/*/*/*-c0*.segment"))
