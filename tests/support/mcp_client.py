"""MCP over one connection: messages in and out, as a test needs them."""
import http.client
import itertools
import json
import time

STATELESS = "2026-07-28"
CORE_PATH = "/mcp?tools=core"
ACCEPT = "application/json, text/event-stream"
META = {"io.modelcontextprotocol/protocolVersion": STATELESS, "io.modelcontextprotocol/clientCapabilities": {}}


class McpError(Exception):
    def __init__(self, error, status):
        super().__init__(f"{status}: {json.dumps(error)}")
        self.code, self.data, self.status = error["code"], error.get("data", {}), status


class Events:
    """The answer to one request on a connection of its own, event by event as it comes."""

    def __init__(self, client, method, headers, body=None, timeout=30):
        self.connection = http.client.HTTPConnection(*client._address, timeout=timeout)
        self.connection.request(method, "/mcp", body and json.dumps(body), {**client._headers, "Accept": ACCEPT, **headers})
        self.answer = self.connection.getresponse()
        self.status, self.headers, self.last_id, self.retry = self.answer.status, self.answer.headers, None, None

    def next(self):
        """The next message; None when the stream has ended. Signs of life don't prolong the timeout."""
        deadline = time.monotonic() + self.connection.timeout
        while time.monotonic() < deadline:
            event = {}
            while line := self.answer.readline().decode().rstrip("\r\n"):
                name, _, value = line.partition(":")
                event[name] = value.removeprefix(" ")
            self.last_id, self.retry = event.get("id", self.last_id), event.get("retry", self.retry)
            if event.get("data"):
                return json.loads(event["data"])
            if not event and self.answer.isclosed():
                return None
        raise TimeoutError("the stream neither ends nor has a message")

    def __iter__(self):
        return iter(self.next, None)

    def close(self):
        """As a client does that no longer wants it."""
        self.answer.close()
        self.connection.close()


class Mcp:
    """`revision`: what it speaks; with one that has sessions, `open` begins one."""

    def __init__(self, client, revision=STATELESS, path="/mcp"):
        self.path = path
        self.client, self.revision, self.session = client, revision, None
        self.ids = itertools.count(1)

    def headers(self, method, params):
        headers = {"Accept": ACCEPT, "MCP-Protocol-Version": self.revision}
        if self.session:
            headers["Mcp-Session-Id"] = self.session
        if self.revision == STATELESS:
            headers["Mcp-Method"] = method
            name = params.get("name") or params.get("uri")
            if name:
                headers["Mcp-Name"] = name
        return headers

    def send(self, method, params=None, **headers):
        """The HTTP answer."""
        params = dict(params or {})
        if self.revision == STATELESS:
            params["_meta"] = META
        body = {"jsonrpc": "2.0", "id": next(self.ids), "method": method, "params": params}
        return self.client.post(self.path, body, headers={**self.headers(method, params), **headers})

    def stream(self, method, params=None, **headers):
        """The same as events."""
        params = dict(params or {})
        if self.revision == STATELESS:
            params["_meta"] = {**META, **params.get("_meta", {})}
        body = {"jsonrpc": "2.0", "id": next(self.ids), "method": method, "params": params}
        return Events(self.client, "POST", {**self.headers(method, params), **headers}, body)

    def listen(self, **headers):
        return Events(self.client, "GET", {"Mcp-Session-Id": self.session, "MCP-Protocol-Version": self.revision, **headers})

    def call(self, method, params=None):
        """The result; an error of the protocol is raised."""
        answer = self.send(method, params)
        body = answer.json()
        if "error" in body:
            raise McpError(body["error"], answer.status)
        assert answer.status == 200, repr(answer)
        return body["result"]

    def open(self):
        answer = self.send("initialize", {"protocolVersion": self.revision, "capabilities": {}, "clientInfo": {"name": "test", "version": "1"}})
        assert answer.status == 200, repr(answer)
        self.session = answer.headers["Mcp-Session-Id"]
        return answer.json()["result"]

    def tools(self):
        return {tool["name"]: tool for tool in self.call("tools/list")["tools"]}

    def ask(self, tool, **arguments):
        """What tools/call gives back, whether the tool worked or not."""
        return self.call("tools/call", {"name": tool, "arguments": arguments})

    def use(self, tool, **arguments):
        """The object that a tool answers, which must have worked."""
        result = self.ask(tool, **arguments)
        assert result["isError"] is False, f"{tool} {arguments}: {result}"
        assert json.loads(result["content"][0]["text"]) == result["structuredContent"]
        return result["structuredContent"]

    def fault(self, tool, **arguments):
        """What a model is told of a tool that failed."""
        result = self.ask(tool, **arguments)
        assert result["isError"] is True, f"{tool} {arguments}: {result}"
        return json.loads(result["content"][0]["text"])
