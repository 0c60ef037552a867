"""A `slice` condition divides the ids as Qdrant's client computes it."""

import importlib
import uuid

import pytest

from python_clients import qdrant_client

IDS = [0, 1, 7, 2**63, 2**64 - 1, *range(100, 130), *(str(uuid.uuid5(uuid.NAMESPACE_OID, str(n))) for n in range(30))]


def part(total, index):
    return {"filter": {"must": [{"slice": {"total": total, "index": index}}]}, "limit": 100}


def test_slices_are_those_of_qdrant(api):
    qdrant_client()
    slice_of = importlib.import_module("qdrant_client.local.siphash").point_id_slice
    ids = [*IDS, uuid.UUID(int=77).hex.upper()]
    api.collection(shard_number=2)
    api.upsert(*((one, [1, 1]) for one in ids))
    for index in range(5):
        assert set(api.ids("scroll", part(5, index))) == {one for one in ids if slice_of(one, 5) == index}


def test_other_ids_are_in_exactly_one_slice(api):
    ids = ["007", "-1", "18446744073709551616", "ä", *(f"doc-{n}" for n in range(20))]
    api.collection()
    api.upsert(*((one, [1, 1]) for one in ids))
    first, second = (api.ids("scroll", part(2, index)) for index in range(2))
    assert first and second and sorted(first + second) == sorted(ids)


@pytest.mark.parametrize("total, index, status", [(0, 0, 400), (2, -1, 400), (2, 2, 422)])
def test_a_slice_that_does_not_exist_is_refused(api, total, index, status):
    api.collection()
    assert "slice" in api.refused("POST", "/collections/docs/points/scroll", part(total, index), status)["message"]
