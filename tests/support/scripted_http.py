"""An HTTP server on loopback whose bytes a test dictates, including those that no well-behaved server sends."""

import http.server
import json
import threading
import time


def response(body, status=200, headers=""):
    """The bytes of a response. `body` is bytes or a JSON value."""
    body = body if isinstance(body, bytes) else json.dumps(body).encode()
    return f"HTTP/1.1 {status} Scripted\r\n{headers}Content-Length: {len(body)}\r\n\r\n".encode() + body


def eventually(condition):
    deadline = time.monotonic() + 20
    while not condition():
        assert time.monotonic() < deadline, "it did not happen"
        time.sleep(0.01)


class Request:
    def __init__(self, handler):
        self.method, self.path, self.headers = handler.command, handler.path, handler.headers
        self.content = handler.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.body = json.loads(self.content or "null")
        self.socket = handler.connection


class ScriptedServer(http.server.ThreadingHTTPServer):
    """`answer(request)` gives the response. `once(bytes)`, if set, turns the next one into a list of writes."""

    def __init__(self, answer, tls=None):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.answer, self.once, self.requests = answer, None, []
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        self.port = self.server_address[1]
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.port}"
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        try:
            super().handle()
        except OSError:  # The client is expected to drop some connections.
            self.close_connection = True

    def serve(self):
        request = Request(self)
        self.server.requests.append(request)
        once, self.server.once = self.server.once, None
        answer = self.server.answer(request)
        for number, part in enumerate(once(answer) if once else [answer]):
            if number:
                time.sleep(0.01)  # Lets the client read each part by itself; no outcome depends on it.
            self.wfile.write(part)

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = do_CONNECT = serve


HINTS = b"HTTP/1.1 103 Early Hints\r\nLink: </a>; rel=preload\r\n\r\n"

# Ways to send a response that leave a careless client out of step with the connection.
IRREGULAR = {
    "100 before": lambda r: [b"HTTP/1.1 100 Continue\r\n\r\n", r],
    "103 in the same packet": lambda r: [HINTS + r],
    "several 1xx in pieces": lambda r: [b"HTTP/1.1 102 Processing\r\n\r\n" + HINTS[:20], HINTS[20:] + r[:9], r[9:]],
    "sent twice": lambda r: [r + r],
    "bytes past the length": lambda r: [r + b"\r\nleft over"],
}
