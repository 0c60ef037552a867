"""A stand-in: the SDK's package on PyPI imports this module but does not contain it."""

from functools import cache


@cache
def __getattr__(name):
    if not name.endswith("Error"):
        raise AttributeError(name)
    return type(name, (Exception,), {})
