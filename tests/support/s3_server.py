"""A small S3-compatible server for tests. It trusts nobody: each request's signature (AWS Signature Version 4) is computed anew from what
arrived, and so is the hash of its body. It can fail on purpose."""
import base64
import collections
import hashlib
import hmac
import http.server
import re
import socket
import struct
import threading
import time
import urllib.parse
import uuid

KEY_ID, SECRET, REGION, BUCKET = "AKIDTESTS", "secret/of+the=tests", "eu-test-1", "hive"
PART_BYTES_MIN = 5 << 20


def expected_signature(secret, method, path, query, headers, signed, date, region, payload_sha256):
    """As the published description has it; `path` and `query` are as they came over the wire."""
    pairs = sorted(tuple((part + "=").split("=")[:2]) for part in query.split("&") if part)
    canonical = "\n".join([method, path, "&".join(f"{name}={value}" for name, value in pairs),
                           "".join(f"{name}:{' '.join(headers[name].split())}\n" for name in signed), ";".join(signed), payload_sha256])
    scope = f"{date[:8]}/{region}/s3/aws4_request"
    text = "\n".join(["AWS4-HMAC-SHA256", date, scope, hashlib.sha256(canonical.encode()).hexdigest()])
    key = ("AWS4" + secret).encode()
    for step in (date[:8], region, "s3", "aws4_request"):
        key = hmac.new(key, step.encode(), hashlib.sha256).digest()
    return hmac.new(key, text.encode(), hashlib.sha256).hexdigest()


