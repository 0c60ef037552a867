"""A stand-in: the SDK's package on PyPI imports this module but does not contain it.

Like the SDK's own, `CollectionInfo` is a dataclass, and so rejects a response with a member that it does not list.
Every other name gives a record of whatever members it is made with.
"""

from dataclasses import make_dataclass
from functools import cache

OPTIONAL = (
    "metric similarity_metric embedding_provider document_count size quantization normalization status indexing_status "
    "error_message created_at updated_at last_updated vector_count_history"
)
CollectionInfo = make_dataclass(
    "CollectionInfo", ["name", "dimension", "vector_count", *((name, object, None) for name in OPTIONAL.split())]
)


class ReadPreference:
    REPLICA = "replica"


class Record:
    def __new__(cls, **members):
        return make_dataclass(cls.__name__, members)(**members)

    @classmethod
    def from_dict(cls, members):
        return cls(**members)


@cache
def __getattr__(name):
    if name.startswith("_"):
        raise AttributeError(name)
    return type(name, (Record,), {})
