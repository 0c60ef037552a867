"""What the tests of OAuth share."""

from mcp_client import CORE_PATH, STATELESS, Mcp

METADATA = "/.well-known/oauth-protected-resource"
METADATA_URL = f'resource_metadata="https://waggle.example{METADATA}/mcp"'
CHALLENGE = f'{METADATA_URL}, scope="waggle:read waggle:write"'


def agent(node, token, revision=STATELESS, path=CORE_PATH, **headers):
    return Mcp(node.client(headers={"Authorization": f"Bearer {token}", **headers}), revision, path)


def outcome(node, token, **headers):
    """The HTTP status of tools/list, and its error's code."""
    answer = agent(node, token, **headers).send("tools/list")
    return answer.status, answer.json().get("error", {}).get("data", {}).get("code")


def names(mcp):
    return [collection["name"] for collection in mcp.use("list_collections")["collections"]]


ACCEPTED, INVALID, SUSPENDED = (200, None), (401, "AUTH_INVALID_KEY"), (403, "TENANT_SUSPENDED")