class S3Server:
    """`objects` has what is there, by key. `faults` are taken one by one, each by the next request: 500, "reset", or seconds of silence."""

    def __init__(self, host="127.0.0.1"):
        self.objects, self.uploads = {}, {}  # uploads: id -> (key, {number: bytes})
        self.faults = collections.deque()
        self.down = False  # every request fails
        self.refused = []  # why, of requests that no honest client sends
        self.largest = 0   # body
        self.seen = []     # (method, key, query)
        self.token = None  # the session token that requests must carry
        self.object_lock = False  # uploads need Content-MD5
        self.versioned = False
        self.versions = {}  # while it is versioned: (key, version id) -> bytes, or None for a delete marker
        self.page_size = 1000
        self.policy = lambda method, query: None  # or (status, code) to refuse a request
        server = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def log_message(self, *_):
                pass

            def handle_any(self):
                server._serve(self)

            do_GET = do_PUT = do_POST = do_DELETE = handle_any

        class Server(http.server.ThreadingHTTPServer):
            address_family = socket.AF_INET6 if ":" in host else socket.AF_INET

        self._http = Server((host, 0), Handler)
        self._http.daemon_threads = True
        self._http.handle_error = lambda *_: None  # clients that were killed, and connections that were cut
        self.port = self._http.server_address[1]
        self._thread = threading.Thread(target=self._http.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True)
        self._thread.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._http.shutdown()
        self._http.server_close()

    def settings(self, **more):
        return {"backup.s3.endpoint": f"http://127.0.0.1:{self.port}", "backup.s3.bucket": BUCKET, "backup.s3.region": REGION, "backup.s3.part_mb": "5", **more}

    environment = {"AWS_ACCESS_KEY_ID": KEY_ID, "AWS_SECRET_ACCESS_KEY": SECRET}

    # ---- one request ----

    def _serve(self, http):
        body = http.rfile.read(int(http.headers.get("Content-Length", 0)))
        self.largest = max(self.largest, len(body))
        fault = 500 if self.down else self.faults.popleft() if self.faults else None
        if fault == "reset":
            http.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            http.connection.close()
            http.close_connection = True
            return
        if fault == 500:
            return self._error(http, 500, "InternalError")
        if fault:
            time.sleep(fault)
        why = self._why_not(http, body)
        if why:
            self.refused.append(why)
            return self._error(http, 403, why)
        path, _, query = http.path.partition("?")
        bucket, _, key = urllib.parse.unquote(path[1:]).partition("/")
        asked = dict(urllib.parse.parse_qsl(query, keep_blank_values=True))
        self.seen.append((http.command, key, asked))
        if bucket != BUCKET:
            return self._error(http, 404, "NoSuchBucket")
        if http.headers["x-amz-security-token"] != self.token:
            return self._error(http, 400, "ExpiredToken")
        if self.object_lock and http.command == "PUT" and http.headers["Content-MD5"] != base64.b64encode(hashlib.md5(body).digest()).decode():
            return self._error(http, 400, "InvalidRequest")
        if refusal := self.policy(http.command, asked):
            return self._error(http, *refusal)
        getattr(self, f"_{http.command.lower()}")(http, key, asked, body)

    @staticmethod
    def _why_not(http, body):
        said = re.fullmatch(r"AWS4-HMAC-SHA256 Credential=([^/]+)/(\d{8})/([^/]+)/s3/aws4_request,\s*SignedHeaders=([^,]+),\s*Signature=([0-9a-f]{64})",
                            http.headers.get("Authorization", ""))
        if not said:
            return "AuthorizationHeaderMalformed"
        key_id, _, region, signed, signature = said.groups()
        headers = {name.lower(): value for name, value in http.headers.items()}
        signed = signed.split(";")
        must = {"host", *(name for name in headers if name.startswith("x-amz-"))}
        if key_id != KEY_ID or region != REGION or not must <= set(signed) or signed != sorted(signed):
            return "InvalidAccessKeyId"
        if headers["x-amz-content-sha256"] != hashlib.sha256(body).hexdigest():
            return "XAmzContentSHA256Mismatch"
        now = time.mktime(time.strptime(headers["x-amz-date"], "%Y%m%dT%H%M%SZ")) - time.timezone
        if abs(now - time.time()) > 900:
            return "RequestTimeTooSkewed"
        path, _, query = http.path.partition("?")
        wanted = expected_signature(SECRET, http.command, path, query, headers, signed, headers["x-amz-date"], region, headers["x-amz-content-sha256"])
        return None if hmac.compare_digest(wanted, signature) else "SignatureDoesNotMatch"

    def _get(self, http, key, asked, _):
        if "uploads" in asked:
            begun = "".join(f"<Upload><Key>{k}</Key><UploadId>{i}</UploadId></Upload>" for i, (k, _) in self.uploads.items()
                            if k.startswith(asked.get("prefix", "")))
            return self._answer(http, 200, f"<ListMultipartUploadsResult>{begun}</ListMultipartUploadsResult>")
        if "list-type" in asked:
            found = [(k, len(data)) for k, data in sorted(self.objects.copy().items()) if k.startswith(asked.get("prefix", "")) and k > asked.get("start-after", "")]
            page = "".join(f"<Contents><Key>{k}</Key><Size>{size}</Size></Contents>" for k, size in found[:self.page_size])
            return self._answer(http, 200, f"<ListBucketResult><IsTruncated>{str(len(found) > self.page_size).lower()}</IsTruncated>{page}</ListBucketResult>")
        if "versions" in asked:
            kinds = [(k, i, "Version" if data else "DeleteMarker") for (k, i), data in self.versions.copy().items() if k.startswith(asked["prefix"])]
            page = "".join(f"<{kind}><Key>{k}</Key><VersionId>{i}</VersionId></{kind}>" for k, i, kind in kinds)
            return self._answer(http, 200, f"<ListVersionsResult>{page}</ListVersionsResult>")
        if key not in self.objects:
            return self._error(http, 404, "NoSuchKey")
        data = self.objects[key]
        first, last = map(int, re.fullmatch(r"bytes=(\d+)-(\d+)", http.headers["Range"]).groups())
        if first >= len(data):
            return self._error(http, 416, "InvalidRange")
        return self._answer(http, 206, data[first:last + 1], {"Content-Range": f"bytes {first}-{min(last, len(data) - 1)}/{len(data)}"})

    def _put(self, http, key, asked, body):
        tag = f'"{hashlib.md5(body).hexdigest()}"'
        if http.headers["If-None-Match"] == "*" and self.objects.setdefault(key, body) is not body:
            return self._error(http, 412, "PreconditionFailed")
        if "partNumber" not in asked:
            self.objects[key] = body
            if self.versioned:
                self.versions[key, uuid.uuid4().hex] = body
        elif asked["uploadId"] in self.uploads:
            self.uploads[asked["uploadId"]][1][int(asked["partNumber"])] = body
        else:
            return self._error(http, 404, "NoSuchUpload")
        return self._answer(http, 200, "", {"ETag": tag})

    def _post(self, http, key, asked, body):
        if "uploads" in asked:
            name = uuid.uuid4().hex
            self.uploads[name] = (key, {})
            return self._answer(http, 200, f"<InitiateMultipartUploadResult><UploadId>{name}</UploadId></InitiateMultipartUploadResult>")
        if asked["uploadId"] not in self.uploads:
            return self._error(http, 404, "NoSuchUpload")
        parts = self.uploads[asked["uploadId"]][1]
        listed = re.findall(r'<Part><PartNumber>(\d+)</PartNumber><ETag>"([0-9a-f]{32})"</ETag></Part>', body.decode())
        good = [(int(n), tag) for n, tag in listed] == [(n, hashlib.md5(data).hexdigest()) for n, data in sorted(parts.items())]
        if not listed or not good:
            return self._error(http, 400, "InvalidPart")
        if any(len(parts[n]) < PART_BYTES_MIN for n in sorted(parts)[:-1]):
            return self._error(http, 400, "EntityTooSmall")
        self.objects[key] = b"".join(data for _, data in sorted(parts.items()))
        del self.uploads[asked["uploadId"]]
        return self._answer(http, 200, "<CompleteMultipartUploadResult></CompleteMultipartUploadResult>")

    def _delete(self, http, key, asked, _):
        if "uploadId" in asked:
            self.uploads.pop(asked["uploadId"], None)
        elif "versionId" in asked:
            self.versions.pop((key, asked["versionId"]), None)
        else:
            self.objects.pop(key, None)
            if self.versioned:
                self.versions[key, uuid.uuid4().hex] = None
        return self._answer(http, 204, "", {"x-amz-delete-marker": "true"} if self.versioned else None)

    def _error(self, http, status, code):
        self._answer(http, status, f"<Error><Code>{code}</Code><Message>as the test wants it</Message></Error>")

    @staticmethod
    def _answer(http, status, body, headers=None):
        data = body.encode() if isinstance(body, str) else body
        http.send_response(status)
        for name, value in (headers or {}).items():
            http.send_header(name, value)
        if status != 204:
            http.send_header("Content-Length", str(len(data)))
        http.end_headers()
        http.wfile.write(data)
