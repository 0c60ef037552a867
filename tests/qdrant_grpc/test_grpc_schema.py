"""The node's tables agree with the descriptors of Qdrant's client: methods, field numbers, types and enum values."""

import json

from grpc_examples import METHODS, POOL

SERVICES = ("qdrant.Points", "qdrant.Collections", "qdrant.Snapshots", "qdrant.Qdrant")
# Optional parts of responses. The first two answer members that a request is refused for.
NEVER_SENT = {"ScoredPoint": "prefetch", "BatchResult": "error", "CollectionInfo": "created_at"}
SCALARS = {1: "double", 2: "float", 3: "int64", 4: "uint64", 5: "int32", 8: "bool", 9: "string", 13: "uint32"}


def short(name):
    """A `#` marks a second JSON form of the same message."""
    return name.removeprefix("qdrant.").split("#")[0]


def described(field):
    oneof = field.containing_oneof
    if field.message_type and field.message_type.GetOptions().map_entry:
        assert SCALARS[field.message_type.fields_by_name["key"].type] == "string"
        count, typed = "map", field.message_type.fields_by_name["value"]
    elif field.is_repeated:
        count, typed = "repeated", field
    elif oneof and not oneof.name.startswith("_"):
        count, typed = "oneof", field
    else:
        count, typed = "optional" if field.has_presence else "implicit", field
    named = typed.message_type or typed.enum_type
    found = {"number": field.number, "name": field.name, "count": count}
    found["type"] = short(named.full_name) if named else SCALARS[typed.type]
    if typed.enum_type and found["type"] != "NullValue":
        values = typed.enum_type.values_by_number
        found["values"] = [values[number].name for number in range(len(values))]
    return found


def test_every_method_is_served_with_its_messages(translate):
    theirs = {f"/{name}/{one.name}": one for name in SERVICES for one in POOL.FindServiceByName(name).methods}
    assert set(METHODS) == {*theirs, "/grpc.health.v1.Health/Check"}
    for path, method in theirs.items():
        ours = json.loads(translate("describe", path))
        assert (ours["request"], ours["response"]) == (method.input_type.name, method.output_type.name)
        assert not method.client_streaming and not method.server_streaming


def test_every_field_has_the_clients_number_type_and_values(translate):
    messages = {}
    for path, method in METHODS.items():
        if method.descriptor:
            messages |= json.loads(translate("describe", path))["messages"]
    assert len(messages) > 220
    ignored = set()
    for name, fields in messages.items():
        theirs = POOL.FindMessageTypeByName(name if name.startswith("google.") else "qdrant." + short(name))
        ignored |= {name for field in fields if field.pop("ignored")}
        # A response never reports the hardware and inference that it used.
        expected = {field.name: described(field) for field in theirs.fields if field.name != "usage"}
        if short(name) in NEVER_SENT:
            del expected[NEVER_SENT[short(name)]]
        assert {field["name"]: {**field, "type": short(field["type"])} for field in fields} == expected, name
        assert len([oneof for oneof in theirs.oneofs if not oneof.name.startswith("_")]) <= 1, name
    assert ignored == {"VectorOutput"}, "only the deprecated form of a vector in a response is left out"
