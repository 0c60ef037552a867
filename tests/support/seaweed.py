"""SeaweedFS as an S3 server: a real one, where it is installed (`$WEED`, PATH, or what `./waggle check` has put into build/)."""
import hashlib
import http.client
import json
import os
import shutil
import subprocess
import time

from node import REPOSITORY
from ports import free_port
from s3_server import BUCKET, KEY_ID, REGION, SECRET, expected_signature


def program():
    """Where `weed` is, or None."""
    installed = REPOSITORY / "build" / "seaweedfs" / "bin" / "weed"
    return os.environ.get("WEED") or shutil.which("weed") or (str(installed) if installed.exists() else None)


class Seaweed:
    """Started with one bucket and one key; `request` asks it as the holder of that key."""

    def __init__(self, directory, volumes=20):
        ports = {f"{part}.port{kind}": free_port() for part in ("master", "volume", "filer", "s3") for kind in ("", ".grpc")}
        self.port = ports["s3.port"]
        directory.mkdir(parents=True)
        keys = {"identities": [{"name": "tests", "credentials": [{"accessKey": KEY_ID, "secretKey": SECRET}], "actions": ["Admin", "Read", "Write", "List"]}]}
        (directory / "s3.json").write_text(json.dumps(keys))
        self.log = directory / "weed.log"
        with open(self.log, "wb") as log:
            self.process = subprocess.Popen(
                [program(), "server", f"-dir={directory}", "-ip=127.0.0.1", *(f"-{name}={port}" for name, port in ports.items()),
                 "-master.volumeSizeLimitMB=64", f"-volume.max={volumes}", "-s3", "-s3.port.iceberg=0", f"-s3.config={directory / 's3.json'}"],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=directory)

    def wait_ready(self, timeout=60):
        deadline = time.monotonic() + timeout
        while time.monotonic() < deadline:
            try:
                if self.request("PUT", f"/{BUCKET}")[0] == 200 and self.request("PUT", f"/{BUCKET}/probe", b"x")[0] == 200:
                    assert self.request("DELETE", f"/{BUCKET}/probe")[0] == 204
                    return self
            except (OSError, http.client.HTTPException):
                pass
            assert self.process.poll() is None, self.log.read_text()[-3000:]
            time.sleep(0.3)
        raise AssertionError(f"not ready after {timeout} s\n{self.log.read_text()[-3000:]}")

    def request(self, method, path, body=b"", query=""):
        date, sha256 = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), hashlib.sha256(body).hexdigest()
        headers = {"host": f"127.0.0.1:{self.port}", "x-amz-content-sha256": sha256, "x-amz-date": date}
        signature = expected_signature(SECRET, method, path, query, headers, sorted(headers), date, REGION, sha256)
        headers["Authorization"] = (f"AWS4-HMAC-SHA256 Credential={KEY_ID}/{date[:8]}/{REGION}/s3/aws4_request,"
                                    f"SignedHeaders={';'.join(sorted(headers))},Signature={signature}")
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=20)
        try:
            connection.request(method, path + ("?" + query if query else ""), body, headers)
            answer = connection.getresponse()
            return answer.status, answer.read()
        finally:
            connection.close()

    def settings(self, **more):
        return {"backup.s3.endpoint": f"http://127.0.0.1:{self.port}", "backup.s3.bucket": BUCKET, "backup.s3.region": REGION, "backup.s3.part_mb": "5", **more}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.terminate()
        try:
            self.process.wait(20)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
