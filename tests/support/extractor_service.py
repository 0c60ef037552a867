"""`waggle-extract --listen` on a free port of the loopback interface."""

import os
import subprocess
from pathlib import Path

from client import Client
from extractor import LAUNCHER, extractor_variables

KEY = "key-of-the-extractor"


class ExtractorService:
    def __init__(self, directory: Path, *options: str) -> None:
        self.key_file = directory / "extractor.key"
        self.key_file.write_text(KEY + "\n")
        self.key_file.chmod(0o600)
        command = [str(LAUNCHER), "--listen", "--port", "0", "--api-key-file", str(self.key_file), *options]
        environment = os.environ | extractor_variables()
        self.process = subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True)
        assert self.process.stdout
        line = self.process.stdout.readline()
        assert line.startswith("listening on http://127.0.0.1:"), line
        self.port = int(line.rpartition(":")[2])

    def provider(self, **more: object) -> dict[str, object]:
        url = f"http://127.0.0.1:{self.port}/v1/extract"
        return {"name": "files", "type": "extract", "url": url, "api_key_file": str(self.key_file), **more}

    def client(self, key: str = KEY) -> Client:
        return Client(self.port, headers={"Authorization": f"Bearer {key}"})

    def __enter__(self) -> ExtractorService:
        return self

    def __exit__(self, *_: object) -> None:
        self.process.terminate()
        self.process.communicate(timeout=20)
