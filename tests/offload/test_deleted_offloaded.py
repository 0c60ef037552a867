"""A deleted collection whose only copy is in the bucket."""

import time


def test_its_object_stays_until_the_purge(start_world, mock_bucket):
    world = start_world(mock_bucket)
    tenant = world.tenant()
    query, client = tenant.fill()[0], tenant.client()
    points, hits = tenant.points(), tenant.hits(query)
    tenant.offload()
    client.ok("DELETE", "/collections/docs")
    assert tenant.usage()["storage"] == 0
    time.sleep(4)  # A released object would be deleted after one second.
    client.ok("POST", "/deleted_collections/docs/restore")
    assert tenant.tier() == "bucket"
    assert (tenant.hits(query), tenant.points()) == (hits, points)

    tenant.offload()
    client.ok("DELETE", "/collections/docs")
    client.ok("DELETE", "/deleted_collections/docs")
    world.wait_until_bucket_is_empty()
