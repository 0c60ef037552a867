"""One process of tools/embedder under test, on a free port."""

import functools
import os
import re
import subprocess
import time

from client import Client
from node import REPOSITORY

FOLDER = REPOSITORY / "tools/embedder"
LAUNCHER = FOLDER / "waggle-embedder"


@functools.cache
def embedder_python():
    """The Python of the embedder's virtual environment, which the first call installs."""
    return subprocess.check_output([LAUNCHER, "--install"], text=True, timeout=550).strip()


def embedder_environment(**more):
    """Without cached bytecode, each start would compile NumPy and aiohttp."""
    return {**os.environ, "PYTHONDONTWRITEBYTECODE": "", **more}


def wait_for(condition, seconds=300):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.02)
    return result


class EmbedderService:
    """Listens once it is entered. `variables` are added to its environment."""

    def __init__(self, directory, *arguments, **variables):
        embedder_python()
        self._log = directory / "embedder.log"
        with self._log.open("wb") as log:
            command = [LAUNCHER, "--port", "0", *arguments]
            self.process = subprocess.Popen(command, stdout=log, stderr=log, env=embedder_environment(**variables))
        self._clients = []

    def __enter__(self):
        def announced():
            assert self.process.poll() is None, self.log()
            return re.search(r"^listening on (http://127\.0\.0\.1:(\d+))\n", self.log(), re.M)

        try:
            found = wait_for(announced, 500)
        except BaseException:
            self.__exit__()
            raise
        self.url, self.port = found[1], int(found[2])
        return self

    def __exit__(self, *_):
        for client in self._clients:
            client.close()
        self.process.kill()
        self.process.wait()

    def log(self):
        return self._log.read_text(errors="replace")

    def client(self, headers=None):
        self._clients.append(Client(self.port, timeout=300, headers=headers))
        return self._clients[-1]

    def embed(self, texts):
        data = self.client().ok("POST", "/v1/embeddings", {"input": texts})["data"]
        assert [each["index"] for each in data] == list(range(len(texts)))
        return [each["embedding"] for each in data]
