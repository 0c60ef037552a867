"""The Python SDK's scenario program: see ../README.md. With --async it uses AsyncClient."""

import asyncio
import dataclasses
import inspect
import json
import ssl
import sys
from pathlib import Path
from typing import Any

import numpy as np

from waggle_client import AsyncClient, Client, NewDocument, Point, Response, Sparse, WaggleError, path_segment


def to_vector(value: Any) -> Any:
    if isinstance(value, dict):
        return Sparse(np.array(value["indices"]), np.array(value["values"], np.float32))
    return None if value is None else np.array(value, np.float32)


def to_native(members: dict[str, Any]) -> dict[str, Any]:
    """Gives the arguments the types that a user would pass."""
    native = dict(members)
    for name, value in members.items():
        if name in ("vector", "sparse"):
            native[name] = to_vector(value)
        elif name == "named_vectors":
            native[name] = {key: to_vector(vector) for key, vector in value.items()}
        elif name == "points":
            native[name] = (Point(**to_native(point)) for point in value)
        elif name == "document":
            native[name] = NewDocument(**value)
        elif name == "documents":
            native[name] = (NewDocument(**document) for document in value)
        elif name == "file":
            native["content"] = Path(native.pop(name))
        elif name == "queries":
            native[name] = [to_native(query) for query in value]
        elif name == "tls":
            native[name] = ssl.create_default_context(cafile=value["ca"])
            if "certificate" in value:
                native[name].load_cert_chain(value["certificate"], value["key"])
        elif name == "segments":
            native["path"] = "".join(f"/{path_segment(segment)}" for segment in native.pop(name))
    return native


def to_json(value: Any) -> Any:
    if isinstance(value, np.ndarray):
        return value.tolist()
    if isinstance(value, Response):
        return {"status": value.status, "body": value.json()}
    if isinstance(value, WaggleError):
        return {"kind": type(value).__name__.removesuffix("Error"), "message": str(value), **vars(value)}
    assert dataclasses.is_dataclass(value)
    return vars(value)


async def run(client: Client | AsyncClient, step: dict[str, Any]) -> Any:
    arguments = step["args"] if step["op"] == "create_collection" else to_native(step["args"])
    result = getattr(client.with_options(**step["options"]), step["op"])(**arguments)
    if inspect.isasyncgen(result):
        return [point async for point in result]
    if inspect.isgenerator(result):
        return list(result)
    return await result if inspect.isawaitable(result) else result


async def main() -> None:
    np.seterr(over="ignore")  # One step sends a number beyond float32 on purpose.
    client: Client | AsyncClient | None = None
    for line in sys.stdin:
        step = json.loads(line)
        reply: dict[str, Any]
        try:
            if step["op"] == "connect":
                client = (AsyncClient if "--async" in sys.argv else Client)(
                    **to_native(step["args"]), **step["options"]
                )
                reply = {"ok": None}
            else:
                assert client
                reply = {"ok": await run(client, step)}
        except WaggleError as error:
            reply = {"error": error}
        except ValueError as error:
            reply = {"error": {"kind": "Argument", "message": str(error)}}
        print(json.dumps(reply, default=to_json), flush=True)


if __name__ == "__main__":
    asyncio.run(main())
