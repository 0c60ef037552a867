"""An HTTP proxy in front of an S3 server on loopback, which adds delay and faults."""

import http.client
import http.server
import re
import threading
import time

from s3_server import BUCKET, REGION

HOP_HEADERS = {"connection", "content-length", "transfer-encoding", "date", "server"}
LEASE = ".lease"


class BucketProxy:
    """`before(method, path)` and `after(method, path)` run around each request that is passed on.

    Leases are renewed in the background, so these two, `requests` and `objects` leave them out.
    """

    def __init__(self, server):
        self.server = server
        self.delay = 0.0
        self.fault = None  # "error": status 503; "silence": no answer while it lasts; "flip": a changed bit in each GET
        self.requests = []
        self.range_bytes_max = None  # a GET of more gets no answer while this is set
        self.served_bytes = 0
        self.before = self.after = lambda method, path: None
        proxy = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True

            def log_message(self, *_):
                pass

            def pass_on(self):
                proxy.serve(self)

            do_GET = do_PUT = do_POST = do_DELETE = pass_on

        class Server(http.server.ThreadingHTTPServer):
            request_queue_size = 128
            daemon_threads = True

            def handle_error(self, *_):
                """Nodes are killed in the middle of requests."""

        self._http = Server(("127.0.0.1", 0), Handler)
        self.port = self._http.server_address[1]
        threading.Thread(target=self._http.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.fault = self.range_bytes_max = None
        self._http.shutdown()
        self._http.server_close()

    def settings(self):
        return offload_settings(self.port)

    def objects(self):
        return {name: size for name, size in self.files().items() if not name.endswith(LEASE)}

    def files(self):
        """Their sizes by name, as the server has them."""
        if hasattr(self.server, "objects"):
            return {name: len(content) for name, content in list(self.server.objects.items())}
        found, after = {}, ""
        while True:
            listed = self.server.request("GET", f"/{BUCKET}", query="list-type=2" + after)[1].decode()
            page = re.findall(r"<Key>([^<]+)</Key>.*?<Size>(\d+)</Size>", listed)
            found |= {name: int(size) for name, size in page}
            if "<IsTruncated>true" not in listed:
                return found
            after = "&start-after=" + page[-1][0].replace("/", "%2F")

    def uploads(self):
        """The number of multipart uploads that are neither completed nor aborted."""
        if hasattr(self.server, "uploads"):
            return len(self.server.uploads)
        return self.server.request("GET", f"/{BUCKET}", query="uploads=")[1].count(b"<UploadId>")

    def serve(self, handler):
        size = int(handler.headers.get("Content-Length", 0))
        body = handler.rfile.read(size)
        if len(body) < size:
            raise ConnectionResetError
        is_watched = LEASE not in handler.path
        if is_watched:
            self.requests.append((handler.command, handler.path))
        time.sleep(self.delay)
        first, last = map(int, re.findall(r"\d+", handler.headers.get("Range", "0-0")))
        while self.fault == "silence" or last - first >= (self.range_bytes_max or float("inf")):
            time.sleep(0.02)
        if is_watched:
            self.before(handler.command, handler.path)
        status, headers, content = (503, [], b"") if self.fault == "error" else self._forward(handler, body)
        if self.fault == "flip" and status == 206 and len(content) > 1:
            content = content[:-1] + bytes([content[-1] ^ 1])
        self.served_bytes += len(content)
        if is_watched:
            self.after(handler.command, handler.path)
        handler.send_response(status)
        for name, value in headers:
            if name.lower() not in HOP_HEADERS:
                handler.send_header(name, value)
        if status != 204:
            handler.send_header("Content-Length", str(len(content)))
        handler.end_headers()
        handler.wfile.write(content)

    def _forward(self, handler, body):
        connection = http.client.HTTPConnection("127.0.0.1", self.server.port, timeout=60)
        try:
            connection.request(handler.command, handler.path, body, dict(handler.headers))
            answer = connection.getresponse()
            return answer.status, answer.getheaders(), answer.read()
        finally:
            connection.close()


def offload_settings(port):
    """The node also needs `S3Server.environment`."""
    keys = {"region": REGION, "bucket": BUCKET, "part_mb": 5}
    return {f"offload.s3.{name}": value for name, value in (keys | {"endpoint": f"http://127.0.0.1:{port}"}).items()}
