"""MCP's Python client signs in to the URL that it is given, calls tools, and prints what it saw."""

import asyncio
import json
import sys

import httpx2
from mcp.client.oauth import BrowserAuth

from mcp import Client

visits = []


async def visit(url):
    async with httpx2.AsyncClient(follow_redirects=True, trust_env=False) as browser:
        await browser.get(url)


async def open_url(url):
    visits.append(asyncio.create_task(visit(url)))


async def main(url, mode):
    async with Client(url, auth=BrowserAuth("Waggle's tests", open_url=open_url), mode=mode) as client:

        async def call(name, /, **arguments):
            result = await client.call_tool(name, arguments)
            assert not result.is_error, result
            return result.structured_content

        seen = {"tools": [tool.name for tool in (await client.list_tools()).tools]}
        await call("create_collection", name="bees")  # Needs a scope that the first token lacks.
        await call("upsert_points", collection="bees", points=[{"id": "dance", "text": "the waggle dance"}])
        print("stored", flush=True)
        await asyncio.to_thread(sys.stdin.read)  # Meanwhile the test makes the token invalid.
        seen["found"] = [hit["id"] for hit in (await call("search", collection="bees", text="dance"))["results"]]
    print(json.dumps(seen))


asyncio.run(main(*sys.argv[1:3]))
