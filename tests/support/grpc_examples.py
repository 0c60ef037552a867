"""The node's gRPC methods, and a request for each. Requests are built from the descriptors of Qdrant's client, by the
names and types of their fields, so a new method needs no entry here."""

import importlib
import re
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

import python_clients
from node import REPOSITORY

python_clients.qdrant_client()
messages = importlib.import_module("qdrant_client.grpc")
json_format = importlib.import_module("google.protobuf.json_format")
message_factory = importlib.import_module("google.protobuf.message_factory")
POOL = messages.PointId.DESCRIPTOR.file.pool
SNAPSHOT = "55555555-5555-4555-8555-555555555555"


class Method(NamedTuple):
    path: str
    verb: str
    route: str  # as in the route table

    @property
    def descriptor(self) -> Any:
        """None for the standard health check, which the client does not have."""
        return POOL.FindMethodByName(self.path[1:].replace("/", ".")) if self.path.startswith("/qdrant.") else None

    def response(self, message: bytes) -> Any:
        return message_factory.GetMessageClass(self.descriptor.output_type).FromString(message)


def _read_methods() -> dict[str, Method]:
    source = (REPOSITORY / "net/grpc/methods.cpp").read_text()
    return {
        path: Method(path, verb, re.sub(r"\{(?!name)\w+\}", "{id}", route.replace("{collection_name}", "{name}")))
        for path, verb, route in re.findall(r'\{"(/\S+)", "\S+", "\S+", "(\w+)", "(\S+)"\}', source)
    }


METHODS = _read_methods()


def serialized(path: str, fields: Any) -> bytes:
    """`fields`: the request, in protobuf's JSON form."""
    request = message_factory.GetMessageClass(METHODS[path].descriptor.input_type)()
    return bytes(json_format.ParseDict(fields, request, max_recursion_depth=1000).SerializeToString())


def small_vector(seed: int) -> list[float]:
    return [0.1, 0.2, 0.3, 0.4 + seed]


def example(
    path: str, collection: str = "docs", size: int = 2, vector: Callable[[int], Sequence[float]] = small_vector
) -> bytes:
    """For a collection with the points v1 to v`size`, whose payloads have a `kind`."""
    numbers = range(1, size + 1)
    ids = [{"uuid": f"v{n}"} for n in numbers]
    selected, payload = {"points": {"ids": ids}}, {"kind": {"string_value": "a"}}

    def point(n: int) -> Any:
        return {"id": ids[n - 1], "vectors": {"vector": {"dense": {"data": vector(n)}}}}

    # By "Message.field", by "field: Type", or by name.
    samples: dict[str, Callable[[], Any]] = {
        "collection_name": lambda: collection,
        "wait": lambda: True,
        "limit": lambda: min(size, 1000),
        "sample": lambda: max(2, min(size, 100)),
        "group_by": lambda: "kind",
        "group_size": lambda: 1,
        "field_name": lambda: "kind",
        "field_type": lambda: "FieldTypeKeyword",
        "snapshot_name": lambda: SNAPSHOT,
        "ids": lambda: ids,
        "keys": lambda: ["kind"],
        "positive": lambda: ids[:1],
        "vector": lambda: vector(0),
        "query": lambda: {"nearest": {"dense": {"data": vector(0)}}},
        "target": lambda: {"single": {"id": ids[0]}},
        "context": lambda: [{"positive": {"id": ids[0]}, "negative": {"id": ids[-1]}}],
        "metadata": lambda: payload,
        "actions": lambda: [{"create_alias": {"collection_name": collection, "alias_name": "docs_now"}}],
        "operations": lambda: [
            {"set_payload": {"payload": payload, "points_selector": {"points": {"ids": [one]}}}} for one in ids
        ],
        "points: PointStruct": lambda: [{**point(n), "payload": payload} for n in numbers],
        "points: PointVectors": lambda: [point(n) for n in numbers],
        "points: PointsSelector": lambda: selected,
        "points_selector": lambda: selected,
        "payload: PayloadEntry": lambda: payload,
        "vectors: VectorsSelector": lambda: {"names": [""]},
        "vectors_config: VectorsConfig": lambda: {"params": {"size": len(vector(0)), "distance": "Cosine"}},
        "FacetCounts.key": lambda: "kind",
        "CreateVectorNameRequest.vector_name": lambda: "image",
        "DeleteVectorNameRequest.vector_name": lambda: "image",
        "dense_config": lambda: {"size": 2, "distance": "Dot"},
    }

    def fill(message: Any) -> dict[str, Any]:
        fields = {}
        for one in message.fields:
            nested = one.message_type
            keys = (f"{message.name}.{one.name}", f"{one.name}: {nested and nested.name}", one.name)
            if sample := next((samples[key] for key in keys if key in samples), None):
                fields[one.name] = sample()
            elif one.name.endswith("_points") and one.is_repeated:
                fields[one.name] = [fill(nested)] * min(size, 100)
        return fields

    descriptor = METHODS[path].descriptor
    return serialized(path, fill(descriptor.input_type)) if descriptor else b""
