"""A script in a browser may send and read the headers that the API documents."""

ORIGIN = "https://app.example"


def test_documented_headers_are_allowed_and_exposed(make_node):
    client = make_node({"server.cors.allowed_origins": ORIGIN}).start().client(headers={"Origin": ORIGIN})
    preflight = client.request("OPTIONS", "/search", headers={"Access-Control-Request-Method": "POST"})
    allowed = set(preflight.headers["Access-Control-Allow-Headers"].split(", "))
    assert allowed >= {"X-Waggle-Consistency", "X-Waggle-Write-Concern", "X-Checksum-SHA256", "Range", "If-Range"}
    exposed = set(client.get("/collections").headers["Access-Control-Expose-Headers"].split(", "))
    assert exposed >= {"X-Waggle-Staleness-Ms", "X-API-Key-Expires", "X-Checksum-SHA256", "Content-Range", "ETag"}
